#!/bin/sh
# An interrupted merge leaves no file behind.
# usage: test_merge_signals.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

cp "$sources/tests/data/stored/sweep-3.db" first.db
chmod u+w first.db
cp first.db locked.db
mkdir out

# A transaction in the second source keeps the merge waiting.
mkfifo commands
sqlite3 locked.db <commands &
exec 3>commands
printf '%s\n' 'BEGIN EXCLUSIVE;' '.system touch is_locked' >&3
until [ -e is_locked ]; do sleep 0.02; done

for signal in INT TERM HUP; do
    env --default-signal "$program" merge out/all.db first.db locked.db 2>err.txt 3>&- &
    until [ -n "$(ls -A out)" ] || [ -s err.txt ]; do sleep 0.02; done
    kill -$signal $!
    code=0
    wait $! || code=$?
    expect 130 '' "SIG$signal"
    [ -z "$(ls -A out)" ] || fail "SIG$signal has left $(ls -A out)"
    rm -f out/*
done
exec 3>&-
wait
finish
