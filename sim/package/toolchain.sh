#!/bin/sh
# Installs GCC 16 and CMake 4.4 from conda-forge, for systems whose own packages are older. FOLDER/bin then has the
# usual commands. The compiler uses the system's C library and headers, like the libraries that replisim links.
#
# usage: sh sim/package/toolchain.sh FOLDER      (an absolute path)
set -eu

micromamba create -y -q -p "$1/conda" -c conda-forge --override-channels \
    'gcc_impl_linux-64=16' 'gxx_impl_linux-64=16' 'cmake=4.4'
rm -rf "${1:?}/bin"
mkdir "$1/bin"
for tool in "$1"/conda/bin/*-conda-linux-gnu-*; do
    name=${tool##*-conda-linux-gnu-}
    case $name in
    cc | gcc | c++ | g++)
        # shellcheck disable=SC2016 # for the script that is written
        printf '#!/bin/sh\nexec "${0%%/*}/../conda/bin/%s" --sysroot=/ "$@"\n' "${tool##*/}" >"$1/bin/$name"
        chmod +x "$1/bin/$name"
        ;;
    *) ln -s "$tool" "$1/bin/$name" ;;
    esac
done
ln -s "$1/conda/bin/cmake" "$1/conda/bin/cpack" "$1/conda/bin/ctest" "$1/bin"
