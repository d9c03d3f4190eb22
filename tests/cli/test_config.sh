#!/bin/sh
# --config sets keys on every node, overrides the scenario, and appears in the command that reproduces a run.
# usage: test_config.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# Without replication the readers never get the file.
cat >copy.lua <<'LUA'
return { name = "copy", about = "Readers get a file.", closing = "short", params = { wait = "10s" },
  cluster = { writers = 1, readers = 1,
    config = function() return { replication_enabled = true, replication_pull_workers = 3 } end },
  run = function(c)
    c:node("reader-1"):pause("1ms")
    local path = c:flush{}[1]
    c:wait(function() return c:node("reader-1"):has(path) end, c.params.wait, "the reader has it")
  end }
LUA
off='--config replication_enabled=false'

run run copy.lua
expect 0 '' "as the scenario says"
# shellcheck disable=SC2086  # two words
run run copy.lua --set wait=5s $off --config cluster.health_check_interval=2s --out out
expect 1 '' "over what the scenario says"
grep -q "^  reproduce: replisim run copy.lua --seed 1 --set wait=5s $off --config cluster.health_check_interval=2s\$" out.txt ||
    fail "it is not in the line that repeats the run: $(cat out.txt)"
grep -q "explain: replisim explain copy.lua --seed 1 --set wait=5s $off" out.txt || fail "explain: $(cat out.txt)"
grep -q '"params":{"config.health_check_interval":"2s","config.replication_enabled":"false","wait":"5s"}' \
    out/result.json || fail "it is not in the result: $(cat out/result.json)"
grep -q '"config":{"health_check_interval":"2s","replication_enabled":"false"[^}]*},"release":"current"' out/result.json ||
    fail "the result does not say what nodes had: $(cat out/result.json)"
cat >secret.lua <<'LUA'
return { name = "secret", about = "x", cluster = { writers = 1, readers = 1, release = "arc",
    config = { ["cluster.replication_pull_workers"] = 2, shared_secret = "not-for-results",
      ["cluster.second_shared_secret"] = "nor-this" } },
  closing = "short", run = function(c) end }
LUA
run run secret.lua --json
grep -q '"config":{"replication_pull_workers":2},"release":"arc"' out.txt || fail "of the scenario: $(cat out.txt)"
# shellcheck disable=SC2086
run diff copy.lua $off
expect 0 '' diff
run describe converges copy.lua --config replication_pull_workers=9
grep -q 'transfers by 9 ' out.txt || fail "the bound: $(cat out.txt)"

# `explain` and the scenario that `shrink` writes also use the key.
# shellcheck disable=SC2086
run explain copy.lua $off
expect 0 '' explain
# shellcheck disable=SC2086
run shrink copy.lua $off --out small.lua
expect 0 '' shrink
grep -q 'replication_enabled = "false"' small.lua || fail "the small one: $(cat small.lua)"
run run small.lua
expect 1 '' "the small one"

# ---- Sweeps ----
run sweep copy.lua --seeds 1..2 --config replication_pull_workers=1 --db one.db -q
expect 0 '' "a sweep"
run sweep copy.lua --seeds 1..2 --config replication_pull_workers=1 --db one.db --resume -q
expect 0 '' "the same keys"
run sweep copy.lua --seeds 1..2 --config replication_pull_workers=2 --db one.db --resume -q
expect 2 'belongs to another sweep: its parameters are .*--config replication_pull_workers=1' "other keys"

# ---- Files work like single keys, except for per-node keys; the last --config wins ----
printf '\357\273\277[server]\r\nport = 8000\r\n[cluster]\r\nrole = "reader"\r\nshared_secret = "hidden"\r\n' >arc.toml
printf 'replication_enabled\t= false # off\r\nreplication_pull_workers = 2' >>arc.toml
run run copy.lua --config arc.toml
expect 1 '' "a file"
grep -q "^  reproduce: replisim run copy.lua --seed 1 $off --config replication_pull_workers=2\$" out.txt ||
    fail "the keys of the file are not in the line that repeats the run: $(cat out.txt)"
