# Used by check.sh. Compares the headers of the patches, which are the last arguments, with the files before them.

function judge_head() {
    if (patch != "" && !(defect && (by || difficulty) && by == told && is_known)) {
        print patch ": its head is not defect, invariant (docs/reference/properties.md, or a section of wire.md), difficulty or found by"
    }
    if (patch != "" && difficulty != scored[id]) {
        print patch ": score.tsv has another difficulty, or no row: sh tests/mutants/run.sh --record " id
    }
    delete scored[id]
}

FILENAME == "docs/reference/properties.md" {
    if (/^### /) { properties[$2] = 1 }
    next
}
FILENAME ~ /properties.txt$/ {
    if (!/^#/ && NF > 1) { explained[$1] = 1 }
    next
}
FILENAME == "docs/reference/measurements.md" { manual = manual " " $0; next }
FILENAME ~ /^sim\/tools\/peer/ {
    # No node can fail an item of --client. cli.fuzz_client has the mistakes for those.
    if (!/only = "is_client"/ && match($0, /[{] "[a-z-]+", "[0-9]/)) {
        needed[(FILENAME ~ /catalogue/ ? "listen " : "conform ") substr($0, RSTART + 3, RLENGTH - 8)] = 1
    }
    next
}
# A scenario that declares what an Arc release breaks needs no patch: that release acts as its planted defect.
FILENAME ~ /^scenarios/ {
    item = "scenario " substr(FILENAME, 11, length(FILENAME) - 14)
    if (FNR == 1) { needed[item] = 1 }
    if (!/^ *--/ && /(breaks|violates) = /) { named[item] = 1 }
    next
}
# A patch may name a regression scenario, by its path from scenarios/. These scenarios need no patch.
FILENAME ~ /^tests\/regressions/ {
    item = "scenario ../" substr(FILENAME, 1, length(FILENAME) - 4)
    needed[item] = named[item] = 1
    next
}
FILENAME ~ /score.tsv$/ {
    if (FNR > 1 && $2 != "-") {
        scored[$1] = $2
        planted++
        found += ($3 != "unit" && $3 != "survived")
    }
    next
}

FNR == 1 {
    judge_head()
    patch = FILENAME
    id = substr(patch, 15, length(patch) - 20)
    defect = told = by = is_known = is_code = 0
    difficulty = ""
}
/^--- / { is_code = 1 }
is_code { next }
/^defect: ./ { defect = 1 }
/^invariant: / { is_known = $2 in properties || /: wire\.md [1-9][.0-9]*$/ }
/^difficulty: [1-4]$/ { difficulty = $2 }
/^found by: / { told++ }
/^found by: only [a-z-]+$/ {
    by++
    found_alone[$4] = 1
}
/^found by: unit [a-z_.]+$/ { by++ }
/^found by: fuzz (server|puller)( [a-z0-9.-]+)?$/ { by++ }
/^found by: (conform|listen|scenario|sanitized|sweep|live) ./ {
    by++
    for (at = 4; at <= NF; at++) {
        item = ($3 ~ /^(sanitized|sweep|live)$/ ? "scenario" : $3) " " $at
        if (!(item in needed)) { print patch ": there is no " item }
        named[item] = 1
    }
}

END {
    judge_head()
    for (item in needed) {
        if (!(item in named)) { print "no patch is found by " item ": plant the defect that it describes" }
    }
    for (id in scored) { print "score.tsv has a row for " id ", which is no patch" }
    for (name in properties) {
        if (!(name in explained || name in found_alone)) {
            print "no patch is found by only " name ": plant one, or give a reason in tests/mutants/properties.txt"
        }
    }
    for (name in explained) {
        if (!(name in properties) || name in found_alone) { print "tests/mutants/properties.txt need not list " name }
    }
    score = sprintf("find %d of %d scored bugs", found, planted)
    if (!index(manual, score)) { print "docs/reference/measurements.md lacks the score: " score }
}
