-- A writer is stopped while it can reach nobody, with files that are stored and not yet registered. It keeps trying
-- until its deadline, and then exits within its grace period. Its files are not lost: they are on its disk, and its
-- next process registers them.
return {
  name = "consensus-stopped-while-cut-off",
  about = "A writer without a majority stops in time, keeps its files, and registers them after its next "
    .. "start.",
  phase = 3,
  params = { files = 5 },
  cluster = { writers = 2, readers = 1 },
  breaks = { phase3 = "registers-all", phase2 = "registers-all" },

  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    local before = #c:manifest()
    c.net:isolate(writer)
    local paths = writer:flush{ files = c.params.files, bytes = "10KiB" }
    c:sleep("2s")
    local began = c:now()
    writer:stop{ grace = "30s" }
    c:check(c:now() - began < 30, ("the stop took %.1f s"):format(c:now() - began))
    c.net:heal()
    c:sleep("10s")
    c:check(#c:manifest() == before, "files were registered without a majority")
    writer:start()
    c:settle("3m")
    c:check(#writer:files() == before + #paths, "the unregistered files are gone from the disk")
    c:check(#c:manifest() == before + #paths, "files left unregistered by the shutdown are not in the manifest")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), path .. " did not arrive") end
  end,
}
