-- A kill ends the check of a damaged file before it has read a byte. The next process trusts the note of verified files,
-- as documented, and finds the damage once it is ready.
return {
  name = "kill-during-a-check",
  about = "A check that a kill ends does not count as having seen the damage.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-2")
    local path = c:flush{ bytes = 100 }[1]
    c:settle("1m")
    reader:kill{ host = false }
    c:flush{ bytes = "1MiB" } -- This download keeps the reader unready.
    c.net:link(reader, "all", { bandwidth = "200kbit/s" })
    reader:start()
    c:sleep("12s")
    reader:kill{ host = false }
    reader:disk{ slow = "20ms" }
    reader:start()
    c:check(c:wait_event("pull-begin", { node = reader }), "the reader does not check its files")
    reader:corrupt(path)
    c:sleep("1ms")
    reader:kill{ host = false }
    reader:disk{}
    c.net:heal()
    reader:start()
    c:settle("2m")
  end,
}
