#!/bin/sh
# Runs the scripts in the workflows and Kubernetes manifests of docs/ci unchanged, with passing, failing and invalid
# scenarios. The Kubernetes scripts run twice, because their results persist. Local folders replace the containers'
# folders, and kubectl is a mock.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
unset JOB_COMPLETION_INDEX REPLISIM_SHARDS GITHUB_ACTIONS GITHUB_STEP_SUMMARY
shell=$(command -v bash || command -v sh) # the shell that GitHub uses

# script FILE [STEP]: prints the lines of a workflow's step, or of a manifest's only container.
script()
{
    awk -v step="${2:-}" '
        { match($0, /^ */); depth = RLENGTH }
        inside && NF > 0 && depth <= outer { inside = 0 }
        inside { if (inner == 0) inner = depth; print substr($0, inner + 1); next }
        /^ *- / { name = ($2 == "name:" || $2 == "id:") ? $3 : "" }
        / \|$/ && (step == "" ? $0 ~ /- \|$/ : name == step && $1 == "run:") { inside = 1; outer = depth; inner = 0 }
    ' "$sources/$1" >script.sh
    [ -s script.sh ] || fail "$1 has no script ${2:-}"
}

# scenario FILE NAME CHECK
scenario()
{
    cat >"$1" <<LUA
return { name = "$2", about = "x", closing = "short", cluster = { writers = 1, readers = 1 },
  run = function(c) c:flush{ files = 1 } $3 end }
LUA
}
mkdir -p set/good set/failing set/wrong bin
scenario set/good/fine.lua fine ''
cp set/good/fine.lua set/failing
scenario set/failing/fails.lua fails 'c:check(c.rng:int(1, 2) == 0, "never")'
cp set/good/fine.lua set/wrong
printf 'return {\n  name = 1 +\n}\n' >set/wrong/typo.lua
ln -s "$program" bin/replisim
PATH=$scratch/bin:$PATH
export PATH

# verdict CODE NAME: checks the exit code of a sweep over one of the scenario sets.
verdict()
{
    case $2 in
    good*) [ "$1" -eq 0 ] && grep -q '^PASS  ' out.txt ;;
    failing*) [ "$1" -eq 1 ] && grep -q '^FAIL  ' out.txt && grep -q '^  reproduce: replisim run ' out.txt ;;
    wrong*) [ "$1" -eq 2 ] && grep -q '; all other runs passed$' out.txt && grep -q '^  reason .*typo.lua:3: ' out.txt ;;
    esac || fail "$2: exit code $1: $(cat out.txt err.txt)"
}

# incomplete CODE NAME: checks the verdict of a sweep that lacks one shard.
incomplete()
{
    { [ "$1" -eq 3 ] && grep -q '^INCOMPLETE  ' out.txt && grep -q 'not run: 1 shard is missing' out.txt; } ||
        fail "$2: exit code $1: $(cat out.txt err.txt)"
}

# ---- The manual ----

# manual EDIT: runs the commands of "Run large sweeps in CI" on a small scenario, after changing them with a sed script.
manual()
{
    rm -f shard-*.db all.db
    sed -n '/^# Run large sweeps in CI/,/^The two shards/{/^replisim /p;}' "$sources/docs/reference/large-sweeps.md" |
        sed -e 's|pod-rotation|set/good|' -e 's|shard-0.db shard-1.db|shard-*.db|' -e "$1" >script.sh
    code=0
    sh script.sh >all.txt 2>err.txt || code=$?
    sed '1,/^all.db: /d' all.txt >out.txt
}
manual ''
verdict "$code" "good, the manual"
manual '/--shard 1/d'
incomplete "$code" "the manual without a shard"
manual 's/--shard 1/--budget 0 &/'
incomplete "$code" "the manual with a shard that never ran"
manual 's/--shard 1/--budget 0.000001 &/'
[ "$code" -eq 0 ] || fail "a shard that reached its budget: exit code $code: $(cat out.txt)"
manual '/--shard 1/d;s/--budget 0//'
verdict "$code" "good, the manual with the missing runs run at the end"

# ---- GitHub ----

