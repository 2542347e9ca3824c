#include "targets/engine/folder/missing_packages.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/scratch_directory.hpp"

namespace faultline::folder {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(MissingPackages, AreThoseThatDpkgDoesNotHaveAsInstalled) {
  const ScratchDirectory directory;
  spill(directory / "status",
        "Package: there\nStatus: install ok installed\nDescription: Package: other\n\n"
        "Package: held\nStatus: hold ok installed\n\n"
        "Package: removed\nStatus: deinstall ok config-files\n\n"
        "Package: purged\nStatus: purge ok not-installed\n");
  EXPECT_THAT(
      missing_packages({"other", "there", "removed", "held", "purged"}, directory / "status"),
      ElementsAre("other", "removed", "purged"));
  EXPECT_THAT(missing_packages({"there"}, directory / "status"), IsEmpty());
  EXPECT_THAT(missing_packages({"there"}, directory / "no such file"), IsEmpty());
}

}  // namespace
}  // namespace faultline::folder
