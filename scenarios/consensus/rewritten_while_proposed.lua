-- The registration of a flush is lost in transit, and the writer flushes the same path again, either while it waits for
-- the answer or during the backoff. If the first registration were retried, it would be committed last, and the
-- manifest would list content that no node has.
local AGAIN_AFTER = { "1s", "5.2s" } -- a try takes 5 s, and the pause after it 500 ms

return {
  name = "consensus-rewritten-while-proposed",
  about = "A registration is lost, and the writer flushes the same path again. The outdated registration is not retried.",
  cluster = { writers = 2, readers = 1 },
  closing = "short",

  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local line = c:attacker{ on_path = { writer, leader } }
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    for _, delay in ipairs(AGAIN_AFTER) do
      local proposals = 0
      line:drop{ type = "ForwardApply", match = function()
        proposals = proposals + 1
        return proposals == 1
      end }
      writer:flush{ path = path, bytes = "1KiB" }
      c:sleep(delay)
      writer:flush{ path = path, bytes = "1KiB" }
      local latest = writer:sha256(path)
      c:sleep("15s")
      line:stop()
      c:check(proposals == 2, proposals .. " proposals for two versions, the second after " .. delay)
      c:check(c:manifest()[1].sha256 == latest, "the manifest does not name the version written after " .. delay)
      c:settle("1m")
    end
  end,
}