script .github/workflows/nightly.yml seeds
ASKED='' GITHUB_OUTPUT=output.txt "$shell" -e script.sh
grep -Eq '^seeds=[1-9][0-9]*00\.\.[1-9][0-9]*99$' output.txt || fail "seeds of a night: $(cat output.txt)"
ASKED=7..9 GITHUB_OUTPUT=output.txt "$shell" -e script.sh
[ "$(tail -n 1 output.txt)" = 'seeds=7..9' ] || fail "seeds as asked for: $(cat output.txt)"

for set in good failing wrong; do
    mkdir -p github/.github/workflows
    cp "$sources/.github/workflows/judge_night.sh" github/.github/workflows
    cp -r "set/$set" github/scenarios
    script .github/workflows/nightly.yml sweep
    for shard in 0 1 2 3; do
        (cd github && SEEDS=1..3 SHARD=$shard "$shell" -e ../script.sh) >out.txt 2>err.txt ||
            fail "$set, shard $shard: $(cat out.txt err.txt)"
    done
    script .github/workflows/nightly.yml verdict
    code=0
    (cd github && SEEDS=1..3 "$shell" -e ../script.sh) >out.txt 2>err.txt || code=$?
    case $set in
    good) [ "$code" -eq 0 ] && grep -q '^0 of 3 runs failed' out.txt ;;
    failing) [ "$code" -eq 0 ] && grep -q '^failed (scenario-check): replisim run ' out.txt ;;
    wrong) [ "$code" -eq 1 ] && grep -q '^::error::3 runs crashed, timed out or had an error' out.txt ;;
    esac || fail "$set, a night at GitHub: exit code $code: $(cat out.txt err.txt)"
    [ -s github/junit.xml ] || fail "$set: no JUnit report"
    if [ $set = good ]; then
        code=0
        (cd github && rm night.db shard-1.db && SEEDS=1..3 "$shell" -e ../script.sh) >out.txt 2>err.txt || code=$?
        { [ "$code" -eq 1 ] && grep -q '^::error::The sweep is incomplete' out.txt; } ||
            fail "a night at GitHub without a shard: exit code $code: $(cat out.txt err.txt)"
    fi
    rm -r github

    script docs/ci/scenarios.yml sweep
    code=0
    SCENARIOS=set/$set "$shell" -e script.sh >out.txt 2>err.txt || code=$?
    verdict "$code" "$set, a night of a user's scenarios"
    rm sweep.db
done

# A pull request is compared with main; the comment is written also when a gate fails.
export RUNNER_TEMP="$scratch/runner" GITHUB_WORKSPACE="$scratch/repository" GITHUB_REPOSITORY=o/r
mkdir runner repository
tar -czf release.tar.gz ./bin/replisim
script docs/ci/lag.yml install
install_with()
{
    rm -rf runner/replisim
    TARBALL=file://$scratch/release.tar.gz SHA256=$(sha256sum <"$1" | cut -d ' ' -f 1) GITHUB_PATH=$scratch/path.txt \
        "$shell" -e script.sh >out.txt 2>&1
}
! install_with script.sh || fail "a tarball with a wrong checksum was installed"
install_with release.tar.gz || fail "the installation: $(cat out.txt)"
[ -x "$(cat path.txt)/replisim" ] || fail "the program is not on the PATH"

