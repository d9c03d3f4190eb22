#!/bin/bash
# The steps of action.yml. Inputs arrive in variables, and are never read as shell code.
# usage: steps.sh prepare|unpack|build|set-aside|check|comment
set -euo pipefail

root=$(cd "$(dirname "$0")/../../.." && pwd)
program=$RUNNER_TEMP/replisim-program${INPUT_TARBALL:+-unpacked}
# The build reads these parts of the checkout.
sources=(CMakeLists.txt README.md LICENSE protocol fault sim reports scenarios docs tests .github/actions/check)

name=replisim-${INPUT_NAME:-check}
if ! [[ $name =~ ^[A-Za-z0-9_.-]{1,80}$ ]]; then
    echo "::error::The input name may have only letters, digits, '_', '.' and '-', and at most 71 of them."
    exit 2
fi
result=$RUNNER_TEMP/$name.md
errors=$RUNNER_TEMP/$name.errors
cache=$RUNNER_TEMP/$name.runs
summary=${GITHUB_STEP_SUMMARY:-/dev/null}
event=${GITHUB_EVENT_NAME:-pull_request}

# add_paths PREFIX LINES: appends each line to `arguments`, as a path that cannot be mistaken for an option.
add_paths()
{
    local line
    while IFS= read -r line; do
        [ -z "$line" ] || arguments+=("$1${line/#-/./-}")
    done <<<"$2"
}

# The checkout of an action has no .git, and a branch or a tag can move, so the contents of the sources name the cache.
# The comment loses its old verdict at once, because a job that is cancelled or runs out of time cannot replace it.
prepare()
{
    rm -f "$result"
    echo "replisim could not be installed." >"$errors"
    local hash
    hash=$(cd "$root" && find "${sources[@]}" -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
    printf 'program=%s\nkey=replisim-%s-%s\n' "$program" "$(uname -m)" "${hash%% *}" >>"$GITHUB_OUTPUT"
    hash=$(sha256sum <<<"$hash ${INPUT_SHA256:-}")
    printf 'runs=%s\nruns-prefix=%s/%s\n' "$cache" "$name" "${hash%% *}" >>"$GITHUB_OUTPUT"
    if [ "${INPUT_COMMENT:-}" = true ] && [ -n "${PULL_NUMBER:-}" ]; then
        printf '### replisim check: NO VERDICT YET\n\nThe job is running, or has ended early.\n' | post only-edit || true
    fi
}

# Unpacks the tarball after verifying its checksum.
unpack()
{
    local archive=$RUNNER_TEMP/replisim.tar.gz
    rm -rf "$program"
    case $INPUT_TARBALL in
    http://* | https://*) curl --fail --silent --show-error --location --retry 3 --output "$archive" "$INPUT_TARBALL" ;;
    *) cp -- "$INPUT_TARBALL" "$archive" ;;
    esac
    if [ "$(sha256sum <"$archive")" != "${INPUT_SHA256,,}  -" ]; then
        echo "::error::The input sha256 is not the checksum of the tarball. Copy it from SHA256SUMS of the release."
        exit 2
    fi
    mkdir "$program"
    tar -xzf "$archive" -C "$program" --strip-components=1
}

# The libraries of a runner may be too old, so any system but Debian builds in a Debian 13 root of its own.
build()
{
    [ ! -x "$program/bin/replisim" ] || return 0
    local work as_root=()
    work=$(mktemp -d "$RUNNER_TEMP/replisim-build.XXXXXX")
    [ "$(id -u)" -eq 0 ] || as_root=(sudo)
    PATH=$PATH:$RUNNER_TEMP/replisim-micromamba
    if grep -qx ID=debian /etc/os-release; then
        sh "$root/.github/actions/check/build.sh" "$work/build" "$work/program"
    else
        (cd "$root" && sh -ec '. sim/setup.sh && setup_packages debootstrap debian-archive-keyring')
        "${as_root[@]}" sh "$root/.github/actions/check/build_in_debian.sh" "$work" "$(command -v micromamba)" "${sources[@]}"
    fi
    cp -R "$work/program" "$program"
    "${as_root[@]}" rm -rf --one-file-system "$work"
}

