#!/bin/sh
# Tests operating real nodes: certificate reloads, probes despite idle connections, metric names, and causes in the log.
# usage: test_node_operations.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"
command -v openssl >/dev/null || { echo "SKIPPED: no openssl" && exit 77; }

# expect_log NAME PATTERN
expect_log()
{
    until_true 20 grep -Eq -- "$2" "$1.log" || fail "the log of $1 lacks $2: $(cat "$1.log")"
}

# get ADDRESS PATH: prints the body, and fails unless the status is 200 within five seconds.
get()
{
    perl -MIO::Socket -e '
        alarm 5;
        my $node = IO::Socket::INET->new($ARGV[0]) or exit 1;
        print $node "GET $ARGV[1] HTTP/1.0\r\n\r\n";
        local $/;
        <$node> =~ /^HTTP\S+ 200 .*?\r\n\r\n(.*)/s or exit 1;
        print $1;
    ' "$@"
}

# issue NAME FIRST_YEAR LAST_YEAR OPTION...: makes NAME.key and NAME.pem. The options name the signer.
issue()
{
    subject=$1 from=${2}0101000000Z to=${3}0101000000Z
    shift 3
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$subject" -keyout "$subject.key" \
        -out request.pem 2>openssl.txt
    openssl ca -batch -notext -config ca.cnf -startdate "$from" -enddate "$to" -in request.pem -out "$subject.pem" "$@" \
        2>openssl.txt
}
: >index.txt
printf '%s\n' '[ca]' default_ca=own '[own]' database=index.txt new_certs_dir=. rand_serial=yes default_md=sha256 \
    policy=any x509_extensions=all '[any]' commonName=supplied '[all]' basicConstraints=CA:true \
    subjectAltName=IP:127.0.0.1 >ca.cnf
issue root 2000 2200 -selfsign -keyfile root.key
issue middle 2000 2200 -cert root.pem -keyfile root.key
issue valid 2000 2200 -cert middle.pem -keyfile middle.key
issue old 2000 2001 -cert middle.pem -keyfile middle.key
issue early 2199 2200 -cert root.pem -keyfile root.key
cat middle.pem early.pem >trusted.pem

# ---- An expired certificate is reported, and SIGHUP replaces it. The CA is an intermediate one ----
cp old.pem own.pem
cp old.key own.key
set -- --config tls_enabled=true --config tls_ca_file=trusted.pem
start secure --role writer "$@" --config tls_cert_file=own.pem --config tls_key_file=own.key
secure_pid=$pid seed=$peers
expect_log secure 'tls_cert_file own.pem: the certificate /CN=old expired on 2001-01-01'
expect_log secure 'tls_ca_file trusted.pem: the certificate /CN=early is not yet valid'
cp valid.pem own.pem
cp valid.key own.key
kill -HUP "$secure_pid"
expect_log secure 'reloaded the certificates'
cp old.key own.key
kill -HUP "$secure_pid"
expect_log secure 'previous certificates stay in use: tls_key_file own.key'
[ "$(grep -c 'CN=early' secure.log)" -eq 2 ] || fail "a reload does not check the dates: $(cat secure.log)"
start joiner --role reader --seeds "$seed" "$@" --config tls_cert_file=valid.pem --config tls_key_file=valid.key
expect_log joiner '"ready"'
openssl genpkey -algorithm ed25519 -out other.key
code=0
timeout 20 "$program" node --data unused --listen 127.0.0.1:0 --bootstrap "$@" --config tls_cert_file=valid.pem \
    --config tls_key_file=other.key 2>err.txt || code=$?
expect 2 'other.key: the key does not match the certificate' "a key of another type"

# ---- With few file descriptors, idle connections on all ports keep out neither probes nor flushes nor peers ----
launch writer sh -c 'ulimit -n 96 && exec "$@"' sh "$program" node --data writer --listen 127.0.0.1:0 --role writer \
    --config node_id=writer --bootstrap
await_start
writer=$control seed=$peers
expect_log writer '"ready"'
kill -HUP "$pid"
expect_log writer 'no certificates to reload'
perl -MIO::Socket -e '
    $| = 1;
    $SIG{PIPE} = "IGNORE";
    my @held = map { IO::Socket::INET->new($_) or die } (@ARGV) x 120;
    print { $held[6 * $_] } "GET /healthz HT" for 0 .. 59;
    print "connected\n";
    sleep 600;
' "$control" "$peers" "$consensus" >held.txt &
pids="$pids $!"
until_true 20 test -s held.txt || fail "the idle connections are not accepted"
get "$writer" /healthz >/dev/null || fail "no answer beside idle connections: $(cat writer.log)"
expect_log writer 'idle connections on port [0-9]+: the limit on open files'
echo 'first rows' >a.parquet
give "$writer" a.parquet
start reader --role reader --seeds "$seed"
expect_log reader '"ready"'

# ---- Metric names follow the rules of Prometheus ----
get "$writer" /metrics >metrics.txt || fail "no metrics"
awk '$2 == "TYPE" && ($3 ~ /_(count|sum|bucket)$/ || ($3 ~ /_total$/) != ($4 == "counter"))' \
    metrics.txt >wrong.txt
[ ! -s wrong.txt ] || fail "names that promtool rejects: $(cat wrong.txt)"
grep -qx 'replisim_pull_inflight 0' metrics.txt || fail "a name is missing: $(cat metrics.txt)"

# ---- A symbolic link in place of a folder fails a flush and a pull, and the logs name it ----
ln -s "$scratch" writer/files/here
ln -s "$scratch" reader/files/there
run flush --node "$writer" --database here a.parquet
expect 3 '' "a flush through a link"
expect_log writer 'cannot write here/.*a.parquet: .*symbolic link'
expect_log writer 'POST /flush/here/.* failed: '
run flush --node "$writer" --database there a.parquet
expect_log reader 'gave up fetching there/.*a.parquet .*local disk: a symbolic link'

# ---- Damage that a restart finds is logged, and so is its repair ----
for damage in 'other rows:checksum' 'cut:size'; do
    kill -KILL "$pid"
    stop "$pid"
    echo "${damage%:*}" >"reader/files/$file"
    start reader --role reader --seeds "$seed"
    expect_log reader "copy of $file is damaged.*its ${damage#*:} differs"
    expect_log reader "repaired the damaged copy of $file"
done
finish
