#!/bin/sh
# --manifests: what the manifests supply to a run, what is refused, and what the command line overrides.
# usage: test_manifests.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_json.sh
. "$2/tests/cli/lib_json.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
# shellcheck source=tests/cli/lib_manifests.sh
. "$2/tests/cli/lib_manifests.sh"

# ---- The cluster ----
title='the cluster'
scenario '' '
  local readers, all = c:controller{ role = "reader" }, c:controllers()
  assert(readers.name == "arc-reader" and c:controller("arc-writer"):status().readyReplicas == 3)
  assert(#all == 2 and all[1].name == "arc-reader" and #c:controllers{ role = "compactor" } == 0)
  assert(#c:nodes() == 5 and c:node("arc-writer-2").release == "arc-26.09")
  assert(readers:status().disruptionsAllowed == 1 and not readers:status().held)
  c:clients{ rate = "1/s" }
  c:sleep("20s")'
run run s.lua --manifests arc.yaml
expect 0 '' "$title"
says 'items not simulated' 'assumes no backlog of unmerged files' 'release arc-26.09'
run run s.lua --manifests arc.yaml --json
cp out.txt base.json
holds base.json "$title" '2 < r["outcome"]["p50_s"] < 6' 'r["manifests"]["fields"]["arc-reader replicas"] == "2"' \
    'r["repeat"] == "replisim run s.lua --seed 1 --manifests arc.yaml"'

run run "$sources/tests/cli/manifests_in_lua.lua" --json --quiet
cp out.txt lua.json
run run model-k8s-rollout --manifests arc.yaml --json --quiet
holds out.txt 'the same cluster in Lua' 'r["fingerprint"] == json.load(open("lua.json"))["fingerprint"]'

title="the buffer age of Arc's image"
grep -v MAX_BUFFER_AGE arc.yaml >image.yaml
run run s.lua --manifests image.yaml --json
holds out.txt "$title" 'r["outcome"]["p50_s"] < 0.5'

# ---- Inputs ----
# same_run NAME: the last run is that of base.json, on manifests with the same digest.
same_run()
{
    holds out.txt "$1" 'r["fingerprint"] == json.load(open("base.json"))["fingerprint"]' \
        'r["manifests"]["digest"] == json.load(open("base.json"))["manifests"]["digest"]'
}
mkdir folder
reader_set >folder/a.yaml
head -n "-$(wc -l <folder/a.yaml)" arc.yaml >folder/b.yaml
run run s.lua --manifests folder --json
same_run 'a folder, with the documents in another order'
run run s.lua --manifests folder/b.yaml --manifests folder/a.yaml --json
same_run 'two files'
mkfifo pipe
cat arc.yaml >pipe &
run run s.lua --manifests pipe --json --check-determinism
same_run 'a named pipe'
holds out.txt 'a named pipe' 'r["repeat"].endswith("--manifests -")'
{ echo '# reviewed' && sed 's/^metadata: {name: arc-writer/&, labels: {team: a}/; s/$/\r/' arc.yaml; } >edited.yaml
run run s.lua --manifests - --json <edited.yaml
same_run 'standard input with a comment, a label and CRLF'

title='selection'
{ cat arc.yaml && reader_set | sed 's/arc-reader/other/'; } >three.yaml
run run s.lua --manifests three.yaml --select 'arc-*' --json
same_run "$title"
holds out.txt "$title" 'r["repeat"].endswith("--manifests three.yaml --select \x27arc-*\x27")'
run run s.lua --manifests three.yaml
expect 2 's.lua:5: c:controller: 2 controllers have the role reader' 'two workloads of one role'
run run s.lua --manifests three.yaml --select 'arc-*' --select othre
says '--select othre matches no workload'
run sweep s.lua --manifests folder/b.yaml folder/a.yaml
expect 2 'a.yaml is not a scenario; repeat --manifests' 'a shell pattern after the option'
run run s.lua --select arc-reader
expect 2 'need --manifests' '--select alone'
run run s.lua --manifests absent.yaml
expect 2 'absent.yaml: No such file' 'a missing file'
sed 's/replicas: 2/replicas: two/' arc.yaml >bad.yaml
run run s.lua --manifests bad.yaml
expect 2 'bad.yaml:[0-9]+: .*replicas' 'a wrong field'
run run s.lua --manifests - --manifests - <arc.yaml
expect 2 'only one input' 'standard input twice'
run run s.lua --manifests arc.yaml --live replisim
expect 2 'cannot be combined with --live' 'a live run'
run run s.lua --manifests arc.yaml --junit arc.yaml
expect 2 'arc.yaml' 'the manifests as an output'
cmp arc.yaml "$sources/tests/data/check/arc-reader-empty-dir.yaml" || fail 'the manifests were overwritten'
run run s.lua
expect 2 's.lua:5: .*run with --manifests' 'a controller without the option'

# ---- A scenario does not declare what the manifests supply ----
while IFS='|' read -r keys body error; do
    scenario "$keys" "$body"
    run run s.lua --manifests arc.yaml
    expect 2 "$error" "$keys$body"
done <<'END'
cluster = { readers = 5 },||cluster.readers: the manifests supply the nodes.*line 2
cluster = function() return { writers = 3 } end,||cluster.writers: the manifests supply the nodes
cluster = { release = "arc" },||cluster.release: the manifests supply the release
params = { release = "arc" },||params.release: the manifests supply the release
cluster = { config = { replication_pull_workers = 2 } },||cluster.config: the manifests supply the settings
cluster = { configs = {} },||cluster.configs: the manifests supply the settings
cluster = { env = {} },||cluster.env: the manifests supply the settings
storage = { capacity = "1TiB" },||storage.capacity: the manifests supply the sizes
|c:add{}|s.lua:4: c:add: the manifests supply the nodes
|c:statefulset{ name = "x" }|s.lua:4: c:statefulset: the manifests supply the controllers
|c:node("reader-1"):restart{ config = {} }|s.lua:4: .*the manifests supply the settings
|c:controller{ role = "compactor" }|s.lua:4: c:controller: 0 controllers have the role compactor
|c:clients{ queries = "absent" }|no controller 'absent' in the manifests
cluster = { files = { count = 40, bytes = "1GiB" } },||takes 40.0 GiB, but the volumes of arc-writer hold only 30.0 GiB
|c:flush{ files = 31, bytes = "1GiB" }|needs at least 31.0 GiB, but the volumes of arc-writer hold only 30.0 GiB
END

# ---- Hardware ----
title='hardware'
copy='local path, start = c:flush{ bytes = "1GB" }[1], c:now()
  c:wait(function() return c:node("reader-1"):has(path) end, "5m")
  c:check(c:now() - start > 8, "faster than the disk")'
scenario '' "$copy"
run run s.lua --manifests arc.yaml
expect 0 '' "the hardware of check"
scenario 'storage = { read = "9GB/s", write = "9GB/s", iops = 90000 }, network = { bandwidth = "80Gbit/s" },' "$copy"
run run s.lua --manifests arc.yaml --quiet
expect 1 '' "the scenario's own hardware"
says 'faster than the disk'

# ---- Services ----
title='Services'
scenario 'params = { own = false },' 'c:clients{ rate = "1/s", queries = c.params.own and "arc-writer" or nil }
  c:controller("arc-reader"):scale(0) c:sleep("30s")'
run run s.lua --manifests arc.yaml --json
holds out.txt "queries go to the readers' Service" 'r["outcome"]["no_reader_s"] >= 30'
run run s.lua --manifests arc.yaml --set own=true --json
holds out.txt 'queries go where the scenario says' 'r["outcome"]["no_reader_s"] == 0'

# ---- Settings ----
title='a rollout with a setting'
scenario '' 'c:controller("arc-writer"):rollout{ config = { replication_pull_workers = 2 } }
  c:sleep("1m") c:clients{ rate = "1/s" } c:sleep("30s")'
with_variable ARC_INGEST_MAX_BUFFER_AGE_MS 20000 <image.yaml >slow.yaml
run run s.lua --manifests slow.yaml --json --quiet
holds out.txt "$title keeps the others" 'r["outcome"]["slowest_s"] > 15'

title='overrides'
scenario '' 'c:clients{ rate = "1/s" } c:sleep("20s") print("nodes " .. #c:nodes())'
run run s.lua --manifests arc.yaml --release 26.09.3 --config ingest.max_buffer_age_ms=200 --set cluster.readers=3
expect 0 'nodes 6' "$title"
says "arc-writer, arc-reader: --release overrides the image's tag: 26.09.4 -> 26.09.3" \
    'arc-writer: --config overrides ingest.max_buffer_age_ms: 5000 -> 200' \
    'arc-reader: cluster.readers overrides the replicas: 2 -> 3'
run run s.lua --manifests arc.yaml --release 26.09.3 --config ingest.max_buffer_age_ms=200 --set cluster.readers=3 --json
cp out.txt base.json
holds base.json "$title" 'r["outcome"]["p50_s"] < 0.5'
# shellcheck disable=SC2046 # The command has no quoted words.
run $(sed -n 's/.*"repeat":"replisim \([^"]*\)".*/\1/p' base.json) --json
same_run 'the printed command'
run run s.lua --manifests arc.yaml --set cluster.compactors=1
expect 2 'cluster.compactors needs exactly one workload of that role' 'a role without a workload'
run run s.lua --manifests three.yaml --set cluster.readers=1
expect 2 'cluster.readers needs exactly one workload of that role' 'a role with two workloads'
run run s.lua --manifests three.yaml --role other=compactor
says 'other: --role overrides the role: reader -> compactor'

title='a configuration file'
printf '[ingest]\nmax_buffer_age_ms = 200\n' >arc.toml
run run s.lua --manifests arc.yaml --config arc.toml --json
holds out.txt "$title is below env" 'r["outcome"]["p50_s"] > 2' \
    'any("ARC_INGEST_MAX_BUFFER_AGE_MS overrides ingest.max_buffer_age_ms in arc.toml" in w for w in r["warnings"])'
sed -i 's/200/3000/' arc.toml
run run s.lua --manifests image.yaml --config arc.toml --json
holds out.txt "$title replaces that of the image" 'r["outcome"]["p50_s"] > 1' \
    'any("--config replaces the arc.toml of Arc" in w for w in r["warnings"])'

title='pods that cannot start'
run run s.lua --manifests "$sources/tests/data/check/arc-no-secret.yaml"
expect 1 '' "$title"
says 'would not work as configured'

title='seed addresses of one workload'
tac arc.yaml | sed '0,/ARC_CLUSTER_SEEDS/{//d}' | tac >seedless.yaml
run run s.lua --manifests seedless.yaml
expect 1 '' "$title"
says 'arc-reader: ARC_CLUSTER_SEEDS is not set'
tac arc.yaml | sed '0,/\(ARC_CLUSTER_SEEDS, value: \).*/s//\1"other:9100"}/' | tac >foreign.yaml
run run s.lua --manifests foreign.yaml
says 'arc-reader: ARC_CLUSTER_SEEDS names no pod and no Service'

# ---- Another release ----
# upgrade MANIFESTS CALLS: makes the calls for each `set`, and then cuts the power of the primary writer.
upgrade()
{
    scenario 'shortcuts = true, expect = { properties = "report" },' '
      c:clients{ rate = "6/min" }
      for _, set in ipairs(c:controllers()) do '"$2"' end
      c:sleep("90s")
      c:machine(c:primary()):power_off{ for_ = "3m" }
      c:sleep("4m")'
    title=$2
    run run s.lua --manifests "$1" --json
}
grep -v FAILOVER_ENABLED arc.yaml >off.yaml
with_variable ARC_CLUSTER_FAILOVER_ENABLED true <off.yaml >on.yaml
with_variable ARC_AUTH_BOOTSTRAP_TOKEN short <off.yaml >token.yaml
new='set:rollout{ release = "27.01.1" }'
for calls in "$new" 'set:patch{ release = "arc-27.01" } set:wait()'; do
    upgrade off.yaml "$calls"
    holds out.txt "$title" 'r["outcome"]["no_writer_s"] > 150'
done
upgrade on.yaml "$new"
holds out.txt "$title with failover" 'r["outcome"]["no_writer_s"] < 100' 'not any("failover" in w for w in r["warnings"])'
upgrade off.yaml "set:rollout{ config = { failover_enabled = true } } $new"
holds out.txt "$title" 'r["outcome"]["no_writer_s"] < 100'
upgrade token.yaml "$new"
expect 1 '' 'a token that the new release rejects'
has out.txt manifests/mistake 'ARC_AUTH_BOOTSTRAP_TOKEN is at least 32 bytes'
upgrade token.yaml ''
expect 0 '' 'a token that the old release accepts'
with_variable ARC_CLUSTER_FAILOVER_COOLDOWN 30 <on.yaml >cooldown.yaml # Only 27.01 is simulated with it.
for call in restart replace; do
    upgrade cooldown.yaml "set:pod(0):$call{ release = '27.01.1' }"
    expect 2 'change it with set:rollout' "$title"
done

# ---- Causes ----
title='a second cluster'
for isolation in 90s 1ms; do
    scenario 'expect = { properties = "report" },' '
      local first = c:controller{ role = "writer" }:pod(0)
      c.net:isolate(first, { for_ = "'$isolation'" })
      first:stop{ volume = "lost" }
      c:sleep("2m")'
    run run s.lua --manifests arc.yaml --set shortcuts=true
    if [ $isolation = 90s ]; then
        says 'arc-writer-0 founded a second cluster' raft_bootstrap
    else
        lacks out.txt 'founded a second'
    fi
done

title='a volume that is lost after a graceful stop'
scenario '' '
  local pod = c:controller{ role = "writer" }:pod(1)
  c:clients{ rate = "1/s", writes = "pod/arc-writer-1" }
  c.net:isolate(pod, { for_ = "30s" })
  c:sleep("1s")
  pod:stop{ volume = "lost" }
  c:sleep("1m")'
run run s.lua --manifests arc.yaml --set shortcuts=true
says 'that loss was avoidable. The first loss: arc-writer-1 was stopped gracefully and lost its volume'

# ---- Without manifests ----
scenario '' 'c:clients{ rate = "1/s" } c:sleep("5s")'
title='a file without a buffer age'
: >empty.toml
run run s.lua --release 26.09.4 --config empty.toml
has err.txt 'ingest.max_buffer_age_ms is 5000 with this file, but 100 in the simulation'
run run s.lua --release current --config empty.toml
lacks err.txt ingest.max_buffer
finish