# Succeeds if GitHub may hide or fold what follows this text: it ends in a comment, a tag, a link or a <details>.
hides_next_line()
{
    local paragraph=${1##*$'\n\n'} link='\]:|\[[^]]*$|\]\([^)]*$' tag='<[a-z!?][^>]*$' mark awaited='' depth=0
    while IFS= read -r mark; do
        case $awaited$mark in
        "$mark$mark") awaited='' ;;
        '<!--') awaited='-->' ;;
        '<?') awaited='?>' ;;
        '<![cdata[') awaited=']]>' ;;
        '<details') depth=$((depth + 1)) ;;
        '</details>') depth=$((depth > 0 ? depth - 1 : 0)) ;;
        esac
    done < <(grep -aoE '<!--|-->|<\?|\?>|<!\[cdata\[|]]>|<details|`?</details>' <<<"${1,,}")
    [[ -n $awaited || $depth -gt 0 || ${paragraph,,} =~ $link|$tag ]]
}

# Adds the names that the pull request's description accepts to the set `accepted`, and warns of an invalid line.
# Anybody who can edit the description writes this text, so only visible lines that consist of names count.
read_description()
{
    local accepting='^replisim-accept: *[A-Za-z0-9/._@, -]+$' before='' number=0 line each warning=''
    local similar='re?pl[a-z]*m([-_]ac+e?p|[: ]+ac+e?p+t?( *:| +[a-z0-9._-]+/))'
    while IFS= read -r line; do
        line=${line%$'\r'} number=$((number + 1))
        if [[ $line =~ $accepting ]] && ! hides_next_line "$before"; then
            for each in $(tr , ' ' <<<"${line#*:}"); do accepted[$each]=true; done
        elif [[ -z $warning && ${line,,} =~ $similar ]]; then
            warning="Line $number of the description accepts nothing. Write \`replisim-accept: ID\` on a line of its own,"
            warn "$warning without markup or remarks, and outside comments and folded sections."
        fi
        before+=$line$'\n'
    done <<<"${PULL_BODY:-}"
}

warn()
{
    echo "::warning::$1"
    notes+=("**Warning:** $1")
}

# git_at FILE ARGUMENT...: runs git on one file, in the repository that contains it, and prints nothing.
git_at()
{
    git -C "$(dirname -- "$1")" "${@:2}" -- "${1##*/}" &>/dev/null
}

# Prints a digest of a file in the base branch and in the pull request. It omits the values of credentials, and is too
# short to reveal any other.
digest_edit()
{
    {
        git -C "$(dirname -- "$1")" show "HEAD^1:./${1##*/}" || true
        echo '--- becomes ---'
        cat -- "$1" || true
    } 2>/dev/null | LC_ALL=C sed -E "s/((secret|key|token|password)[\"']? *=) *(\"[^\"]*\"|'[^']*'|[^\"', ]*)/\\1/Ig" |
        sha256sum | cut -c 1-4
}

