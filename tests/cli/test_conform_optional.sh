#!/bin/sh
# Runs the conformance suite against peers that lack optional messages, or refuse with other codes (wire.md 2.1, 7).
# usage: test_conform_optional.sh PROGRAM SOURCES
set -eu
command -v python3 >/dev/null 2>&1 || exit 77
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
start node --role writer
give "$control" "$sources/tests/data/parquet/plain.parquet"
echo unlisted >node/files/unlisted.parquet

# proxy ARGUMENT...: starts filter_proxy.py in front of the node, and sets $proxy.
proxy()
{
    : >proxy.txt
    python3 "$sources/tests/cli/filter_proxy.py" "${peers#*:}" "$@" >proxy.txt &
    pids="$pids $!"
    until_true 10 grep '^port ' proxy.txt || fail "the proxy does not start"
    proxy=127.0.0.1:$(sed -n 's/^port //p' proxy.txt)
}

# conform CODE OPTION...
conform()
{
    wanted=$1
    shift
    run conform "$proxy" --quick --file "$file" --unregistered unlisted.parquet "$@"
    [ "$code" -eq "$wanted" ] || fail "$*: exit code $code: $(cat out.txt err.txt)"
}

says()
{
    grep -Eq -- "$1" out.txt || fail "the output lacks $1: $(cat out.txt)"
}

# ---- A fetch server that refuses with not_found where replisim has manifest ----
proxy 01,04,06,30 '"code":"manifest","error":"file' '"code":"not_found","error":"a  '
conform 0
says '^PASS  29 held, 0 failed, 1 differ, .* 7 skipped; .*not tested: Heartbeat, JoinRequest, ForwardApply$'
says 'refuses with not_found instead of manifest'
says 'give --node-id'
for item in frame-pieces json-depth bound-mac-length replay-together fetch-together fetch-unlisted; do
    says "held +$item "
done
conform 1 --strict --node-id node --json
says '"failed": 4,'
says '"needs_node_id": false'
mv out.txt baseline.json
conform 0 --strict --node-id node --baseline baseline.json
says ', 4 in the baseline'

# ---- A member must answer heartbeats, and the baseline of a fetch server does not excuse it ----
proxy 04
conform 1 --node-id node --baseline baseline.json
says ' 1 failed, '
says 'unavailable .*answers joins, but not heartbeats'

# ---- A code that misleads a puller is not a difference ----
proxy '' '"code":"bad_offset"' '"code":"not_found" '
conform 1
says 'failed +fetch-offset '
says 'protocol hygiene \(wire.md 7\): the node answered with FetchFileAck not_found'

# ---- Fetches are not optional ----
proxy 20
conform 1
says 'failed +fetch-body '

# ---- A crash fails its own item, and the others test the restarted command ----
kill "$!"
stop "$!"
conform 1 -- env "PROXY_PORT=${proxy#*:}" FATAL_TYPE=7f python3 "$sources/tests/cli/filter_proxy.py" "${peers#*:}" ''
says 'failed +frame-type '
says 'unavailable \(wire.md 6.3\): the node ended: .*7'
says '^ +fatal type$'
says ' 1 failed, '

# ---- Usage errors ----
run conform "$peers" --node-id other
expect 2 "--node-id other: the node's id is node" "a wrong id"
echo '{}' >empty.json
run conform "$peers" --baseline empty.json
expect 2 'empty.json: not the output of' "a baseline without items"
run conform "$peers" --file a --unregistered a
expect 2 'name the same file' "one file as both"
finish
