#!/bin/sh
# Does every patch beside this file apply, and say what it should, and is every item of `replisim conform` named by one,
# with and without --listen?
# usage: check.sh ROOT
# Prints what is wrong, a line each. Exit codes: 1 something is wrong; 77 git is missing.
set -eu
command -v git >/dev/null 2>&1 || exit 77
cd "$1"
found=$(
    for patch in tests/mutants/*.patch; do
        # Whether this is a checkout, or lies in one, makes no difference.
        GIT_DIR=/dev/null/none git apply --check "$patch" 2>/dev/null ||
            echo "$patch: does not apply to the sources any more: plant its defect anew"
    done
    awk '
        function judge() {
            if (patch != "" && !(defect && (by || is_rated) && by == told && is_known)) {
                print patch ": its head is not defect, invariant (docs/invariants.md, or a section of wire.md), difficulty or found by"
            }
        }
        FILENAME == "docs/invariants.md" { if (/^\| `/) { properties[$2] = 1 } next }
        FILENAME ~ /^sim\/conform/ {
            kind = FILENAME ~ /listen/ ? "listen" : "conform"
            if (match($0, /\.name = "[^"]+"/)) { items[kind " " substr($0, RSTART + 9, RLENGTH - 10)] = 1 }
            next
        }
        FNR == 1 { judge(); patch = FILENAME; defect = told = by = is_rated = is_known = is_code = 0 }
        /^--- / { is_code = 1 }
        is_code { next }
        /^defect: ./ { defect = 1 }
        /^invariant: / { is_known = ("`" $2 "`") in properties || /: wire\.md [1-9][.0-9]*$/ }
        /^difficulty: [1-4]$/ { is_rated = 1 }
        /^found by: / { told++ }
        /^found by: (scenario|sanitized) ./ { by++ }
        /^found by: (conform|listen) ./ {
            by++
            for (at = 4; at <= NF; at++) {
                item = $3 " " $at
                if (!(item in items)) { print patch ": there is no item " item " (`replisim conform --list`)" }
                named[item] = 1
            }
        }
        END {
            judge()
            for (item in items) {
                if (!(item in named)) { print "no patch is found by " item }
            }
        }
    ' docs/invariants.md sim/conform/catalogue.c sim/conform/listen_items.c tests/mutants/*.patch
)
[ -z "$found" ] || { echo "$found" && exit 1; }
