#!/bin/sh
# Checks that exactly these items of `replisim conform` fail against a node with a planted defect.
# usage: conform.sh HONEST PLANTED [ITEM...]   two builds of the program: the one that checks, and the one of the node
# shellcheck source=tests/mutants/items.sh
. "$(dirname "$0")/items.sh"
begin --role writer
give "$control" "$sources/tests/data/parquet/plain.parquet"
echo unlisted >node/files/unlisted.parquet
judge --unregistered unlisted.parquet --file "$file" --sha256 "$sha256" --size "$size"
