#!/bin/sh
# replisim.toml, --settings, and the load options of `run` and `sweep`.
# usage: test_settings_file.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS
"$program" check --example >arc.yaml
cat >idle.lua <<'END'
return require("replisim.load").scenario { name = "idle", closing = "short", run = function(c) c:sleep("6s") end }
END
echo 'return { name = "own", closing = "short", run = function(c) c:sleep("1s") end }' >own.lua

# identify ARGUMENT...: prints the parameters, the settings and the fingerprint of a run.
identify()
{
    run "$@" --json
    head -n 1 out.txt | jq -c '[.params, .config, .fingerprint]'
}
idle() { identify run idle.lua --manifests arc.yaml --measure-only "$@"; }
same() { [ "${1:-nothing}" = "$2" ] || fail "$title: '$1', not '$2'"; }

title="options"
slow=$(idle --data 20MiB --writes 1/s)
usual=$(idle --data 20MiB --writes 5/s)
[ "$slow" != "$usual" ] || fail "--writes has no effect"
same "$(identify sweep idle.lua --manifests arc.yaml --measure-only --seeds 1 --data 20MiB --writes 1/s)" "$slow"
run run idle.lua --data 2MiB --writes 2/s --set bytes=1KiB
expect 0 '' "a load without manifests"
has out.txt 'load         2.00 MiB, 2 writes/s' 'parameters override its bytes'
for command in run sweep lag; do
    run $command own.lua --writes 1/s
    expect 2 'the scenario own has its own load' "$command with a scenario that has its own load"
done
run sweep idle.lua --data 2MiB --seeds 1 --db load.db
run sweep idle.lua --data 3MiB --seeds 1 --db load.db --resume
expect 2 'belongs to another sweep' "resuming with another load"

title="the file gives the load, and an option overrides it"
printf 'data = "20MiB"\nwrites = "1/s"\n[lag.at-most]\nvisible.p50 = "1ms"\n' >replisim.toml
same "$(idle)" "$slow"
has err.txt 'replisim.toml gives --data 20MiB --writes 1/s'
same "$(idle --writes 5/s)" "$usual"

title="a printed command works with and without the file"
eval "set -- $(jq -r '.repeat' out.txt | sed 's/^replisim //')"
same "$(identify "$@")" "$usual"
mv replisim.toml team.toml
same "$(identify "$@")" "$usual"
same "$(idle --settings team.toml)" "$slow"
mv team.toml replisim.toml

title="other scenarios and commands"
run explain idle.lua --manifests arc.yaml --at-most visible.p50=1ms --tries 1
has out.txt '--set rate=1/s'
has err.txt 'replisim.toml gives'
run run own.lua --manifests arc.yaml
has out.txt 'replisim.toml gives nothing; unused by this scenario: --data'
run run idle.lua
lacks out.txt replisim.toml
run sweep idle.lua own.lua --manifests arc.yaml --seeds 1 --measure-only
expect 0 '' "[lag.at-most] in a sweep"
has out.txt 'replisim.toml gives --data 20MiB' 'unused       the load' 'such as own'
run lag idle.lua arc.yaml --seeds 1
expect 1 '' "the objective of the file"
has out.txt 'visible p50: over the limit of 1 ms' 'replisim.toml gives --data 20MiB --writes 1/s --at-most visible.p50=1ms'
run lag idle.lua arc.yaml --seeds 1 --at-most visible.p50=1h
expect 0 '' "an objective that overrides the file"
run check arc.yaml --only pod-crash --seeds 1 --no-fixes --out checked
has out.txt 'replisim.toml gives --data 20MiB --writes 1/s'
same "$(jq '[.load.data_bytes, .load.writes_per_s] == [20971520, 1]' checked/check.json)" true

title="configuration"
mkdir ci
printf '[cluster]\nreplication_pull_workers = 7\n' >ci/arc.toml
printf 'config = ["arc.toml", "replication_queue_size=99", "failover_enabled=false"]\n' >ci/team.toml
idle --settings ci/team.toml --config cluster.replication_queue_size=77 >config.txt
has config.txt '"replication_pull_workers":7' '"replication_queue_size":77'
has err.txt '--config ci/arc.toml' failover_enabled=false

# refused TEXT PATTERN: every command refuses a file with this text.
refused()
{
    printf '%b\n' "$1" >replisim.toml
    for command in "check arc.yaml" "lag arc.yaml" "run idle.lua --manifests arc.yaml"; do
        # shellcheck disable=SC2086 # a list of words
        run $command
        expect 2 "^replisim [a-z]*: replisim.toml:$2" "$command with $1"
        [ "$(wc -l <err.txt)" -eq 1 ] || fail "$1: more than one error: $(cat err.txt)"
    done
}
refused '\nfile_size = "1MiB"' '2: unknown key file_size; did you mean file-size\?'
refused 'at-most = "no_writer=1h"' '1: unknown key at-most; the file takes'
refused '[check.at-most]\nno_writer = "1h"' '2: unknown key check.at-most.no_writer'
refused '[lag.at-most]\ndata = "1GiB"' '2: data=1GiB in \[lag.at-most\]'
refused 'data = 500' '1: --data 500: expected a size'
refused 'data = 500GiB' '1: '
refused 'data = ["1GiB"]' '1: data takes a string'
refused 'data = "1GiB"\ndata = "2GiB"' '2: data is already defined in line 1'
refused 'role = "arc"' '1: --role arc: expected NAME=writer'
refused 'select = ""' '1: select has an empty value'
echo 'select = "nothing"' >replisim.toml
run lag arc.yaml
expect 2 'replisim.toml gives --select nothing' "an error that only the manifests show"
run lag arc.yaml --settings missing.toml
expect 2 'missing.toml: No such file' "a missing file"
title="a file of config in a directory whose name looks like a setting"
mkdir env=prod
echo 'config = "arc.toml"' >env=prod/s.toml
printf '[cluster]\nreplication_pull_workers = 3\n' >env=prod/arc.toml
run lag arc.yaml --data 1MiB --writes 1/s --seeds 1 --settings env=prod/s.toml
expect 0 '' "$title"
finish
