# Recomputes replication lag from an event trace (run --trace FILE.jsonl) alone. Prints the first seven columns of
# lag.csv for each copy, and "refill NODE ARRIVED OTHERS MAX" for files that a node lost and had to fetch again. A node
# holds a file from its `published` event until a `gone-...` event.

function text(key)
{
    if (!match($0, "\"" key "\":\"[^\"]*\"")) return ""
    return substr($0, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
}

function number(key)
{
    if (!match($0, "\"" key "\":[0-9]+")) return 0
    return substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) + 0
}

# A run may have several clusters. A node needs only its own cluster's files: for "green/reader-1", those that begin
# with "green/:".
function cluster_of(node)
{
    return match(node, ".*/") ? substr(node, 1, RLENGTH) : ""
}

function in_cluster(node, path)
{
    return cluster_of(node) ":" path
}

function say(copy, node, path, lag, end)
{
    path = substr(path, index(path, ":") + 1)
    if (kind[copy] != "refill") {
        printf "%s,%s,%.9f,%s,%.9f,%s,%s\n", node, path, (commit[copy] - story) / 1e9, lag,
            (from[copy] - story) / 1e9, kind[copy], end
    } else if (lag == "") {
        others[node] += 1
        if (end == "missing") slowest[node] = "null"
    } else {
        refills[node] += 1
        if (slowest[node] != "null" && lag + 0 >= slowest[node] + 0) slowest[node] = lag
    }
    delete open[copy]
}

function owe(node, path, why, copy)
{
    copy = node SUBSEP path
    if (!story || copy in open || node in retired || index(path, in_cluster(node, "")) != 1) return
    open[copy] = 1
    kind[copy] = why
    commit[copy] = committed[path]
    from[copy] = now
}

function arrive(node, path, copy)
{
    copy = node SUBSEP path
    if (copy in open)
        say(copy, node, path, sprintf("%.9f", (now - from[copy]) / 1e9), closing && now > closing ? "after_story" : "arrived")
}

# Returns whether the node's version of the file is newer than the committed one.
function is_newer(node, path)
{
    return held[node, path] != "" && made[path, held[node, path]] > made[path, current[path]]
}

# Records every committed file that the running node is missing.
function look(node, why, path)
{
    for (path in current) if (held[node, path] != current[path] && !is_newer(node, path)) owe(node, path, why)
    lossy[node] = 0
}

function lose(node, path)
{
    if (held[node, path] == "") return
    held[node, path] = ""
    lost[node] = now
    if (!up[node]) lossy[node] = 1
    else if (path in current) owe(node, path, "refill")
}

# Ends the node's process. Files that were lost with it count as missing from the next start.
function end_life(node, copy, name)
{
    up[node] = 0
    ended[node] = now
    if (lost[node] != now) return
    lossy[node] = 1
    for (copy in open) {
        split(copy, name, SUBSEP)
        if (name[1] == node && kind[copy] == "refill" && from[copy] == now) delete open[copy]
    }
}

# Swaps the disks of two nodes.
function swap(node, other, path, kept)
{
    for (path in known) {
        kept = held[node, path]
        held[node, path] = held[other, path]
        held[other, path] = kept
    }
    lossy[node] = lossy[other] = 1
}

# Retires a node: it never starts again, and needs no file that was committed after it stopped.
function retire(node, copy, name)
{
    retired[node] = 1
    for (copy in open) {
        split(copy, name, SUBSEP)
        if (name[1] == node && from[copy] < ended[node]) say(copy, node, name[2], "", "retired")
        else if (name[1] == node) delete open[copy]
    }
}

# Counts each command only at the first node that applies it, since a restart applies the log again.
function is_news(node, index_now, cluster)
{
    index_now = number("value")
    cluster = cluster_of(node)
    if (index_now < last[cluster] || (index_now == last[cluster] && source[cluster] != node " " life[node])) return 0
    last[cluster] = index_now
    source[cluster] = node " " life[node]
    return 1
}

function lapse(path, why, node)
{
    for (node in born) if ((node SUBSEP path) in open) say(node SUBSEP path, node, path, "", why)
}

!/"mark":|"note":"life-|"name":"(published|registered|deleted)"/ { next } # skips most lines
{ now = number("time_ns"); node = text("node"); path = in_cluster(node, text("path")) }

/"mark":"phase"/ { if (text("text") == "story") story = now; else closing = now }
/"mark":"rest"/ { exit } # the rest of the trace is the restart checks
/"note":"life-begins"/ {
    node = text("text")
    is_first = !(node in born)
    born[node] = up[node] = 1
    life[node] += 1
    if (is_first) look(node, "fill"); else if (lossy[node]) look(node, "refill")
}
/"note":"life-(killed|stopped)"/ { end_life(text("text")) }
/"mark":"gone-/ { lose(node, in_cluster(node, text("text"))) }
/"mark":"replaced"/ { retire(node) }
/"mark":"volume-taken"/ { swap(node, text("text")) }

# A node that publishes its own newer version (value 1) has not lost the file.
/"name":"published"/ && !/"error"/ {
    was_held = path in current && held[node, path] == current[path]
    known[path] = 1
    held[node, path] = text("sha256")
    if (!((path, held[node, path]) in made)) made[path, held[node, path]] = ++version_count
    if (path in current && held[node, path] == current[path]) arrive(node, path)
    else if (was_held && number("value") != 1) owe(node, path, "refill")
}
/"name":"registered"/ && is_news(node) && !(path in current && current[path] == text("sha256")) {
    maker = cluster_of(node) text("peer")
    lapse(path, "superseded")
    current[path] = text("sha256")
    committed[path] = now
    for (other in born) {
        if (other != maker) owe(other, path, "lag")
        if (held[other, path] == current[path]) arrive(other, path)
    }
}
/"name":"deleted"/ && is_news(node) { lapse(path, "deleted"); delete current[path] }

END {
    for (copy in open) {
        split(copy, name, SUBSEP)
        # A node that is down when the scenario ends is not restarted.
        if (up[name[1]] || ended[name[1]] > closing) say(copy, name[1], name[2], "", "missing")
        else if (from[copy] < ended[name[1]]) say(copy, name[1], name[2], "", "retired")
    }
    for (node in born) {
        if (refills[node] + others[node])
            printf "refill %s %d %d %s\n", node, refills[node], others[node], slowest[node] == "" ? "null" : slowest[node]
    }
}
