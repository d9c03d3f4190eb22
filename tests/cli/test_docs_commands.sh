#!/bin/sh
# The commands of the README, the guides and the reference work as typed, and print what the pages show.
# usage: test_docs_commands.sh PROGRAM SOURCES BUILD [all]
# Without "all", commands that take much CPU time, or need an idle host, are skipped.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_page.sh
. "$2/tests/cli/lib_page.sh"
slow='replisim (check -.*--data|fuzz|calibrate|shrink)|machine\.toml|--each-step|(lag|new)\.db|--seed 42|nemesis'
[ "${4:-}" != all ] || slow=

# enter NAME: changes to an empty folder. Its quick start skips the build, and runs the rest of the real script.
enter()
{
    mkdir -p "$scratch/$1/sim" "$scratch/$1/build/release/sim/cli"
    cd "$scratch/$1"
    unset ARC_CLUSTER_SHARED_SECRET
    ln -s "$program" build/release/sim/cli/replisim
    cp "$sources/sim/quickstart.sh" sim
    echo 'setup_build_packages=; setup_packages() { :; }; setup_say() { :; }; setup_jobs() { :; }; cmake() { :; }' >sim/setup.sh
}

# These are synonyms of the words in docs/reference/results.md, "Reports". "Ready but behind" is a metric of its own.
synonyms='late|delays?|delayed|waits?|took over|behind|stale|staleness|fresh|per node|missing|arrived|gone|dropped|unanswered'
synonyms="$synonyms|figures?|cannot tell|significant|SIMULATED"

