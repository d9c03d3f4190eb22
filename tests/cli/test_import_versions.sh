#!/bin/sh
# The importer knows which settings each version of Arc has, and with which values it does not start.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

"$program" check --example >example.yaml
: >arc.toml

# judge VERSION NAME=VALUE...: checks the example with these variables in all pods.
judge()
{
    title=$*
    script="s/arc:26\\.09\\.4/arc:$1/;"
    shift
    for pair in "$@"; do
        script="$script s|^\\( *\\)env:\$|&\\n\\1  - {name: ARC_${pair%%=*}, value: \"${pair#*=}\"}|M;"
    done
    sed "/name: ARC_STORAGE_LOCAL_PATH/d; $script" example.yaml >edited.yaml
    run check edited.yaml --only scale --seeds 1 --data 1MB --no-fixes --json --config arc.toml
    [ "$code" -le 1 ] || fail "$title: $(cat err.txt)"
}

has()
{
    grep -Eq -- "$1" out.txt || fail "$title: the result lacks $1"
}

lacks()
{
    ! grep -E -- "$1" out.txt || fail "$title: the result has $1"
}

FINDING='"id": "start/cannot_start/[^/]*/'

# Ordinary values of the new settings are simulated or harmless.
judge 27.01.1 WAL_DISK_PRESSURE_ENABLED=true WAL_DISK_MIN_FREE_MB=1024 WAL_MAX_DIRECTORY_MB=0 WAL_SYNC_BYTES=4096 \
    WAL_ACK_MODE=auto WAL_ACK_TIMEOUT_SECONDS=30 CLUSTER_RAFT_PRE_VOTE=true CLUSTER_WAL_COVERAGE=false \
    CLUSTER_STREAM_TAKEOVER=false CLUSTER_STREAM_TAKEOVER_GRACE=30s CLUSTER_STREAM_TAKEOVER_DEPARTED_TTL=1h \
    CLUSTER_STANDBY_STORE_MAX_BYTES=0 CLUSTER_ORIGIN_STREAM_QUEUE_BYTES=1 CLUSTER_IMPORT_FORWARD_TIMEOUT_MS=1 \
    CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND=0 CLUSTER_STALE_LOCAL_SWEEP_MAX_FRACTION=2 FLIGHT_SQL_ENABLED=true \
    INGEST_MAX_BUFFERED_BYTES=auto INGEST_MAX_ROW_GROUP_ROWS=524288 INGEST_IMPORT_QUEUE_TIMEOUT_MS=0 \
    INGEST_WRITE_PAGE_INDEX=true DATABASE_MEMORY_LIMIT=4GB AUTH_BOOTSTRAP_TOKEN=01234567890123456789012345678901 \
    STORAGE_LOCAL_PATH=/app/data/backups-not CLUSTER_REPLICATION_LAG_LIMIT=1
lacks "$FINDING|\"name\": \"(setting|misspelled-setting)/"
has 'ARC_CLUSTER_REPLICATION_LAG_LIMIT has no effect since Arc 27.01.1'

set -- CLUSTER_WAL_COVERAGE=true CLUSTER_STREAM_TAKEOVER=true CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND=10MB \
    INGEST_MAX_BUFFERED_BYTES=1MB CLUSTER_STREAM_TAKEOVER_GRACE=5s
invalid="WAL_ACK_MODE=sync CLUSTER_STALE_LOCAL_SWEEP_MAX_FRACTION=0 AUTH_BOOTSTRAP_TOKEN=hunter2
    DATABASE_MEMORY_LIMIT=50% COMPACTION_TEMP_DIRECTORY=/tmp/{a} WAL_RECOVERY_INTERVAL_SECONDS=5m"
# shellcheck disable=SC2086 # a list of settings
judge 27.01.1 "$@" $invalid STORAGE_LOCAL_PATH=/app/data
for pair in "$@"; do has "\"name\": \"setting/arc-writer/ARC_${pair%=*}\""; done
for pair in $invalid; do has "Arc does not start unless ARC_${pair%=*} is "; done
has "${FINDING}backups-overlap"
lacks hunter2

# An older version ignores the new settings, and starts with the values.
# shellcheck disable=SC2086 # a list of settings
judge 26.09.4 "$@" $invalid STORAGE_LOCAL_PATH=/app/data
for pair in "$@" WAL_ACK_MODE=; do has "ARC_${pair%=*} has no effect before Arc 27.01.1"; done
lacks "$FINDING|/ARC_CLUSTER_WAL_COVERAGE"

# A feature that is off is not validated.
judge 27.01.1 AUTH_ENABLED=false AUTH_BOOTSTRAP_TOKEN=short BACKUP_ENABLED=false STORAGE_LOCAL_PATH=/app/data
lacks "$FINDING"

# A Service may lead to the Flight SQL listener while that is on, and a probe may request /ready/read.
cp example.yaml plain.yaml
sed 's|path: /ready,|path: /ready/read,|' plain.yaml >example.yaml
grep -q /ready/read example.yaml || fail "the example has no readiness probe"
cat >>example.yaml <<'END'
---
apiVersion: v1
kind: Service
metadata: {name: arc-flight}
spec: {selector: {app: arc-reader}, ports: [{port: 50051}]}
END
judge 27.01.1 FLIGHT_SQL_ENABLED=true
lacks "$FINDING|service-port|readiness-probe"
judge 27.01.1
has "${FINDING}closed-port-arc-flight"
mv plain.yaml example.yaml

# Pre-vote should be off while old writers run, and on at any other time. The answer names an omitted remedy if it applies.
set -- --seeds 1 --data 1MB --writes 1/s --without-fix pre-vote,no-pre-vote --at-most no_leader=0s --json
judge 27.01.1 CLUSTER_RAFT_PRE_VOTE=false
run check edited.yaml --only rolling-restart "$@"
has 'fix pre-vote excludes'
run check example.yaml --to edited.yaml --only upgrade "$@"
lacks 'pre-vote excludes'
sed 's/arc:26\.09\.4/arc:27.01.1/' example.yaml >edited.yaml
title="an upgrade with pre-vote"
run check example.yaml --to edited.yaml --only upgrade "$@"
has 'fix no-pre-vote excludes'

# Only 27.01.1 reads a TOML array of seed addresses.
printf '[cluster]\nseeds = ["arc-writer-1.arc-writer:9100"]\n' >arc.toml
sed -i '/name: ARC_CLUSTER_SEEDS/d' example.yaml
judge 26.09.4
has 'seeds = \{\}'
judge 27.01.1
has 'seeds = \{ ?\\"writer-2\\" ?\}'

finish
