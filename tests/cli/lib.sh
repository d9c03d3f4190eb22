# Shared by the command-line tests; sourced. $program is the program, $scratch a folder of its own.
program=$1
sources=$2
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
cd "$scratch"
failures=0

fail()
{
    echo "FAILED: $*"
    failures=$((failures + 1))
}

# run ARGUMENT...: sets $code; leaves out.txt and err.txt.
run()
{
    run_with_path "$PATH" "$@"
}

# run_without_plots ARGUMENT...: like run, but hides gnuplot, which takes most of the time of a short run with --out.
run_without_plots()
{
    run_with_path /nonexistent "$@"
}

# run_with_path PATH ARGUMENT...: also gives `check` the cache that CMakeLists.txt shares among some tests, and validates
# the file of --junit if the program has written it.
run_with_path()
{
    run_path=$1 code=0
    shift
    if [ "${1:-}" = check ] && [ -n "${REPLISIM_TEST_CACHE:-}" ]; then
        shift
        set -- check --cache-dir "$REPLISIM_TEST_CACHE" "$@"
    fi
    PATH=$run_path "$program" "$@" >"$scratch/out.txt" 2>"$scratch/err.txt" || code=$?
    while [ $# -gt 1 ] && [ "$1" != --junit ]; do shift; done
    [ $# -gt 1 ] && [ -f "$2" ] && grep -q '<property name="verdict"' -- "$2" || return 0
    junit_errors=$(xmllint --noout --schema "$sources/tests/data/junit.xsd" - <"$2" 2>&1) || fail "JUnit: $junit_errors"
}

# run_on_terminal ARGUMENT...: likewise, with standard error on a terminal. No argument needs quotes.
run_on_terminal()
{
    code=0
    TERM=xterm script -qec "'$program' $* >'$scratch/out.txt'" "$scratch/err.txt" >"$scratch/shown.txt" </dev/null ||
        code=$?
}

# expect CODE PATTERN NAME: the last run ended so, and err.txt matches (an empty pattern: whatever).
expect()
{
    [ "$code" -eq "$1" ] || fail "$3: exit code $code, not $1: $(head -n 3 "$scratch/err.txt")"
    [ -z "$2" ] || grep -Eq -- "$2" "$scratch/err.txt" || fail "$3: error without $2: $(cat "$scratch/err.txt")"
}

# newest_arc: prints the name of the newest release of Arc that is not a preview, and the version that it models.
newest_arc()
{
    echo 'return { name = "newest", closing = "short", run = function(c)
      local tables = require "replisim.tables"
      for index = #tables.releases, 1, -1 do
        local facts = tables.release_facts[tables.releases[index]]
        if facts.version and not facts.preview_commit then return print(facts.name .. " " .. facts.version) end
      end end }' >"$scratch/newest.lua"
    "$program" run "$scratch/newest.lua" 2>&1 >/dev/null | sed 's/.*\] //'
}

# Address sanitizers take terabytes of address space, and hold paths of the sources.
is_sanitized()
{
    grep -qF __asan_init "$program"
}

finish()
{
    [ "$failures" -eq 0 ] || exit 1
}
