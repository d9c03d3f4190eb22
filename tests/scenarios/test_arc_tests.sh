#!/bin/sh
# Runs the restated tests of Arc in arc_tests/. Each must hold on its model, and end on the model before as
# arc_tests/results.txt says. usage: test_arc_tests.sh PROGRAM SOURCES [SEED]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
folder=$sources/tests/scenarios/arc_tests
seed=${3:-1}

# expect_result SCENARIO TEST RELEASE CODE
expect_result()
{
    run run "$1" --quiet --seed "$seed" --release "$3" --set "test=$2"
    [ "$code" -eq "$4" ] || fail "$2 on $3: exit code $code, not $4: $(cat out.txt err.txt)"
}

: >restated.txt
for scenario in "$folder"/[a-z]*.lua; do
    run run "$scenario"
    expect 0 '' "the tests of $scenario"
    sed -n 's/^\[.*\] test //p' err.txt >tests.txt
    while read -r name model _; do
        echo "$name" >>restated.txt
        expect_result "$scenario" "$name" "$model" 0
        previous=arc-26.09
        [ "$model" != arc-26.09 ] || previous=arc
        case $(awk -v name="$name" '/^arc/ && $5 == name { print $4 }' "$folder/results.txt") in
        holds) expect_result "$scenario" "$name" "$previous" 0 ;;
        fails) expect_result "$scenario" "$name" "$previous" 1 ;;
        *) fail "results.txt lacks $name" ;;
        esac
    done <tests.txt
done

awk '/^arc/ && $2 != "unobservable" { print $5 }' "$folder/results.txt" | sort >recorded.txt
sort restated.txt | cmp -s - recorded.txt || fail "results.txt and the scenarios list different tests"

for model in arc-26.09 arc-27.01; do
    row=$(awk -v model="$model" '$1 == model { total += 1; count[$2] += 1; count[$3] += 1 }
        END { printf "| `%s` | %d | %d | %d | %d | %d |", model, total, count["agreed"], count["differed"],
            count["unobservable"], count["fails"] }' "$folder/results.txt")
    grep -qF "$row" "$sources/docs/reference/arc-models.md" || fail "arc-models.md lacks the row $row"
done
finish
