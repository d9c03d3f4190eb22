# shellcheck shell=sh
# Manifests and scenarios for the tests of --manifests, which have sourced lib.sh.
# shellcheck disable=SC2154 # $sources comes from lib.sh

# Three writers of Arc 26.09.4 with claims of 30Gi and a buffer age of 5 s, and two readers behind a Service.
cp "$sources/tests/data/check/arc-reader-empty-dir.yaml" arc.yaml

# with_variable NAME VALUE: copies standard input, and adds this variable to the writers.
with_variable()
{
    sed "s/.*ARC_WAL_ENABLED.*/&\n            - {name: $1, value: \"$2\"}/"
}

# reader_set: prints the readers' StatefulSet as a further document.
reader_set()
{
    echo ---
    tac arc.yaml | sed '/^---/,$d' | tac
}

# scenario KEYS BODY: writes s.lua.
scenario()
{
    printf 'return { name = "s", closing = "short",\n%s\nrun = function(c)\n%s\nend }\n' "$1" "$2" >s.lua
}

# says TEXT...: the summary of the last run has each text, whatever its line breaks.
says()
{
    tr -s ' \n' ' ' <out.txt >said.txt
    has said.txt "$@"
}
