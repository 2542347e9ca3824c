// Upload: one file on its way to a machine, by SFTP. For the connection's thread.
#pragma once

#include <libssh/libssh.h>
#include <libssh/sftp.h>

#include <memory>
#include <optional>
#include <string>

#include "harness/environments/linux/file_descriptor.hpp"
#include "harness/environments/ssh/order.hpp"

namespace faultline::ssh {

class Upload {
 public:
  // `session` outlives it.
  Upload(ssh_session session, std::shared_ptr<Order> order)
      : session_(session), order_(std::move(order)) {}

  // Sends one piece and waits until it is there. Its end, if that has come: 0.
  std::optional<Result<int>> step();
  const std::shared_ptr<Order>& order() const { return order_; }

 private:
  struct FreeSftp {
    void operator()(sftp_session sftp) const { ::sftp_free(sftp); }
  };
  struct CloseFile {
    void operator()(sftp_file file) const { ::sftp_close(file); }
  };

  Result<int> begin();
  std::string fault() const;

  ssh_session session_;
  std::shared_ptr<Order> order_;
  local::FileDescriptor from_;
  std::unique_ptr<sftp_session_struct, FreeSftp> sftp_;
  std::unique_ptr<sftp_file_struct, CloseFile> to_;  // before sftp_ dies
};

}  // namespace faultline::ssh
