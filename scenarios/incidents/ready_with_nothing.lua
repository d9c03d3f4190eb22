-- Redis operator (spotahome) #205. One replica with 15 GB; somebody asked for a second one and changed a memory
-- limit in the same edit. The new pod passed its probe before its transfer had begun, the rollout went on
-- and ended the old pod, the new one was promoted as it was, empty, and the old one came back and
-- replicated the emptiness.
--
-- Here, a hundred times smaller on a link a hundred times slower: one writer holds 150 MiB, a reader is added, and as
-- soon as it reports ready the writer is replaced and loses its volume. The reader may be ready only when it has its
-- copy, which takes two minutes. The log is kept outside the nodes ("ideal"), as in the incident: if one of two voters
-- lost its disk, the majority could be lost too, which is a different scenario.
return {
  name = "incident-ready-with-nothing",
  about = "The only replica is replaced as soon as a new one is ready. No file is lost, because the new "
    .. "replica is ready only when it has all of them.",
  params = { files = 15, bytes = "10MiB", bandwidth = "10Mbit/s" },
  cluster = { writers = 1, readers = 0, consensus = { kind = "ideal", delay = "5ms..50ms" } },
  closing = "short",
  breaks = { phase3 = "query-complete", phase2 = "query-complete" },

  run = function(c)
    local writer = c:node("writer-1")
    local paths = writer:flush{ files = c.params.files, bytes = c.params.bytes }
    c:settle("5m")
    local began = c:now()
    local fresh = c:add{ role = "reader" }
    c.net:link("all", "all", { bandwidth = c.params.bandwidth })
    c:wait(function() return fresh:ready() end, "20m", "the new reader is ready")
    c:metric("ready after, s", c:now() - began)
    writer:replace{ identity = "stable", volume = "lost", grace = "30s" }
    c:settle("15m")
    for _, path in ipairs(paths) do
      c:check(fresh:has(path), path .. " was lost when the writer was replaced")
    end
  end,
}