# sweep_pull_request: commits the repository's files, and runs the workflow's sweeps in it.
sweep_pull_request()
{
    git -C repository add .
    git -C repository -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m change
    rm -rf runner/base
    git -C repository worktree prune
    script docs/ci/lag.yml sweep
    (cd repository && "$shell" -e ../script.sh) >out.txt 2>&1 || { rm -f repository/*.db && return 1; }
    mv repository/*.db .
    script docs/ci/lag.yml compare
}
git init -q repository
! sweep_pull_request || fail "the workflow passes without scenarios"
grep -q 'no folder named scenarios' out.txt || fail "no scenarios: $(cat out.txt)"
cp -R set/good repository/scenarios
touch repository/arc.toml repository/arc-release
! sweep_pull_request || fail "the workflow passes without a release"
grep -q 'pull request names no release' out.txt || fail "no release: $(cat out.txt)"
printf '\357\273\27726.09.4\r\n' >repository/arc-release
! sweep_pull_request || fail "the workflow passes without a release on the base branch"
cp set/wrong/typo.lua repository/scenarios
sweep_pull_request || fail "the sweeps: $(cat out.txt)"

cat >bin/gh <<'END'
#!/bin/sh
echo "$*" >gh.txt
[ "$2" != --paginate ] || jq -r "$5" comments.json
exit "${GH_CODE:-0}"
END
chmod +x bin/gh
echo '[{"id": 11, "user": {"login": "github-actions[bot]"}, "body": "another workflow"},
    {"id": 12, "user": {"login": "somebody"}, "body": "<!-- replisim-lag -->"}]' >comments.json
! PULL=7 "$shell" -e script.sh >out.txt 2>err.txt || fail "a scenario that does not run passes the gate"
grep -q 'was not compared' lag.md || fail "a scenario that does not run: $(cat lag.md)"
grep -q 'POST repos/o/r/issues/7/comments --field body=@lag.md' gh.txt || fail "no new comment: $(cat gh.txt)"
sed -i 's/somebody/github-actions[bot]/' comments.json

# The model scenarios fail on Arc, but the gate passes until a change makes them worse.
rm repository/scenarios/*
cp "$sources"/scenarios/models/*.lua repository/scenarios
sed -i 's/^  run = /  shortcuts = true,\n&/' repository/scenarios/* # This saves idle events.
git -C repository add .
git -C repository -c user.name=test -c user.email=test@example.com commit -qm models
sweep_pull_request || fail "the sweeps of the models: $(cat out.txt)"
PULL=7 "$shell" -e script.sh >out.txt 2>err.txt || fail "a pull request that changes nothing: $(cat err.txt)"
grep -q 'PATCH repos/o/r/issues/comments/12 ' gh.txt || fail "the comment was not updated: $(cat gh.txt)"
grep -q '^\*\*PASS: ' lag.md || fail "the comment: $(cat lag.md)"
GH_CODE=4 PULL=7 "$shell" -e script.sh >out.txt 2>err.txt || fail "a comment that cannot be written fails the gate"
# An undecided gate fails the job, and its comment is not taken for an error.
sqlite3 main.db 'UPDATE outcome SET lost = 0'
sqlite3 new.db 'UPDATE outcome SET lost = (run = 1)'
code=0
PULL=7 "$shell" -e script.sh >out.txt 2>err.txt || code=$?
[ "$code" -eq 3 ] || fail "an undecided gate: exit code $code: $(cat err.txt)"
grep -q '^\*\*UNDECIDED: ' lag.md || fail "an undecided gate: $(cat lag.md)"
! grep -q 'was not compared' lag.md || fail "an undecided gate is called an error: $(cat lag.md)"
printf '[cluster]\nreplication_enabled = false\n' >repository/arc.toml
sweep_pull_request || fail "the sweeps without replication: $(cat out.txt)"
rm gh.txt
code=0
GH_CODE=4 PULL=7 "$shell" -e script.sh >out.txt 2>err.txt || code=$?
[ "$code" -eq 1 ] || fail "a harmful pull request: exit code $code: $(cat err.txt)"
# shellcheck disable=SC2016 # Markdown
grep -q '^\*\*FAIL: worse in `model-[a-z0-9-]*`: .*never' lag.md || fail "a harmful pull request: $(cat lag.md)"
# shellcheck disable=SC2016 # Markdown
grep -q '^in `model-hostile-peer`: .*never visible from' lag.md || fail "a harmful pull request: $(cat lag.md)"
[ -e gh.txt ] || fail "a harmful pull request has no comment"

# ---- Kubernetes ----

# Maps a container's paths to local ones: results, a ConfigMap (whose files are links), and the image's scenarios.
container()
{
    sed -e "s#/usr/share/replisim/#$scratch/image/#g" -e "s# /scenarios# $scratch/configmap#g" \
        -e "s#=/scenarios#=$scratch/configmap#g" -e "s#/results#$scratch/results#g" script.sh
}
mkdir -p results configmap image
cp -r set/good image/scenarios

# This mock of kubectl runs an applied job immediately, and reports its status.
cat >bin/kubectl <<'END'
#!/bin/sh
cd "$scratch/cluster"
case "$1 $2" in
"apply -f")
    cat >applied.yaml
    job=$(awk '/^kind: Job/ { inside = 1 } inside && $1 == "name:" { print $2; exit }' applied.yaml)
    value() { sed -n "s/.*name: $1, value: \"\{0,1\}\([^\"}]*\).*/\1/p" applied.yaml; }
    SWEEP=$(value SWEEP) SEEDS=$(value SEEDS) REPLISIM_SHARDS=$(value REPLISIM_SHARDS)
    export SWEEP SEEDS REPLISIM_SHARDS
    code=0 condition=Complete
    if [ -n "$REPLISIM_SHARDS" ]; then
        for JOB_COMPLETION_INDEX in $(seq 0 $((REPLISIM_SHARDS - 1))); do
            [ "$JOB_COMPLETION_INDEX" != "${LOST_SHARD:-}" ] || continue
            export JOB_COMPLETION_INDEX
            sh -c "$(cat shard.sh)" >>"$job.log" 2>&1 || code=$?
        done
    else
        unset REPLISIM_SHARDS
        sh -c "$(cat merge.sh)" >"$job.log" 2>&1 || code=$?
    fi
    [ "$code" -eq 0 ] || condition=Failed
    echo "SuccessCriteriaMet $condition" >"$job.condition"
    echo "$code" >"$job.code"
    ;;
"get job")
    [ ! -e missed ] || { rm missed && exit 1; }
    cat "$3.condition"
    ;;
"get pods") echo "${4#job-name=}" ;;
"get pod") cat "$3.code" ;;
logs*) cat "$2.log" ;;
*) exit 1 ;;
esac
END
chmod +x bin/kubectl
mkdir cluster
export scratch
script docs/ci/sweep-job.yaml
container >cluster/shard.sh
script docs/ci/sweep-merge.yaml
container >cluster/merge.sh

