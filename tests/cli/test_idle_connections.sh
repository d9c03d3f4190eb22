#!/bin/sh
# Connections on which an idle node serves fetches do not violate no-leaks. A scenario cannot assert this, because Arc
# has another known violation of that property.
# usage: test_idle_connections.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"

# The links are too slow for the file, so the peers of writer-2 fetch it again and again.
cat >slow.lua <<'END'
return {
  name = "slow",
  cluster = { writers = 2, readers = 4, release = "arc-27.01",
    config = { replication_reconciliation_interval_seconds = 1, replication_fetch_timeout_ms = 20000 } },
  network = { bandwidth = "5kB/s" },
  closing = "short",
  shortcuts = true,
  run = function(c) c:node("writer-2"):flush{ bytes = "32MiB" } end,
}
END
run run slow.lua --quiet
cat out.txt err.txt >all.txt
grep -q 'still busy after the time allowed for convergence: a download' all.txt || fail "the downloads have ended"
! grep -q 'open on an idle node' all.txt || fail "served fetches count as leaks"

finish
