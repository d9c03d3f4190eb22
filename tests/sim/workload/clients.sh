#!/bin/sh
# Runs the cases of tests/sim/stories/clients.lua. usage: clients.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# sees NUMBER LOSS CASE RELEASE [KEY=VALUE]...: the case sees NUMBER, and loses one write by the cause LOSS, or "none".
# A key is a limit, a parameter of the scenario, or else a configuration key.
sees()
{
    label=$* seen=$1 loss="\"$2\":1" options="--set case=$3 --set release=$4"
    if [ "$2" = none ]; then loss=; else options="$options --at-most lost=1"; fi
    shift 4
    for setting in "$@"; do
        case $setting in
        lost=* | never_visible=* | refused=* | unready=*) options="$options --at-most $setting" ;;
        how=* | after=* | wal=* | fault=*) options="$options --set $setting" ;;
        *) options="$options --config $setting" ;;
        esac
    done
    # shellcheck disable=SC2086 # The options are split on purpose.
    run run "$sources/tests/sim/stories/clients.lua" $options --json
    [ "$code" -eq 0 ] || fail "$label: exit code $code: $(head -c 400 err.txt out.txt)"
    grep -q "seen $seen\$" err.txt || fail "$label: $(cat err.txt)"
    grep -q '"unflushed":0,' out.txt || fail "$label: a write is neither in a file nor lost"
    grep -Fq "\"lost_by_cause\":{$loss}" out.txt || fail "$label: $(grep -o '"lost_by_cause":[^}]*' out.txt)"
}

# warned TEXT: the last case printed this warning.
warned() { grep -Fq "$1" out.txt || fail "$label: no warning says: $1"; }

slow=ingest.max_buffer_age_ms=60000

sees 120 none open_loop current
sees 30 none files current
sees 3 none files arc-26.09
sees 6 none files arc-26.09 ingest.max_buffer_age_ms=1400
sees 15 none files arc-26.09 ingest.max_buffer_size=2000
sees 2 none measurements arc-26.09
sees 0 none standby arc-26.09 never_visible=3
sees 3 none standby current flush_leader_timeout=5 refused=3
sees 3 none service arc-26.09 how=single refused=3 unready=1
sees 0 none service arc-26.09 how=all unready=1
sees 0 none service arc-26.09 how=readers unready=1

# ends CODE LIMIT CASE HOW [NEVER_VISIBLE]: with these limits, the case ends with CODE.
ends()
{
    run run "$sources/tests/sim/stories/clients.lua" --at-most "$2" --set release=arc-26.09 \
        --set "case=$3" --set "how=$4" --at-most "never_visible=${5:-0}" --at-most unready=1 --json
    expect "$1" '' "$*"
    [ "$1" -eq 0 ] || grep -Fq "\"${2%=*}\":\"exceeded\"" out.txt || fail "$*: the limit is not exceeded"
}
ends 1 no_writer=10s service single
ends 0 no_writer=0 service all
# The isolated writer never registers the ten writes that it takes.
ends 1 incomplete=5s queries all 10
ends 0 incomplete=0 queries readers 10

# Graceful stops
sees 3 none last_flush arc-26.09 how=stay unready=1
sees 1 none last_flush arc-26.09 how=leave unready=1
sees 0 none stop arc-26.09 $slow
sees 0 none stop 26.09.3 $slow
sees 1 none stop 26.09.2 $slow never_visible=1
sees 1 none stop 26.06.3 $slow never_visible=1
sees 1 none rollout arc-26.09 $slow how=26.09.2 never_visible=1
sees 0 none rollout 26.09.2 $slow how=arc-26.09
sees 0 shutdown stop arc-26.09 $slow shutdown_timeout=10
sees 0 none stop arc-26.09 $slow shutdown_timeout=11
sees 0 none stop arc-26.09 $slow shutdown_timeout=0
sees 0 none stop arc-26.09 $slow shutdown_timeout=10 wal=writer
sees 1 none stop 26.06.3 $slow shutdown_timeout=10 never_visible=1
sees 4 none stop_time arc-26.09 shutdown_timeout=4
sees 10 none stop_time 26.06.3 shutdown_timeout=4
sees 6 none stop_time arc-27.01
sees 6 none stop_time arc-27.01 shutdown_timeout=0
sees 6 none stop_time arc-27.01 shutdown_timeout=-1
sees 5 none stop_time arc-27.01 shutdown_timeout=25
sees 10 none stop_time arc-27.01 shutdown_timeout=120
sees 0 none stop arc-27.01 $slow shutdown_timeout=1

