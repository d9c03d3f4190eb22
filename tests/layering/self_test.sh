#!/bin/sh
# The layering test fires on a planted violation of each kind, and names it.
#
# usage: self_test.sh LAYERING.sh CC
set -eu

layering=$1
cc=$2
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT INT TERM
mkdir -p "$scratch/tree/protocol/raft" "$scratch/tree/fault" "$scratch/tree/sim/cli" \
    "$scratch/tree/sim/script" "$scratch/tree/reports" "$scratch/tree/tests"

failures=0

# expect_arrow FILE LINE PART: with LINE in FILE the check fails and says PART; "-": it passes.
expect_arrow()
{
    mkdir -p "$(dirname "$scratch/tree/$1")"
    printf '%s\n' "$2" >"$scratch/tree/$1"
    status=0
    said=$(sh "$layering" arrows "$scratch/tree") || status=$?
    rm "$scratch/tree/$1"
    if [ "$3" = - ]; then
        [ "$status" -eq 0 ] || { echo "$1 with $2: should pass, said: $said" && return 1; }
    else
        case "$status:$said" in
        1:*"$1"*"$3"*) ;;
        *) echo "$1 with $2: should fail about $3, said: $said" && return 1 ;;
        esac
    fi
}

while IFS='|' read -r file line part; do
    expect_arrow "$file" "$line" "$part" || failures=$((failures + 1))
done <<'ROWS'
protocol/a.c|#include "protocol/b.h"|-
protocol/a.c|#include "protocol/base/b.h"|-
protocol/a.c|#include "sim/cluster/world.h"|sim/cluster/world.h
protocol/a.c|  #  include "fault/link.h" // why|fault/link.h
protocol/a.c|#include "b.h"|b.h
protocol/a.c|#include <raft.h>|raft.h
protocol/base/a.c|#include "protocol/ports.h"|protocol/ports.h
protocol/wire/a.c|#include "protocol/membership/peers.h"|peers.h
protocol/node/a.c|#include "protocol/raft/bridge.h"|bridge.h
protocol/node/a.c|#include "protocol/replication/puller.h"|-
protocol/node/a.c|#include "protocol/replication/puller_internal.h"|is private to protocol/replication
protocol/wire/a.c|#include <jansson.h>|jansson.h
protocol/raft/a.c|#include <raft.h>|-
protocol/new/a.c|#include <stdio.h>|no folder protocol/new
fault/a.c|#include "protocol/b.h"|-
fault/a.c|#include "sim/cluster/world.h"|sim/cluster/world.h
sim/cluster/a.c|#include "fault/link.h"|-
sim/cluster/a.c|#include "sim/checkers/check.h"|check.h
sim/cluster/a.c|#include "sim/truth/truth.h"|-
sim/truth/a.c|#include "sim/cluster/world_internal.h"|-
sim/truth/a.c|#include "sim/checkers/check.h"|check.h
sim/guarantees/a.c|#include "sim/base/arena.h"|-
sim/guarantees/a.c|#include "protocol/observe.h"|observe.h
sim/guarantees/a.c|#include "protocol/node/node.h"|node.h
sim/guarantees/a.c|#include "protocol/manifest/manifest.h"|manifest.h
sim/guarantees/a.c|#include "sim/truth/truth.h"|truth.h
sim/ports/net/a.c|#include "sim/truth/truth.h"|truth.h
sim/cluster/a.c|#include "sim/cli/common/cli.h"|sim/cli/common/cli.h
reports/lag/a.c|#include "sim/tools/search/sweep/db.h"|sim/tools/search/sweep/db.h
sim/engine/a.c|#include <pthread.h>|pthread.h
sim/engine/a.c|#include <lua.h>|lua.h
sim/script/a.c|#include <lua.h>|-
sim/script/a.c|#include "sim/tools/import/import.h"|import.h
sim/cli/a.c|#include "reports/run/report.h"|-
reports/run/a.c|#include "sim/base/csv.h"|-
reports/run/a.c|#include "sim/result/result.h"|sim/result/result.h
reports/run/a.lua|local format = require "sim.base.lua.format"|-
reports/run/a.lua|local view = require("sim.cli.view")|may not require "sim.cli.view"
protocol/node/files/a.c|#include "protocol/node/flush/node_flush.h"|node_flush.h
protocol/arc_models/node_outbox.c|#include "protocol/node/flush/node_flush_internal.h"|-
protocol/arc_models/node_copies.c|#include "protocol/arc_models/node_sweep.h"|node_sweep.h
protocol/arc_models/a.c|#include <stdio.h>|no folder protocol/arc_models
tests/sim/a.c|#include "sim/ports/net/net_internal.h"|-
ROWS

