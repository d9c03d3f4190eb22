#!/bin/sh
# Tests real nodes whose network is slow, partitioned or dropping packets. Each node has its own network namespace on
# one bridge, and cannot reach any other network.
# usage: network_faults.sh PROGRAM
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if [ "${2:-}" != apart ]; then
    try='mount -t tmpfs none /run && ip netns add try && ip link add type veth && ip link add type bridge'
    if ! why=$(unshare -rnm sh -c "$try" 2>&1); then
        echo "skipped: no network namespaces here (they need iproute2 and the right to make them): $why"
        exit 77
    fi
    exec unshare -rnm sh "$0" "$1" apart
fi
mount -t tmpfs none /run # `ip netns` keeps its names there
set -- "$(realpath "$1")" "$here/../.."
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/nodes.sh"
nodes="writer-1 writer-2 reader"

# ---- Nodes and their network ---------------------------------------------------------------------------------------

address_of()
{
    case $1 in
    writer-1) echo 10.0.0.1 ;;
    writer-2) echo 10.0.0.2 ;;
    *) echo 10.0.0.3 ;;
    esac
}
# inside NODE COMMAND...: runs the command in the node's namespace, where the default control address reaches the node.
inside()
{
    space=/run/netns/$1
    shift
    nsenter --net="$space" "$@"
}
connect()
{
    ip netns add "$1"
    ip link add "to-$1" type veth peer name eth0 netns "$1"
    ip link set "to-$1" master peers up
    ip -n "$1" address add "$(address_of "$1")/24" dev eth0
    ip -n "$1" link set lo up
    ip -n "$1" link set eth0 up
}
# start_inside NODE ARGUMENT...: starts the node with a pull timeout that is longer than the test.
start_inside()
{
    name=$1
    shift
    launch "$name" nsenter --net="/run/netns/$name" "$program" node --data "$name" --listen "$(address_of "$name"):9100" \
        --config "node_id=$name" --role "${name%-*}" --config replication_fetch_timeout_ms=600000 "$@"
    await_start
}

# silence NODE NODE, end_silence NODE NODE: starts or stops silently dropping the packets between two nodes.
silence()
{
    ip -n "$1" neighbour replace "$(address_of "$2")" lladdr 02:00:00:00:00:99 dev eth0 nud permanent
    ip -n "$2" neighbour replace "$(address_of "$1")" lladdr 02:00:00:00:00:99 dev eth0 nud permanent
}
end_silence()
{
    ip -n "$1" neighbour delete "$(address_of "$2")" dev eth0
    ip -n "$2" neighbour delete "$(address_of "$1")" dev eth0
}

# ---- Files and node status -----------------------------------------------------------------------------------------

# says NODE TEXT: succeeds if the node's status contains TEXT.
says()
{
    inside "$1" "$program" status --json >"$1.status" && grep -q "$2" "$1.status"
}
# flush NODE COUNT: flushes new files, and lists the confirmed ones in confirmed.txt. Fails unless all are confirmed.
made=0
flush()
{
    first=$((made + 1))
    made=$((made + $2))
    for number in $(seq "$first" "$made"); do
        { echo "$number" && head -c "$((number * 7919 % 60000))" "$program"; } >"f$number.parquet"
    done
    # shellcheck disable=SC2046 # names without blanks
    inside "$1" "$program" flush --measurement cpu $(seq -f 'f%.0f.parquet' "$first" "$made") >>confirmed.txt 2>flush.txt
}
has_confirmed()
{
    awk '{ print $2 "  ./" $1 }' confirmed.txt | sort >expected.txt
    hashes "$1" | sort | comm -13 - expected.txt >lacking.txt
    [ ! -s lacking.txt ]
}
# expect_files SECONDS NODE...: waits until each node has all confirmed files.
expect_files()
{
    seconds=$1
    shift
    for node in "$@"; do
        until_true "$seconds" has_confirmed "$node" ||
            fail "$story: $node lacks $(wc -l <lacking.txt) confirmed files after $seconds s: $(tail -n 3 "$node.log")"
    done
}
# Succeeds if all nodes are ready, and have the same files and the same manifest.
are_alike()
{
    for node in $nodes; do
        says "$node" '"ready":true' || return 1
        sed 's/.*"manifest":{"files":\([0-9]*\),.*/\1/' "$node.status" >"$node.sums"
        hashes "$node" >>"$node.sums"
        cmp -s writer-1.sums "$node.sums" || return 1
    done
    [ "$(head -n 1 writer-1.sums)" -eq "$(($(wc -l <writer-1.sums) - 1))" ]
}
expect_alike()
{
    until_true 60 are_alike || fail "$story: the nodes differ: $(wc -l ./*.sums) $(cat ./*.status)"
    # shellcheck disable=SC2086 # a list of words
    expect_files 1 $nodes
}