# check_wording: in the output of the last page, run, sweep and report use no synonym, and a report has at most 25 lines.
check_wording()
{
    for output in "$steps"/*.out; do
        command=$(cat "${output%.out}.sh")
        echo "$command" | grep -Eq '^replisim (run|sweep|lag|report) |quickstart' || continue
        found=$(sed 's/ready but behind//' "$output" | grep -E "(^| )($synonyms)([ ,.:;]|\$)") &&
            fail "$command uses a synonym: $found"
        case $command in
        *'replisim report '* | *'replisim lag '*) [ "$(wc -l <"$output")" -le 25 ] || fail "$command is too long: $(cat "$output")" ;;
        esac
    done
}

# ---- The runner reports planted mistakes ----
enter planted
cat >page.md <<'END'
```sh
false
echo warning: x
```
```console
$ printf 'one\ntwo three\n'
two ... four
$ printf 'one\ntwo\n'
two
one
$ echo FAIL
FAIL
$ replisim report --help; echo 3 copies missing
```
END
(run_page page.md 7 && check_wording) >found.txt
for text in 'false: exit code 1' 'x warns' "print 'two ... four'" "print 'one'" 'echo FAIL: exit code 0' 'only 6 commands' \
    'uses a synonym' 'is too long'; do
    grep -qF "$text" found.txt || fail "the runner does not report \"$text\": $(cat found.txt)"
done

# ---- The pages ----
enter readme
run_page "$sources/README.md" 8 "${slow:+^replisim (check new|fuzz)}"
check_wording
[ "$(command -v replisim)" = "$PWD/build/release/sim/cli/replisim" ] || fail "the README does not set PATH"
sh sim/quickstart.sh | grep -qF "export PATH=\"$PWD/build/release/sim/cli:" || fail "the quick start does not show PATH"

enter tutorial
run_page "$sources/docs/guides/tutorial.md" 11

enter node
run_page "$sources/docs/reference/node.md" 9

if [ -z "$slow" ]; then
    enter check
    KUBECONFIG=/dev/null # kubectl only reads files here.
    export KUBECONFIG
    run_page "$sources/docs/reference/check.md" 7

    enter live
    run_page "$sources/docs/reference/live.md" 2

    enter fuzzer
    run_page "$sources/docs/reference/fuzzer.md" 6

    # The guide's client trusts the hash in the ack, and its server is correct.
    enter fuzzing
    mock client "exec python3 -B '$sources/tests/cli/fetch_client.py' hash-from-ack \"\$@\""
    mock server "sed 's|db/a\"|db/a.parquet\"|' '$sources/tests/cli/faulty_server.py' >server.py
        ARC_CLUSTER_SHARED_SECRET=\$(cat secret.txt) exec python3 -B server.py none \"\${1#*:}\""
    mv "$scratch/bin/client" "$scratch/bin/server" .
    # The corpus has five findings that wait for a time limit of the server.
    mkdir -p corpus/server
    for list in 'linger 0' 'fetch", "truncate 6", "linger 20' 'fetch", "truncate 6", "split 2 7000000", "linger 0' \
        'fetch", "stall 12000' 'fetch", "set byte_offset 500000", "stall 12000'; do
        printf '{"replisim_fuzz": 1, "side": "server", "needs_file": true, "file_size_bytes": 2000000, "steps": ["%s"]}' \
            "$list" >"corpus/server/${#list}.json"
    done
    run_page "$sources/docs/guides/fuzzing.md" 6 'fuzz --budget 60' # The README has run that command.
    grep -q 'which run first: 5' "$steps"/*.out || fail "the guide does not replay the kept findings"
    run fuzz --client --cases 1 --corpus corpus -- ./client
    expect 1 '' "the finding that the guide keeps in its corpus"
    run fuzz --client --replay findings/fuzz-client-*.json -- python3 -B "$sources/tests/cli/fetch_client.py"
    expect 0 '' "the guide's finding after the fix"
fi

# The sample manifests stand in for the chart. cli.pull_requests runs the gate with Helm, and with less load.
enter rotations
mock helm 'case $* in
    *reader.replicas=1) replisim check --example | sed "s/replicas: 2/replicas: 1/" ;;
    *) replisim check --example ;;
    esac'
run_page "$sources/docs/guides/rotations.md" 8 "${slow:+^replisim check}"

enter lag
run_page "$sources/docs/guides/lag.md" 8
check_wording

enter reference
mock kubectl '[ "$*" = "create configmap replisim-scenarios --from-file=my-scenarios" ]'
[ -n "$slow" ] || run_page "$sources/docs/reference/running.md" 2
run_page "$sources/docs/reference/failures.md" 3 "$slow"
run_page "$sources/docs/reference/capacity.md" 2 "$slow"
run_page "$sources/docs/reference/large-sweeps.md" 5 "$slow"
[ -n "$slow" ] || run_page "$sources/docs/reference/random-faults.md" 2

enter kubernetes
mock kubectl "cat '$sources/tests/data/kubernetes/rolling_update.'\${2%,*}.json"
run_page "$sources/docs/reference/kubernetes.md" 4

# The page advises Parallel because, without it, the cluster never recovers from the deletion of all pods.
run import-k8s "$sources/docs/deploy/statefulset.yaml" --out parallel.lua
run run parallel.lua
expect 0 '' "a rollout of docs/deploy/statefulset.yaml"
sed -e '/podManagementPolicy/d' \
    -e 's/\(sets\["replisim"\]\):rollout.*/for _, n in ipairs(c:nodes()) do n:delete_pod() end \1:wait("10m")/' \
    parallel.lua >ordered.lua
run run ordered.lua --json
expect 1 '' "OrderedReady"
grep -q 'of 3 replicas.* 1 .* 0 .*pod replisim-0 .*not ready' "$scratch/out.txt" || fail "OrderedReady: $(cat "$scratch/out.txt")"
# Pods that the StatefulSet still wants count as down until the end, not as retired. With no peer left running, they
# first use their whole shutdown_timeout.
grep -Eq '"reader-2":\{[^}]*"down":(574|575)\.' "$scratch/out.txt" || fail "time down: $(cat "$scratch/out.txt")"

# ---- install.md builds for minutes, so only its files are checked; cli.install tests the installation ----
version=$("$program" --version | awk '{ print $2; exit }')
grep -q "replisim_${version}_" "$sources/docs/guides/install.md" || fail "install.md does not name the package of version $version"
grep -ohE '(sh|-f) (sim|docs|tests)/[A-Za-z/.]+' "$sources/README.md" "$sources/docs/guides/install.md" >files.txt
while read -r _ file; do
    [ -f "$sources/$file" ] || fail "$file does not exist"
done <files.txt
finish
