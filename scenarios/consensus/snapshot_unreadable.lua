-- A node starts from a snapshot that has a flipped bit, is truncated, or was never finished. The log before the
-- snapshot is gone, so the node cannot know the manifest. It must exit rather than run with a partial or empty
-- manifest, which would make its files look like orphans. Once the snapshot is intact again, it starts normally.
local snapshot = require "_snapshot"

return {
  name = "consensus-snapshot-unreadable",
  about = "A node's stored snapshot is damaged. The node exits at startup without changing its files.",
  phase = 3,
  params = { rounds = 4 },
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    snapshot.fill(c)
    local node = c:node("writer-2")
    node:stop()
    local files = #node:files()
    for _ = 1, c.params.rounds do
      for _, kind in ipairs(snapshot.unreadable) do
        c:check(node:corrupt_snapshot{ kind = kind }, "the node has no snapshot")
        node:start()
        c:sleep("1s")
        c:check(not node:up(), "the node keeps running on a snapshot with damage of kind " .. kind)
        c:check(#node:files() == files, "its files have changed")
      end
    end
    node:corrupt_snapshot(false)
    node:start()
    c:flush{ files = 2 }
    c:settle("1m")
  end,
}
