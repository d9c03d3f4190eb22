#!/bin/sh
# The outputs of replisim check: the terminal, JSON, JUnit, Markdown, annotations, the page and the baseline. kubectl is
# a mock.
# usage: test_check_output.sh PROGRAM SOURCES BUILD
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
# shellcheck source=tests/cli/lib_text.sh
. "$2/tests/cli/lib_text.sh"
unset GITHUB_ACTIONS GITHUB_STEP_SUMMARY NO_COLOR
mkdir bin tmp
ln -s "$program" bin/replisim
export PATH="$scratch/bin:$PATH" TMPDIR="$scratch/tmp"
cp "$sources/tests/data/check/ordered-ready.yaml" db.yaml
sed 's/^  serviceName: .*/&\n  podManagementPolicy: Parallel/' db.yaml >sound.yaml
quick='--data 256KiB --file-size 64KiB --seeds 1 --only delete-all'
escape=$(printf '\033')

# mock NAME BODY
mock()
{
    printf '#!/bin/sh\n%s\n' "$2" >"bin/$1"
    chmod +x "bin/$1"
}

check()
{
    # shellcheck disable=SC2086 # several options
    run check $quick "$@"
}

# paste_command LABEL: runs the command that out.txt shows after the label, with its continuation lines.
paste_command()
{
    sed -n "/^ *$1  /{s/^ *$1  //;:more;/\\\\\$/{N;b more};p;q}" out.txt >pasted.sh
    code=0
    sh pasted.sh >pasted.txt 2>&1 </dev/null || code=$?
}

# shellcheck disable=SC2016 # for the mock
mock kubectl 'if [ "$1" = kustomize ]; then cp -R "$2/." kustomized; cat sound.yaml; else printf "[%s]" "$@" >>kubectl.txt; fi'

title='from a finding to its fix'
run check db.yaml --data 100MiB --only delete-all --seeds 3 --out out --verbose
expect 1 '' "$title"
has out.txt 'FAIL  1 finding in your manifests, ' 'fix 1: Set podManagementPolicy: Parallel' \
    'simulated  replisim: 3 writers, 100 MiB in 10 files; 3 seeds' '(db.yaml:23)' 'Set podManagementPolicy: Parallel in db.' \
    '--patch-file out/fix-1-statefulset-db.yaml' 'replisim run out/delete-all.lua --seed 1' 'sh out/try-fixes.sh db.yaml'
sh out/try-fixes.sh db.yaml >fixed.yaml
check fixed.yaml --no-strict
expect 0 '' "$title: the fixed manifests"
cp out/check.json baseline.json
check db.yaml --baseline baseline.json --verbose
expect 0 '' "$title: the baseline"
has out.txt '1. As before: '
has kustomized/kustomization.yaml 'resources: [1-' '- path: fix-1-statefulset-db.yaml'
grep -q StatefulSet kustomized/1-*.yaml || fail "$title: try-fixes.sh does not read the manifests"

title='standard input, long names, no --out'
long=a-release-with-a-very-long-name-of-a-chart-enterprise-reader
sed "s/\\bdb\\b/$long/g" db.yaml >long.yaml
check - --verbose <long.yaml
expect 1 '' "$title"
has out.txt '(standard input:' 'defaults   --ingest 12/min' "$long-0"
lacks out.txt "$escape"
paste_command reproduce
[ "$code" -eq 1 ] || fail "$title: reproduce has exit code $code"
has pasted.txt 'FAIL  delete-all  seed 1'
sed "s/\\bdb\\b/$long/g" sound.yaml >long.yaml
run check long.yaml --data 256KiB --file-size 64KiB --seeds 1 --only partition --out o
grep -q '^partition .* s, \.\.\..*reader-0\* ' out.txt || fail "$title: the pod in the table: $(cat out.txt)"
has out.txt '* tolerated: '
has o/index.html '-reader-0 (tolerated)'
! grep -v '^accept ' out.txt | grep '.\{101\}' || fail "$title: a line is wider than 100 columns"

