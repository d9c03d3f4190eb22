#!/bin/sh
# Measures the rate and the CPU time of `replisim fuzz --peer` against a real node with a file of 600 kB.
# usage: fuzz_rate.sh FUZZER NODE   two builds of the program, which may be the same
# shellcheck source=tests/mutants/items.sh
. "$(dirname "$0")/items.sh"
begin --role writer
seq 100000 >numbers.parquet
until_true 20 grep -q '"text":"ready' node.log || fail "the node is not ready"
give "$control" numbers.parquet
mkdir node/files/stray
echo 'not registered' >node/files/stray/file
for seed in 1 2 3; do
    # The last line of `times` is the user and system time of the fuzzer.
    (
        "$program" fuzz --peer "$peers" --budget 5 --seed "$seed" --file "$file" --unregistered stray/file
        times
    ) || fail "seed $seed"
done
finish
