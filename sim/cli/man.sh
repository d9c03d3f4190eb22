#!/bin/sh
# Writes the manual page from the program's own help texts: sh sim/cli/man.sh PROGRAM >docs/replisim.1
set -eu

program=$1

# Text as it stands, between .nf and .fi.
verbatim()
{
    echo .nf
    sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/^\([.']\)/\\\\\&\1/"
    echo .fi
}

cat <<'HEAD'
.\" Made by sim/cli/man.sh from the help texts.
.TH REPLISIM 1 "" "replisim" "User Commands"
.SH NAME
replisim \- simulator and test harness for the peer file replication of Arc
.SH SYNOPSIS
.B replisim
.I COMMAND
.RI [ ARGUMENT ...]
.SH DESCRIPTION
HEAD
# Without the version, which the page does not follow.
"$program" --help | sed 1d | verbatim
"$program" --help | sed -n '/^commands:/,/^$/s/^  \([-a-z0-9]*\) .*/\1/p' | while read -r command; do
    printf '.SH "REPLISIM %s"\n' "$(printf '%s' "$command" | tr '[:lower:]' '[:upper:]')"
    "$program" "$command" --help | verbatim
done
cat <<'TAIL'
.SH ENVIRONMENT
.TP
.B NO_COLOR
Set to anything: no colours. Without a terminal there are none in any case.
.TP
.BR JOB_COMPLETION_INDEX ", " REPLISIM_SHARDS
When both are set, the shard that
.B replisim sweep
runs by default.
.SH FILES
.TP
.I PREFIX/share/replisim/scenarios
The bundled scenarios. Every command finds them from any folder, by name (pod\-rotation) or by the path that the manual
gives (scenarios/rotation/pod_rotation.lua, rotation/pod_rotation.lua, scenarios/rotation). A file with that path, or a
scenario in ./scenarios, takes precedence. Commands that are given no path use ./scenarios if there is such a folder, else these.
TAIL
