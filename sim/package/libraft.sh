#!/bin/sh
# Unpacks the static libraft of Debian 13 into a folder, for systems with APT whose own libraft is too old. APT verifies
# Debian's signature. This needs no root, and changes neither the system's package sources nor its libraries.
#
# usage: sh sim/package/libraft.sh FOLDER      (an absolute path)
#   REPLISIM_DEBIAN_MIRROR  default: the Debian mirror that the system uses, or else Debian's own server
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
# shellcheck disable=SC2016 # a variable of APT
mirror=${REPLISIM_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)}

keyring=/usr/share/keyrings/debian-archive-keyring.gpg
if [ ! -f $keyring ]; then
    # Ubuntu has Debian's keys in a package that it signs itself.
    apt-get -o APT::Sandbox::User=root download -q debian-archive-keyring
    dpkg-deb -x debian-archive-keyring_*.deb keys
    keyring=$work/keys$keyring
fi
mkdir -p parts lists/partial
echo "deb [signed-by=$keyring target=Packages] ${mirror:-http://ftp.debian.org/debian} trixie main" >parts/debian.list
# APT::Update holds hooks that would write to the system.
cat >apt.conf <<END
#clear APT::Update;
APT::Default-Release "";
APT::Sandbox::User "root";
Dir::Cache "$work";
Dir::Etc::sourcelist "/dev/null";
Dir::Etc::sourceparts "$work/parts";
Dir::State::lists "$work/lists";
END
apt-get -c apt.conf update -q
apt-get -c apt.conf download -q libraft-dev/trixie
dpkg-deb -x libraft-dev_*.deb .

mkdir -p "$1/lib/pkgconfig"
cp -R usr/include "$1"
# glibc before 2.38 lacks the C23 variant of sscanf. It differs only in reading binary numbers, which libraft never does.
objcopy --redefine-sym __isoc23_sscanf=__isoc99_sscanf usr/lib/*/libraft.a "$1/lib/libraft.a"
# shellcheck disable=SC2016 # variables of pkg-config
sed 's|^prefix=.*|prefix=${pcfiledir}/../..|;s|^libdir=.*|libdir=${prefix}/lib|' usr/lib/*/pkgconfig/raft.pc \
    >"$1/lib/pkgconfig/raft.pc"
