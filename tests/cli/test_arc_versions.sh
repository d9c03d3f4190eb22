#!/bin/sh
# The versions of Arc that share a model differ in their defects and in the advice that they get.
# usage: test_arc_versions.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_fixes.sh
. "$2/tests/cli/lib_fixes.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"

# run_flat ARGUMENT...: also writes all output to flat.txt, as one line.
run_flat()
{
    title=$*
    run "$@"
    cat out.txt err.txt | tr -s ' \n' ' ' >flat.txt
}

# use_version VERSION: writes arc.yaml.
use_version()
{
    sed -e 's/^.*ARC_CLUSTER_ENABLED.*/&\n            - {name: ARC_CLUSTER_SHARED_SECRET, value: made-up}/' \
        -e 's/value: made-up}/&\n            - {name: ARC_CLUSTER_QUERY_GATE_ON_CATCHUP, value: "true"}/' \
        -e "s/arc:26.09.4/arc:$1/" "$samples/arc-no-secret.yaml" >arc.yaml
}

while read -r version expected steps; do
    cat >late.lua <<END
return { name = "late", closing = "short", expect = { properties = "report" },
  cluster = { writers = 1, readers = 2, release = "$version", config = { query_gate_on_catchup = true } },
  run = function(c)
    local reader = c:node("reader-1")
    $steps
    c:sleep("1m")
    local path = c:flush{}[1]
    c:sleep("30s")
    c:check(reader:has(path) and not reader:query().gated, "the reader is behind")
  end }
END
    run run late.lua --seed 1 --quiet
    expect "$expected" '' "$version: $steps"
done <<'END'
26.06.3 0 reader:pause("20s")
26.09.1 1 reader:pause("20s")
26.06.1 0 c:assume_files{ count = 500000, rate = "30/s" } reader:restart{}
26.06.2 1 c:assume_files{ count = 500000, rate = "30/s" } reader:restart{}
END

use_version 26.05.1
run_flat import-k8s arc.yaml
has flat.txt 'QUERY_GATE_ON_CATCHUP has no effect in Arc 26.05.1'
lacks flat.txt 'query_gate_on_catchup = true'
use_version 26.06.1
run_flat import-k8s arc.yaml
has flat.txt 'query_gate_on_catchup = true'

run_flat describe walk-sorts-each-page
has flat.txt 'Since 26.06.2;' 'from a version before 26.09.2, stop all pods'
run_flat describe ready-before-catch-up
has flat.txt 'Since 26.06.1;'
lacks flat.txt 'stop all pods'

use_version 26.06.3
set -- --only pod-crash --seeds 1 --data 20MiB --no-fixes --jobs 1 --out out
run_flat check arc.yaml "$@" --config wal.enabled=true
has flat.txt "rows are destroyed in a writer's first hour or 100 MiB"
# Without a log, any crash loses the buffer.
run_flat check arc.yaml "$@" --config wal.enabled=false
has flat.txt 'rows are destroyed ('

for row in 26.09.5:26.09.4 v27.01.2-fips:27.01.1; do
    use_version "${row%:*}"
    run_flat check arc.yaml "$@"
    [ "$code" -le 1 ] || fail "$row: exit code $code"
    has flat.txt "arc:${row%:*} is an unknown patch, and is simulated as Arc ${row#*:}"
done
finish
