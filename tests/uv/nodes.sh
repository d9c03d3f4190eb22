# Helpers that run real nodes on loopback, sourced by shell tests. The caller must first source tests/cli/lib.sh, which
# sets $program and the working folder for the nodes' data and logs.
# shellcheck shell=sh disable=SC2034,SC2154 # variables that go in and out
pids=
trap '[ -z "$pids" ] || kill -KILL $pids 2>/dev/null; rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
# Nodes dial the addresses that they remember, and a concurrent test may have got such a port since. With the same
# secret, its node would refuse them as members of another cluster, and they would exit.
test_secret=hidden-secret-$$
export ARC_CLUSTER_SHARED_SECRET="$test_secret"
hang_s=300 # the limit of a wait whose duration is not under test

# until_true SECONDS COMMAND...
until_true()
{
    tries=$(($1 * 5))
    shift
    until "$@" >/dev/null 2>&1; do
        tries=$((tries - 1))
        [ "$tries" -gt 0 ] || return 1
        sleep 0.2
    done
}

# Prints an address for --listen. A background process keeps its three ports bound until the test ends. Otherwise the
# system could give one to any other socket while the node is down, and the node could not restart at its address.
reserved_address()
{
    perl -MSocket -e '
        sub reserve {
            socket(my $holder, AF_INET, SOCK_STREAM, 0) or die "cannot open a socket: $!";
            bind($holder, pack_sockaddr_in($_[0], INADDR_LOOPBACK)) or return;
            setsockopt($holder, SOL_SOCKET, SO_REUSEADDR, 1) or die "cannot share a port: $!";
            return $holder;
        }
        my ($port, @holders);
        while (@holders < 3) {
            @holders = reserve(0) or die "cannot get a port: $!";
            ($port) = unpack_sockaddr_in(getsockname($holders[0]));
            push @holders, reserve($port + 100), reserve($port + 200) if $port < 65336;
        }
        syswrite STDOUT, "127.0.0.1:$port\n";
        exit if fork // die "cannot fork: $!";
        close STDOUT;
        close STDERR;
        sleep 1 while kill 0, $ARGV[0];
    ' $$
}

# launch NAME COMMAND...: starts the node NAME, whose log is NAME.log. Sets $pid.
launch()
{
    name=$1
    shift
    : >"$name.log"
    "$@" 2>"$name.log" &
    pid=$!
    pids="$pids $pid"
}

# Waits until the last launched node has started, and sets the addresses $peers, $consensus and $control.
await_start()
{
    tries=$((hang_s * 10))
    until grep -q '"text":"started:' "$name.log"; do
        tries=$((tries - 1))
        if [ "$tries" -eq 0 ] || ! kill -0 "$pid" 2>/dev/null; then
            fail "$name does not start: $(cat "$name.log")"
            exit 1
        fi
        sleep 0.1
    done
    peers=$(sed -n 's/.*started: peers \([^,]*\),.*/\1/p' "$name.log")
    consensus=$(sed -n 's/.* consensus \([^,]*\),.*/\1/p' "$name.log")
    control=127.0.0.1:$(sed -n 's/.*control port \([0-9]*\).*/\1/p' "$name.log")
}

# start NAME ARGUMENT...: sets $pid, $peers, $consensus and $control. Without seeds the node forms a cluster.
start()
{
    name=$1
    shift
    case " $* " in
    *" --seeds "*) ;;
    *) set -- "$@" --bootstrap ;;
    esac
    launch "$name" "$program" node --data "$name" --listen "$(reserved_address)" --config "node_id=$name" "$@"
    await_start
}

# note_node: saves the addresses and the pid of the last started node in NAME.where and NAME.pid.
note_node()
{
    echo "$peers $consensus $control" >"$name.where"
    echo "$pid" >"$name.pid"
}

# start_again NAME ARGUMENT...: restarts one of $nodes at the same addresses. NAME is its role, optionally with a
# number. Earlier logs are kept in NAME.lives.
start_again()
{
    again=$1
    shift
    read -r peers consensus control <"$again.where"
    seeds=
    for node in $nodes; do
        [ "$node" = "$again" ] || seeds="$seeds,$(cut -d ' ' -f 1 "$node.where")"
    done
    cat "$again.log" >>"$again.lives"
    launch "$again" "$program" node --data "$again" --config "node_id=$again" --role "${again%-*}" --seeds "${seeds#,}" \
        --config "coordinator_addr=$peers" --config "raft_bind_addr=$consensus" --config "control_addr=$control" "$@"
    note_node
}

# stop PID: stops the process and sets $code. The pid is then forgotten, since it may be reused.
stop()
{
    code=0
    wait "$1" 2>/dev/null || code=$?
    pids=$(echo "$pids " | sed "s/ $1 / /; s/ *$//")
}

# expect_voters COUNT CONTROL: waits for COUNT voters, since a cluster of two voters cannot survive losing one.
has_voters()
{
    "$program" status --json --node "$2" | grep -q "\"voters\":$1,"
}
expect_voters()
{
    until_true 40 has_voters "$@" || fail "there are not $1 voters: $("$program" status --json --node "$2")"
}

# give CONTROL FILE: flushes it as the first file, and waits until the manifest has it. Sets $file, $sha256 and $size.
has_one_file()
{
    "$program" status --json --node "$1" | grep -q '"manifest":{"files":1,'
}
give()
{
    run flush --node "$@"
    expect 0 '' "flush to $name"
    read -r file sha256 size <out.txt
    until_true "$hang_s" has_one_file "$1" || fail "$name does not register $file"
}

# hashes NAME: prints the hashes of all the node's files, by path.
hashes()
{
    (cd "$1/files" && find . -name '*.parquet' -type f -print0 | LC_ALL=C sort -z | xargs -0 -r sha256sum)
}

# make_certificate AUTHORITY NAME: writes NAME.pem and NAME.key, for 127.0.0.1.
make_certificate()
{
    [ -e "$1.ca" ] || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" \
        -keyout "$1.ca.key" -out "$1.ca" 2>openssl.log
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$2" -keyout "$2.key" -out "$2.csr" \
        2>openssl.log
    echo 'subjectAltName = IP:127.0.0.1' >names.txt
    openssl x509 -req -in "$2.csr" -CA "$1.ca" -CAkey "$1.ca.key" -CAcreateserial -days 2 -extfile names.txt \
        -out "$2.pem" 2>openssl.log
}