# A folder that is too large is named.
for number in $(seq 51); do
    : >"$scratch/tree/sim/cli/$number.c"
done
sh "$layering" arrows "$scratch/tree" | grep -q '^sim/cli: 51 C files' || {
    echo "51 files in a folder should fail"
    failures=$((failures + 1))
}
rm "$scratch"/tree/sim/cli/*.c

# A call to a higher folder is found without any include, unless the caller's source has moved away.
objects=$scratch/calls/sim/CMakeFiles/replisim_sim.dir
mkdir -p "$scratch/calls/protocol" "$scratch/calls/fault" "$scratch/calls/reports" "$objects/engine" "$objects/cli"
echo 'int high(void); int low(void) { return high(); }' >"$scratch/tree/sim/engine/low.c"
echo 'int low(void); int high(void) { return low(); }' >"$scratch/tree/sim/cli/high.c"
for name in engine/low cli/high; do
    "$cc" -c -o "$objects/$name.c.o" "$scratch/tree/sim/$name.c"
done
said=$(sh "$layering" calls "$scratch/tree" "$scratch/calls") || true
[ "$said" = 'sim/engine/low.c: sim/engine may not call high in sim/cli/high.c' ] || {
    echo "a call to a higher folder should fail, said: $said"
    failures=$((failures + 1))
}
rm "$scratch/tree/sim/engine/low.c"
sh "$layering" calls "$scratch/tree" "$scratch/calls" || failures=$((failures + 1))

# expect_symbol ROOM SOURCE PART: a library of ROOM with SOURCE in it.
expect_symbol()
{
    mkdir -p "$scratch/build/$1"
    printf '%s\n' "$2" >"$scratch/planted.c"
    "$cc" -O0 -c -o "$scratch/planted.o" "$scratch/planted.c"
    rm -f "$scratch/build/$1/libreplisim_$1.a"
    ar rc "$scratch/build/$1/libreplisim_$1.a" "$scratch/planted.o"
    status=0
    said=$(sh "$layering" symbols "$scratch/build" globals) || status=$?
    rm "$scratch/build/$1/libreplisim_$1.a"
    if [ "$3" = - ]; then
        [ "$status" -eq 0 ] || { echo "$1 with $2: should pass, said: $said" && return 1; }
    else
        case "$status:$said" in
        1:*"$3"*) ;;
        *) echo "$1 with $2: should fail about $3, said: $said" && return 1 ;;
        esac
    fi
}

while IFS='|' read -r room source part; do
    expect_symbol "$room" "$source" "$part" || failures=$((failures + 1))
done <<'ROWS'
protocol|int f(void); int g(void) { return f(); }|-
protocol|long time(long *t); long g(void) { return time(0); }|asks for time
protocol|int clock_gettime(int c, void *t); int g(void) { return clock_gettime(0, 0); }|asks for clock_gettime
protocol|char *getenv(const char *); char *g(void) { return getenv("X"); }|asks for getenv
protocol|int puts(const char *); int g(void) { return puts("x"); }|asks for puts
fault|int rand(void); int g(void) { return rand(); }|asks for rand
fault|int open(const char *, int, ...); int g(void) { return open("x", 0); }|asks for open
sim|int puts(const char *); int g(void) { return puts("x"); }|-
sim|int socket(int, int, int); int g(void) { return socket(0, 0, 0); }|asks for socket
sim|int pthread_create(void *, void *, void *, void *); int g(void) { return pthread_create(0, 0, 0, 0); }|asks for pthread_create
protocol|static int calls; int g(void) { return ++calls; }|changing global: calls
sim|int level = 3; int g(void) { return ++level; }|changing global: level
sim|static const char *const names[] = {"a", "b"}; const char *g(int i) { return names[i]; }|-
ROWS

if [ "$failures" -gt 0 ]; then
    echo "$failures of the planted cases went wrong"
    exit 1
fi
