# Installs the programs that the tests need. A test that lacks one is skipped, and says so.
# ./faultline reads this file after dependencies.sh.
# shellcheck shell=sh disable=SC2046,SC2086,SC2154,SC2034  # lists are split into words

# `./faultline lint` is the first step of CI, so ccache is there before anything is compiled.
developer_packages="ccache git clang-format-22 clang-tidy-22 shellcheck"
# The core tests need none of these.
test_packages="chromium chromium-driver openssh-client nftables iptables iproute2 procps sudo \
musl-tools unzip libarchive-tools curl python3-pip python3-venv fish ksh tcsh zsh groff-base gdb \
$developer_packages"
venv=$build/python  # The presets put it at the front of the tests' PATH.

make_venv() {
  ! "$venv/bin/python3" -c '' 2>/dev/null || return 0
  (provide python && python3 -m venv --clear "$venv" >>"$log" 2>&1) ||
    say "Python cannot make the virtual environment $venv; see $log"
}

install_python_packages() {
  make_venv
  ! cmp -s "$root/tests/requirements.txt" "$venv/requirements.txt" || return 0
  say 'installing the Python packages of the tests and linters ...'
  if "$venv/bin/python3" -m pip install -r "$root/tests/requirements.txt" >>"$log" 2>&1
  then cp "$root/tests/requirements.txt" "$venv"; else say "pip failed; see $log"; fi
}

# Prints the packages of those programs that the machine may have from elsewhere, and has not.
absent_tools() {
  for pair in busybox:busybox cargo:cargo javac:default-jdk-headless node:nodejs go:golang-go; do
    command -v "${pair%:*}" >/dev/null || echo "${pair#*:}"
  done
}

install_developer_packages() {
  install_optional $developer_packages $(command -v node >/dev/null || echo nodejs) ||
    say "$obstacle"
  install_python_packages
}

install_test_packages() {
  : >"$log"
  install_optional $test_packages $(absent_tools) || say "some tests will be skipped; $obstacle"
  install_python_packages
  # On a machine that somebody keeps, this package would leave a daemon running.
  if [ -n "${CI:-}" ]; then
    (install_optional docker.io)
    command -v docker >/dev/null || (install_optional docker-cli)
  fi
  unpack_sshd() { "$root/packaging/unpack_sshd.sh" "$build/sshd" >>"$log" 2>&1; }
  unpack_sshd || { [ "$(id -u)" = 0 ] && sudo='' && apt update && unpack_sshd; } ||
    say "the tests of SSH are skipped, since no sshd could be unpacked: $(tail -n 1 "$log")"
}

# The program itself knows how to install the systems that the tests drive.
install_etcd() {
  ! command -v etcd >/dev/null || return 0
  install='install etcd-server'
  say 'installing etcd ...'
  { may_be_root && "$program" doctor --install >>"$log" 2>&1; } || command -v etcd >/dev/null ||
    say "the tests that need etcd are skipped; to install it, run: $0 doctor --install"
}

install_other_systems() {
  # These systems are light enough for a test. The last two come from conda-forge.
  for system in bittorrent consul ipfs; do
    [ ! -e "$build/.$system" ] || continue
    [ $system = bittorrent ] || find_conda || continue
    say "installing $system ..."
    "$program" doctor --install --target $system --env virtual --results "$build" >>"$log" 2>&1
    case $? in
      0 | 2) : >"$build/.$system" ;;  # With 2 only the trial failed: it can hit a bug of Consul.
      *) say "the tests of $system may be skipped; see $log" ;;
    esac
  done
}

install_delve() {  # Debian's is older than the Go that most people have.
  [ ! -x "$build/delve/bin/dlv" ] && find_conda || return 0
  say 'installing Delve ...'
  "$conda" create -y -p "$build/delve" --override-channels -c conda-forge delve >>"$log" 2>&1 ||
    say "the test of Delve is skipped; see $log"
}

prepare_core_tests() {
  [ -n "$no_install" ] || make_venv
  (build core_tests) || exit
  [ -n "$no_install" ] || install_etcd
}

prepare_all_tests() {  # TARGETS
  [ -n "$no_install" ] || install_test_packages
  (build "$1") || exit
  [ -n "$no_install" ] || { install_etcd; install_other_systems; install_delve; }
}

