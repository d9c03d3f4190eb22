# Compares the guarantees in the summary of one run with the summary's other lines. Exits with 1 if a guarantee is said
# to have held, without a caveat, beside the harm that it denies, or if a caveat gives another number.

function complain(text) {
    print "The summary contradicts itself: " text
    is_wrong = 1
}

# Records the current line as harm. A caveat of that guarantee must contain `quote`.
function harm(name, quote) {
    harms[name] = $0
    if (name in caveats && !index(caveats[name], quote)) complain("\"" caveats[name] "\" lacks \"" quote "\"")
}

function duration() {
    match($0, / for [0-9.]+ [a-z]+/)
    return substr($0, RSTART, RLENGTH)
}

/^(PASS|FAIL) / { has_verdict = 1 }
/^  [^ ]/ { is_guarantee = $1 == "guarantees" }
is_guarantee {
    has_guarantees = 1
    line = substr($0, 16)
    split(line, parts, /[:;] /)
    count = split(parts[2], names, ", ")
    for (i = 1; i <= count; i++) {
        if (parts[1] == "held") plain[names[i]] = 1
        else if (parts[1] !~ /^broken|^not judged/) caveats[names[i]] = line
    }
}

/^  lost +[0-9]+ file/ { harm("kept", "; " $2 " file") }
/^  lost +[0-9]+ acknowledged/ { harm("kept", "loss excused") }
/^  unflushed / { harm("kept", "not judged") }
/^  incomplete / { harm("readable", duration()) }
/^  stale / { harm("readable", "; ") }
/^  refused / { harm("available", "; ") }
/^  no reader / { harm("available", duration()) }
/^  no writer / && (/had not ended/ || duration() !~ / (ms|us|1 s)$/) { harm("available", duration()) }

END {
    if (has_verdict && !has_guarantees) complain("it does not name the guarantees")
    for (name in harms) {
        if (name in plain) complain(name " held, beside:" harms[name])
    }
    exit is_wrong
}
