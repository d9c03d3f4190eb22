#!/bin/sh
# Lints C, C++, shell, Python, JavaScript and Lua, except those from before lint began (unlinted.txt).
#
# usage: lint.sh list|c|shell|python|javascript|lua|lua_types ROOT [BUILD]
#   list   unlinted.txt names files that exist, and the files of its beginning only
#   c      clang-tidy with ROOT/.clang-tidy; BUILD holds compile_commands.json
#   shell  shellcheck
#   python pyflakes, and mypy for types
#   javascript  deno lint, and deno check for the types in JSDoc comments
#   lua    luacheck with ROOT/.luacheckrc
#   lua_types  lua-language-server with ROOT/.luarc.json: the annotations of the program's own modules
# With LINT_SINCE=COMMIT, only the files that changed since that commit are linted, and those that include them.
# Exit codes: 0 nothing found, 1 findings, 77 (skipped) the linter is not installed.
set -eu

what=$1
cd "$2"
build=${3:-}
list=tests/rules/unlinted.txt
# This is the hash of the second column of unlinted.txt. No permitted edit of the list changes it.
first_files=40f3a9f5d8ce83f44d9cfd8aa6d72ddbc79250a195ea8c1445b802a05772b864

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM

# files PATTERN: prints the files to lint, sorted.
files()
{
    find .ci sim protocol fault reports scenarios tests docs -type f | grep -E "$1" | LC_ALL=C sort >"$work/all"
    sed '/^#/d;s/ .*//' "$list" | LC_ALL=C sort >"$work/unlinted"
    LC_ALL=C comm -23 "$work/all" "$work/unlinted"
}

# affected PATTERN: prints those of `files PATTERN` that a change since LINT_SINCE can affect.
affected()
{
    files "$1" >"$work/candidates"
    if [ -z "${LINT_SINCE:-}" ]; then
        cat "$work/candidates"
        return
    fi
    git diff --name-only --no-renames "$LINT_SINCE" -- >"$work/changed"
    git ls-files --others --exclude-standard >>"$work/changed"
    if grep -qxE '[.](clang-tidy|luacheckrc|luarc[.]json)|tests/rules/lint[.]sh' "$work/changed"; then
        cat "$work/candidates"
        return
    fi
    # Headers and sourced scripts are named by their path from the root. Unlinted files can pass a change on.
    count=-1
    while [ "$count" -ne "$(wc -l <"$work/changed")" ]; do
        count=$(wc -l <"$work/changed")
        sed -n 's/.*[.]h$/#include "&"/p;s/.*[.]sh$/source=&/p' "$work/changed" >"$work/uses"
        xargs -r grep -lFf "$work/uses" <"$work/all" | LC_ALL=C sort -u - "$work/changed" >"$work/users"
        mv "$work/users" "$work/changed"
    done
    grep -xFf "$work/changed" "$work/candidates" || true
}

need()
{
    command -v "$1" >/dev/null 2>&1 || {
        echo "skipped: $1 is not installed"
        exit 77
    }
}

case $what in
list)
    found=0
    if [ "$(sed '/^#/d;s/.* //' "$list" | sha256sum)" != "$first_files  -" ]; then
        echo "$list: a file joined the list, or its second names were changed"
        found=1
    fi
    while read -r today before; do
        case $today in
        '#' | -) continue ;;
        esac
        if [ ! -f "$today" ]; then
            echo "$list: no file $today (before: $before): name its new place, or - when it is gone"
            found=1
        fi
    done <"$list"
    exit "$found"
    ;;
c)
    need clang-tidy-22
    headers=$(files '\.h$' | sed 's/[.]/\\./g' | paste -s -d '|' -)
    affected '\.(cc?|h)$' >"$work/affected"
    grep -v '\.h$' "$work/affected" >"$work/sources" || true
    # Lint only the files that this build compiles, since clang-tidy needs their compiler options.
    while read -r source; do
        ! grep -qF "$source\"" "$build/compile_commands.json" || echo "$source"
    done <"$work/sources" >"$work/compiled"
    [ -s "$work/compiled" ] || exit 0
    # The analyzer explores unvisited code first, and then continues for ten times as long. A short search selects the
    # files that need the long one. Only findings of the long search count, since the short one may report unfinished
    # paths.
    # shellcheck disable=SC2016 # for the inner shell
    xargs -n 1 -P "$(getconf _NPROCESSORS_ONLN)" sh -c '
        build=$1 headers=$2 source=$3
        tidy() { clang-tidy-22 -p "$build" --quiet --header-filter="$headers" "$@" "$source"; }
        tidy --extra-arg=-Xclang --extra-arg=-analyzer-config --extra-arg=-Xclang --extra-arg=max-nodes=20000 \
            >/dev/null 2>&1 || tidy
        ' tidy "$build" "/(${headers:-none})\$" <"$work/compiled" 2>"$work/noise" || {
        grep -v 'warnings generated' "$work/noise" || true
        exit 1
    }
    echo "$(wc -l <"$work/compiled") C files"
    ;;
shell)
    need shellcheck
    affected '\.sh$' >"$work/scripts"
    [ -s "$work/scripts" ] || exit 0
    xargs shellcheck -x <"$work/scripts" || exit 1
    echo "$(wc -l <"$work/scripts") scripts"
    ;;
python)
    need pyflakes3
    need mypy
    affected '\.py$' >"$work/scripts"
    [ -s "$work/scripts" ] || exit 0
    files '\.py$' >"$work/scripts" # Types cross files, so any change checks them all.
    xargs pyflakes3 <"$work/scripts" || exit 1
    # Libraries need not be installed, and some have no types.
    xargs mypy --strict --ignore-missing-imports --cache-dir=/dev/null <"$work/scripts" || exit 1
    ;;
javascript)
    need deno
    affected '\.js$' >"$work/scripts"
    [ -s "$work/scripts" ] || exit 0
    export DENO_DIR="$work/cache" DENO_NO_UPDATE_CHECK=1 NO_COLOR=1
    echo '{ "compilerOptions": { "checkJs": true, "strict": true, "lib": ["es2022", "dom", "dom.iterable"] },
        "lock": false }' >"$work/deno.json"
    xargs deno lint --no-config <"$work/scripts" || exit 1
    xargs deno check --config "$work/deno.json" <"$work/scripts" || exit 1
    ;;
lua)
    need luacheck
    affected '\.lua$' >"$work/scripts"
    [ -s "$work/scripts" ] || exit 0
    xargs luacheck --config .luacheckrc --codes --no-color --quiet <"$work/scripts" || exit 1
    ;;
lua_types)
    need lua-language-server
    # Types cross files, so any change checks them all.
    affected '^(sim|reports|docs/types)/.*\.lua$' >"$work/modules"
    [ -s "$work/modules" ] || exit 0
    lua-language-server --check="$PWD" --checklevel=Warning --logpath="$work/log" --metapath="$work/meta" \
        >"$work/found" || {
        tr '\r' '\n' <"$work/found" | grep -v '^[ >=]*\([0-9]*/[0-9]*.*\)\{0,1\}$'
        exit 1
    }
    ;;
*)
    sed -n '2,13s/^# \{0,1\}//p' "$0" >&2
    exit 2
    ;;
esac
