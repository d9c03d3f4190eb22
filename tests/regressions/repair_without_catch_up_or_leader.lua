-- A node without catch-up has reached a leader's commit index long before it first needs to replace a copy.
return {
  name = "repair-without-catch-up-or-leader",
  about = "A node without catch-up that once had a leader repairs a damaged file without one.",
  cluster = { writers = 2, readers = 2, config = { replication_catchup_enabled = false } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    local path = c:node("writer-1"):flush{ bytes = 100 }[1]
    c:settle()
    c:node("writer-2"):pause("1m")
    c:node("reader-2"):pause("1m")
    c:sleep("15s")
    c:check(not c:leader(), "two of four voters have a leader")
    reader:corrupt(path)
    reader:scrub()
    c:wait(function() return reader:holds_all() end, "40s", "the file is repaired")
  end,
}
