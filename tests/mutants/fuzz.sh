#!/bin/sh
# Checks that `replisim fuzz --peer` finds a planted defect within a minute, and prints the summary.
# usage: fuzz.sh HONEST PLANTED SIDE [RELEASE]   two builds of the program: the one that fuzzes, and the one of the node
side=$3
release=${4:-current}
# shellcheck source=tests/mutants/items.sh
. "$(dirname "$0")/items.sh"

# With a low limit, a leak of file descriptors shows within the minute.
prlimit --pid $$ --nofile=256
begin --role writer --release "$release"
case $side in
server)
    # The file is larger than one chunk of a body.
    seq 100000 >numbers.parquet
    until_true 20 grep -q '"text":"ready' node.log || fail "the node is not ready"
    give "$control" numbers.parquet
    mkdir node/files/stray
    echo 'not registered' >node/files/stray/file
    run fuzz --peer "$peers" --release "$release" --strict --file "$file" --unregistered stray/file
    ;;
puller) run fuzz --peer "$peers" --release "$release" --strict --listen 127.0.0.1:0 ;;
*) fail "no side $side" ;;
esac
cat out.txt
expect 1 '' "fuzz $side"
finish
