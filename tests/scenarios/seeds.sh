#!/bin/sh
# Runs scenarios with every seed from A to B, and shows each run that did not pass.
#
# usage: sh tests/scenarios/seeds.sh [--fingerprints] A B [SCENARIO.lua...]
#   --fingerprints  shows that of each run that passed, too
#   without scenarios: all of scenarios/. The program is REPLISIM_PROGRAM, or the first that is built
#   of build/release, build/check and build/dev.
# A run also fails if its summary contradicts itself (summary.awk).
# A run may be UNDECIDED, but not all runs of a scenario. It also fails if each of several seeds warns that the same call
# had no effect.
# One run in fifty has --check-hashes, chosen by the name of its file and its seed.
# Exit codes: 0 every run passed, 1 some did not, 2 the command is wrong.
set -eu

# Hundreds of short tests use this script, so it starts as few processes as it can.
case $0 in
/*) script=$0 ;;
*) script=$PWD/$0 ;;
esac
root=${script%/*}/../..

fail()
{
    echo "seeds.sh: $*" >&2
    exit 2
}

is_number()
{
    case $1 in
    '' | *[!0-9]*) return 1 ;;
    esac
}

shows_fingerprints=
if [ "${1:-}" = --fingerprints ]; then
    shows_fingerprints=yes
    shift
fi
[ $# -ge 2 ] && is_number "$1" && is_number "$2" && [ "$1" -le "$2" ] ||
    fail "usage: sh tests/scenarios/seeds.sh [--fingerprints] A B [SCENARIO.lua...]"
first=$1
last=$2
shift 2

program=${REPLISIM_PROGRAM:-}
for preset in release check dev; do
    [ -n "$program" ] || [ ! -x "$root/build/$preset/sim/cli/replisim" ] ||
        program=$root/build/$preset/sim/cli/replisim
done
[ -n "$program" ] || fail "no program: build one (cmake --workflow --preset check)"

if [ $# -eq 0 ]; then
    cd "$root"
    # shellcheck disable=SC2046 # no spaces in the names of our scenarios
    set -- $(find scenarios -name '*.lua' ! -path '*/_*' | LC_ALL=C sort)
    [ $# -gt 0 ] || fail "no scenarios in $root/scenarios"
fi

# From here on, an unquoted variable is split into its lines.
newline='
'
IFS=$newline
set -f

# read_summary: sets $fingerprint from $said, and $idle to the warnings of no effect that every seed so far has had.
read_summary()
{
    idle_before=$newline$idle idle='' fingerprint=''
    for line in $said; do
        case $line in
        '  fingerprint '*) fingerprint=${line##* } ;;
        '  warning '*' had no effect: '* | '  reason '*' had no effect: '*)
            line=${line#  warning      } && line=${line#  reason       }
            case $idle_before in
            *"$newline$line$newline"*) ;;
            *) [ "$seed" -eq "$first" ] || continue ;;
            esac
            idle=$idle$line$newline
            ;;
        esac
    done
}

passed=0
failed=0
for scenario in "$@"; do
    seed=$first
    idle=
    undecided=0
    turn=$(printf %s "${scenario##*/}" | cksum)
    turn=$((${turn%% *} % 50))
    while [ "$seed" -le "$last" ]; do
        code=0
        check=
        [ $((seed % 50)) -ne "$turn" ] || check=--check-hashes
        said=$("$program" run "$scenario" --seed "$seed" --verbose ${check:+"$check"} 2>&1) || code=$?
        case $code$newline$said in
        3*"${newline}UNDECIDED  "*) code=0 undecided=$((undecided + 1)) ;;
        esac
        [ "$code" -ne 0 ] || awk -f "$root/tests/scenarios/summary.awk" <<END || code=1
$said
END
        read_summary
        if [ "$code" -eq 0 ]; then
            passed=$((passed + 1))
            [ -z "$shows_fingerprints" ] || echo "fingerprint: $scenario $seed $fingerprint"
        else
            failed=$((failed + 1))
            echo "FAILED: $scenario with seed $seed${check:+ and $check}: exit code $code"
            printf '%s\n' "$said"
            # A crash has no chance to say it.
            printf '%s\n' "$said" | grep -q '^ *reproduce: ' ||
                echo "reproduce: replisim run $scenario --seed $seed"
        fi
        seed=$((seed + 1))
    done
    if [ "$first" -lt "$last" ] && [ -n "$idle" ]; then
        printf %s "$idle"
        failed=$((failed + 1))
        echo "FAILED: $scenario: a fault had no effect with any seed"
    elif [ "$first" -lt "$last" ] && [ "$undecided" -gt $((last - first)) ]; then
        printf '%s\n' "$said"
        failed=$((failed + 1))
        echo "FAILED: $scenario: each run is undecided"
    fi
done
echo "$passed runs passed, $failed failed"
[ "$failed" -eq 0 ]
