#!/bin/sh
# Runs the conformance suite and the fuzzer against nodes that require TLS, as a client and as a server.
# usage: test_conform_tls.sh PROGRAM SOURCES
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$2/tests/uv/nodes.sh"

# certificate NAME OPTION...: writes NAME.crt and NAME.key.
certificate()
{
    name=$1
    shift
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$name" \
        -keyout "$name.key" -out "$name.crt" "$@" 2>openssl.log
}

certificate ca
certificate other -addext subjectAltName=IP:127.0.0.1
certificate node -CA ca.crt -CAkey ca.key -addext subjectAltName=DNS:localhost
certificate suite -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1

# ---- A node that requires client certificates ----
start mutual --role writer --config tls_enabled=true --config tls_cert_file=node.crt --config tls_key_file=node.key \
    --config tls_ca_file=ca.crt
port=${peers#*:}
set -- --tls-ca ca.crt --tls-cert suite.crt --tls-key suite.key
give "$control" "$sources/tests/data/parquet/plain.parquet"
run conform "localhost:$port" --quick --file "$file" "$@"
expect 0 '' "as a client"
run conform "localhost:$port" --quick --listen 127.0.0.1:0 "$@"
expect 0 '' "as a server"
grep -Eq ' held +resume ' out.txt || fail "as a server: $(cat out.txt)"

# ---- The usual mistakes ----
run conform "localhost:$port"
expect 2 'expects TLS: give --tls-ca' "no TLS"
run conform "$peers" "$@"
expect 2 'IP address mismatch.*subject alternative name' "a host that the certificate lacks"
run conform "localhost:$port" --tls-ca other.crt
expect 2 'signed by the CA of --tls-ca' "another CA"
run conform "localhost:$port" --tls-ca ca.crt
expect 2 'client certificate, give --tls-cert' "no client certificate"
run conform "localhost:$port" --tls-ca ca.crt --tls-cert other.crt --tls-key other.key
expect 2 "signed by the node's CA" "a client certificate of another CA"
run conform "localhost:$port" --tls-ca ca.crt --tls-cert node.crt --tls-key node.key --listen 127.0.0.1:0
expect 2 'not valid for 127.0.0.1' "a certificate that is not for the address of --listen"
run conform "localhost:$port" --tls-ca ca.crt --listen 127.0.0.1:0
expect 2 'with TLS needs --tls-cert' "a server without a certificate"
run conform "localhost:$port" --tls-cert suite.crt
expect 2 'must be given together' "no key"
run conform "localhost:$port" --tls-cert suite.crt --tls-key node.key
expect 2 'node.key: key values mismatch' "the key of another certificate"
run conform "localhost:$port" --tls-ca missing.crt
expect 2 'missing.crt: No such file' "a missing file"

# ---- A node that accepts any client, and one without TLS ----
start open --role writer --config tls_enabled=true --config tls_cert_file=other.crt --config tls_key_file=other.key
give "$control" "$sources/tests/data/parquet/plain.parquet"
run fuzz --peer "$peers" --file "$file" --cases 10 --tls-ca other.crt
expect 0 '' "no client certificate is needed"
start plain --role writer
run conform "$peers" --tls
expect 2 'does not answer a TLS handshake' "a node without TLS"
finish
