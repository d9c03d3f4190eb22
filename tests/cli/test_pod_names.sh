#!/bin/sh
# Text for people calls a node by the name of its pod, and records keep its id.
# usage: test_pod_names.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

sed 's/arc-writer/db/g; s/arc-reader/web/g' arc.yaml >sets.yaml
sed '/^kind: StatefulSet/{N; /name: web/s/StatefulSet/Deployment/}' sets.yaml |
    sed '/^kind: Deployment/,${/serviceName\|podManagementPolicy/d; s/metadata.name}/status.podIP}/; s/(POD_NAME).web[^:]*/(POD_NAME)/}' >deployment.yaml

node_id='(^|[^-[:alnum:]])(writer|reader)-[0-9]'

# has_no_ids FILE...: an id may only be part of a path or of a Deployment's pod name, or be quoted in a Lua call.
has_no_ids()
{
    found=$(grep -v '^  node ids  ' "$@" | sed -E 's/writer-[0-9]+-[0-9]{6}//g; s/("|&quot;)(writer|reader)-[0-9]+("|&quot;)//g' |
        grep -E "$node_id" | grep -Eo ".{0,80}$node_id.{0,40}" | head -n 5) || true
    [ -z "$found" ] || fail "$title: a node id: $found"
}

# prints CODE ARGUMENT...: the command exits with CODE, and prints no id.
prints()
{
    wanted=$1
    shift
    $runner "$@"
    expect "$wanted" '' "$title, $1"
    has_no_ids out.txt err.txt
}

# try CODE MANIFESTS: runs and sweeps s.lua, and leaves the verbose summary of a run in out.txt.
try()
{
    rm -rf run sweep s.db
    GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=step.md prints "$1" sweep s.lua --manifests "$2" --seeds 1..2 \
        --verbose --db s.db --junit junit.xml
    prints 0 report s.db --out sweep
    prints 0 report s.db --markdown
    prints "$1" run s.lua --manifests "$2" --seed 1 --verbose --at 20s --out run
    has_no_ids junit.xml step.md run/index.html sweep/*.html sweep/report.md
}

clients='c:clients{ rate = "2/s", bytes = "1MiB" } c:sleep("10s")'
db='c:controller{ role = "writer" }' web='c:controller{ role = "reader" }'

title='a slow disk' runner=run
scenario 'shortcuts = true,' "$clients $web:pod(1):disk{ slow = '3s', for_ = '40s' } c:sleep('70s')"
try 0 sets.yaml
says 'slow calls to the disk of web-1' 'web-1 by up to' 'web-1 is reader-2'
holds run/result.json "$title" 'r["outcome"]["held_up"]["slow_disk"] == "reader-2"' \
    'r["service"]["names"]["reader-2"] == "web-1"'
has run/faults.csv reader-2
has sweep/report.csv reader-2

runner=run_without_plots # The other plots would have the same labels.

title='exceeded limits'
prints 1 run s.lua --manifests sets.yaml --seed 1 --verbose --at-most lag.max=5s --at-most stale.max=5s
says 'on web-1'

title='a narrow link'
scenario '' "c.net:link('all', $web:pod(1), { bandwidth = '200KB/s' }) $clients c:sleep('60s')"
try 0 sets.yaml
says 'the link from db-' ' to web-1'
run report s.db --json
holds out.txt "$title" 'r["scenarios"][0]["load"]["limit"]["name"].endswith(" to reader-2")' \
    'r["scenarios"][0]["nodes"][0]["node"] == "reader-1"'

title='a clock that is wrong, and a wait that times out'
scenario 'shortcuts = true,' "$clients $web:pod(0):clock{ jump = '1h' } c:sleep('10s') c:settle('5s')"
try 1 sets.yaml
says 'web-0: ' 'the clock of web-0 was'
holds run/result.json "$title" '"reader-1" in r["cut_off"][0]["nodes"]'
prints 0 explain s.lua --manifests sets.yaml --seed 1 --tries 1 --property liveness
says 'by then: '

title='lost files'
scenario 'shortcuts = true,' "$clients c.net:partition($db:pod(0), { $web:pod(0), $web:pod(1), $db:pod(1), $db:pod(2) })
  c:sleep('10s') $db:pod(0):replace{ identity = 'stable' } c.net:heal() c:sleep('40s')"
try 1 sets.yaml
says 'db-0 was stopped gracefully and lost its volume'
holds run/result.json "$title" 'r["lost"]["files"][0]["node"] == "writer-1"'
prints 0 explain s.lua --manifests sets.yaml --seed 1 --tries 1 --no-loss --out cause
says 'db-0 FAULT: cut off from web-0, web-1, db-1, db-2'
has_no_ids cause/index.html

title='a violation that names a peer'
scenario '' "local a = c:attacker{ on_path = { $db:pod(0), $web:pod(1) } }
  c:go(function() $db:pod(0):flush() end) a:replay(a:capture{ type = 'FetchFile' }, { after = '1s' })"
try 1 sets.yaml
says 'db-0: a fetch request from web-1 is accepted a second time'
holds run/result.json "$title" 'r["violations"][0]["subjects"]["nodes"] == ["writer-1", "reader-2"]'

title='the new pods of a Deployment'
scenario 'shortcuts = true,' "$clients $web:rollout{} $web:pods()[1]:disk{ slow = '3s', for_ = '20s' } c:sleep('30s')"
try 0 deployment.yaml
says 'the disk of web-reader-3'

title='waits for different pods have one cause'
scenario 'shortcuts = true,' "$clients local n = (c.seed == 1 and $web or $db):pod(1)
  c.net:isolate(n) c:rotate{ nodes = { n }, ready_timeout = '1s' }"
prints 1 sweep s.lua --manifests sets.yaml --seeds 1..2 --db waits.db
python3 -S -c 'import sqlite3, sys
sys.exit(list(sqlite3.connect("waits.db").execute(sys.argv[1])) != [(2, 1)])' \
    "SELECT count(DISTINCT detail), count(DISTINCT message) FROM violation WHERE place = 'story/rotate'" ||
    fail "$title"

title='controllers that adopt nodes late, and whose pods have the ids of other nodes as names'
scenario 'cluster = { writers = 3, readers = 3 },' "$clients c:statefulset{ name = 'writer', role = 'writer' }
  c:statefulset{ name = 'reader', role = 'reader' }:pod(1):disk{ slow = '3s', for_ = '20s' } c:sleep('30s')"
run run s.lua --seed 1 --verbose
says 'the disk of reader-1' 'reader-1 by up to'
lacks said.txt ', then writer-'

title='check'
prints 1 check sets.yaml --only rolling-restart --seeds 1 --data 16MiB --ingest 4/min --verbose --out check
has_no_ids check/index.html

finish
