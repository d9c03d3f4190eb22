-- Three writers on scratch volumes ingest files. At night two of them are removed, one after the other, and in the
-- morning they return with empty volumes. A removed pod loses its volume, so its latest files have to be on another
-- node before it exits. The second pod also holds the files that the first one handed over.
return {
  name = "rotation-scratch-scale-in",
  about = "Two of three writers on scratch volumes are removed right after a flush, and return later. No file is lost.",
  phase = 4,
  params = { files = 12, bytes = "256KiB" },
  cluster = { writers = 3, readers = 0, voters = 1 },
  closing = "short",
  breaks = { arc = "converges", phase3 = "scenario-check", phase2 = "scenario-check" },

  run = function(c)
    local kept, paths = c:node("writer-1"), {}
    for _, id in ipairs{ "writer-3", "writer-2" } do
      local writer = c:node(id)
      for _, path in ipairs(writer:flush{ files = c.params.files, bytes = c.params.bytes }) do paths[#paths + 1] = path end
      writer:replace{ identity = "stable", volume = "lost", start_delay = "10m" }
      c:wait(function() return not writer:up() end, "30s", id .. " has stopped")
    end
    c:sleep("1m")
    for _, path in ipairs(paths) do c:check(kept:has(path), path .. " was lost with its writer") end
    c:wait(function() return c:node("writer-3"):ready() and c:node("writer-2"):ready() end, "20m", "both writers are ready again")
  end,
}
