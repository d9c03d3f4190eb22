-- A writer looks at its disk before it registers a file that has waited, and after a crash before it takes up what the
-- last life left. The disk fails just then. Nobody else knows of these files: whoever takes the error for "it is gone"
-- forgets them for good, and whoever goes on with an empty answer registers an empty file.
return {
  name = "storage-stat-errors-before-registration",
  about = "Files that wait for their registration get it, although the writer's disk fails to look them up.",
  phase = 3,
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    local writer, paths = c:node("writer-2"), {}
    local function while_cut_off(trouble)
      c.net:isolate(writer)
      paths[#paths + 1] = writer:flush{ bytes = "4KiB" }[1]
      trouble()
      writer:disk{ stat_error = 1 }
      c:sleep("3s")
      c.net:heal()
      c:sleep("20s")
      writer:disk{}
      c:settle("3m")
    end
    local function crash()
      writer:kill{ host = false }
      writer:start()
    end

    while_cut_off(function() end)
    while_cut_off(crash)
    while_cut_off(function() -- a rewrite is told by a note, and a new file by its name
      writer:rewrite(paths[1])
      crash()
    end)
    c:check(#c:manifest() == #paths, #c:manifest() .. " of " .. #paths .. " files are in the manifest")
    c:check(writer:sha256(paths[1]) == c:node("reader-1"):sha256(paths[1]), "the rewrite did not arrive")
  end,
}