run run copy.lua --config arc.toml --config replication_enabled=true
expect 0 '' "a key behind the file"
run run copy.lua --config replication_enabled=true --config ./arc.toml
expect 1 '' "a file behind the key"
run sweep copy.lua --seeds 1..2 --config arc.toml --db file.db -q
expect 1 '' "a sweep with a file"
# shellcheck disable=SC2086
run sweep copy.lua --seeds 1..2 $off --config replication_pull_workers=2 --db file.db --resume -q
expect 1 '' "the same keys without the file"
run describe converges copy.lua --config server.shutdown_timeout=5 --config shutdown_timeout=0.5x
expect 2 "shutdown_timeout: '0.5x' is not" "two names of a key"
printf '[cluster]\nshared_secret = "hidden"\nreplication_enable = true\n' >slip.toml
run run copy.lua --config slip.toml
expect 2 "^replisim run: --config slip.toml:3: cluster.replication_enable: unknown key .did you mean 'replication_enabled'" \
    "a slip"
printf '[cluster]\nshared_secret = hidden\n' >slip.toml
run run copy.lua --config slip.toml
expect 2 "^replisim run: --config slip.toml:2: expected a value" "a value without quotes"
! grep -q hidden err.txt || fail "a secret is shown: $(cat err.txt)"

# ---- Files are read as Arc reads them when an Arc release runs ----
printf '[cluster]\nreplication_fetch_timeout_ms = "2s"\nreplication_pull_workers = 2.5\n' >lenient.toml
run run copy.lua --config lenient.toml
expect 2 "lenient.toml:3: replication_pull_workers: expected an integer" "a fraction for current"
sed 's/readers = 1,/readers = 1, releases = { ["reader-1"] = "arc" },/' copy.lua >mixed.lua
for command in 'sweep copy.lua --seeds 1..2 --set release=arc' 'describe converges mixed.lua' 'run copy.lua --set release=arc'; do
    # shellcheck disable=SC2086
    run $command --config lenient.toml
    expect 0 'lenient.toml:2: replication_fetch_timeout_ms: Arc reads "2s" as 0.*is simulated' "$command"
done
grep -q 'reproduce: .* --config replication_fetch_timeout_ms=0 --config replication_pull_workers=2$' out.txt ||
    fail "the values are not those that Arc reads: $(cat out.txt)"
printf '[cluster]\nreplication_enabled = "yes"\n' >lenient.toml
run run copy.lua --set release=arc --config lenient.toml
expect 1 'Arc reads "yes" as false' "a switch that Arc takes for off"
complete='[cluster]\nenabled = true\nreplication_enabled = true\nreplication_pull_workers = 3\n'
printf '%breplication_fetch_timeout_ms = "2s"\n' "$complete" >lenient.toml
run run copy.lua --config lenient.toml
{ [ "$code" -eq 0 ] && [ ! -s err.txt ]; } || fail "a warning about Arc for current: $(cat err.txt)"
printf 'reconciliation = { schedule = "TZ=Asia/Tokyo 0 3 * * ?" }\n' >zone.toml
run run copy.lua --config zone.toml
expect 0 'zone.toml:1: .*ignores the time zone' "a time zone"

# ---- A warning names each key that does not act as it would in Arc ----
printf '[cluster]\nenabled = true\ntls_enabled = true\nrole = "reader"\nSharding_Enabled = true\nshared_secret = ""\n' >gaps.toml
sed 's/name = "copy"/name = "other"/' copy.lua >other.lua
run sweep copy.lua other.lua --seeds 1 --config gaps.toml --set cluster.writers=2 -q
for warning in 'replication_enabled is false with this file, but true in the simulation; the file does not set it' \
    'replication_pull_workers is 4 with this file, but 3 in' 'tls_enabled is true .*; add --set cluster.tls=true' \
    'failover_enabled is false' 'the simulation ignores role, Sharding_Enabled, the empty shared_secret$'; do
    [ "$(grep -c "warning: --config gaps.toml: $warning" err.txt)" -eq 1 ] || fail "$warning: $(cat err.txt)"
done
[ "$(grep -c warning err.txt)" -eq 5 ] || fail "other warnings: $(cat err.txt)"
: >gaps.toml
run run copy.lua --config gaps.toml
expect 0 'gaps.toml: enabled is false' "an empty file"
printf '[cluster]\nenabled = true\ntls_enabled = true\nsharding_enabled = false\nshared_secret = "hidden"\n' >gaps.toml
printf 'failover_enabled = true\n[server]\nport = 8000\n' >>gaps.toml
run run copy.lua --config gaps.toml --set cluster.tls=true --set cluster.writers=2 \
    --config cluster.replication_enabled=true --set cluster.env.replication_pull_workers=2
{ [ "$code" -eq 0 ] && [ ! -s err.txt ]; } || fail "a warning about keys that act as in Arc: $(cat err.txt)"