# Crashes
sees 0 none crash current how=process
sees 0 buffer crash arc-26.09 how=process
sees 0 none crash arc-26.09 how=process wal=writer
sees 0 none crash arc-26.09 how=power wal=writer
sees 0 wal-unsynced crash arc-26.09 how=at-once wal=writer
sees 0 wal-unsynced crash arc-26.09 how=power wal=writer wal.sync_mode=async
sees 0 wal-unsynced crash arc-26.09 how=power wal=writer wal.sync_mode=misspelt
sees 0 none crash arc-27.01 how=at-once wal=writer wal.sync_mode=async
sees 0 wal-unsynced crash arc-27.01 how=at-once wal=writer wal.ack_mode=queued
sees 0 buffer crash arc-27.01 how=process
sees 0 wal-discarded crash_twice arc-26.09 wal=writer
sees 0 none crash_twice arc-27.01 wal=writer
sees 0 wal-volume crash arc-26.09 how=volume wal=writer
sees 1 none crash 26.09.2 how=process wal=writer
sees 1 none crash 26.09.1 how=process wal=writer
sees 0 wal-discarded crash 26.06.3 how=process wal=writer
sees 1 none crash 26.06.3 how=process wal=writer after=3600
sees 2 flush-failed full_disk arc-26.09

# Disk faults under the write-ahead log
sees 2 wal-failed full_disk arc-26.09 wal=writer
warned 'log was on a faulty disk'
sees 0 none append arc-26.09 wal=writer fault=full after=1
sees 0 wal-failed append arc wal=writer fault=free after=1 how=process
sees 0 wal-failed append arc-26.09 wal=writer fault=write_error after=7
sees 0 none append arc-26.09 wal=writer fault=sync_error after=1 how=process
sees 0 wal-unsynced append arc-26.09 wal=writer fault=sync_error after=1 how=power
sees 0 wal-unsynced append arc-26.09 wal=writer fault=lose_unsynced how=process
sees 0 wal-stalled append arc-26.09 wal=writer fault=stuck after=1 how=process
warned 'log was on a slow or stuck disk'
sees 0 none append arc-26.09 wal=writer fault=slow after=1 how=process
sees 1 none append arc-27.01 wal=writer fault=full wal.ack_mode=queued refused=1
sees 1 none append arc-27.01 wal=writer fault=write_error refused=1
sees 1 none append arc-27.01 wal=writer fault=sync_error refused=1
sees 0 wal-failed append arc-27.01 wal=writer fault=write_error after=7 wal.ack_mode=queued
sees 0 wal-unsynced append arc-27.01 wal=writer fault=lie_about_sync after=1 how=power
sees 1 none append current wal=writer fault=full after=7
sees 0 none logged arc-27.01 wal=writer fault=full
warned 'soon flushed its rows again'
run run "$sources/tests/sim/stories/clients.lua" --set case=logged --set release=26.09.4 --set wal=writer --json
for text in '"lost_by_cause":{}' '"never_visible":1,' guarantee/only-logged; do
    grep -Fq "$text" out.txt || fail "a failed flush without a stop: the result lacks $text"
