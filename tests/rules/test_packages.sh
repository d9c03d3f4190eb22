#!/bin/sh
# Each selection of tests/run.sh asks for the tools that it uses, and for no others. Nothing is installed or built here.
# usage: test_packages.sh SOURCES
set -eu
sources=$1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
cd "$scratch"
failures=0

# shellcheck source=tests/rules/mock_checkout.sh
. "$sources/tests/rules/mock_checkout.sh"
cat >>sim/setup.sh <<'END'
setup_packages() { printf '%s\n' "$@" >>asked.txt; }
setup_conda_tool() { echo "$2" >>asked.txt; }
END
: >tests/rules/summary.py
# The name of the mock's only test is its label.
cat >bin/ctest <<'END'
#!/bin/sh
echo "$*" | sed -n 's/.* -R \(.*\) --print-labels/All Labels:\n  \1/p'
END
chmod +x bin/ctest

tools='jq clang-22 clang-tidy-22 clang-format-22 mypy gh chromium helm libns3-dev etcd'
while IFS=: read -r options wanted; do
    : >asked.txt
    # shellcheck disable=SC2086 # a list of words
    PATH=$scratch/bin:$PATH sh tests/run.sh $options >log.txt 2>&1 || { cat log.txt && exit 1; }
    asked=$(echo "$tools" | tr ' ' '\n' | grep -xFf asked.txt | xargs)
    [ "$asked" = "$wanted" ] || { echo "FAILED: run.sh $options asks for: $asked" && failures=1; }
done <<'END'
:jq
--strict:jq
-R unit:jq
-R slow:jq gh chromium helm
--strict --no-run -R heavy:jq clang-22
--slow:jq clang-22 gh chromium helm
--lint:clang-tidy-22 clang-format-22 mypy libns3-dev
--sanitize:jq clang-22
--sanitize-share 1:jq clang-22
--clang:jq clang-22
--bench:jq libns3-dev
--long:jq clang-22 helm etcd
--all:jq clang-22 clang-tidy-22 clang-format-22 mypy gh chromium helm libns3-dev
END
exit "$failures"
