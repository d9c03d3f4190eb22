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

# setup_is_enough VERSION NAME[>=VERSION]
setup_is_enough()
{
    case $2 in
    *'>='*) dpkg --compare-versions "$1" ge "${2#*>=}" ;;
    esac
}

setup_is_installed()
{
    status=$(dpkg-query -W -f '${Status} ${Version}' "${1%%>=*}" 2>/dev/null) || return 1
    [ "${status% *}" = "install ok installed" ] && setup_is_enough "${status##* }" "$1"
}

# setup_backports FOLDER NAME...: downloads packages from the backports of this Debian, by the mirror that the machine
# uses already. Its package sources stay as they are.
setup_backports()
{
    folder=$1
    shift
    suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-}")
    mirror=$(apt-get indextargets --format '$(SITE) $(CODENAME) $(COMPONENT)' |
        awk -v suite="$suite" '$2 == suite && $3 == "main" { print $1; exit }')
    setup_say "downloading $* from $suite-backports; your APT sources are not changed"
    mkdir -p "$folder/parts" "$folder/lists/partial"
    printf 'Types: deb\nURIs: %s\nSuites: %s-backports\nComponents: main\nSigned-By: %s\n' \
        "$mirror" "$suite" /usr/share/keyrings/debian-archive-keyring.gpg >"$folder/parts/backports.sources"
    printf '%s\n' 'APT::Sandbox::User "root";' 'Dir::Etc::sourcelist "/dev/null";' \
        "Dir::Etc::sourceparts \"$folder/parts\";" "Dir::State::lists \"$folder/lists\";" >"$folder/apt.conf"
    (cd "$folder" && APT_CONFIG=$folder/apt.conf && export APT_CONFIG &&
        apt-get update -q && apt-get download -q "$@") >&2
}

# setup_packages NAME[>=VERSION]...: installs the Debian packages that are missing or older than VERSION. Asks the
# package manager for nothing, not even its lists, when all are there. Needs root or sudo only when one is missing.
setup_packages()
{
    command -v dpkg-query >/dev/null 2>&1 && command -v apt-get >/dev/null 2>&1 ||
        setup_fail "this system is not Debian; install the equivalents of these packages yourself: $*"
    missing=
    for package in "$@"; do
        setup_is_installed "$package" || missing="$missing $package"
    done
    [ -n "$missing" ] || return 0
    if [ "$(id -u)" -eq 0 ]; then
        as_root=
    elif command -v sudo >/dev/null 2>&1; then
        as_root=sudo
    else
        setup_fail "you are not root and have no sudo; ask an administrator to install$missing"
    fi
    setup_say "installing:$missing"
    $as_root env DEBIAN_FRONTEND=noninteractive apt-get update -q >&2 ||
        setup_say "warning: apt-get update failed; using the existing package lists"

    wanted=
    newer=
    for package in $missing; do
        name=${package%%>=*}
        offered=$(apt-cache policy "$name" | sed -n 's/^  Candidate: \([0-9]\)/\1/p')
        if setup_is_enough "${offered:-0}" "$package"; then
            wanted="$wanted $name"
        else
            newer="$newer $name"
        fi
    done
    folder=$(mktemp -d)
    if [ -n "$newer" ]; then
        # shellcheck disable=SC2086 # a list of words
        setup_backports "$folder" $newer || {
            rm -rf "$folder"
            setup_fail "this system has no recent version of$newer, and backports are unreachable. Enable them" \
                "(https://backports.debian.org/Instructions), install$newer from there, and retry"
        }
        chmod 755 "$folder"
        wanted="$wanted $(echo "$folder"/*.deb)"
    fi
    installed=yes
    # shellcheck disable=SC2086
    $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $wanted >&2 ||
        installed=no
    rm -rf "$folder"
    [ $installed = yes ] || setup_fail "could not install$missing"
}

# What the program needs to be built. libraft 0.22.1 is the first version without the defects that
# protocol/raft/libraft_guards.h does not guard against.
setup_build_packages="gcc libc6-dev cmake ninja-build pkg-config libraft0>=0.22.1 libraft-dev>=0.22.1 liblua5.4-dev
    lua5.4 libjansson-dev libssl-dev>=3.0.3 libuv1-dev liblz4-dev libxxhash-dev libsqlite3-dev libyaml-dev gnuplot-nox"
# What the tests need on top.
setup_test_packages="check faketime parallel clang clang-format clang-tidy dpkg-dev
    iproute2 libclang-rt-dev gh git libxml2-utils lua-check mold mypy procps pyflakes3 python3 python3-yaml
    rsync shellcheck sqlite3"

# setup_conda_tool FOLDER COMMAND PACKAGE: puts a command that Debian lacks on the PATH. It is installed from conda-forge
# into FOLDER if micromamba is available. Otherwise the tests that need it are skipped.
setup_conda_tool()
{
    PATH=$PATH:$1/bin
    command -v "$2" >/dev/null 2>&1 && return
    command -v micromamba >/dev/null 2>&1 && micromamba create -y -q -p "$1" -c conda-forge "$3" >&2 && return
    setup_say "warning: the tests that need $2 are skipped; install $2 or micromamba"
}

setup_jobs()
{
    getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2
}
