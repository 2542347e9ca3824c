// The fields that each kind of map in a Compose file may have, and what becomes of them. Constants.
#pragma once

#include <string_view>

namespace faultline::compose_spec {

// Each member has names with a blank between them. Names that begin with x- are always ignored, and
// any other name is refused as unknown.
struct FieldTable {
  std::string_view used{};
  std::string_view ignored{};  // They cannot matter.
  std::string_view noted{};    // They have no effect here, which the user should know.
  std::string_view refused{};
};

inline constexpr FieldTable kTopFields = {.used = "configs name networks secrets services volumes",
                                          .ignored = "version",
                                          .refused = "include models"};

inline constexpr FieldTable kServiceFields = {
    .used =
        "command configs container_name depends_on deploy domainname entrypoint env_file "
        "environment extends extra_hosts group_add healthcheck hostname image links network_mode "
        "networks platform ports profiles restart scale secrets stdin_open stop_grace_period "
        "stop_signal tmpfs tty user volumes working_dir annotations labels post_start",
    .ignored = "attach build develop expose init label_file logging pull_policy pull_refresh_after",
    .noted =
        "blkio_config cap_add cap_drop cgroup cgroup_parent cpu_count cpu_percent cpu_period "
        "cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset dns dns_opt dns_search "
        "isolation mac_address mem_limit mem_reservation mem_swappiness memswap_limit "
        "oom_kill_disable oom_score_adj pids_limit privileged read_only runtime security_opt "
        "shm_size storage_opt sysctls ulimits userns_mode",
    .refused =
        "credential_spec device_cgroup_rules devices external_links gpus ipc models pid pre_start "
        "pre_stop provider use_api_socket uts volumes_from"};

inline constexpr FieldTable kDeployFields = {
    .used = "replicas restart_policy",
    .ignored = "endpoint_mode labels mode placement rollback_config update_config",
    .noted = "resources"};
inline constexpr FieldTable kRestartFields = {.used = "condition",
                                              .noted = "delay max_attempts window"};
inline constexpr FieldTable kHealthFields = {
    .used = "disable interval retries start_interval start_period test timeout"};
inline constexpr FieldTable kHookFields = {
    .used = "command environment", .noted = "privileged user", .refused = "working_dir"};
inline constexpr FieldTable kDependencyFields = {.used = "condition required",
                                                 .ignored = "restart"};
inline constexpr FieldTable kEnvFileFields = {.used = "path required", .refused = "format"};
inline constexpr FieldTable kExtendsFields = {.used = "file service"};

// An entry of a service's `networks`, and a network at the top of the file.
inline constexpr FieldTable kAttachmentFields = {
    .used = "aliases ipv4_address",
    .ignored = "gw_priority priority",
    .noted = "driver_opts interface_name ipv6_address link_local_ips mac_address"};
inline constexpr FieldTable kNetworkFields = {.used = "driver enable_ipv4 ipam",
                                              .ignored = "attachable external internal labels name",
                                              .noted = "driver_opts enable_ipv6"};
inline constexpr FieldTable kIpamFields = {.used = "config driver", .noted = "options"};
inline constexpr FieldTable kSubnetFields = {
    .used = "subnet", .ignored = "aux_addresses gateway", .noted = "ip_range"};

// An entry of a service's `volumes` with its options, and a volume at the top of the file.
inline constexpr FieldTable kMountFields = {
    .used = "bind read_only source target tmpfs type volume",
    .ignored = "consistency",
    .refused = "image"};
inline constexpr FieldTable kBindOptionFields = {.used = "create_host_path",
                                                 .ignored = "propagation recursive selinux"};
inline constexpr FieldTable kVolumeOptionFields = {
    .used = "nocopy", .ignored = "labels", .refused = "subpath"};
inline constexpr FieldTable kTmpfsOptionFields = {.noted = "mode size"};
inline constexpr FieldTable kVolumeFields = {.used = "driver driver_opts external name",
                                             .ignored = "labels"};

// An entry of a service's `secrets` or `configs`, and its declaration at the top of the file.
// Compose itself ignores the owner and mode of one that comes from a file.
inline constexpr FieldTable kGrantFields = {.used = "source target", .ignored = "gid mode uid"};
inline constexpr FieldTable kSecretFields = {
    .used = "file",
    .ignored = "external labels name",
    .refused = "content driver driver_opts environment template_driver"};

}  // namespace faultline::compose_spec
