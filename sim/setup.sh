# Shared by sim/quickstart.sh, sim/package/make.sh and tests/run.sh; sourced, not run. POSIX sh.

setup_say()
{
    printf '%s\n' "$*" >&2
}

setup_fail()
{
    setup_say "error: $*"
    exit 2
}

# setup_is_enough VERSION NAME[>=VERSION]: ignores the epoch of a Debian version, such as the 4 of 4:12.2.0.
setup_is_enough()
{
    case $2 in
    *'>='*) dpkg --compare-versions "${1#*:}" ge "${2#*>=}" ;;
    esac
}

# setup_compile ARGUMENT...: runs the compiler that CMake would choose.
setup_compile()
{
    ${CC:-$(command -v cc || echo gcc)} "$@"
}

# setup_is_found NAME[>=VERSION]: looks for the contents of a Debian package without a package manager. Returns 2 for a
# package that it cannot look for.
setup_is_found()
{
    case ${1%%>=*} in
    gcc) printf '%s\n' "${1#*>=}" "$(setup_compile -dumpversion)" | sort -CV || return 1 ;;
    g++) command -v c++ || return 1 ;;
    libc6-dev) echo '#include <stdio.h>' | setup_compile -E - || return 1 ;;
    cmake) printf 'cmake version %s\n%s\n' "${1#*>=}" "$(cmake --version | head -n 1)" | sort -CV || return 1 ;;
    ninja-build) command -v ninja || command -v ninja-build || return 1 ;;
    pkg-config | gnuplot-nox) command -v "${1%-nox}" || return 1 ;;
    lua5.4) command -v luac5.4 || return 1 ;;
    liblua5.4-dev) setup_has_module "$1" lua5.4 lua-5.4 lua54 'lua >= 5.4 lua < 5.5' ;;
    libraft-dev) setup_has_module "$1" raft ;;
    libjansson-dev) setup_has_module "$1" jansson ;;
    libuv1-dev) setup_has_module "$1" libuv ;;
    libsqlite3-dev) setup_has_module "$1" sqlite3 ;;
    libyaml-dev) setup_has_module "$1" yaml-0.1 ;;
    libssl-dev | liblz4-dev | libxxhash-dev) setup_has_module "$1" "${1%-dev*}" ;;
    *) return 2 ;;
    esac >/dev/null 2>&1
}

# setup_has_module NAME[>=VERSION] MODULE...: succeeds if pkg-config finds one of the modules, in at least that version.
setup_has_module()
{
    case $1 in *'>='*) minimum=" >= ${1#*>=}" ;; *) minimum= ;; esac
    shift
    for module in "$@"; do
        pkg-config --exists "$module$minimum" && return
    done
    return 1
}

setup_has_apt()
{
    command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1
}

setup_is_installed()
{
    status=$(dpkg-query -W -f '${Status} ${Version}' "${1%%>=*}" 2>/dev/null) || return 1
    [ "${status% *}" = "install ok installed" ] && setup_is_enough "${status##* }" "$1"
}

# setup_find_missing NAME[>=VERSION]...: sets $missing, and $unknown to the packages that cannot be looked for.
setup_find_missing()
{
    missing= unknown=
    for package in "$@"; do
        setup_is_installed "$package" && continue
        setup_is_found "$package" && continue
        if [ $? -eq 1 ] || setup_has_apt; then missing="$missing $package"; else unknown="$unknown $package"; fi
    done
}

# setup_logged COMMAND...: appends the command's output to the log, and keeps it in $setup_output.
setup_logged()
{
    setup_status=0
    setup_output=$("$@" 2>&1 </dev/null) || setup_status=$?
    mkdir -p build && printf '+ %s\n%s\n' "$*" "$setup_output" >>build/setup.log
    return "$setup_status"
}

# setup_report_failure WHAT: shows the end of the last logged command's output, and sets $obstacle.
setup_report_failure()
{
    printf '%s\n' "$setup_output" | tail -n 10 >&2
    setup_say "warning: $1 failed; its output is in build/setup.log"
    obstacle="$1 failed"
}

# setup_apt ARGUMENT...: runs apt-get, and waits up to ten minutes for its locks. APT itself can wait only for that of dpkg.
setup_apt()
{
    until setup_logged $as_root env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get "$@" -q -o DPkg::Lock::Timeout=5; do
        case $setup_output in *'Could not get lock'*) ;; *) return 1 ;; esac
        [ -n "$deadline" ] || setup_say "waiting for another process that uses APT"
        [ "$(date +%s)" -lt "${deadline:=$(($(date +%s) + 600))}" ] || return 1
        sleep 1
    done
}

