#!/bin/sh
# For a model of Arc, `explain` says so, names the defect with Arc's source, and shows our own code only with --verbose.
# usage: test_explain_model.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

cat >case.lua <<'LUA'
return { name = "case", closing = "short", cluster = { readers = 1, release = "arc" },
  run = function(c)
    c.net:refuse("writer-1")
    c:flush{ bytes = "1KiB" }
    c:sleep("20s")
    c.net:heal()
    c:check(false, "no defect causes this")
  end }
LUA
echo 'return { name = "idle", closing = "short", cluster = { readers = 1, release = "arc" },
  run = function(c) c:flush() c:sleep("1s") end }' >idle.lua

explain()
{
    title="explain $*"
    run explain -q -j 1 "$@"
    expect 0 '' "$title"
}

explain case.lua --out cause
head -n 1 out.txt | grep -q 'model of Arc' || fail "$title: the first line: $(cat out.txt)"
sed '/<h2>Explanation/,$d' cause/index.html >header.html
for file in out.txt header.html; do
    has $file 'model of Arc.' 'pull-not-retried (fixed in' 'puller.go' 'issue 393'
done
for file in out.txt cause/index.html; do
    has $file 'gives up pulling the file'
    lacks $file 'may be wrong' protocol/ '.c]' '.c:'
done
explain case.lua --json
has out.txt '"model":true,"defects":[{"name":"pull-not-retried","source":"' 'issue 393' '"model_may_be_wrong":false'
lacks out.txt '.c]' '.c:'
explain case.lua --verbose
has out.txt 'code in protocol/' '[give_up puller_worker.c:'

# The defect is that of the selected violation.
explain case.lua --property scenario-check --out cause
has out.txt 'The model may be wrong'
has cause/index.html '<dd>The model may be wrong'
lacks out.txt pull-not-retried
explain case.lua --property scenario-check --json
has out.txt '"defects":[],"model_may_be_wrong":true'

explain idle.lua --at-most lag.max=1ms
has out.txt 'The limit is exceeded without any fault' 'the slowest copy took'
lacks out.txt 'may be wrong'

explain idle.lua --at-most lag.max=1ms --release current
has out.txt 'code in protocol/' '.c]'
lacks out.txt 'model of Arc' defect

finish