done
for version in 26.09.1 26.09.2 26.09.4; do sees 0 wal-purged failed_flush $version wal=writer after=7; done
sees 0 none failed_flush 27.01.1 wal=writer after=7
sees 0 none failed_flush 26.09.4 wal=writer after=7 how=process
sees 0 wal-unsynced failed_flush 26.09.4 wal=writer after=7 how=power wal.sync_mode=async
sees 0 wal-purged failed_flush 26.09.1 wal=writer after=0 $slow
for version in 26.09.2 26.09.4; do sees 0 none failed_flush $version wal=writer after=0 $slow never_visible=3; done
sees 0 none failed_flush 27.01.1 wal=writer after=0 $slow
sees 2 wal-discarded logged 26.06.3 wal=writer fault=full never_visible=3
sees 2 none logged arc-26.09 wal=writer fault=full how=process
warned 'could not create its write-ahead log'
sees 2 wal-discarded logged arc-26.09 wal=writer fault=free how=process
sees 2 wal-unread logged arc-26.09 wal=writer fault=read_error how=process
sees 2 wal-unread logged arc wal=writer fault=list_error how=process
sees 0 none logged arc-27.01 wal=writer fault=full how=process
sees 0 wal-failed capacity arc-26.09 wal=writer
warned 'log outgrew the free space'
sees 1 none capacity arc-27.01 wal=writer
sees 0 none stream_to_full_disk arc-26.09 wal=all

# Starts, probes and readers
sees 0 none early_replay arc-26.09 wal=writer after=1
sees 1 none early_replay arc-26.09 wal=writer after=20 never_visible=1
sees 3 none http arc-26.09
sees 0 none http arc-26.09 auth.enabled=false
sees 0 none http 26.05.1
sees 1 none ready_write 26.09.2 unready=2
sees 0 none ready_write 26.06.3 unready=3
sees 1 none stream arc-26.09 wal=all
sees 0 none stream arc-26.09 wal=writer
sees 0 none stream arc-26.09 wal=reader

# Later consequences
sees 1 none gate arc-26.09 query_gate_on_catchup=true how=lost lost=1
sees 0 none gate arc-26.09 query_gate_on_catchup=true how=keep
reconciles="$slow reconciliation.enabled=true reconciliation.manifest_only_dry_run=false
    reconciliation.grace_window_seconds=5 reconciliation.clock_skew_allowance_seconds=1"
# shellcheck disable=SC2086 # The settings are split on purpose.
for row in '1 none reconcile 26.09.2 lost=1' '0 none reconcile 26.09.4'; do sees $row $reconciles; done

# refused PATTERN CALL: the call is an error of the scenario.
refused()
{
    echo "return { name = 'bad', run = function(c) $2 end }" >bad.lua
    run run bad.lua
    expect 2 "bad.lua:1: .*$1" "$2"
}
refused "no controller 'web'" "c:clients{ writes = 'web' }"
refused "'web-0' is not the name of a StatefulSet's pod" "c:clients{ writes = 'pod/web-0' }"
refused 'the list is empty' 'c:clients{ queries = {} }'
refused 'the list is empty' 'c:clients{ queries = { {} } }'
refused 'a list for each Service' 'c:statefulset{ name = "a", role = "writer" } c:clients{ writes = { { "a" }, "a" } }'
refused 'expected a controller' 'c:clients{}:move{ writes = { { { "a" } } } }'
refused 'expected a controller' 'c:clients{ queries = { c:node("reader-1") } }'
refused 'at most 1000/s' "c:clients{ rate = '1001/s' }"
refused 'every: must be at least 1ms' "c:clients{ every = '0s..999us' }"
refused 'every: cannot be combined' "c:clients{ every = '1s', rate = '1/s' }"
refused 'every: cannot be combined' "c:clients{ every = '1s', arrivals = 'poisson' }"
refused 'bytes: must be at least 1' 'c:clients{ bytes = 0 }'
refused 'bytes: must be at least 1' 'c:clients{ bytes = "0B..1KiB" }'
refused 'only letters' "c:clients{ measurement = '../x' }"
refused 'own cluster' "c:cluster{ name = 'other' }:clients{}"
finish
