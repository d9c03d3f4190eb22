# Compares the outcome in the verbose summary of one run with its other lines. Exits with 1 if a guarantee is said to
# have held, without a caveat, beside the harm that it denies, or if the outcome omits harm that the details show.

function complain(text) {
    print "The summary contradicts itself: " text
    is_wrong = 1
}

# Records the current line as harm to a guarantee. The outcome must contain `quote`.
function harm(name, quote) {
    harms[name] = $0
    if (quote != "" && !index(outcome, quote)) complain("\"" outcome "\" lacks \"" quote "\"")
}

function duration() {
    match($0, / for (at least )?[0-9.]+ [a-z]+/)
    return substr($0, RSTART + 4, RLENGTH - 4)
}

/^(PASS|FAIL) / { verdict = $0 }
/^  (writes|visible|outages) / { outcome = outcome $0 }
/^  [^ ]/ { is_guarantee = $1 == "guarantees" }
is_guarantee {
    has_guarantees = 1
    split(substr($0, 16), parts, ": ")
    count = parts[1] == "held" ? split(parts[2], names, ", ") : 0
    for (i = 1; i <= count; i++) plain[names[i]] = 1
}

/^  lost +[0-9]+ / { harm("kept", ""); has_loss = 1 }
/^  unflushed / { harm("kept", "") }
/^  incomplete / { harm("readable", "incomplete answers" duration()) }
/^  stale / { harm("readable", "") }
/^  writes .* [1-9][0-9]* refused/ { harm("available", "") }
/^  no reader / { harm("available", "no reader" duration()) }
/^  no writer / && (/had not ended/ || duration() !~ / (ms|us|1 s)$/) { harm("available", "no writer" duration()) }

END {
    if (verdict && !has_guarantees) complain("it does not name the guarantees")
    if (verdict && has_loss + 0 != (outcome ~ /[1-9][0-9]* lost/)) complain("the lost files differ from:" outcome)
    if (verdict ~ /^PASS/ && outcome ~ /[1-9][0-9]* never visible/ && verdict !~ /never became visible/) {
        complain(verdict " omits:" outcome)
    }
    for (name in harms) {
        if (name in plain) complain(name " held, beside:" harms[name])
    }
    exit is_wrong
}
