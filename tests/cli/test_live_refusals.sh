#!/bin/sh
# A scenario that real processes cannot run faithfully is refused before any process starts.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# A run that gets as far as creating its folder ends with exit code 3.
TMPDIR=$scratch/absent
export TMPDIR

# refused PATTERN DECLARATION STATEMENT [OPTION...]: the declaration is on line 2, and the statement on line 4.
refused()
{
    pattern=$1
    printf 'return { name = "t",\n%s\nrun = function(c) local n = c:node("reader-1")\n%s\nend }\n' "$2" "$3" >t.lua
    shift 3
    run run t.lua --live replisim "$@"
    expect 2 "$pattern" "$pattern"
}

refused '^t.lua:4: n:disk: cannot be used in a live run: it needs a simulated disk' '' 'n:disk{ full = true }'
refused '^t.lua:4: n:disk: cannot be used' '' 'n:disk{ full = true }' --out refused
refused '^t.lua:4: n:memory: cannot be used' '' 'c:sleep("20m") n:memory{ fail = 0.1 }'
refused '^t.lua:4: c:compact: cannot be used' '' 'pcall(function() c:compact{} end)'
refused '^t.lua:4: c:nodes.votes: cannot be used' '' 'c:nodes{ votes = true }'
refused '^t.lua:4: n:restart.force_new_cluster: cannot' '' 'n:restart{ force_new_cluster = true }'
refused '^t.lua:4: .*consensus messages' '' 'c:attacker{ on_path = { n, "all" } }:drop{ type = "RequestVote" }'
refused 'storage.write: cannot be used in a live run.*\(line 2\)' 'storage = { write = "1MB/s" },' ''
refused '^t.lua:4: a:flood.connections>4096: cannot' '' 'c:attacker{}:flood(n, { connections = 4097, for_ = 0 })'
refused '^t.lua:4: flush.rate: cannot be used' '' 'c:flush{ files = 2, rate = "1/s" }'
refused '^t.lua:4: c:primary: cannot be used' '' 'c:primary()'
refused '^t.lua:4: c:clients: cannot be used' '' 'c:clients{}'
refused '^t.lua:4: net:link.shared_bandwidth: cannot' '' 'c.net:link(n, "all", { shared_bandwidth = "1MB/s" })'
refused 'network.zone_bandwidth: cannot be used' 'network = { zone_bandwidth = "1MB/s" },' ''
refused 'cluster.consensus is "ideal"' 'cluster = { consensus = "ideal" },' ''
refused 'cluster.voters is 1' 'cluster = { voters = 1 },' ''
refused 'it has 41 nodes, and the limit is 32' 'cluster = { readers = 40 }, closing = "short",' ''
refused 'a file of 64 MiB, and the limit is 32 MiB' '' 'c:flush{ bytes = "64MiB" }'
refused 'it may fill a volume' 'storage = { capacity = "40MiB" },' 'c:flush{ bytes = "21MiB" }'
refused 'c:fault_at: cannot be used' '' 'c:flush{} c:settle()' --set fault_at=crash:reader-1:download-verified:1:1s
refused 'a stop depends on .grace.' '' 'c.net:isolate("writer-1") c:flush{} c:node("writer-1"):stop{ grace = "2m" }'
refused 'n:query found a damaged file' '' 'local path = c:flush{}[1] c:settle() n:remove(path) n:query{}'
refused 'it replaces a file before that is registered' '' 'c.net:isolate("writer-1") local path = c:flush{}[1] c:flush{ path = path }'
run run "$sources/scenarios/reference/stop_leaves_part.lua" --set release=arc --live replisim
expect 2 'n:files lists a partial download' "a partial download"
refused 'cannot be combined with --live' '' '' --check-determinism

printf 'return { name = "t", run = function(c) c:flush{} end }\n' >t.lua
run run t.lua --live replisim
expect 3 'cannot create a folder' "a scenario that can run live"
run run t.lua --live replisim --compare --set storage.write=300MiB/s
expect 3 'cannot create a folder' "calibrated speeds with --compare"
printf '[storage]\nsync = "1ms..2ms"\n[network]\nredial = "250ms"\n[cluster]\nrestart = "20ms"\n' >machine.toml
run run t.lua --live replisim --compare --set machine.toml
expect 3 'cannot create a folder' "the file of calibrate with --compare"
run run t.lua --live replisim --set network.redial=250ms
expect 2 'network.redial: cannot be used' "a calibrated value without --compare"
run run t.lua --compare
expect 2 'needs --live' "run --compare"
run sweep t.lua --compare
expect 2 'needs --live' "sweep --compare"
run run t.lua --live absent.lua
expect 2 'absent.lua' "a driver that does not exist"
finish