# `bench fidelity` runs the tests of Debian's Python, and those of Go.
prepare_fidelity() {
  : >"$log"
  install_optional python3 $(command -v go >/dev/null || echo golang-go) || say "$obstacle"
  version=$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])') || return 0
  install_optional "libpython$version-testsuite" || say "$obstacle"
}

prepare_mutants() {  # `bench mutants` needs some Go, and downloads a newer one if that is too old.
  absent=$(command -v go >/dev/null || echo golang-go ca-certificates)
  command -v python3 >/dev/null || absent="$absent python3"
  [ -n "$absent" ] || return 0
  : >"$log"
  install_optional $absent || die 254 "bench mutants needs Go and Python; $obstacle"
}

prepare_cost() {
  absent=$(command -v perf >/dev/null || echo linux-perf)
  command -v python3 >/dev/null || absent="$absent python3"
  [ -n "$absent" ] || return 0
  : >"$log"
  install_optional $absent || die 254 "bench cost needs perf and Python; $obstacle"
}

# `selftest --releases` builds releases with Go, Maven and pip. ZooKeeper's client needs kazoo.
prepare_releases() {
  : >"$log"
  install_optional python3 python3-venv python3-kazoo ca-certificates \
    $(command -v go >/dev/null || echo golang-go) $(command -v mvn >/dev/null || echo maven) ||
    die 254 "$obstacle"
}

# `selftest --arm64` installs a cross compiler. The libraries for arm64 are only unpacked, so the
# machine's package manager gets no second architecture.
prepare_arm64() {
  : >"$log"
  [ "$(uname -m)" = x86_64 ] || die 254 "selftest --arm64 is for x86-64; here, run selftest itself"
  install_optional g++-aarch64-linux-gnu qemu-user python3 || die 254 "$obstacle"
  sysroot=$build/arm64-root
  libraries=$(echo "$dependencies" | awk '$1 != "bench" && $3 ~ /-dev$/ { print $3 }')
  [ "$(cat "$sysroot/packages" 2>/dev/null)" != "$libraries" ] || return 0
  release_name=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  say "unpacking the libraries for arm64 ..."
  rm -rf "$sysroot.new"
  FAULTLINE_APT_ARCHITECTURE=arm64 "$root/targets/unpack.sh" "$release_name" "$sysroot.new" \
    $libraries >>"$log" || exit
  # An absolute link would lead to this machine's own files.
  find "$sysroot.new" -type l -lname '/*' | while IFS= read -r link; do
    ln -sfnr "$sysroot.new$(readlink "$link")" "$link"
  done
  echo "$libraries" >"$sysroot.new/packages"
  rm -rf "$sysroot"
  mv "$sysroot.new" "$sysroot"
}

# `selftest --kernels` only unpacks its kernels, so the machine keeps booting its own.
prepare_kernels() {  # RELEASE...
  : >"$log"
  [ "$(uname -m)" = x86_64 ] || die 254 "selftest --kernels is for x86-64"
  install_optional qemu-system-x86 e2fsprogs gcc libc6-dev python3 \
    $(command -v busybox >/dev/null || echo busybox) || die 254 "$obstacle"
  for release_name; do
    [ ! -d "$build/kernels/$release_name/boot" ] || continue
    [ -z "$no_install" ] || die 254 "the kernel of $release_name is missing; omit --no-install"
    say "unpacking the kernel of $release_name ..."
    "$root/targets/unpack.sh" "$release_name" "$build/kernels/$release_name" \
      linux-image-cloud-amd64 >>"$log" || exit
  done
}

# `selftest --clusters` starts its own daemons.
prepare_clusters() {
  : >"$log"
  [ "$(id -u)" = 0 ] || die 254 "selftest --clusters needs root"
  export SYSTEMD_OFFLINE=1  # The packages then start no service.
  install_optional slurm-wlm munge containerd runc containernetworking-plugins iproute2 openssl \
    python3 || die 254 "$obstacle"
  [ ! -x "$build/clusters/bin/kubelet" ] || return 0
  find_conda || die 254 "selftest --clusters needs micromamba, mamba or conda for Kubernetes"
  say "installing Kubernetes and actionlint from conda-forge into $build/clusters ..."
  "$conda" create -y -p "$build/clusters" --override-channels -c conda-forge etcd actionlint \
    kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 >>"$log" 2>&1 ||
    die 255 "${conda##*/} failed; see $log: $(tail -n 5 "$log")"
}
