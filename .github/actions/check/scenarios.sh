# shellcheck shell=bash
# shellcheck disable=SC2154 # steps.sh sets the variables
# The part of steps.sh that runs the pull request's scenarios on the manifests of both sides, and compares the results.

baseline=$RUNNER_TEMP/$name.baseline.db
work=$RUNNER_TEMP/$name.scenarios
folder=${INPUT_SCENARIOS:-}
folder=${folder/#-/./-}
# A push makes the baseline of later pull requests.
old_manifests=${INPUT_FROM:-}
[ "$event" != push ] || old_manifests=${INPUT_MANIFESTS:-}

# Prints the key of the baseline's cache. The argument identifies the sources of replisim.
digest_baseline()
{
    local files=()
    read_paths files '' "$old_manifests"
    {
        echo "$1 ${INPUT_SHA256:-} $INPUT_OPTIONS"
        [ "$event" != schedule ] || echo full
        find "$folder" -type f -print0 | LC_ALL=C sort -z | xargs -0 -r sha256sum
        # The names of the manifests differ between a push and a pull request.
        [ ${#files[@]} -eq 0 ] || find "${files[@]}" -type f -print0 | LC_ALL=C sort -z | xargs -0 -r cat
    } 2>/dev/null | sha256sum | cut -d ' ' -f 1 || true
}

# sweep MANIFESTS ARGUMENT...: prints the last line of `sweep --json`. It takes those of `options` that apply to it.
sweep()
{
    local shared=() index word pattern='^(--(select|namespace|container|role|config|release|jobs|budget)|-n|-j)'
    for index in "${!options[@]}"; do
        word=${options[index]}
        if [[ $word =~ $pattern$ ]]; then
            shared+=("$word" "${options[index + 1]:-}")
        elif [[ $word =~ $pattern=|^-j[0-9] ]]; then
            shared+=("$word")
        fi
    done
    [ "$event" = schedule ] || shared+=(--set closing=short --set shortcuts=true)
    read_paths shared --manifests= "$1"
    "$program/bin/replisim" sweep "${shared[@]}" --seeds 1..30 --no-verdict --json "${@:2}" </dev/null | tail -n 1
}

# sweep_fully MANIFESTS ARGUMENT...: like sweep, but fails with 3 if the budget ran out.
sweep_fully()
{
    local line
    line=$(sweep "$@") || return
    [ "$(jq -r .stop <<<"$line")" = complete ] || { echo "A sweep ran out of its budget." >&2 && return 3; }
}

# Sweeps the old manifests. --resume verifies a cached database, and refuses one that other inputs have made.
sweep_baseline()
{
    if ! { [ -e "$baseline" ] && sweep "$old_manifests" "$folder" --db "$baseline" --resume --budget 0 >/dev/null; }; then
        rm -f "$baseline" "$baseline"-*
    fi
    sweep_fully "$old_manifests" "$folder" --db "$baseline" --resume || return
    echo "has-baseline=true" >>"$GITHUB_OUTPUT"
}

# Writes the list of edited and removed files, and selects the scenarios that an edit can affect in `edited`. The first
# parent of a pull request's checkout is its base branch.
list_edits()
{
    local status path
    if ! git diff -z --relative --no-renames --name-status 'HEAD^1' HEAD -- "$folder" >"$work/diff" 2>/dev/null; then
        echo "their edits are unknown without fetch-depth: 2" >"$work/edits"
        edited=("$folder")
        return
    fi
    while IFS= read -r -d '' status && IFS= read -r -d '' path; do
        # shellcheck disable=SC2016 # Markdown
        printf '%s `%s`\n' "$([ "$status" = D ] && echo removed || echo edited)" "${path//[^A-Za-z0-9\/._ -]/?}"
        if [[ $path != *.lua || /$path == */_* ]]; then
            edited+=("$folder") # Any scenario may use this file.
        elif [ "$status" != D ]; then
            edited+=("${path/#-/./-}")
        fi
    done <"$work/diff" >"$work/edits"
}

# Runs the sweeps and the gate. Prints the gate's comment, and leaves its JSON in $work.
compare_sides()
{
    local old new edited=()
    [ -d "$folder" ] || { echo "The input scenarios names no folder." >&2 && return 2; }
    [ -n "$old_manifests" ] || { echo "The input scenarios needs the input from." >&2 && return 2; }
    if [ "$event" = push ]; then
        sweep_baseline && echo "Their results are the baseline of later pull requests."
        return
    fi
    list_edits
    old=$(sweep "$old_manifests" "$folder" --db "$work/old-plan.db" --budget 0 | jq -er .manifests_digest) || return 2
    new=$(sweep "$INPUT_MANIFESTS" "$folder" --db "$work/new-plan.db" --budget 0 | jq -er .manifests_digest) || return 2
    if [ "$old" != "$new" ]; then
        sweep_baseline && cp "$baseline" "$work/old.db" || return
        sweep_fully "$INPUT_MANIFESTS" "$folder" --db "$work/new.db" || return
    elif [ ${#edited[@]} -gt 0 ]; then
        sweep_fully "$INPUT_MANIFESTS" "${edited[@]}" --db "$work/new.db" && cp "$work/new.db" "$work/old.db" || return
    else
        echo "Not run, because nothing that they simulate has changed."
        return
    fi
    local report=("$program/bin/replisim" report "$work/new.db" --against "$work/old.db" --gate all "${accepted[@]/#/--accept=}")
    "${report[@]}" --json >"$work/report.json" 2>/dev/null
    "${report[@]}" --markdown
}

# Sets `scenarios_code`, and removes the names that the scenarios' gate has used from `accepted`.
judge_scenarios()
{
    local used index
    rm -rf "$work"
    mkdir "$work"
    touch "$work/edits" "$work/report.json"
    scenarios_code=0
    compare_sides 2>"$work/errors" >"$work/comment.md" || scenarios_code=$?
    cat "$work/errors" >&2
    for used in $(jq -r '.accepted[]' "$work/report.json"); do
        for index in "${!accepted[@]}"; do
            [ "${accepted[index]}" != "$used" ] || { unset 'accepted[index]' && break; }
        done
    done
}

# Prints the whole comment, given that of the check. Makes `code` that of the graver part.
add_scenarios()
{
    local verdicts=(PASS FAIL ERROR INCOMPLETE) verdict
    [ "$scenarios_code" -le 3 ] || scenarios_code=2
    [ "$code" -eq 1 ] || [ "$scenarios_code" -eq 0 ] || code=$scenarios_code
    verdict=${verdicts[code]:-ERROR}
    [ "$verdict$(jq -r .verdict "$work/report.json")" != PASSundecided ] || verdict=UNDECIDED
    cp "$work"/{old,new}.db "$name" 2>/dev/null || true
    {
        printf '### replisim: %s\n\n' "$verdict"
        sed '1s/^### //' "$1"
        printf '\nScenarios%s: ' "$([ ! -s "$work/edits" ] || echo " ($(head -n 20 "$work/edits" | paste -sd , | sed 's/,/, /g'))")"
        if [ "$scenarios_code" -le 1 ]; then
            cat "$work/comment.md"
        else
            printf '**%s**, so they were not compared.\n\n' "${verdicts[scenarios_code]}"
            quote_log "$work/errors"
        fi
    } >"$work/whole.md"
    # GitHub accepts a comment of 65,536 characters.
    if [ "$(wc -c <"$work/whole.md")" -le 64000 ]; then
        cat "$work/whole.md"
    else
        sed '/^<details>/,/^<\/details>/d' "$work/whole.md" | head -c 64000
        printf '\nThe details do not fit into a comment. The artifact has them.\n'
    fi
}