# ---- Test cases ----------------------------------------------------------------------------------------------------

others_lead()
{
    says writer-2 '"leader":true' || says reader '"leader":true'
}
check_lost_leader()
{
    story="a leader cut off"
    says writer-1 '"leader":true' || fail "$story: the first node does not lead"
    ip link set to-writer-1 down
    until_true 20 others_lead || fail "$story: the others elect no leader: $(cat writer-2.status reader.status)"
    flush writer-1 3 || echo "$story: refuses files: $(cat flush.txt)"
    flush writer-2 3 || fail "$story: the others take no files: $(cat flush.txt)"
    ip link set to-writer-1 up
    expect_alike
}

check_lost_reader()
{
    story="a reader cut off"
    ip link set to-reader down
    for second in 1 2 3 4 5 6 7 8 9 10; do
        flush "writer-$((second % 2 + 1))" 5 || fail "$story: after $second s no files are taken: $(cat flush.txt)"
        sleep 1
    done
    expect_files 5 writer-1 writer-2
    ! has_confirmed reader || fail "$story: it has files all the same"
    ip link set to-reader up
    expect_files 15 reader
    expect_alike
}

# Most of the large file is still to come when the connection goes silent. The other writer has it by then, or soon.
has_begun()
{
    [ -n "$(find reader/files/.replisim/staging -type f -size +1M)" ]
}
check_silence()
{
    story="a silent connection"
    tc qdisc add dev to-reader root tbf rate 20mbit burst 64kb latency 50ms
    head -c 40000000 /dev/zero >large.parquet
    inside writer-1 "$program" flush --measurement cpu large.parquet >>confirmed.txt || fail "$story: the file is not taken"
    until_true 20 has_begun || fail "$story: the reader does not begin to fetch"
    silence reader writer-1
    ! has_confirmed reader || fail "$story: it came too late"
    tc qdisc delete dev to-reader root
    expect_files 60 reader
    end_silence reader writer-1
    expect_alike
}

check_delay()
{
    story="50 ms of delay"
    for node in $nodes; do
        if ! tc qdisc add dev "to-$node" root netem delay 50ms 2>tc.txt; then
            echo "left out: $story, which this kernel cannot make (sch_netem): $(cat tc.txt)"
            return
        fi
    done
    flush writer-1 20 || fail "$story: no files are taken: $(cat flush.txt)"
    expect_alike
    for node in $nodes; do
        tc qdisc delete dev "to-$node" root
    done
}

ip link add peers type bridge
ip link set peers up
for node in $nodes; do
    connect "$node"
done
start_inside writer-1 --bootstrap
for node in writer-2 reader; do
    start_inside "$node" --seeds 10.0.0.1:9100
done
until_true 40 says writer-1 '"voters":3,' || fail "there are not 3 voters: $(cat writer-1.status)"
flush writer-1 5 || fail "no files are taken: $(cat flush.txt)"
check_lost_leader
check_lost_reader
check_silence
check_delay
finish
