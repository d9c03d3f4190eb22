#!/bin/sh
# Parsing, help and completion agree, because all follow from the option tables. Every command line here ends in an
# error, so no command runs. usage: test_options.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# Every option that is completed is accepted. `describe` takes options only after `converges`.
for command in $("$program" --complete "" | cut -f 1 | grep -v '^-\|^describe'); do
    for option in $("$program" --complete "$command" - | cut -f 1 | grep -vx -- --help); do
        case $option in -*) ;; *) fail "$command offers $option as an option" ;; esac
        run "$command" "$option" --stop --stop
        ! grep -qF "unknown option $option;" err.txt || fail "$command offers $option, and does not take it"
    done
done

# All spellings of a value reach the row, which checks its limits and names itself by the long spelling.
for spelling in '--jobs 0' --jobs=0 '-j 0' -j0 -j65; do
    # shellcheck disable=SC2086 # some spellings are two words
    run matrix $spelling
    expect 2 'replisim matrix: --jobs [0-9]*: not a whole number from 1 to 64' "$spelling"
done
run run -qx
expect 2 'replisim run: --quiet takes no value' 'a flag with a value'
run run --seed
expect 2 'replisim run: --seed needs a value' 'a missing value'
run run -- a --seed
expect 2 'one scenario at a time, not a and --seed' 'a word after --'
run import-k8s --role a=reader --role b=reader -n a --namespace b
expect 2 'replisim import-k8s: --namespace is given twice' 'a repeated option'

# Rows that describe a first argument are completed, and are not options.
run --complete list ""
grep -q '^faults	' out.txt || fail "the topics of list: $(cat out.txt)"

finish