title='a passing check'
rm -r tmp/*
check sound.yaml --json --no-strict
expect 0 '' "$title"
has out.txt '"verdict": "pass"' '"release": "current"' '"name": "delete-all"' '"lost_files": 0' '"findings": []'
[ -z "$(ls tmp)" ] || fail "$title left $(ls tmp)"

title='an item that is not judged'
check sound.yaml --junit junit.xml
expect 1 '' "$title"
has out.txt 'REVIEW  no harm was found, but 1 item needs a review' 'not judged ' '(sound.yaml:'
has junit.xml 'type="not_judged"'
# shellcheck disable=SC2046 # the option and its value
check sound.yaml --strict --junit junit.xml $(sed -n 's/^accept  *//p' out.txt)
expect 0 '' "$title with the printed --accept"
has junit.xml 'failures="0"' 'skipped="0"'

title='a run that times out'
slow='sound.yaml --data 10GiB --file-size 1MiB --seeds 1 --only delete-all --timeout 0.001'
# shellcheck disable=SC2086 # several options
run check $slow --junit junit.xml
expect 3 '' "$title"
has out.txt 'ERROR  ' 'The answer is incomplete' 'delete all pods  ERROR' 'reproduce  replisim run'
lacks out.txt PASS ' ok '
has junit.xml 'errors="1"' '<error message='
# shellcheck disable=SC2086 # several options
run check $slow --json
expect 3 '' "$title, as JSON"
has out.txt '"verdict": "error"'
lacks out.txt '"pass"'

title='a defect of the release'
cp "$sources/tests/data/check/arc-reader-empty-dir.yaml" arc.yaml
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=release.md run check arc.yaml --data 10MiB --seeds 1 --only partition \
    --out release --junit junit.xml --verbose --no-strict
expect 1 '^::error .*partition/unregistered' "$title"
has out.txt 'FAIL  1 finding in Arc 26.09.4, ' 'fails only because of the release' \
    '== What Arc 26.09.4 does wrong' '           --fail-on manifests' 'defect: registration-not-retried'
paste_command example
has pasted.txt 'FAIL  reference-registered-once'
has junit.xml 'failures="1"'
has release.md '### replisim check: FAIL, 1 finding in Arc 26.09.4'
has release/index.html 'files never registered' '<i class="symptom mark"'

title='--fail-on manifests'
GITHUB_ACTIONS=true run check arc.yaml --data 10MiB --seeds 1 --only partition --out release --junit junit.xml \
    --fail-on manifests --no-strict
expect 0 '^::notice .*partition/unregistered' "$title"
has out.txt 'PASS  1 finding in Arc 26.09.4, ' 'pass because of --fail-on manifests'
lacks err.txt '::error'
has junit.xml 'failures="0"' 'release: When a pod is cut off'
[ "$(grep -c '<table' release/index.html)" -eq 1 ] || fail 'the page has not exactly one table'

title='the rank of a property is not a loss'
run check "$sources/tests/data/check/arc-no-query-gate.yaml" --data 10MiB --file-size 10MiB --ingest 3/s \
    --seeds 1 --only rolling-restart --no-fixes --verbose
has out.txt 'last-copy (risk of data loss)'
lacks out.txt '(data lost)'

title='no page'
mkdir alone
cp "$program" alone/replisim
# shellcheck disable=SC2086 # several options
alone/replisim check sound.yaml $quick --no-strict --out without >out.txt 2>err.txt || fail "$title: $(cat err.txt)"
has err.txt 'no index.html'
lacks out.txt index.html

title='a terminal'
TERM=xterm script -qec "replisim check sound.yaml $quick --no-strict" /dev/null >out.txt </dev/null
has out.txt "${escape}[32mPASS"

title='hostile names'
# shellcheck disable=SC2016 # a shell must not expand it
odd='<b>@me "it'\''s" `x` $(touch hacked) | 100%, a:b'
file=$(printf '%s\033[2J\n::error::\377.yaml' "$odd")
sed 's/^      terminationGracePeriodSeconds.*/&\n      "<i>@you ##[error]": 1/' db.yaml >"$file"
GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md check "$file" --out "$odd" --junit junit.xml --verbose --no-strict
expect 1 '^::error file=<b>@me .* 100%25%2C a%3Ab.*,line=[0-9]+,title=replisim check%3A delete-all/stuck/db::' "$title"
has err.txt 'Kubernetes 1.34 has no field spec.template.spec.<i>@you \x23#[error]' 'not judged%3A shared-node/db::'
[ "$(grep -v '^checking: ' err.txt | cut -d ' ' -f 1 | xargs)" = '::error ::error ::warning' ] || fail "$title: $(cat err.txt)"
! grep '^ *::' out.txt || fail "$title: a line is a command of GitHub"
for output in out.txt junit.xml summary.md "$odd/index.html" "$odd/check.json"; do
    lacks "$output" "$escape" '##['
    iconv -f UTF-8 -t UTF-8 "$output" >/dev/null || fail "$title: $output is not UTF-8"
