#!/bin/sh
# Follows the README in clean Debian systems, from the packages and from a checkout. Needs debootstrap and root.
#
# usage: sh tests/cli/clean_systems.sh FOLDER [SUITE...]      default: bookworm trixie
#   e.g.  cmake --workflow --preset package && sudo sh tests/cli/clean_systems.sh build/package
#   ROOTS   where the systems are made and their archives kept for the next time (FOLDER/roots)
#   MIRROR  the Debian mirror (debootstrap's default)
#   WAYS    any of "package tarball source" (all); source runs the tests of HEAD, and takes longest
# FOLDER holds the .deb and the tarball.
set -eu

# ---- Inside a clean system ----
if [ "${1:-}" = --inside ]; then
    export HOME=/tmp PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive
    mount -t proc proc /proc
    mount -t tmpfs tmpfs /dev/shm
    mount -t devpts -o newinstance devpts /dev/pts
    if [ "$2" = source ]; then
        mkdir /replisim && cd /replisim
        tar -xf /packages/source.tar
        sh sim/quickstart.sh
        sh tests/run.sh
        exit 0
    fi
    apt-get update -q
    if [ "$2" = package ]; then
        apt-get install -y -q /packages/replisim_*.deb
        apt-get install -y -q --no-install-recommends man-db
        data=/usr/share/replisim
        man -w replisim
    else
        apt-get install -y -q --no-install-recommends libssl3 libsqlite3-0 libstdc++6 gnuplot-nox
        mkdir "/opt/any place"
        tar -xzf /packages/replisim-*.tar.gz -C "/opt/any place" --strip-components=1
        ln -s "/opt/any place/bin/replisim" /usr/local/bin/replisim
        PATH=/usr/local/bin:$PATH
        data="/opt/any place/share/replisim"
    fi
    cd /tmp
    replisim list scenarios >list.txt
    grep -F "$data/scenarios/rotation/pod_rotation.lua" list.txt
    replisim run "$data/scenarios/rotation/pod_rotation.lua" --out report
    [ -s report/index.html ] && [ -s report/staleness.svg ]
    replisim sweep "$data/scenarios/rotation" --seeds 1..2 --db night.db
    replisim fuzz frame --time 1 --corpus corpus
    # These are the README's three uses.
    replisim check --example | replisim check - --data 10GiB --only rolling-restart --seeds 3 >check.txt || [ $? = 1 ]
    grep '^FAIL  Arc' check.txt
    replisim fuzz fetch_server --time 10
    replisim sweep rolling --seeds 1..10 --db lag.db
    replisim report lag.db --out lag
    grep -q '<svg' lag/index.html
    exit 0
fi

[ $# -ge 1 ] || { sed -n '4,9s/^# \{0,1\}//p' "$0" >&2; exit 2; }
packages=$(cd "$1" && pwd)
shift
[ $# -gt 0 ] || set -- bookworm trixie
roots=${ROOTS:-$packages/roots}
mkdir -p "$roots"
status=0
for suite in "$@"; do
    if [ ! -f "$roots/$suite.tar" ]; then
        rm -rf "$roots/new"
        debootstrap --variant=minbase "$suite" "$roots/new" ${MIRROR:+"$MIRROR"} >"$roots/log" 2>&1 ||
            { tail -n 5 "$roots/log" >&2; exit 2; }
        tar -cf "$roots/new.tar" -C "$roots/new" .
        mv "$roots/new.tar" "$roots/$suite.tar"
        rm -rf "$roots/new"
    fi
    for way in ${WAYS:-package tarball source}; do
        clean=$roots/$suite-$way
        rm -rf "$clean"
        mkdir -p "$clean"
        tar -xf "$roots/$suite.tar" -C "$clean"
        mkdir "$clean/packages"
        cp "$packages"/replisim_*.deb "$packages"/replisim-*.tar.gz "$0" "$clean/packages"
        git -C "$(dirname "$0")/../.." archive HEAD >"$clean/packages/source.tar"
        cp /etc/resolv.conf "$clean/etc/resolv.conf"
        echo force-unsafe-io >"$clean/etc/dpkg/dpkg.cfg.d/fast"
        # The namespaces remove all mounts and processes when the command ends.
        if unshare --mount --pid --fork chroot "$clean" /usr/bin/env -i /bin/sh -ex \
            "/packages/$(basename "$0")" --inside "$way" >"$clean.log" 2>&1; then
            echo "$suite, $way: good"
            rm -rf "$clean"
        else
            status=1
            echo "$suite, $way: FAILED, see $clean.log"
            tail -n 20 "$clean.log"
        fi
    done
done
exit "$status"
