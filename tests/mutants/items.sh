# Shared code of conform.sh, listen.sh and fuzz.sh, which source it with their arguments HONEST PLANTED [ITEM...]: the
# build that checks, the build that runs the node, and the items that must fail.
# shellcheck shell=sh disable=SC2034 # variables that go out
set -eu
here=$(cd "$(dirname "$0")" && pwd)
honest=$1
planted=$2
shift 2

in_order()
{
    printf '%s\n' "$@" | sort | tr '\n' ' '
}
wanted=$(in_order "$@")
# Wait for the time limits only if an item depends on them.
case "$*" in
'' | *deadline-*) quick= ;;
*) quick=--quick ;;
esac

set -- "$planted" "$here/../.."
# shellcheck source=tests/cli/lib.sh
. "$here/../cli/lib.sh"
# shellcheck source=tests/uv/nodes.sh
. "$here/../uv/nodes.sh"

# begin OPTION...: starts the node with the defect. All later commands use the unpatched program.
begin()
{
    start node "$@"
    program=$honest
}

# judge OPTION...: checks that exactly the wanted items of `replisim conform` fail.
judge()
{
    # shellcheck disable=SC2086 # an option or none
    run conform "$peers" --strict $quick "$@"
    # shellcheck disable=SC2046 # a list of words
    failed=$(in_order $(sed -n 's/^ *[0-9]*  failed  *\([a-z-]*\) .*/\1/p' out.txt))
    [ "$failed" = "$wanted" ] || fail "these items fail: $failed
$(cat out.txt err.txt)"
    finish
}
