#!/bin/sh
# Unpacks packages of a Debian release into a folder, as a version for --versions. It installs
# nothing and needs no root: apt gets lists and a cache of its own, and checks the signatures.
#
#   ./faultline unpack RELEASE FOLDER PACKAGE...      ./faultline unpack trixie 3.5 etcd-server
#
# The packages come from the Debian mirror that this machine uses. FAULTLINE_APT_SOURCE names
# another one, as it stands between "deb" and the release in a sources.list.
# FAULTLINE_APT_ARCHITECTURE names another architecture than the machine's, such as arm64.
# shellcheck disable=SC2016,SC2086  # apt fills in $(...); lists are split into words
set -eu
die() { code=$1; shift; printf 'faultline unpack: %s\n' "$*" >&2; exit "$code"; }

case ${1:-} in -h | --help) sed -n '2,9s/^# \{0,1\}//p' "$0"; exit ;; esac
[ $# -ge 3 ] || die 254 "expected RELEASE FOLDER PACKAGE..., as in: trixie 3.5 etcd-server"
release=$1
folder=$2
shift 2
for word in "$release" "$@"; do
  case $word in '' | -* | *[!a-z0-9.+-]*) die 254 "'$word' is no name of a release or package" ;; esac
done
command -v apt-get >/dev/null || die 254 "it needs apt-get"
case $folder in /*) ;; *) folder=./$folder ;; esac
[ ! -e "$folder" ] || die 254 "$folder exists already; remove it, or name another folder"

source=${FAULTLINE_APT_SOURCE:-}
if [ -z "$source" ]; then
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
  [ -n "$mirror" ] || die 254 "apt knows no Debian mirror here: run apt-get update, or set" \
    "FAULTLINE_APT_SOURCE to the URL of one"
  source="[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror"
fi

# It lies beside the folder, so that the folder appears whole or not at all.
mkdir -p "$(dirname "$folder")"
work=$(mktemp -d "$(cd "$(dirname "$folder")" && pwd)/.unpack-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 255' INT TERM HUP
mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$work/none" "$work/debs" "$work/root"
: >"$work/status"
echo "deb $source $release main" >"$work/sources.list"
# The machine's own settings stay, for its proxy; its hooks would work on the machine's own lists.
cat >"$work/apt.conf" <<END
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
Dir::Etc::SourceList "$work/sources.list";
Dir::Etc::SourceParts "$work/none";
Dir::Etc::Preferences "$work/status";
Dir::Etc::PreferencesParts "$work/none";
Dir::State::Lists "$work/lists";
Dir::State::status "$work/status";
Dir::State::extended_states "$work/extended_states";
Dir::Cache "$work/cache";
APT::Default-Release "";
APT::Sandbox::User "$(id -un)";
APT::Update::Error-Mode "any";
Acquire::Languages "none";
Acquire::GzipIndexes "false";
END
[ -z "${FAULTLINE_APT_ARCHITECTURE:-}" ] || cat >>"$work/apt.conf" <<END
#clear APT::Architectures;
APT::Architecture "$FAULTLINE_APT_ARCHITECTURE";
APT::Architectures { "$FAULTLINE_APT_ARCHITECTURE"; };
END
get() {
  LC_ALL=C apt-get -c "$work/apt.conf" "$@" >"$work/said" 2>&1 ||
    die 254 "apt-get $1 failed: $(grep '^E: ' "$work/said" || tail -n 3 "$work/said")"
}

get update
get install -s --no-install-recommends "$@"
needed=$(sed -n 's/^Inst \([^ ]*\).*/\1/p' "$work/said")
# Prints the source package of each package, and its name.
sources() {
  apt-cache -c "$work/apt.conf" show "$@" |
    awk '/^Package: / { name = source = $2 } /^Source: / { source = $2 } /^$/ { print source, name }'
}
# Of all that they need, libraries are taken, and the other parts of the same system: redis-server
# is a link to a program of redis-tools. Tools such as a shell remain those of the machine.
own=$(sources "$@" | cut -d ' ' -f 1 | tr '\n' ' ')
wanted=$(sources $needed | awk -v own=" $own" \
  'index(own, " " $1 " ") || ($2 ~ /^z?lib/ && $2 !~ /-bin$/) { print $2 }' | sort -u)
(cd "$work/debs" && get download $wanted)
for package in "$work"/debs/*.deb; do dpkg-deb -x "$package" "$work/root"; done

# A program that the libraries of this machine do not suit gets a script, which runs it with those
# of its release. Faultline looks into usr/local/bin first.
cd "$work/root"
loader=$(find . -type f -name 'ld-linux*' | head -n 1)
triplet=$(basename "$(dirname "${loader:-none/none}")")
for program in usr/bin/* usr/sbin/* bin/* sbin/*; do
  if [ -z "$loader" ] || ! LC_ALL=C ldd "$program" 2>&1 | grep -q 'not found'; then continue; fi
  mkdir -p usr/local/bin
  cat >"usr/local/bin/${program##*/}" <<END
#!/bin/sh
root=\${0%/*}/../../..
exec "\$root/${loader#./}" --library-path "\$root/usr/lib/$triplet:\$root/lib/$triplet" \\
  "\$root/$program" "\$@"
END
  chmod +x "usr/local/bin/${program##*/}"
done
cd "$OLDPWD"
chmod 755 "$work/root"
mv "$work/root" "$folder"
for package; do
  dpkg-deb --show --showformat '${Package} ${Version}' "$work/debs/${package}_"*.deb
  echo " is in $folder"
done
