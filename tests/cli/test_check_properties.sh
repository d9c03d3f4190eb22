#!/bin/sh
# Seeded properties of `check --from` that need no simulation.
# usage: test_check_properties.sh PROGRAM SOURCES
set -eu
. "$2/tests/cli/lib.sh"
python3 "$sources/tests/cli/gate_properties.py" "$program"
