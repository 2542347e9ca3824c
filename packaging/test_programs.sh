# Installs the programs that the tests need. A test that lacks one is skipped, and says so.
# ./faultline reads this file after dependencies.sh.
# shellcheck shell=sh disable=SC2046,SC2086,SC2154,SC2034  # lists are split into words

# `./faultline lint` is the first step of CI, so ccache is there before anything is compiled.
developer_packages="ccache git clang-format clang-tidy shellcheck flake8 mypy"
# The core tests need none of these.
test_packages="python3-jsonschema python3-yaml python3-selenium chromium chromium-driver \
openssh-client nftables iptables iproute2 procps sudo musl-tools unzip libarchive-tools curl \
fish ksh tcsh zsh groff-base $developer_packages"

# Prints the packages of those programs that the machine may have from elsewhere, and has not.
absent_tools() {
  for pair in busybox:busybox cargo:cargo javac:default-jdk-headless node:nodejs go:golang-go; do
    command -v "${pair%:*}" >/dev/null || echo "${pair#*:}"
  done
  python3 -c 'import ensurepip' 2>/dev/null || echo python3-venv
  python3 -c 'import pip' 2>/dev/null || echo python3-pip
}

install_developer_packages() {
  install_optional $developer_packages $(command -v node >/dev/null || echo nodejs) ||
    say "$obstacle"
}

install_test_packages() {
  : >"$log"
  install_optional $test_packages $(absent_tools) || say "some tests will be skipped; $obstacle"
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
    if "$program" doctor --install --target $system --env virtual --results "$build" >>"$log" 2>&1
    then : >"$build/.$system"; else say "the tests of $system may be skipped; see $log"; fi
  done
}

prepare_core_tests() {
  (build core_tests) || exit
  [ -n "$no_install" ] || install_etcd
}

prepare_all_tests() {  # TARGETS
  [ -n "$no_install" ] || install_test_packages
  (build "$1") || exit
  [ -n "$no_install" ] || { install_etcd; install_other_systems; }
}

# `bench fidelity` runs the tests of Debian's Python, and those of Go.
prepare_fidelity() {
  : >"$log"
  install_optional python3 $(command -v go >/dev/null || echo golang-go) || say "$obstacle"
  version=$(/usr/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])') || return 0
  install_optional "libpython$version-testsuite" || say "$obstacle"
}
