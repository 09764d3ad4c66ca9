# Prints the path of a directory with Debian 13's JDK 25 for arm64 and the libraries that it and RocksDB need, for
# `qemu-aarch64 -L`, and fills it first if necessary. It needs no root and changes no setting of this machine.
# The directory is cached under a name that changes with this script. Delete it to get Debian's latest updates.
# Concurrent callers wait for the first.
# usage: system.sh
set -eu
cache=${XDG_CACHE_HOME:-$HOME/.cache}/muster
system=$cache/arm64-system-$(sha256sum <"$0" | cut -c1-12)
keyring=/usr/share/keyrings/debian-archive-keyring.gpg
# Not their whole dependency tree, most of which serves modules that the runtime omits.
packages="openjdk-25-jdk-headless openjdk-25-jre-headless libc6 libgcc-s1 libstdc++6 zlib1g"

fail() {
    echo "$1" >&2
    exit 1
}

[ ! -e "$system" ] || { echo "$system" && exit 0; }
command -v apt-get >/dev/null || fail "apt-get is missing: the arm64 JDK can be downloaded only on Debian or a derivative."
[ -r $keyring ] || fail "$keyring is missing: apt-get install debian-archive-keyring"
mkdir -p "$cache"
exec 9>"$cache/arm64-system.lock"
flock 9
[ ! -e "$system" ] || { echo "$system" && exit 0; }
work=$(mktemp -d "$cache/arm64-download.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
cd "$work"
umask 022
mkdir -p lists/partial empty root
: >status

cat >sources.list <<END
deb [signed-by=$keyring] http://deb.debian.org/debian trixie main
deb [signed-by=$keyring] http://deb.debian.org/debian-security trixie-security main
END
# Read after the machine's configuration, so that its proxy applies, but not its sources, state or hooks.
cat >apt.conf <<END
#clear APT::Architectures;
#clear APT::Update;
APT::Architecture "arm64";
APT::Architectures { "arm64"; };
APT::Default-Release "";
APT::Get::AllowUnauthenticated "false";
APT::Sandbox::User "$(id -un)";
Acquire::AllowInsecureRepositories "false";
Acquire::Languages "none";
Acquire::Retries "3";
Dir::Cache "$work";
Dir::State "$work";
Dir::State::lists "$work/lists";
Dir::State::status "$work/status";
Dir::Etc::SourceList "$work/sources.list";
Dir::Etc::SourceParts "$work/empty";
Dir::Etc::Preferences "$work/status";
Dir::Etc::PreferencesParts "$work/empty";
END

echo "downloading Debian 13's JDK 25 for arm64 into $system (once) ..." >&2
apt-get -q -c apt.conf --error-on=any update >&2 ||
    fail "Debian 13's package lists could not be downloaded or verified: check the network, and upgrade debian-archive-keyring."
# shellcheck disable=SC2086 # a list of packages
apt-get -q -c apt.conf download $packages >&2 || fail "The arm64 packages could not be downloaded: check the network and try again."
echo "unpacking them ..." >&2
for package in *.deb; do
    dpkg-deb -x "$package" root
    dpkg-deb --show "$package" >>root/packages
done
ln -s usr/lib root/lib
ln -s usr/lib/jvm/java-25-openjdk-arm64 root/jdk

# Absolute links, such as those of the JDK's configuration, would lead to this machine's files.
find root -type l -lname '/*' | while read -r link; do
    target=root$(readlink "$link")
    rm "$link"
    [ ! -e "$target" ] || ln -sr "$target" "$link"
done

rm -rf "$cache"/arm64-system-* # of older versions of this script
mv root "$system"
echo "$system"