done
has junit.xml 'tests="3" failures="2"' 'type="stuck"' '&lt;b&gt;@me' 'Set podManagementPolicy: Parallel'
! command -v xmllint >/dev/null || xmllint --noout junit.xml || fail "$title: invalid XML"
has "$odd/index.html" '&lt;b&gt;@me' '&lt;i&gt;@you' 'Before the fix' 'After the fix' '<i class="leaderless"' \
    'no progress'
lacks "$odd/index.html" '<b>' '<i>' '<script'
has summary.md '### replisim check: FAIL' '| delete all pods | **FAIL** |' '  podManagementPolicy: Parallel'
# shellcheck disable=SC2016 # backticks of Markdown
sed -e '/^```/,/^```$/d' -e 's/`` \([^`]\|`[^`]\)* ``//g' -e 's/`[^`]*`//g' summary.md >prose.md
lacks prose.md '<b>' '<i>' '@'
paste_command apply
has kubectl.txt "[$odd/fix-1-statefulset-db.yaml]"
paste_command reproduce
has pasted.txt 'FAIL  delete-all  seed 1'
sh "$odd/try-fixes.sh" "$file" >patched.yaml || fail "$title: try-fixes.sh fails"
[ ! -e hacked ] || fail "$title: a shell ran a name"

title='a baseline'
cp "$odd/check.json" known.json
GITHUB_ACTIONS=true check db.yaml --baseline known.json --junit junit.xml
expect 0 '^::notice .*delete-all/stuck/db::' "$title"
has out.txt 'delete all pods  as before'
has junit.xml 'failures="0"' 'as before: After all pods are deleted'
for change in 's#/stuck/db#/no_leader/db#' 's#delete-all/#node-drain/#'; do
    sed "$change" known.json >other.json
    check db.yaml --baseline other.json --no-fixes
    expect 1 '' "$title with $change"
done
sed 's#/stuck/db#/stuck/other#' known.json >other.json
check db.yaml --baseline other.json --no-fixes
expect 0 '' "$title in which another workload has the same harm"
check sound.yaml --baseline known.json
has out.txt 'resolved   delete-all/stuck/db.' 'are gone'
sed 's#/stuck/db#/no_leader/db#' known.json >other.json
check db.yaml --baseline other.json --no-fixes
has out.txt 'resolved   delete-all/no_leader/db.' 'did not appear'
for damaged in '' '{"version": 1, "find' '[]' '{"version": 1}' '{"version": 2, "findings": []}' \
    '{"version": 1, "findings": [null]}' '{"version": 1, "findings": [{"symptoms": [7]}]}'; do
    echo "$damaged" >damaged.json
    check db.yaml --baseline damaged.json
    expect 2 'damaged.json' "$title of $damaged"
    [ "$(cat out.txt err.txt | wc -l)" -eq 1 ] || fail "$title of $damaged: $(cat out.txt err.txt)"
done

title='an accepted finding with several symptoms'
several='sound.yaml --data 256KiB --file-size 64KiB --seeds 1 --only node-loss,pod-crash --at-most no_leader=0s --no-fixes'
# shellcheck disable=SC2086 # several options
run check $several --out several
expect 1 '' "$title"
# shellcheck disable=SC2086 # several options
GITHUB_STEP_SUMMARY=several.md GITHUB_ACTIONS=true run check $several --baseline several/check.json --verbose
expect 0 '^::notice ' "$title"
has out.txt '1. As before: ' 'The cluster also has no leader in the operation '
has several.md '**1.** As before:' 'The cluster also has no leader in the operation '

finish
