#!/bin/sh
# Shards that GNU parallel ran, joined, give the summary of one sweep, here and on hosts that ssh reaches; and every
# option that the manual and its recipes use is one that the program knows.
set -eu
# shellcheck source=tests/cli/lib.sh
. "$2/tests/cli/lib.sh"
unset JOB_COMPLETION_INDEX REPLISIM_SHARDS GITHUB_ACTIONS

# ---- Options ----
for file in README.md docs/guides/rotations.md docs/guides/lag.md docs/reference/running.md docs/reference/check.md \
    docs/reference/gates.md docs/reference/large-sweeps.md docs/ci/Dockerfile docs/ci/parallel.sh \
    docs/ci/kubernetes.sh docs/ci/sweep-job.yaml docs/ci/sweep-merge.yaml docs/ci/nightly.yaml docs/ci/scenarios.yml \
    docs/ci/lag.yml .github/workflows/nightly.yml; do
    [ -f "$sources/$file" ] || fail "$file is not there"
    # shellcheck disable=SC2016 # "$program" as it stands in scripts
    # Lines that go on behind a backslash are one; a command ends at the first separator.
    sed -e ':more' -e '/\\$/{N;s/\\\n *//;b more' -e '}' "$sources/$file" |
        grep -oE '(replisim|"\$program"|\$program) (check|lag|run|sweep|merge|shrink|explain|diff|report) [^|;&`)>]*' |
        while read -r _ command rest; do
            for word in $rest; do
                case $word in
                --?*)
                    run "$command" --help
                    grep -q -e "${word%%[=\"]*}" out.txt ||
                        echo "$file: replisim $command has no ${word%%[=\"]*}"
                    ;;
                esac
            done
        done
done >unknown.txt
[ ! -s unknown.txt ] || fail "$(cat unknown.txt)"

# ---- Shards ----
if ! command -v parallel >/dev/null 2>&1; then
    echo "SKIPPED: no GNU parallel"
    exit 77
fi
# Names as people have them: parallel and three shells read them.
odd="it's 100% {} odd"
mkdir -p "$odd/scenarios" "$odd/tmp"
cat >"$odd/scenarios/one of two.lua" <<'END'
return {
  name = "one",
  about = "Fails with a third of the seeds.",
  cluster = { writers = 1, readers = 1 },
  params = { word = "x" },
  run = function(c)
    c:flush{ files = 3, bytes = "4KiB" }
    c:settle("2m")
    c:check(not c.rng:chance(0.33), "chance had it so")
  end,
}
END
sed -e 's/"one"/"two"/' -e 's/0.33/0.2/' "$odd/scenarios/one of two.lua" >"$odd/scenarios/two.lua"
ln -s "$program" "$odd/the program"

run sweep "$scratch/$odd/scenarios" --seeds 1..10 --set 'word=a  b' --db whole.db
expect 1 '' 'one sweep'
grep -v '^  took' out.txt >whole.txt

# shards NAME CODE: the same in four shards says the same.
shards()
{
    code=0
    REPLISIM="$scratch/$odd/the program" TMPDIR="$scratch/$odd/tmp" sh "$sources/docs/ci/parallel.sh" 4 \
        "$odd/all.db" "$scratch/$odd/scenarios" -- --seeds 1..10 --set 'word=a  b' >out.txt 2>err.txt || code=$?
    [ "$code" -eq "$2" ] || fail "$1: exit code $code: $(cat err.txt)"
}
shards "shards here" 1
grep -v '^  took' out.txt | cmp -s - whole.txt || fail "shards here: another summary: $(cat out.txt)"
[ -z "$(ls "$odd/tmp")" ] || fail "shards here left $(ls "$odd/tmp")"
shards "over another file" 2
grep -q 'exists already' err.txt || fail "over another file: $(cat err.txt)"

# One shard reports success, but its database does not arrive.
cat >losing.sh <<END
#!/bin/sh
case "\$*" in *"--shard 1/2"*) exit 0 ;; esac
exec "$program" "\$@"
END
chmod +x losing.sh
code=0
REPLISIM=$scratch/losing.sh sh "$sources/docs/ci/parallel.sh" 2 lost.db "$scratch/$odd/scenarios/two.lua" \
    -- --seeds 1..2 >out.txt 2>err.txt || code=$?
[ "$code" -eq 3 ] || fail "a lost shard: exit code $code: $(cat out.txt err.txt)"
grep -q 'not run: 1 shard is missing' out.txt || fail "a lost shard: $(cat out.txt)"

# A stand-in for ssh, which runs the command in the home of that host. Hosts need not tell a login shell.
if ! command -v rsync >/dev/null 2>&1; then
    echo "no rsync: hosts are left out"
    finish
    exit 77
fi
rm "$odd/all.db"
cat >ssh.sh <<END
#!/bin/sh
while [ \$# -gt 0 ]; do
    case \$1 in
    -l | -o | -p | -i) shift 2 ;;
    -*) shift ;;
    *) break ;;
    esac
done
HOME=$scratch/\$1
shift
[ "\$1" != -- ] || shift
cd "\$HOME"
unset TMPDIR SHELL # a host has its own, or none
echo "\$HOME" >>$scratch/hosts-used.txt
exec sh -c "\$*"
END
chmod +x ssh.sh
mkdir north south
printf '%s\n' "1/$scratch/ssh.sh north" "1/$scratch/ssh.sh south" >"$odd/hosts file"
REPLISIM_HOSTS="$odd/hosts file"
export REPLISIM_HOSTS
shards "shards on two hosts" 1
grep -v '^  took' out.txt | cmp -s - whole.txt || fail "shards on two hosts: another summary: $(cat out.txt)"
[ "$(sort -u hosts-used.txt | wc -l)" -eq 2 ] || fail "hosts: $(cat hosts-used.txt)"
[ -z "$(find north south -name '*.db')" ] || fail "left on the hosts: $(ls -R north south)"
finish