# Both sides of `from` read the pull request's file of --config, so an edit of it is not judged. Adds the name of a file
# that is or may be edited to `open_configs`, unless it is accepted. The first parent of a pull request's checkout is its base branch.
# usage: note_config_edit FILE [OPTION]
note_config_edit()
{
    local real pinned word item=config/${1#./} option=${2:---config}
    local reason="The pull request edits this file of \`$option\`, and both sides read the new one."
    real=$(realpath -m -- "$1") item=${item//[^A-Za-z0-9\/._-]/_}
    [ -z "${noted[$item]:-}" ] || return 0
    noted[$item]=true
    if [ ! -e "$1" ]; then
        reason="The pull request removes this file of \`$option\`."
    elif ! git_at "$real" ls-files --error-unmatch || ! git_at "$real" log -1 'HEAD^1'; then
        reason="Edits of this file of \`$option\` cannot be found: it is not in git, or the checkout lacks \`fetch-depth: 2\`."
        if [[ " ${words[*]} " == *' --no-strict '* ]]; then
            warn "\`$item\`: $reason"
            return
        fi
    elif git_at "$1" diff --quiet 'HEAD^1' && git_at "$real" diff --quiet 'HEAD^1'; then
        return
    fi
    pinned=$item@$(digest_edit "$real")
    if [ -n "${accepted[$item]:-}${accepted[$pinned]:-}" ]; then
        notes+=("Accepted, but not judged: \`$item\`.")
    else
        [[ " ${!accepted[*]}" != *" $item@"* ]] || reason+=" The description accepts another edit of it."
        notes+=("Not judged: \`$item\`. $reason")
        open_configs+=${open_configs:+,}$pinned
    fi
    for word in "${!accepted[@]}"; do
        [ "${word%@*}" != "$item" ] || unset 'accepted[$word]'
    done
}

# Does the same for the settings file, and for each file whose name is a string in it, which covers its key `config`.
note_settings_edit()
{
    local path
    if [ -f "$1" ]; then
        note_config_edit "$1" --settings
        while IFS= read -r path; do
            [[ $path == /* ]] || path=$(dirname -- "$1")/$path
            [ ! -f "$path" ] || note_config_edit "$path"
        done < <(tr -d '\0' <"$1" | sed 's/^[[:space:]]*#.*//' | tr "\"'," '\n')
    elif git cat-file -e "HEAD^1:./$1" 2>/dev/null; then
        note_config_edit "$1" --settings
    fi
}

# Fails the check because of `open_configs`. If the answer fails too, its line of names to accept gets these as well.
fail_on_configs()
{
    local answer line="replisim-accept: $open_configs" verdict=FAIL
    answer=$(<"$result")
    [[ $code -ne 0 ]] || verdict='REVIEW, no harm was found, but an edit needs a review'
    [[ $code -ne 3 ]] || verdict='REVIEW, an edit needs a review'
    if [[ $code -eq 1 && $answer == *$'\nreplisim-accept: '* ]]; then
        answer=${answer/$'\nreplisim-accept: '/$'\n'$line,}
    else
        notes+=($'To accept this, add a line to the description:\n```\n'"$line"$'\n```')
    fi
    echo "::error::An edit of a configuration file is not judged: $open_configs"
    printf '### replisim check: %s\n\nApart from the edit of a configuration file, %s\n' "$verdict" "${answer#'### '}" >"$result"
    code=1
}

# Both sides run the pull request's scenarios, so a milder one can hide harm.
note_scenario_edits()
{
    local edits
    if ! edits=$(git diff --relative --no-renames --name-status 'HEAD^1' HEAD -- "$INPUT_SCENARIOS" 2>/dev/null); then
        notes+=("Edits of scenarios are unknown without \`fetch-depth: 2\`.")
    elif [ -n "$edits" ]; then
        notes+=("Scenarios: $(awk -F '\t' '{ gsub(/[^A-Za-z0-9\/._ -]/, "?", $2) }
            NR <= 20 { printf "%s%s `%.150s`", (NR > 1 ? ", " : ""), ($1 == "D" ? "removed" : "edited"), $2 }
            END { if (NR > 20) printf " and %d more", NR - 20 }' <<<"$edits").")
    fi
}

add_scenarios()
{
    arguments+=("--scenarios=$INPUT_SCENARIOS")
    case $event in
    push) ;;
    schedule) arguments+=(--full-scenarios) ;;
    *) note_scenario_edits ;;
    esac
}

# Joins the runs of the last push with those of an earlier job. replisim limits the size of the result.
add_cache()
{
    arguments+=("--cache-dir=$cache")
    [ "$event" != push ] || arguments+=(--fill-cache)
    mkdir -p "$cache"
    [ ! -d "$cache.push" ] || find "$cache.push" -maxdepth 1 -type f -exec mv -f -t "$cache" {} +
}

refuse()
{
    echo "$1" | tee "$errors" >&2
    describe_error >>"$summary"
    exit 2
}

check()
{
    local arguments=() words=() options=() notes=() open_configs='' budget=${INPUT_BUDGET:-} word code=0
    local settings=replisim.toml
    local -A accepted=() noted=()
    # A directory of the repository would be uploaded with the results.
    [[ ! -e $name && ! -L $name ]] || refuse "$name already exists; give the action another name"
    echo "The step ended early." >"$errors"
    add_paths '' "$INPUT_MANIFESTS"
    add_paths --from= "${INPUT_FROM:-}"
    if [ -e "$INPUT_BASELINE" ]; then
        arguments+=("--baseline=$INPUT_BASELINE")
    elif [ -n "$INPUT_BASELINE" ]; then
        echo "::warning::The baseline does not exist, so every finding is new. Commit check.json of the artifact $name."
    fi
    read_description
    read -r -d '' -a words < <(sed -zE 's/(--budget|--config|--settings)\s+/\1=/g' <<<"$INPUT_OPTIONS") || true
    for word in "${words[@]}"; do
        if [[ $word == --config=* && -f ${word#*=} && $event == pull_request* && -n ${INPUT_FROM:-} ]]; then
            note_config_edit "${word#*=}"
        fi
        if [[ $word == --budget=?* ]]; then budget=${word#*=}; else options+=("$word"); fi
        [[ $word != --settings=* ]] || settings=${word#*=}
    done
    [[ $event != pull_request* || -z ${INPUT_FROM:-} ]] || note_settings_edit "$settings"
    [ -z "${INPUT_SCENARIOS:-}" ] || add_scenarios
    add_cache
    for word in "${!accepted[@]}"; do arguments+=("--accept=$word"); done
    mkdir "$name"
    echo "directory=$name" >>"$GITHUB_OUTPUT"
    # This makes the answer give the line for the description instead of the option --accept.
    [[ $event != pull_request* ]] || export REPLISIM_ACTION=true
    GITHUB_STEP_SUMMARY='' "$program/bin/replisim" check "${arguments[@]}" --out "$name" --junit "$name/junit.xml" --markdown \
        ${budget:+"--budget=$budget"} "${options[@]}" </dev/null 2>&1 >"$result" | tee "$errors" >&2 || code=$?
    [ -s "$result" ] || describe_error >"$result"
    [[ -z $open_configs || $code -eq 2 ]] || fail_on_configs
    [ ${#notes[@]} -eq 0 ] || printf '\n%s\n' "${notes[*]}" >>"$result"
    # A pull request from a fork gets no comment.
    cat "$result" >>"$summary"
    echo "exit-code=$code" >>"$GITHUB_OUTPUT"
    return "$code"
}

# Prints why there is no result. Indentation keeps the log from being read as Markdown.
describe_error()
{
    printf '### replisim check: ERROR\n\nThe manifests were not checked.\n\n'
    tail -n 16 "$errors" | tr -d '\r' | cut -b 1-1000 | sed 's/^/    /'
}

# post [only-edit]: replaces the comment that has this check's marker and the token's author with standard input, or
# else adds one. Anybody can post the marker.
post()
{
    local marker="<!-- $name -->" issues=repos/$GITHUB_REPOSITORY/issues body=$RUNNER_TEMP/$name.comment ids
    local run=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID
    printf '%s\n' "$marker" "$(cat)" '' "\`$name\` of commit $PULL_COMMIT: [log and artifact]($run)" >"$body"
    export GH_HOST=${GITHUB_SERVER_URL#*://} MARKER=$marker AUTHOR
    AUTHOR=$(gh api graphql -f 'query={ viewer { login } }' --jq .data.viewer.login) || return
    # The two APIs may differ in whether an app's name ends in [bot].
    ids=$(gh api --paginate "$issues/$PULL_NUMBER/comments?per_page=100" --jq '.[]
        | select(.user.login == env.AUTHOR or .user.login == env.AUTHOR + "[bot]")
        | select(.body // "" | startswith(env.MARKER)) | .id') || return
    if [ -n "$ids" ]; then
        gh api --silent --method PATCH "$issues/comments/${ids%%$'\n'*}" --field "body=@$body"
    elif [ $# -eq 0 ]; then
        gh api --silent --method POST "$issues/$PULL_NUMBER/comments" --field "body=@$body"
    fi
}

# The token of a pull request from a fork cannot write, which must not change the verdict.
comment()
{
    [ -s "$result" ] || describe_error >"$result"
    post <"$result" || echo "::warning::The comment could not be written. It needs gh, and a token with pull-requests: write," \
        "which forks do not get. The summary of the job has the result."
}

if [[ $1 =~ ^(prepare|unpack|build)$ && $(uname -m) != x86_64 ]]; then
    rm -f "$result"
    echo "replisim runs only on x86-64, but this runner is $(uname -m). Use one such as ubuntu-latest." >"$errors"
    echo "::error::$(<"$errors")"
    exit 2
fi
case $1 in
prepare | unpack | build | check | comment) "$1" ;;
set-aside) [ ! -d "$cache" ] || mv -T "$cache" "$cache.push" ;;
*) exit 2 ;;
esac
