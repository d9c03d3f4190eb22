#!/bin/sh
# Makes an installation run on any Linux of its architecture. Each program moves to PREFIX/replisim-runtime, along with
# its shared libraries and the dynamic loader, and a copy of launcher.sh takes its place. Static linking is not an
# option, because the sanitizers of the fuzz targets and libfaketime need a dynamic loader.
#
# usage: sh sim/package/bundle.sh PREFIX
set -eu

# replisim looks for its data in the parent of its folder, so this folder must be directly below the prefix.
runtime=$1/replisim-runtime
mkdir -p "$runtime/licenses"

# add_library PATH: copies a library, and records the licence and the source of its Debian package.
add_library()
{
    [ ! -e "$runtime/${1##*/}" ] || return 0
    cp -L "$1" "$runtime"
    if ! package=$(dpkg-query -S "*${1#/usr}" | grep -v '^diversion'); then
        echo "error: no Debian package has a licence notice for $1" >&2
        exit 1
    fi
    package=${package%%: *}
    cp "/usr/share/doc/${package%:*}/copyright" "$runtime/licenses/${package%:*}"
    dpkg-query -W -f "${1##*/}"': apt-get source ${source:Package}=${source:Version}\n' "$package" \
        >>"$runtime/licenses/SOURCES"
    if grep -Eq 'LGPL|Lesser General' "$runtime/licenses/${package%:*}"; then
        dpkg-query -W -f '${source:Package}=${source:Version}\n' "$package" >>"$runtime/licenses/LGPL-SOURCES"
    fi
}

# add_program PATH WAY_TO_PREFIX OPTION: with OPTION, the program must exit with code 0 at once.
add_program()
{
    libraries=$(ldd "$1")
    loader=$(echo "$libraries" | awk '$1 ~ /^\// { print $1 }')
    { echo "$loader" && echo "$libraries" | sed -n 's|.* => \(/.*\) (.*|\1|p'; } |
        while read -r library; do add_library "$library"; done
    mv "$1" "$runtime"
    sed "s|@NAME@|${1##*/}|;s|@PREFIX@|$2|;s|@OPTION@|$3|;s|@LOADER@|${loader##*/}|" "$(dirname "$0")/launcher.sh" >"$1"
    chmod 755 "$1"
}

add_program "$1/bin/replisim" .. --version
for target in "$1"/libexec/replisim/*; do
    [ ! -f "$target" ] || add_program "$target" ../.. -help=1
done
for license in /usr/share/common-licenses/Apache-2.0 /usr/share/common-licenses/*GPL-[23]*; do
    [ ! -f "$license" ] || cp "$license" "$runtime/licenses"
done
chmod -R a+rX "$runtime"
