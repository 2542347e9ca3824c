#!/bin/sh
# Carries out one step of installing a target's programs (programs.cpp). It needs no root.
#
#   sh -c SCRIPT FOLDER STEP NAME@VERSION...
#
# A step is a source, or `clear` at the beginning, or `finish` at the end. The caller has checked
# the names and holds the lock.
# shellcheck disable=SC2016  # The variables that a step exports are expanded when a command runs.
set -eu
root=$0
work=$root.work
step=$1
shift
PATH=$root/usr/local/bin:$root/usr/bin:$root/bin:$PATH

# The step has a process group of its own, which must end with the caller, even after kill -9.
(
  while read -r _ _ _ parent _ </proc/$$/stat && [ "$parent" = "$PPID" ]; do sleep 0.2; done
  kill -KILL -$$
) >/dev/null 2>&1 &

# Adds a variable to the environment of the target's commands, and of the later steps.
provide() { printf 'export %s\n' "$1" >>"$work/variables"; }

from_conda() {
  tool=$(command -v micromamba || command -v mamba || command -v conda)
  for program; do set -- "$@" "${program%@*}=${program##*@}" && shift; done
  "$tool" create --yes --prefix "$root" --override-channels --channel conda-forge "$@"
}

from_maven() {
  {
    echo '<project><modelVersion>4.0.0</modelVersion><groupId>faultline</groupId>'
    echo '<artifactId>programs</artifactId><version>1</version><dependencies>'
    for program; do
      name=${program%@*}
      echo "<dependency><groupId>${name%:*}</groupId><artifactId>${name#*:}</artifactId>"
      echo "<version>${program##*@}</version></dependency>"
    done
    echo '</dependencies></project>'
  } >pom.xml
  mvn --batch-mode --quiet --update-snapshots --strict-checksums -Dstyle.color=never \
    org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies \
    -DincludeScope=runtime -DoutputDirectory="$root/jars" >said 2>&1 && return
  # The first lines give the cause, and the others only general advice.
  tr -d '\033' <said | sed 's/\[0m//g' | head -n 5
  exit 1
}

from_pypi() {
  for program; do set -- "$@" "${program%@*}==${program##*@}" && shift; done
  if [ -d "$root/usr/lib/python3/dist-packages" ]; then
    python3 -m venv --system-site-packages "$root/usr/local"
  else
    python3 -m venv "$root/usr/local"
  fi
  "$root/usr/local/bin/python3" -m pip install --quiet --no-input --disable-pip-version-check "$@"
}

# Commands go into bin. Libraries become the requirements of the module in the folder go.
from_go() {
  mkdir -p "$root/go"
  cd "$root/go"
  GOFLAGS="$(go env GOFLAGS) -modcacherw"
  export GOFLAGS GO111MODULE=on GOWORK=off GOMODCACHE="$root/go/pkg/mod" GOBIN="$root/bin"
  go mod init programs
  go get "$@"
  for program; do
    [ "$(go list -e -f '{{.Name}}' "${program%@*}")" = main ] || continue
    # A module with `replace` directives can be built only as the requirement of another one.
    go install "$program" || go install "${program%@*}"
  done
  provide 'GO111MODULE=on GOMODCACHE="$0/go/pkg/mod" GOPROXY=off'
}

# Prints the version of a package that is meant by its full version or by the upstream part of it:
# 7.0.15 finds 5:7.0.15-1.
debian_version() {
  apt-cache -c apt.conf madison "$1" | awk -v wanted="$2" '{
    upstream = $3; sub(/^[0-9]+:/, "", upstream); sub(/-[^-]*$/, "", upstream)
    plain = upstream; sub(/[+~](dfsg|ds).*/, "", plain)
    if ($3 == wanted "" || upstream == wanted "" || plain == wanted "") { print $3; exit }
  }'
}