for set in good failing wrong; do
    rm -rf configmap
    mkdir -p configmap/..2026_12_20
    cp "set/$set"/* configmap/..2026_12_20
    ln -s ..2026_12_20 configmap/..data
    for file in configmap/..data/*; do
        ln -s "..data/${file##*/}" "configmap/${file##*/}"
    done
    for time in first second; do
        code=0
        touch cluster/missed # one question without an answer
        SEEDS=1..3 POLL_SECONDS=0 sh "$sources/docs/ci/kubernetes.sh" "$set-$time" >out.txt 2>err.txt || code=$?
        verdict "$code" "$set, the $time sweep in Kubernetes"
        [ -s "results/$set-$time/junit.xml" ] || fail "$set: no JUnit report: $(ls -R results)"
    done
done

# The job is complete, but the volume lacks the database of one shard.
rm -r configmap
mkdir configmap
code=0
LOST_SHARD=1 SEEDS=1..3 POLL_SECONDS=0 sh "$sources/docs/ci/kubernetes.sh" lost >out.txt 2>err.txt || code=$?
incomplete "$code" "a sweep in Kubernetes without a shard"

# The cluster stops answering.
sed -i 's/^"get job")$/& exit 1/' bin/kubectl
code=0
SEEDS=1..1 POLL_SECONDS=0 sh "$sources/docs/ci/kubernetes.sh" silent >out.txt 2>err.txt || code=$?
[ "$code" -eq 3 ] || fail "a cluster that does not answer: exit code $code"

# With an empty ConfigMap, the image's scenarios run. Simulate two nights, the first of them in two attempts.
script docs/ci/nightly.yaml
container >night.sh
mkdir results/replisim-nightly-0
touch -d '40 days ago' results/replisim-nightly-0
for night in 1 1 2; do
    code=0
    NIGHT=replisim-nightly-$night sh -c "$(cat night.sh)" >out.txt 2>err.txt || code=$?
    verdict "$code" "good, night $night in Kubernetes"
done
grep -q '^  runs  *100 passed$' out.txt || fail "a night: $(cat out.txt)"
[ "$(cd results && echo replisim-nightly-*)" = 'replisim-nightly-1 replisim-nightly-2' ] || fail "nights: $(ls results)"
finish
