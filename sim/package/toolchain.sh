#!/bin/sh
# Installs GCC 16 and CMake 4.4 from conda-forge, for systems whose own packages are older. FOLDER/bin then has the
# usual commands. They use the system's C library and headers, like the libraries that replisim links.
#
# usage: sh sim/package/toolchain.sh FOLDER      (an absolute path)
set -eu

# The linker searches the compiler's folder, so the libraries that CMake depends on must not be there.
micromamba create -y -p "$1/gcc" -c conda-forge --override-channels 'gcc_impl_linux-64=16' 'gxx_impl_linux-64=16'
micromamba create -y -p "$1/cmake" -c conda-forge --override-channels 'cmake=4.4'
# These files would make each program look for its libraries in FOLDER.
rm "$1"/gcc/lib/gcc/*/*/specs
rm -rf "${1:?}/bin"
mkdir "$1/bin"
for tool in "$1"/gcc/bin/*-conda-linux-gnu-*; do
    name=${tool##*-conda-linux-gnu-}
    case $name in
    # Clang runs the linker that is on the PATH.
    cc | gcc | c++ | g++ | ld | ld.*)
        # shellcheck disable=SC2016 # for the script that is written
        printf '#!/bin/sh\nexec "${0%%/*}/../gcc/bin/%s" --sysroot=/ "$@"\n' "${tool##*/}" >"$1/bin/$name"
        chmod +x "$1/bin/$name"
        ;;
    *) ln -s "$tool" "$1/bin/$name" ;;
    esac
done
ln -s "$1/cmake/bin/cmake" "$1/cmake/bin/cpack" "$1/cmake/bin/ctest" "$1/bin"
