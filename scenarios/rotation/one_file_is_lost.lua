-- The last copy of a file is lost before a rolling update begins. Each pod gets a new volume and needs all files before
-- the next pod is replaced: if the lost file counted, this and every later update would get stuck at the first pod.
-- Searching for the lost file must not slow down the other files either.
return {
  name = "rotation-one-file-is-lost",
  about = "A registered file is on no disk. A rolling update onto empty volumes still completes.",
  params = { files = 60, bytes = 10000 },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "query-complete", phase3 = "query-complete", phase2 = "query-complete" },
  limit = "1h",
  expect = { lost = 1 },

  run = function(c)
    local p = c.params
    local lost = c:flush{ files = p.files, bytes = p.bytes }[23]
    c:settle("1m")
    for _, node in ipairs(c:nodes{}) do node:remove(lost) end
    local began = c:now()
    c:rotate{ volume = "lost", ready_timeout = "3m" }
    c:metric("rollout, s", c:now() - began)
    for _, node in ipairs(c:nodes{}) do
      c:check(node:ready(), node.id .. " is not ready")
      c:check(node:status().catchup_failed == 1, node.id .. " does not report the missing file")
      c:check(node:stats().body_bytes <= 2 * p.files * p.bytes, node.id .. " fetched files more than once for a volume")
    end
  end,
}