# setup_install NAME[>=VERSION]...: installs those of the packages that APT offers in a sufficient version. Sets
# $obstacle to the reason if it cannot.
setup_install()
{
    as_root= deadline=
    [ "$(id -u)" -eq 0 ] || as_root=sudo
    if [ -n "$as_root" ] && ! command -v sudo >/dev/null 2>&1; then
        obstacle="you are not root and have no sudo"
        return
    fi
    # Without this option, APT succeeds even if it reaches no server.
    setup_apt update -o APT::Update::Error-Mode=any || setup_report_failure "${as_root:+sudo }apt-get update"
    wanted=
    for package in "$@"; do
        offered=$(LC_ALL=C apt-cache policy "${package%%>=*}" | sed -n 's/^  Candidate: \([0-9]\)/\1/p')
        if [ -n "$offered" ] && setup_is_enough "$offered" "$package"; then wanted="$wanted ${package%%>=*}"; fi
    done
    [ -n "$wanted" ] || return 0
    setup_say "installing:$wanted"
    # shellcheck disable=SC2086
    setup_apt install -y --no-install-recommends $wanted || setup_report_failure "${as_root:+sudo }apt-get install"
}

# setup_packages NAME[>=VERSION]...: provides these Debian packages or their equivalents, or exits with one error that
# names the missing ones. Needs neither root nor a network when all are there. Call it in the root of the checkout.
setup_packages()
{
    [ "$(uname -s)" = Linux ] ||
        setup_fail "replisim needs Linux. On macOS and Windows, use the container image; see docs/guides/install.md"
    ! ldd --version 2>&1 | grep -q musl ||
        setup_fail "replisim cannot be built with musl. Use the tarball or the container image; see docs/guides/install.md"
    # Some tests build copies of the checkout, which find libraft through this variable.
    export PKG_CONFIG_PATH="$PWD/build/libraft/lib/pkgconfig${PKG_CONFIG_PATH:+:$PKG_CONFIG_PATH}"
    export PATH="$PWD/build/toolchain/bin:$PATH"
    obstacle=
    setup_find_missing "$@"
    if [ -n "$missing" ] && setup_has_apt; then
        # shellcheck disable=SC2086 # a list of words
        setup_install $missing
        setup_find_missing "$@"
        case $missing in
        *libraft-dev*)
            setup_say "downloading libraft from Debian 13 (build/libraft); your APT sources and libraries are not changed"
            setup_logged sh sim/package/libraft.sh "$PWD/build/libraft" || setup_report_failure "the download of libraft"
            setup_find_missing "$@"
            ;;
        esac
    fi
    case $missing in
    *' gcc>='* | *' cmake>='*)
        if command -v micromamba >/dev/null 2>&1; then
            setup_say "installing GCC and CMake from conda-forge (build/toolchain)"
            setup_logged sh sim/package/toolchain.sh "$PWD/build/toolchain" || setup_report_failure micromamba
            hash -r
            setup_find_missing "$@"
        else
            setup_say "note: with micromamba, this script installs GCC and CMake from conda-forge"
        fi
        ;;
    esac
    # Without these three, reports have no plots, the program starts more slowly, and tests link more slowly.
    missing=$(echo "$missing" | sed 's/ gnuplot-nox//;s/ lua5[.]4//;s/ mold//')
    [ -z "$missing" ] || setup_fail "${obstacle:+$obstacle, so these are still }missing or too old:$missing. Install these" \
        "Debian packages or your system's equivalents, or use the tarball; see docs/guides/install.md"
    [ -z "$unknown" ] || setup_say "warning: assuming that equivalents of these Debian packages are installed:$unknown"
}

# What the program needs to be built. libraft 0.22.1 is the first version without the defects that
# protocol/raft/libraft_guards.h does not guard against.
setup_build_packages="gcc>=16 libc6-dev cmake>=4.4 ninja-build pkg-config libraft-dev>=0.22.1 liblua5.4-dev lua5.4
    libjansson-dev>=2.14 libssl-dev>=3.0.3 libuv1-dev>=1.44 liblz4-dev libxxhash-dev libsqlite3-dev libyaml-dev gnuplot-nox"

# setup_conda_tool FOLDER COMMAND PACKAGE: puts a command that Debian lacks on the PATH. It is installed from conda-forge
# into FOLDER if micromamba is available. Otherwise the tests that need it are skipped.
setup_conda_tool()
{
    PATH=$PATH:$1/bin
    command -v "$2" >/dev/null 2>&1 && return
    if command -v micromamba >/dev/null 2>&1; then
        setup_say "installing $3 from conda-forge"
        setup_logged micromamba create -y -p "$1" -c conda-forge --override-channels "$3" && return
        setup_report_failure micromamba
    fi
    setup_say "warning: the tests that need $2 are skipped; install $2 or micromamba"
}

setup_jobs()
{
    getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2
}
