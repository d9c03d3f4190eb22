# shellcheck shell=sh
# Runs the code blocks of a page as a reader would type them, in one shell. For tests that have sourced lib.sh.
#
#   ```sh       Each command must exit with 0. A block that begins with "# NAME.sh" is saved as that file instead.
#   ```console  Each command after "$ " must print the lines below it, in order; "..." stands for any text. It must
#               exit with 1 if one of these lines begins with FAIL, with 3 for UNDECIDED, and otherwise with 0.
#   ```lua      A block that begins with "-- NAME.lua" is saved as that file.
#   ```toml     Likewise for "# NAME.toml".
#
# No command may print a warning or a hint. One that ends in "&" must start a node, and the next command runs when that
# node is ready.
# shellcheck disable=SC2154 # $program and $scratch come from lib.sh

unset GITHUB_ACTIONS GITHUB_STEP_SUMMARY JOB_COMPLETION_INDEX REPLISIM_SHARDS
mkdir -p "$scratch/bin" "$scratch/tmp"
ln -sf "$program" "$scratch/bin/replisim"
export PATH="$scratch/bin:$PATH" TMPDIR="$scratch/tmp" XDG_CACHE_HOME="$scratch/cache"

# mock NAME BODY: replaces a program.
mock()
{
    printf '#!/bin/sh\n%s\n' "$2" >"$scratch/bin/$1"
    chmod +x "$scratch/bin/$1"
}

# split_page PAGE FOLDER: writes FOLDER/NNN.sh for each command, and FOLDER/NNN.shown for its output. The pages' ports
# 9101 to 9309 get other thousands, so that tests can run concurrently.
split_page()
{
    sed "s/127\\.0\\.0\\.1:9\\([123]0[0-9]\\)/127.0.0.1:$((10 + $$ % 20))\\1/g" "$1" | awk -v folder="$2" '
        function begin_command() { name = sprintf("%s/%03d", folder, ++count); printf "" >(name ".shown") }
        function add(line) { print line >(name ".sh"); is_continued = line ~ /\\$/ }
        /^```/ { if (is_file) add("END_OF_FILE"); kind = substr($0, 4); is_file = 0; first = NR + 1; next }
        NR == first && (kind == "lua" && /^-- [^ ]*\.lua$/ || kind ~ /^(sh|toml)$/ && /^# [^ ]*\.(sh|toml)$/) {
            begin_command(); add("cat >" $2 " <<\\END_OF_FILE"); is_file = 1
        }
        is_file || is_continued { add($0); next }
        kind == "sh" && NF > 0 { begin_command(); add($0) }
        kind == "console" && /^\$ / { begin_command(); add(substr($0, 3)); next }
        kind == "console" && NF > 0 { print >(name ".shown") }'
}

# first_unprinted SHOWN OUTPUT: prints the first line of SHOWN that OUTPUT lacks.
first_unprinted()
{
    awk '
        function matches(line, pattern,    parts, count, i, at) {
            count = split(pattern, parts, / ?\.\.\. ?/)
            for (i = 1; i <= count; i++) {
                if (parts[i] == "") continue
                if (!(at = index(line, parts[i]))) return 0
                line = substr(line, at + length(parts[i]))
            }
            return 1
        }
        FILENAME == ARGV[1] { if ($0 !~ /^ *\.\.\.$/) shown[++count] = $0; next }
        found < count && matches($0, shown[found + 1]) { found++ }
        END { if (found < count) print shown[found + 1] }' "$1" "$2"
}

# await_ready LOG
await_ready()
{
    for _ in $(seq 400); do
        ! grep -q '"text":"ready' "$1" || return 0
        sleep 0.1
    done
    return 1
}

# run_step STEP: runs STEP.sh in this shell, and checks its exit code and output.
run_step()
{
    set +e
    # shellcheck disable=SC1090 # a command of the page
    . "$1.sh" >"$1.out" 2>&1 </dev/null
    code=$?
    set -e
    if grep -q '&$' "$1.sh"; then
        page_pids="$page_pids $!"
        await_ready "$1.out" || code=1
    fi
    shown_code=$(awk '/^FAIL/ { code = 1 } /^UNDECIDED/ { code = 3 } END { print code + 0 }' "$1.shown")
    [ "$code" -eq "$shown_code" ] || fail "$page: $(cat "$1.sh"): exit code $code: $(cat "$1.out")"
    ! grep -Eq '^(warning|hint):' "$1.out" || fail "$page: $(cat "$1.sh") warns: $(cat "$1.out")"
    missing=$(first_unprinted "$1.shown" "$1.out")
    [ -z "$missing" ] || fail "$page: $(cat "$1.sh") does not print '$missing': $(cat "$1.out")"
}

stop_page_nodes()
{
    for pid in $page_pids; do
        kill -KILL "$pid" 2>/dev/null || true
        wait "$pid" 2>/dev/null || true
    done
    page_pids=
}
page_pids=
trap 'stop_page_nodes; rm -rf "$scratch"' EXIT

# run_page PAGE COUNT [SKIP]: runs the page's commands in the current folder, except those that match the regular
# expression SKIP. At least COUNT must run.
run_page()
{
    page=$1
    steps=$(mktemp -d)
    split_page "$page" "$steps"
    step_count=0
    for step in "$steps"/*.sh; do
        [ -z "${3:-}" ] || ! grep -Eq -- "$3" "$step" || continue
        run_step "${step%.sh}"
        step_count=$((step_count + 1))
    done
    stop_page_nodes
    [ "$step_count" -ge "$2" ] || fail "$page has only $step_count commands to run"
}
