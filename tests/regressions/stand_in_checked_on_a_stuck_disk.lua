-- A reader's scrub of a file times out on a stuck disk, so the reader no longer relies on that copy. The file is merged
-- meanwhile, and the reader cannot fetch the output.
return {
  name = "stand-in-checked-on-a-stuck-disk",
  about = "A merged file counts as missing if the node could not verify a stand-in.",
  cluster = { writers = 1, readers = 2, leader = "writer-1",
    config = { replication_fetch_timeout_ms = 1000 } },
  closing = "short",
  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    for _, peer in ipairs{ "writer-1", "reader-2" } do
      c:attacker{ on_path = { c:node(peer), reader } }:drop{ type = "FetchFile", from = reader }
    end
    reader:disk{ stuck = "4s" }
    c:go(function() reader:scrub() end)
    c:sleep("100ms")
    c:compact{ inputs = 2 }
    c:sleep("5s")
    reader:disk{}
    reader:query()
  end,
}
