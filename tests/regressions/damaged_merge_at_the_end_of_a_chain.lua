-- A reader misses two successive merges, and finds its copy of the second output damaged before it has removed the
-- sources of the first. It cannot fetch another copy.
return {
  name = "damaged-merge-at-the-end-of-a-chain",
  about = "Queries read the sources of an earlier merge in place of a damaged merged file.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", config = { max_staleness = 1 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 4, bytes = 1000 }
    c:settle()
    c.net:isolate(reader)
    c:compact{ inputs = 4 }
    c:sleep("2s")
    local output = c:compact{ inputs = 1 }
    c:sleep("2s")
    c:truncate_log()
    c.net:heal()
    c:check(c:wait_event("download-published", { node = reader }), "the reader does not fetch the output")
    for _, peer in ipairs{ "writer-1", "reader-2" } do
      c:attacker{ on_path = { c:node(peer), reader } }:drop{ type = "FetchFile", from = reader }
    end
    reader:corrupt(output)
    reader:scrub()
    c:sleep("15s") -- stays-complete judges the rows that queries read
    c:check(reader:ready(), "the reader does not rely on its stand-ins")
  end,
}