# apt keeps the machine's sources and its list of installed packages, and writes only here.
download_debs() {
  mkdir -p lists/partial cache/archives/partial
  : >preferences
  cat >apt.conf <<END
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
Dir::State::Lists "$work/lists";
Dir::State::extended_states "$work/extended_states";
Dir::Etc::Preferences "$work/preferences";
Dir::Cache "$work/cache";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Cache::Archives "archives";
Dir::Log "$work";
Debug::NoLocking "true";
APT::Sandbox::User "$(id -un)";
Acquire::Languages "none";
END
  apt-get -c apt.conf -qq update
  for program; do
    name=${program%@*}
    set -- "$@" "$name" && shift
    [ "$name" != "$program" ] || continue
    version=$(debian_version "$name" "${program##*@}")
    if [ -z "$version" ]; then
      echo "apt has no version ${program##*@} of $name; it has:"
      apt-cache -c apt.conf madison "$name"
      exit 1
    fi
    # The other packages of the same system must have that version, too.
    source=$(apt-cache -c apt.conf show "$name=$version" | awk '/^Source: / { print $2; exit }')
    printf 'Package: %s src:%s\nPin: version %s\nPin-Priority: 1001\n\n' \
      "$name" "${source:-$name}" "$version" >>preferences
  done
  apt-get -c apt.conf -qq install --download-only --reinstall --allow-downgrades \
    --no-install-recommends -o APT::Cmd::Pattern-Only=true "$@"
}

# A package expects to lie at the root. Its links and the interpreters of its scripts now lead into
# the folder if that has the file, and to the machine otherwise.
relocate_debs() {
  find "$root" -type l -cnewer "$work/apt.conf" | while IFS= read -r link; do
    place=${link#"$root"}
    target=$(readlink "$link")
    case $target in /*) ;; *) target=$(realpath -ms "${place%/*}/$target") ;; esac
    if [ -e "$root$target" ] || [ -L "$root$target" ]; then
      target=$(realpath -ms --relative-to "${place%/*}/" "$target")
    fi
    ln -sfn "$target" "$link"
  done
  for script in "$root"/usr/bin/* "$root"/usr/sbin/*; do
    if [ -L "$script" ] || [ "$(head -c 2 "$script" 2>/dev/null)" != '#!' ]; then continue; fi
    interpreter=$(sed -n '1s/^#! *\([^ ]*\).*/\1/p' "$script")
    if [ ! -e "$interpreter" ] && [ -e "$root$interpreter" ]; then
      sed -i "1s|.*|#!/usr/bin/env ${interpreter##*/}|" "$script"
    fi
  done
}

from_debian() {
  download_debs "$@"
  mkdir -p "$root/usr/bin"
  for package in cache/archives/*.deb; do dpkg-deb --extract "$package" "$root"; done
  relocate_debs
  libraries=
  for folder in "$root"/usr/lib/*-linux-* "$root"/lib/*-linux-* "$root/usr/lib"; do
    if [ -d "$folder" ]; then libraries=$libraries:\$0${folder#"$root"}; fi
  done
  if [ -n "$libraries" ]; then
    provide "LD_LIBRARY_PATH=\"${libraries#:}"'${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"'
  fi
  modules=$root/usr/lib/python3/dist-packages
  [ -d "$modules" ] || return 0
  provide 'PYTHONPATH="$0/usr/lib/python3/dist-packages${PYTHONPATH:+:$PYTHONPATH}"'
  [ -e "$root/usr/bin/python3" ] || ln -s /usr/bin/python3 "$root/usr/bin/python3"
  # Otherwise the first run would compile the modules, and so differ from the later ones.
  "$root/usr/bin/python3" -m compileall -qq "$modules" || :
}

case $step in
clear) rm -rf "$root" "$work" ;;
finish)
  sync --file-system "$root"
  mv "$work/variables" "$root/$1"
  rm -rf "$work"
  ;;
*)
  mkdir -p "$work"
  cd "$work"
  touch variables
  # shellcheck source=/dev/null
  . ./variables
  "from_$step" "$@"
  ;;
esac
