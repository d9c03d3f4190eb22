# Starts and fuzzes faulty_server.py; sourced after lib.sh.
# shellcheck shell=sh disable=SC2154 # variables of lib.sh and of the test
export ARC_CLUSTER_SHARED_SECRET=made-up-secret
mkdir -p store/db
seq 170000 >store/db/a
servers=
trap 'kill $servers 2>/dev/null || true; rm -rf "$scratch"' EXIT INT TERM

# serve MISTAKES: starts a server, and sets $address.
serve()
{
    mistakes=$1
    : >port.txt
    python3 -B "$here/faulty_server.py" "$1" >>port.txt &
    servers="$servers $!"
    until grep -q '^port ' port.txt; do
        kill -0 $!
        sleep 0.02
    done
    address=127.0.0.1:$(sed -n 's/^port //p' port.txt)
}

fuzz()
{
    run fuzz --peer "$address" --node-id faulty --file db/a --unregistered db/stray --out found "$@"
}

# replay STEPS OPTION...
replay()
{
    echo "{\"replisim_fuzz\": 1, \"side\": \"server\", \"steps\": [$1]}" >case.json
    shift
    fuzz --replay case.json "$@"
}

# shows PATTERN...
shows()
{
    for pattern; do
        grep -Eq -- "$pattern" out.txt || fail "$mistakes: no $pattern in $(cat out.txt)"
    done
}
