#!/bin/sh
# Runs build.sh in a new Debian 13 root, and leaves its result in FOLDER/program. Needs root and debootstrap.
# usage: build_in_debian.sh FOLDER MICROMAMBA SOURCE...      (each SOURCE is a path in the checkout)
set -eu

folder=$1 micromamba=$2 debian=$1/debian
shift 2
if ! unshare --mount --pid --fork --mount-proc true; then
    echo "::error::The build needs to mount /proc, which this job may not do. Run it outside a container, or give the input tarball."
    exit 2
fi
# The namespaces remove all mounts and processes when their command ends.
unshare --mount debootstrap --variant=minbase --keyring=/usr/share/keyrings/debian-archive-keyring.gpg trixie "$debian"
echo force-unsafe-io >"$debian/etc/dpkg/dpkg.cfg.d/fast"
cp "$micromamba" "$debian/usr/local/bin/micromamba"
# micromamba must trust what the runner trusts, such as the certificate of a proxy.
cp /etc/ssl/certs/ca-certificates.crt "$debian/ca-certificates.crt"
mkdir "$debian/sources"
tar -C "$(dirname "$0")/../../.." -c "$@" | tar -C "$debian/sources" -x
# micromamba and CMake find their own files through /proc.
unshare --mount --pid --fork --root="$debian" --mount-proc /usr/bin/env PATH=/usr/local/bin:/usr/sbin:/usr/bin HOME=/root \
    TMPDIR=/tmp MAMBA_SSL_VERIFY=/ca-certificates.crt sh /sources/.github/actions/check/build.sh /build /program
mv "$debian/program" "$folder"
