#!/bin/bash
# The steps of action.yml. Inputs arrive in variables, and are never read as shell code.
# usage: steps.sh prepare|unpack|build|check|comment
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
summary=${GITHUB_STEP_SUMMARY:-/dev/null}
event=${GITHUB_EVENT_NAME:-pull_request}

# shellcheck source=.github/actions/check/scenarios.sh
. "$root/.github/actions/check/scenarios.sh"

# read_paths ARRAY PREFIX LINES: appends each line as a path that cannot be mistaken for an option.
read_paths()
{
    local -n paths=$1
    local line
    while IFS= read -r line; do
        [ -z "$line" ] || paths+=("$2${line/#-/./-}")
    done <<<"$3"
}

# The checkout of an action has no .git, and a branch or a tag can move, so the contents of the sources name the cache.
# The comment loses its old verdict at once, because a job that is cancelled or runs out of time cannot replace it.
prepare()
{
    rm -f "$result" "$errors" "$baseline"
    local hash
    hash=$(cd "$root" && find "${sources[@]}" -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
    printf 'program=%s\nkey=replisim-%s-%s\n' "$program" "$(uname -m)" "${hash%% *}" >>"$GITHUB_OUTPUT"
    if [ -n "${INPUT_SCENARIOS:-}" ]; then
        printf 'baseline=%s\nbaseline-key=replisim-sweep-%s\n' "$baseline" "$(digest_baseline "$hash")" >>"$GITHUB_OUTPUT"
    fi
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
    if grep -qx ID=debian /etc/os-release; then
        sh "$root/.github/actions/check/build.sh" "$work/build" "$work/program"
    else
        (cd "$root" && sh -ec '. sim/setup.sh && setup_packages debootstrap debian-archive-keyring')
        "${as_root[@]}" debootstrap --variant=minbase --keyring=/usr/share/keyrings/debian-archive-keyring.gpg trixie "$work"
        "${as_root[@]}" mkdir "$work/sources"
        tar -C "$root" -c "${sources[@]}" | "${as_root[@]}" tar -C "$work/sources" -x
        "${as_root[@]}" chroot "$work" env TMPDIR=/tmp sh /sources/.github/actions/check/build.sh /build /program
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

# Adds the names that the pull request's description accepts to `accepted`, and the numbers of invalid lines to `ignored`.
# Anybody who can edit the description writes this text, so only visible lines that consist of names count.
read_description()
{
    local accepting='^replisim-accept: *[A-Za-z0-9/._, -]+$' before='' number=0 line names
    local similar='re?pl[a-z]*m([-_]ac+e?p|[: ]+ac+e?p+t?( *:| +[a-z0-9._-]+/))'
    while IFS= read -r line; do
        line=${line%$'\r'} number=$((number + 1))
        if [[ $line =~ $accepting ]] && ! hides_next_line "$before"; then
            IFS=', ' read -r -a names <<<"${line#*:}"
            accepted+=("${names[@]}")
        elif [[ ${line,,} =~ $similar ]]; then
            ignored+=("$number")
        fi
        before+=$line$'\n'
    done <<<"${PULL_BODY:-}"
}

# Both sides of `from` read the pull request's files of --config, so an edit of one is not judged. Adds a paragraph
# about each such file to `config_notes`, and its name to `open_configs` unless it is accepted. The first parent of a
# pull request's checkout is its base branch.
find_edited_configs()
{
    local word previous='' file real item others each
    for word in "${options[@]}"; do
        [ "$previous" != --config ] || word=--config=$word
        previous=$word file=${word#--config=}
        [[ $word == --config=* && -f $file ]] || continue
        real=$(realpath -- "$file") item=config/${file#./} others=()
        item=${item//[^A-Za-z0-9\/._-]/_}
        if ! git -C "${real%/*}" ls-files --error-unmatch -- "$real" &>/dev/null; then
            config_notes+=("**Warning:** \`$item\` is not in git, so its edits are neither found nor judged.")
        elif ! git -C "${real%/*}" rev-parse --verify --quiet 'HEAD^1' &>/dev/null; then
            config_notes+=("**Warning:** without \`fetch-depth: 2\`, edits of \`$item\` are neither found nor judged.")
        elif ! is_unedited "$file" || ! is_unedited "$real"; then
            for each in "${accepted[@]}"; do [ "$each" = "$item" ] || others+=("$each"); done
            if [ ${#others[@]} -lt ${#accepted[@]} ]; then
                config_notes+=("Accepted, but not judged: \`$item\`.")
            else
                config_notes+=("Not judged: \`$item\`. The pull request edits this file of \`--config\`, and both sides \
read the new one. Review it, and add the line below to the description.")
                open_configs+=("$item")
            fi
            accepted=("${others[@]}")
        fi
    done
}

is_unedited()
{
    git -C "$(dirname -- "$1")" diff --quiet 'HEAD^1' -- "${1##*/}" &>/dev/null
}

# Adds `config_notes` to the comment in a file, and fails the check if one of those files is not accepted.
add_config_notes()
{
    local answer
    answer=$(<"$1")
    if [ ${#open_configs[@]} -gt 0 ] && [ "$code" -ne 2 ]; then
        code=1
        echo "::error::An edit of a file of --config is not judged: ${open_configs[*]}"
        printf '%s\n\n' '### replisim check: FAIL' "${config_notes[@]}" \
            $'```\n'"replisim-accept: ${open_configs[*]}"$'\n```' \
            "Apart from that, ${answer#'### '}" >"$1"
    else
        printf '%s\n\n' "$answer" "${config_notes[@]}" >"$1"
    fi
}

check()
{
    local arguments=() options=() accepted=() ignored=() config_notes=() open_configs=() line code=0
    local operations=$RUNNER_TEMP/$name.check.md
    # A directory of the repository would be uploaded with the results.
    if [ -e "$name" ] || [ -L "$name" ]; then
        echo "$name already exists; give the action another name" | tee "$errors" >&2
        describe >>"$summary"
        exit 2
    fi
    read_paths arguments '' "$INPUT_MANIFESTS"
    read_paths arguments --from= "${INPUT_FROM:-}"
    if [ -e "$INPUT_BASELINE" ]; then
        arguments+=("--baseline=$INPUT_BASELINE")
    elif [ -n "$INPUT_BASELINE" ]; then
        echo "::warning::The baseline does not exist, so every finding is new. Commit check.json of the artifact $name."
    fi
    read_description
    read -r -d '' -a options <<<"$INPUT_OPTIONS" || true
    if [ -n "${INPUT_BUDGET:-}" ] && [[ " ${options[*]}" != *" --budget"* ]]; then
        options+=("--budget=$INPUT_BUDGET")
    fi
    mkdir "$name"
    echo "directory=$name" >>"$GITHUB_OUTPUT"
    echo "The step ended early." >"$errors"
    # This makes the answer give the line for the description instead of the option --accept.
    [[ $event != pull_request* ]] || export REPLISIM_ACTION=true
    [[ $event != pull_request* || -z ${INPUT_FROM:-} ]] || find_edited_configs
    [ -z "${INPUT_SCENARIOS:-}" ] || judge_scenarios
    GITHUB_STEP_SUMMARY='' "$program/bin/replisim" check "${arguments[@]}" "${accepted[@]/#/--accept=}" --out "$name" \
        --junit "$name/junit.xml" --markdown "${options[@]}" </dev/null 2>&1 >"$operations" | tee "$errors" >&2 || code=$?
    [ -s "$operations" ] || describe >"$operations"
    [ ${#config_notes[@]} -eq 0 ] || add_config_notes "$operations"
    if [ -n "${INPUT_SCENARIOS:-}" ]; then
        add_scenarios "$operations" >"$result"
    else
        cp "$operations" "$result"
    fi
    if [ ${#ignored[@]} -gt 0 ]; then
        line="Line ${ignored[0]} of the description accepts nothing. Write \`replisim-accept: ID\` on a line of its own,"
        line+=" without markup or remarks, and outside comments and folded sections."
        echo "::warning::$line"
        printf '\n**Warning:** %s\n' "$line" >>"$result"
    fi
    # A pull request from a fork gets no comment.
    cat "$result" >>"$summary"
    echo "exit-code=$code" >>"$GITHUB_OUTPUT"
    return "$code"
}

# Prints the end of a log. Indentation keeps it from being read as Markdown.
quote_log()
{
    tail -n 20 "$1" | tr -d '\r' | cut -b 1-1000 | sed 's/^/    /'
}

# Prints the result, or else why there is none.
describe()
{
    if [ -s "$result" ]; then
        cat "$result"
    elif [ -e "$errors" ]; then
        printf '### replisim check: ERROR\n\nThe manifests were not checked.\n\n'
        quote_log "$errors"
    else
        printf '### replisim check: ERROR\n\nThe manifests were not checked, because replisim could not be installed.\n'
    fi
}

link_to_run()
{
    # shellcheck disable=SC2016 # Markdown
    printf '\n`%s` of commit %s: [log and artifact](%s)\n' "$name" "$PULL_COMMIT" \
        "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
}

# post [only-edit]: replaces the comment that has this check's marker and the token's author with standard input, or
# else adds one. Anybody can post the marker.
post()
{
    local marker="<!-- $name -->" issues=repos/$GITHUB_REPOSITORY/issues body=$RUNNER_TEMP/$name.comment ids
    { echo "$marker" && cat && link_to_run; } >"$body"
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
    describe | post || echo "::warning::The comment could not be written. It needs gh, and a token with pull-requests: write," \
        "which forks do not get. The summary of the job has the result."
}

case $1 in
prepare) prepare ;;
unpack) unpack ;;
build) build ;;
check) check ;;
comment) comment ;;
*) exit 2 ;;
esac
