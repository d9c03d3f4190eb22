#!/bin/sh
# Runs the conformance suite against a replisim node in every release, and against a peer that answers every request.
# usage: test_conform.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
echo "$test_secret" >secret.txt
printf 'another-secret\n' >another.txt

# has VERDICT ITEM: checks that out.txt gives the item this verdict.
has()
{
    grep -Eq "^ *[0-9]+  $1 +$2 " out.txt || fail "$2 is not $1: $(cat out.txt)"
}

# expect_no_items PATTERN NAME: expects exit code 2 and no checked items, since they would wrongly blame the node.
expect_no_items()
{
    expect 2 "$@"
    [ ! -s out.txt ] || fail "$2: items were checked: $(cat out.txt)"
}

# ---- A replisim node passes every item, except for the known failures ----
run list releases
expect 0 '' "the releases"
releases=$(grep -v preview out.txt | sed 's/ .*//') # cli.preview tests that real nodes refuse a preview
case $releases in
*phase2*current) ;;
*) fail "other releases than expected, the last of which is current: $releases" ;;
esac
for release in $releases; do
    start "$release" --role writer --release "$release"
    give "$control" "$sources/tests/data/parquet/plain.parquet"
    run conform "$peers" --secret-file secret.txt --cluster arc-cluster --release "$release" --quick \
        --file "$file" --sha256 "$sha256" --size "$size" --junit "$release.xml"
    expect 0 '' "$release"
    head -n 1 out.txt | grep -q '^PASS .*, 0 failed, ' || fail "$release: $(cat out.txt)"
    has held fetch-body
    has held fetch-manifest
    has skipped deadline-frame
    [ ! -s err.txt ] || fail "$release: $(cat err.txt)"
    case $release in
    current) grep -q ' 0 known weaknesses' out.txt || fail "current is weak: $(cat out.txt)" ;;
    *) has weak replay-fetch ;;
    esac
    for other in $releases; do
        [ "$other" != "$release" ] || continue
        run fuzz --peer "$peers" --secret-file secret.txt --release "$other" --cases 1
        grep -q "like a node of release $release, not $other;" err.txt || fail "$release as $other: $(cat err.txt)"
    done
done
if command -v xmllint >/dev/null 2>&1; then
    xmllint --noout --schema "$sources/tests/data/junit.xsd" ./*.xml 2>lint.txt || fail "JUnit: $(cat lint.txt)"
fi
# The node that started last runs the release `current`.
run conform "$peers" --secret-file secret.txt --cluster arc-cluster --release arc-26.09 --quick --json
expect 1 'answers like a node of release current, not arc-26.09' "a node of another release"
grep -q '"verdict": "failed"' out.txt || fail "JSON: $(cat out.txt)"
run conform "$peers" --secret-file another.txt --cluster arc-cluster --quick
expect_no_items 'refuses every signed request: check the secret, --cluster, --release' "another secret"
run conform "$peers" --secret-file secret.txt --cluster another --quick
expect_no_items 'refuses every signed request' "another cluster"
run conform "$peers" --secret-file secret.txt --quick --file db/absent.parquet
expect_no_items '--file db/absent.parquet: the node has no such file' "a file that the node lacks"
leader=$peers
start follower --role reader --seeds "$leader"
until_true 20 "$program" status --node "$control" || fail "the follower is not ready: $(cat follower.log)"
run conform "$peers" --secret-file secret.txt --listen 127.0.0.1:0 --quick
expect_no_items "--listen needs the leader of the cluster: use $leader instead" "a follower"

# ---- Items fail against a peer that answers every request ----
cat >peer.pl <<'END'
use IO::Socket::INET;
$SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 128) or die;
my $json = '{"node_id":"false-peer","timestamp":"2026-01-01T00:00:00Z"}';
$| = 1;
print "port ", $server->sockport, "\n";
while (my $connection = $server->accept) {
    next if fork;
    sysread $connection, my $request, 1 << 21;
    syswrite $connection, pack('NCa*', 1 + length $json, 5, $json);
    exit;
}
END
: >peer.txt
perl peer.pl >peer.txt &
pids="$pids $!"
until_true 10 grep "^port " peer.txt || fail "the false peer does not start"
run conform "127.0.0.1:$(sed -n 's/^port //p' peer.txt)" --secret-file secret.txt --junit false.xml
expect 1 '' "a peer that answers everything"
head -n 1 out.txt | grep -q '^FAIL ' || fail "the verdict is not first: $(head -n 1 out.txt)"
has held heartbeat
has failed frame-empty
has failed mac-heartbeat
has failed deadline-frame
has skipped fetch-body
grep -q 'the node answered with HeartbeatAck' out.txt || fail "what it did is not told: $(cat out.txt)"
grep -q 'frame-empty: .*<failure type="conform" message="the node answered[^>]*>the node answered' false.xml || fail "JUnit: $(cat false.xml)"

# ---- Usage errors ----
run conform --list
expect 0 '' "the catalogue"
grep -Eq 'known weakness of phase2, phase3, arc, arc-26.09(, arc-[0-9.]+)*: a recorded fetch is served again' out.txt || fail "--list: $(cat out.txt)"
run conform 127.0.0.1
expect 2 'expected an address such as 127.0.0.1:9100' "an address without a port"
run conform
expect 2 'give the address of a node' "no address"
run conform "$peers" --secret-file absent.txt
expect 2 'absent.txt: No such file' "no file of the secret"
run conform "$peers" --release arc-26
expect 2 'did you mean arc-26.09' "a misspelt release"
run conform "$peers" --sha256 XYZ
expect 2 'expected 64 lowercase hex digits' "a wrong hash"
run conform "$peers" --size 7
expect 2 'need --file' "a size of no file"
unset ARC_CLUSTER_SHARED_SECRET
run conform "$peers"
expect 2 'the cluster secret is needed' "no secret"
finish
