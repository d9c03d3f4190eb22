# Compares runs with the verdicts in the headers of their scenarios. An input line has scenario, release, seed, and the
# row of `replisim matrix --release`, with tabs between them.
#
# A verdict is a line such as "--   arc   violates converges; may lose files: why". Clauses precede the colon:
#   passes, cannot be played   every run ends this way
#   violates A, B              every run violates these
#   may violate A, B           some seeds do; where nothing else is violated, the others pass
#   loses files, may lose files
# A release without a verdict has that of its predecessor. The variable `releases` lists all of them in order.
# A run that violates the named properties may violate others, except the scenario's own checks and waits. If those fail
# unexpectedly, the scenario may not have run as its header describes.

BEGIN { FS = "\t" }

function complain(text) {
    print "FAILED: " text
    wrong++
}

function take_clause(clause,    names, count, i, how) {
    if (clause == "passes" || clause == "cannot be played") {
        ending = clause == "passes" ? "pass" : "error"
    } else if (clause == "loses files" || clause == "may lose files") {
        said["lost"] = clause == "loses files" ? "always" : "sometimes"
    } else if (match(clause, /^(violates|may violate) /)) {
        how = clause ~ /^may/ ? "sometimes" : "always"
        count = split(substr(clause, RLENGTH + 1), names, ", ")
        for (i = 1; i <= count; i++) said[names[i]] = how
    } else {
        complain(story ": the verdict of " release " has the unknown clause \"" clause "\"")
    }
}

function read_verdict(    line, words, lines, names, clauses, count, i) {
    split("", said)
    ending = verdict = ""
    while ((getline line <story) > 0 && line ~ /^--/) {
        split(line, words, " ")
        if (line ~ /^--   [^ ]/) lines[words[2]] = line
    }
    close(story)
    count = split(releases, names, " ")
    for (i = 1; i <= count && names[i - 1] != release; i++) {
        if (names[i] in lines || names[i] == "current") verdict = lines[names[i]]
    }
    sub(/^--  *[^ ]*  */, "", verdict)
    sub(/:.*/, "", verdict)
    if (verdict == "") complain(story " has no verdict of " release)
    count = split(verdict, clauses, "; ")
    for (i = 1; i <= count; i++) take_clause(clauses[i])
}

# Fills `seen` with the properties that the row names, and with "lost". Returns how the run ended.
function read_row(row,    end, items, count, i, name) {
    split("", seen)
    end = row
    sub(/ .*/, "", end)
    sub(/^[^ ]* */, "", row)
    count = end == "pass" || end == "fail" ? split(row, items, ", ") : 0
    for (i = 1; i <= count; i++) {
        name = items[i] ~ / lost$/ ? "lost" : items[i]
        sub(/ x[0-9]*$/, "", name)
        if (name == "nothing") continue
        seen[name] = 1
        if (!times[name]++) order[++name_count] = name
    }
    return end
}

function is_as_said(end,    name, is_named) {
    for (name in said) {
        if (said[name] == "always" && !(name in seen)) return 0
    }
    for (name in seen) {
        if (name ~ /^(lost|liveness|scenario-check)$/ && !(name in said)) return 0
        if (name != "lost" && (name in said)) is_named = 1
    }
    return end == (ending != "" ? ending : is_named ? "fail" : "pass")
}

function sum_up(    text, i) {
    if (story == "") return
    text = sprintf("%s %s: %d of %d pass", story, release, passed, runs)
    for (i = 1; i <= name_count; i++) text = text ", " order[i] " " times[order[i]]
    print text
    split("", times)
    passed = runs = name_count = 0
}

$1 != story || $2 != release {
    sum_up()
    story = $1
    release = $2
    read_verdict()
}

{
    end = read_row($4)
    runs++
    passed += end == "pass"
    if (!is_as_said(end)) {
        unlike++
        complain("the header says \"" verdict "\", the run: " $4 "\n  reproduce: replisim run " story " --set release=" \
            release " --seed " $3)
    }
}

END {
    sum_up()
    print NR " runs, " unlike + 0 " unlike their headers"
    exit wrong > 0 || NR == 0
}
