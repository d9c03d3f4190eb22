#!/bin/sh
# Tests the findings of `replisim fuzz --peer` that take seconds. The runs are concurrent, since they mostly wait.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/cli/lib.sh
. "$here/lib.sh"
# shellcheck source=tests/cli/faulty_server.sh
. "$here/faulty_server.sh"

rows='none -
one-thread blocked
global-lock blocked
timeout-per-read time-limit
timeout-per-part time-limit
short-timeout valid-refused/pieces
body-timeout wrong-body
forgets-nonces replay/later'
runs=
while read -r mistake _; do
    serve "$mistake"
    "$program" fuzz --peer "$address" --file db/a --out found --time 15 >"$mistake.txt" 2>&1 &
    runs="$runs $!"
done <<END
$rows
END
for run in $runs; do wait "$run" || true; done
while read -r mistake id; do
    cp "$mistake.txt" out.txt
    mistakes=$mistake
    if [ "$id" = - ]; then shows '^PASS'; else shows "^  id +server/$id "; fi
done <<END
$rows
END
finish
