#!/bin/sh
# Runs each fact of arc_model.lua. usage: test_arc_model.sh PROGRAM SOURCES [SEED]
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
scenario=$sources/tests/scenarios/arc_model.lua
seed=${3:-1}

run run "$scenario"
expect 0 '' "the list of facts"
sed -n 's/^\[.*\] fact //p' err.txt >facts.txt
[ -s facts.txt ] || fail "no facts"
while read -r release fact; do
    run run "$scenario" --seed "$seed" --set "release=$release" --set "fact=$fact" --json --quiet
    if [ "$code" -gt 1 ] || ! grep -q '"fact_holds":{"count":1,' out.txt; then
        fail "$release: $fact: $(cat err.txt; jq .reason out.txt)"
    fi
done <facts.txt

# Settings that Arc does not have are flagged, and only for Arc.
fact="fact=every node votes, whatever voters says"
run run "$scenario" --set release=arc --set "$fact"
grep -q '^ *warning .*Arc has no setting .voters.' out.txt || fail "no warning of voters"
run run "$scenario" --set release=arc --set cluster.consensus=ideal
grep -q '^ *warning .*Ideal consensus has no votes' out.txt || fail "no warning of ideal consensus"
cat >probe.lua <<'END'
return { name = "probe", params = { path = "/readyz" }, closing = "short", run = function(c)
  c:statefulset{ name = "db", readinessProbe = { path = c.params.path } }
  c:sleep("30s")
end }
END
run run probe.lua --set release=arc
grep -q '^ *warning .*but Arc.s probes do not' out.txt || fail "no warning of /readyz"
run run probe.lua --set release=arc --set path=/ready
! grep -q '^ *warning' out.txt || fail "a warning of /ready"
run run probe.lua --set cluster.voters=3
! grep -q '^ *warning' out.txt || fail "a warning for current"
finish
