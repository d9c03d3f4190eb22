#!/bin/sh
# Tests that -h fits on one screen and names only real options, and that --help begins with examples.
# usage: test_short_help.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# expect_one_screen NAME: the last run printed one screen, whose last line names --help.
expect_one_screen()
{
    expect 0 '' "$1"
    [ ! -s err.txt ] || fail "$1 prints to standard error: $(cat err.txt)"
    [ "$(wc -l <out.txt)" -le 24 ] || fail "$1 has $(wc -l <out.txt) lines"
    ! grep '.\{101\}' out.txt || fail "$1 is wider than 100 columns"
    tail -n 1 out.txt | grep -q -e --help || fail "the last line of $1 does not name --help"
}

# expect_options COMMAND FILE: the command has every option that the file names.
expect_options()
{
    "$program" --complete "$1" - | cut -f 1 >known.txt
    ! grep -Eo -e '--[a-z][-a-z0-9]*' "$2" | grep -vxFf known.txt || fail "$1 lacks these options"
}

run -h
expect_one_screen "-h"
cp out.txt overview.txt
for command in $("$program" --complete "" | cut -f 1 | grep -v '^-'); do
    grep -Eq " $command(,|\$)" overview.txt || fail "-h does not list $command"
    run "$command" -h
    expect_one_screen "$command -h"
    grep -Eo '^  -[-a-z0-9]+' out.txt >options.txt || fail "$command -h has no option"
    expect_options "$command" options.txt

    "$program" "$command" --help >long.txt
    sed '/^  -/,$d' long.txt | grep -q '^example' || fail "$command --help: no example before the options"
    sed -n '/^example/,/^$/p' long.txt | grep -o "replisim $command\\b[^|&]*" >examples.txt ||
        fail "no example runs $command"
    expect_options "$command" examples.txt
done

# A misspelled name in `common_options` would be missing from -h without an error.
cat "$sources"/sim/cli/commands/cmd_*.c | tr '\n' ' ' | grep -o '\.common_options = [^,]*' |
    grep -Eo -e '--[-a-z0-9]+' | sort -u >declared.txt
for command in $("$program" --complete "" | cut -f 1 | grep -v '^-'); do
    "$program" "$command" -h | grep -Eo '^  --[-a-z0-9]+' | tr -d ' '
done | sort -u | diff declared.txt - || fail "-h omits common options"

# The overview begins with a command for each use. cli.fuzz_protocol tests `replisim fuzz`.
"$program" --help | sed -n 's/^  replisim //p' >uses.txt
sed -n 's/^  replisim //p' overview.txt | cmp -s - uses.txt || fail "-h and --help begin differently"
[ "$(wc -l <uses.txt)" -eq 3 ] || fail "not three uses: $(cat uses.txt)"
[ "$(sed -n 2p uses.txt)" = fuzz ] || fail "the second use is not fuzz: $(cat uses.txt)"
"$program" check --example >OLD.yaml
cp OLD.yaml NEW.yaml
cp OLD.yaml MANIFESTS.yaml
printf 'data = "1GiB"\nwrites = "2/s"\n' >replisim.toml # A small load saves time.
eval "run $(sed -n 1p uses.txt)"
expect 0 '' "the check of unchanged manifests"
eval "run $(sed -n 3p uses.txt)"
expect 0 '' "the lag report"
grep -q visible out.txt || fail "the lag report has no times: $(cat out.txt)"

# The manual describes a shared option once, but still names every option under each of its commands.
"$program" --manual --markdown >manual.md
[ "$(grep -c 'selects only controllers in this namespace' manual.md)" -eq 1 ] || fail "the manual repeats --namespace"
for command in $("$program" --complete "" | cut -f 1 | grep -v '^-'); do
    "$program" "$command" --help | grep -Eo '^  --[-a-z0-9]+' | tr -d ' ' >options.txt
    sed -n "/^## $command\$/,/^## /p" manual.md | sed -n -e 's/^- as for //p' -e 's/^- \(.-[^:]*\).*/\1/p' |
        grep -Eo -e '--[-a-z0-9]+' >named.txt || true
    ! grep -vxFf named.txt options.txt || fail "the manual omits these options of $command"
done

finish
