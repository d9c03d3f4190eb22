# Converts the trace of a simulated run (run --trace FILE.jsonl) to what real nodes would have written: one file per
# node in DIR, with wall-clock times, and without events that only a simulator sees. The clock of one NODE may be ahead.
# usage: awk -v dir=DIR [-v ahead=NODE:SECONDS] -f real.awk FILE
function text(key)
{
    if (!match($0, "\"" key "\":\"[^\"]*\"")) return ""
    return substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
}
# The scenario starts at 2026-04-11T16:00:00Z, matching the timestamps of registrations. A double cannot hold this many
# nanoseconds, so the leading digits are printed separately.
function stamp(node, extra) { return sprintf("1775%015.0f", 923189000000000 + now + (node == off[1] ? off[2] * 1e9 : 0)) }
function mark(node, name, what)
{
    printf "{\"time_ns\":%s,\"mark\":\"%s\",\"number\":0,\"node\":\"%s\",\"text\":\"%s\"}\n", stamp(node), name, node, what >(dir "/" node ".jsonl")
    said[node] = now
}
BEGIN { split(ahead, off, ":") }
/"mark":"rest"/ { exit }
!/"name":"(registered|deleted|published|present|absent|removed|announced|pull-begin|pull-end|attempt|dial|ack|fetch-end|serve-begin|ready|started|stop-begin|stopped|restored|flush-queued)"|"note":"life-/ { next }
{ match($0, /[0-9]+/); now = substr($0, RSTART, RLENGTH) + 0; rest = substr($0, RSTART + RLENGTH) }
{ for (other in up) if (now - said[other] > 1e10) mark(other, "alive") }
/"note":"life-begins"/ { up[text("text")] = 1; mark(text("text"), "process", "reader") }
/"note":"life-(killed|stopped)"/ { delete up[text("text")] }
/"name":/ && text("node") != "" { node = text("node"); printf "{\"time_ns\":%s%s\n", stamp(node), rest >(dir "/" node ".jsonl"); said[node] = now }
