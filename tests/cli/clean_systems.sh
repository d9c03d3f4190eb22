#!/bin/sh
# Follows the README in clean Debian systems, from the packages and from a checkout. Needs root and micromamba.
#
# usage: sh tests/cli/clean_systems.sh FOLDER [SUITE...]      default: bookworm trixie
#   e.g.  cmake --workflow --preset package && sudo sh tests/cli/clean_systems.sh build/package
#   ROOTS   where the systems are made and their archives kept for the next time (FOLDER/roots)
#   MIRROR  the Debian mirror (debootstrap's default)
#   WAYS    any of "package tarball shell source tests" (all). shell removes all but /bin/sh and the tarball, source
#           runs the quick start of HEAD, and tests also runs its tests. A first way "release" does the same, and then
#           builds the packages and copies them to FOLDER
# FOLDER holds the .deb and the tarball.
set -eu

# ---- The README's three uses, and the commands that start replisim again. This part needs only a shell. ----
if [ "${1:-}" = --use ]; then
    cd /tmp
    replisim run pod-rotation --out report
    [ -s report/index.html ]
    found=$(replisim check --example | replisim check - --data 10GiB --only rolling-restart --seeds 3) || [ $? = 1 ]
    case $found in 'FAIL  '*) ;; *) exit 1 ;; esac
    replisim fuzz --budget 10
    replisim sweep model-rollout --release arc-26.09 --vary replication_reconciliation_interval_seconds=300,30 \
        --no-verdict --out readme
    [ -s readme/report.md ]
    replisim sweep capacity --set readers=5 --set zones=2 --vary rate=30/min,60/min,90/min -q --db c.db || [ $? = 1 ]
    replisim report c.db --out lag
    [ -s lag/index.html ]
    replisim shrink scenarios/clock/jump_back_replay.lua --set release=arc --out small.lua
    replisim run pod-rotation --set files=5 --live replisim
    exit 0
fi

# ---- Inside a clean system ----
if [ "${1:-}" = --inside ]; then
    export HOME=/tmp PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive
    mount -t proc proc /proc
    mount -t tmpfs tmpfs /dev/shm
    mount -t devpts -o newinstance devpts /dev/pts
    case $2 in
    source | tests | release)
        apt-get update -q
        apt-get install -y -q --no-install-recommends git
        git clone -q file:///packages/source.git /replisim
        cd /replisim
        export MAMBA_SSL_VERIFY=/packages/ca-certificates.crt
        sh sim/quickstart.sh
        export PATH="$PWD/build/release/sim/cli:$PATH"
        replisim --version
        [ "$2" = source ] || sh tests/run.sh
        [ "$2" != release ] || sh sim/package/make.sh
        ;;
    package)
        apt-get update -q
        apt-get install -y -q /packages/replisim_*.deb
        apt-get install -y -q --no-install-recommends man-db
        man -w replisim
        sh -x "$0" --use
        grep -q '<svg' /tmp/lag/index.html
        ;;
    tarball)
        mkdir "/opt/any place"
        tar -xzf /packages/replisim-*.tar.gz -C "/opt/any place" --strip-components=1
        ln -s "/opt/any place/bin/replisim" /usr/local/bin/replisim
        [ -s "/opt/any place/share/doc/replisim/licenses/libuv1-dev" ]
        setpriv --reuid nobody --regid nogroup --clear-groups sh -x "$0" --use
        ;;
    shell)
        mkdir -p /bare/bin /bare/dev /bare/opt /bare/proc /bare/tmp
        apt-get update -q
        apt-get install -y -q bash-static
        cp /bin/bash-static /bare/bin/sh
        cp "$0" /bare/use.sh
        cp -a /dev/null /bare/dev
        mount -t proc proc /bare/proc
        tar -xzf /packages/replisim-*.tar.gz -C /bare/opt --strip-components=1
        PATH=/opt/bin /usr/sbin/chroot /bare /bin/sh -x /use.sh --use
        ;;
    *) exit 2 ;;
    esac
    exit 0
fi

[ $# -ge 1 ] || { sed -n '4,11s/^# \{0,1\}//p' "$0" >&2; exit 2; }
checkout=$(cd "$(dirname "$0")/../.." && pwd)
(cd "$checkout" && . sim/setup.sh && setup_packages debootstrap debian-archive-keyring git)
mkdir -p "$1"
packages=$(cd "$1" && pwd)
shift
[ $# -gt 0 ] || set -- bookworm trixie
roots=${ROOTS:-$packages/roots}
mkdir -p "$roots"
status=0
for suite in "$@"; do
    if [ ! -f "$roots/$suite.tar" ]; then
        rm -rf "$roots/new"
        unshare --mount debootstrap --variant=minbase "$suite" "$roots/new" ${MIRROR:+"$MIRROR"} >"$roots/log" 2>&1 ||
            { tail -n 5 "$roots/log" >&2; exit 2; }
        tar -cf "$roots/new.tar" -C "$roots/new" .
        mv "$roots/new.tar" "$roots/$suite.tar"
        rm -rf "$roots/new"
    fi
    for way in ${WAYS:-package tarball shell source tests}; do
        clean=$roots/$suite-$way
        rm -rf "$clean"
        mkdir -p "$clean"
        tar -xf "$roots/$suite.tar" -C "$clean"
        mkdir "$clean/packages"
        cp "$0" "$clean/packages"
        case $way in
        source | tests | release)
            git clone -q --bare --depth 1 "file://$checkout" "$clean/packages/source.git"
            # sim/setup.sh installs the compiler with micromamba, which needs the certificates that this host trusts.
            cp "$(command -v micromamba)" "$clean/usr/local/bin"
            cp /etc/ssl/certs/ca-certificates.crt "$clean/packages"
            ;;
        *) cp "$packages"/replisim_*.deb "$packages"/replisim-*.tar.gz "$clean/packages" ;;
        esac
        [ "$way" != release ] || rm -f "$packages"/replisim_*.deb "$packages"/replisim-*.tar.gz
        cp /etc/resolv.conf "$clean/etc/resolv.conf"
        echo force-unsafe-io >"$clean/etc/dpkg/dpkg.cfg.d/fast"
        # The namespaces remove all mounts and processes when the command ends.
        if unshare --mount --pid --fork chroot "$clean" /usr/bin/env -i /bin/sh -ex \
            "/packages/$(basename "$0")" --inside "$way" >"$clean.log" 2>&1; then
            echo "$suite, $way: good"
            built=$clean/replisim/build/package
            [ "$way" != release ] || cp "$built"/*.deb "$built"/*.tar.gz "$packages"
            rm -rf "$clean"
        else
            status=1
            echo "$suite, $way: FAILED, see $clean.log"
            tail -n 20 "$clean.log"
            [ "$way" != release ] || exit 1 # The other ways need its packages.
        fi
    done
done
exit "$status"
