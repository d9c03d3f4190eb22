#!/bin/sh
# A submission runs every test that is not labelled long or bench, and eight commits take the quick ones through the
# sanitizers. The parts that the nightly workflow names run all the rest. Nothing runs here: ctest only lists the tests.
# usage: test_tiers.sh SOURCES BUILD
set -eu
sources=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
cd "$scratch"
export LC_ALL=C
failures=0

# shellcheck source=tests/rules/mock_checkout.sh
. "$sources/tests/rules/mock_checkout.sh"
mkdir listing
echo "subdirs(\"$2\")" >listing/CTestTestfile.cmake
ctest=$(command -v ctest)
# The mock of ctest writes no report, so the summary only checks that every run refuses skipped tests.
echo 'import sys; assert "--may-skip" in sys.argv' >tests/rules/summary.py
# shellcheck disable=SC2016 # for the mock
printf '#!/bin/sh\n[ "$1" = rev-parse ] && echo "$COMMIT"\n' >bin/git
# The mock lists each selection only once.
cat >bin/ctest <<END
#!/bin/sh
preset=\${2#build/}
shift 2
cached="$scratch/listing/\$(echo "\$*" | cksum)"
[ -f "\$cached" ] || "$ctest" --test-dir "$scratch/listing" -N "\$@" >"\$cached"
sed -n 's/^ *Test *#[0-9]*: //p' "\$cached" >>"$scratch/\$preset.txt"
END
chmod +x bin/*

# listed PRESET [CTEST OPTION...]: writes PRESET.txt anew, with the tests that these options select.
listed()
{
    rm -f "$1.txt"
    preset=$1
    shift
    bin/ctest --test-dir "build/$preset" "$@"
    [ -s "$preset.txt" ] || { echo "FAILED: no test for $*" && exit 1; }
}

# tier COMMIT [TIER [PART]]: adds the tests that a tier runs to check.txt and asan.txt.
tier()
{
    hash=$1
    shift
    COMMIT=$hash PATH=$scratch/bin:$PATH bash .ci/run "$@" >log.txt 2>&1 || { cat log.txt && exit 1; }
}

# covers PRESET WHAT [CTEST OPTION...]: checks that PRESET.txt has all the tests that these options select.
covers()
{
    file=$1.txt what=$2
    shift 2
    listed wanted "$@"
    grep -vxFf "$file" wanted.txt >missing.txt || return 0
    echo "FAILED: $what: $(head -n 10 missing.txt)"
    failures=1
}

tier 0
covers check "a submission omits" -LE 'long|bench'
covers asan "a submission does not sanitize" -L '^(unit|fuzz|input)$' -LE 'source|slow'
sed -n 's/^found by: sanitized //p' "$sources"/tests/mutants/*.patch | tr ' /' '\n.' | sed 's/^/scenarios./' >planted.txt
if [ ! -s planted.txt ] || grep -vxFf asan.txt planted.txt; then
    echo "FAILED: a submission does not sanitize the scenarios that find planted defects there"
    failures=1
fi
first_count=$(wc -l <asan.txt)
for commit in 1 2 3 4 5 6 f; do
    tier $commit
done
covers asan "no share has" -LE 'source|lint|slow|heavy|bench|long'
[ $((first_count * 2)) -lt "$(wc -l <wanted.txt)" ] || { echo "FAILED: one share has $first_count tests" && failures=1; }

rm check.txt asan.txt
sed -n 's/^ *part: \[\(.*\)\]$/\1/p' "$sources/.github/workflows/nightly.yml" | tr -d , | tr ' ' '\n' >parts.txt
while read -r name; do
    tier 0 release "$name" </dev/null
done <parts.txt
covers check "no part of the nightly workflow runs" -L 'lint|long|bench'
covers asan "no part of the nightly workflow sanitizes" -LE 'source|lint|slow|bench|long'

mv check.txt nightly.txt
tier 0 release
cmp -s check.txt nightly.txt || { echo "FAILED: the release tier differs from its parts" && failures=1; }

rm check.txt asan.txt
tier 0 all
covers check "the tier all omits" -LE 'long|bench'
covers asan "the tier all does not sanitize" -LE 'source|lint|slow|bench|long'
for label in long bench; do
    tier 0 $label
    covers check "the tier $label omits" -L $label
done

if sed '/^#/d;s/ .*//' tests/rules/may_skip.txt | grep -vxFf check.txt; then
    echo "FAILED: may_skip.txt names tests that do not exist"
    failures=1
fi
exit "$failures"