printf '[wal]\nenabled = true\n[ingest]\nmax_buffer_age_ms = 100\n' >gaps.toml
sed 's/run = function(c)/& c:clients{}/' copy.lua >clients.lua
for row in 'copy arc 1' 'clients current 1' 'clients arc 0'; do
    # shellcheck disable=SC2086  # three words
    set -- $row
    run run "$1.lua" --config gaps.toml --set release="$2"
    [ "$(grep -c 'ignored wal.enabled, ingest.max_buffer_age_ms' out.txt)" -eq "$3" ] || fail "$row: $(cat out.txt err.txt)"
done

# ---- Invalid settings give a one-line error before anything runs ----
while read -r given told; do
    for command in "run copy.lua" "sweep copy.lua $sources/scenarios/clock" "explain copy.lua"; do
        # shellcheck disable=SC2086
        run $command --config "$given"
        expect 2 "^replisim ${command%% *}: --config $told" "$command --config $given"
        [ "$(wc -l <err.txt)" -eq 1 ] || fail "$command --config $given: $(cat err.txt)"
        ! grep -q hidden err.txt || fail "a secret is shown: $(cat err.txt)"
    done
done <<'WORDS'
nosuch=1 nosuch: unknown key; see: replisim list config
replication_pull_worker=1 replication_pull_worker: unknown key .did you mean 'replication_pull_workers'
replication_pull_workers=many replication_pull_workers: 'many' is not a whole number
replication_enabled=maybe replication_enabled: 'maybe'
shared_secret=hidden shared_secret: a secret can be set only in the scenario
second_shared_secret=hidden second_shared_secret: a secret can be set only in the scenario
cluster.shared_secret=hidden shared_secret: a secret can be set only in the scenario
node_id=x node_id: cannot be set
replication_pull_workers replication_pull_workers: neither KEY=VALUE
=1 =1: neither KEY=VALUE
WORDS

# ---- --set: keys of `storage` and `network`, and files; the last one wins ----
cat >one.lua <<'LUA'
return { name = "one", about = "A file is copied.", network = { latency = "1ms" }, params = { files = 1 },
  cluster = { readers = 1 }, closing = "short", run = function(c) c:flush{ files = c.params.files } c:settle() end }
LUA
print_of()
{
    run run one.lua --json "$@"
    expect 0 '' "$*"
    grep -o '"fingerprint":"[^"]*"' out.txt
}
printf '[network]\nlatency = "40ms" # far\n' >far.toml
far=$(print_of --set network.latency=40ms)
[ "$far" != "$(print_of)" ] || fail "--set network.latency changes nothing: $far"
[ "$far" = "$(print_of --set far.toml)" ] || fail "a file says something else than its key"
[ "$far" = "$(print_of --set network.latency=1ms --set ./far.toml)" ] || fail "the later key does not count"
printf 'files = 3\n[storage]\nwrite = "1MB/s"\n' >files.toml
run run --verbose one.lua --set files.toml
expect 0 '' "a file with a parameter"
grep -q '^  parameters   files=3 storage.write=1MB/s$' out.txt || fail "the parameters are not told: $(cat out.txt)"
grep -q 'reproduce: replisim run one.lua --seed 1 --set files=3 --set storage.write=1MB/s$' out.txt ||
    fail "the file is needed to repeat the run: $(cat out.txt)"
cat >again.lua <<'LUA'
return { name = "again", about = "A node is restarted.", closing = "short", run = function(c)
  local began = c:now()
  c:node("reader-1"):restart{ down = "1s" }
  print("away for " .. c:now() - began)
end }
LUA
run run again.lua --verbose --set cluster.restart=250ms --set cluster.readers=1
expect 0 'away for 1.25' "a restart that takes time"
grep -q 'cluster  *2 nodes' out.txt || fail "--set cluster.readers changes nothing: $(cat out.txt)"
while read -r given told; do
    run run one.lua --set "$given"
    expect 2 "$told" "--set $given"
    [ "$(wc -l <err.txt)" -eq 1 ] || fail "--set $given: $(cat err.txt)"
done <<'WORDS'
storage.writ=1GB/s one.lua: storage.writ: unknown key .did you mean 'write'.* .of --set.$
network.latency=soon one.lua: network.latency: .*soon.* .of --set.$
network.=1 the scenario has no parameter 'network.'
nosuch.toml neither KEY=VALUE, as in --set release=arc, nor a readable file: No such file
=1 neither KEY=VALUE
WORDS
printf '[network]\nlatency = 1 ms\n' >slip.toml
run run one.lua --set slip.toml
expect 2 '^replisim run: --set slip.toml:2: ' "a slip in a file"

finish
