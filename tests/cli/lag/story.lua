-- Each scenario shows one outcome of a file copy; tests/cli/test_lag.sh checks the counts.
local stories = {}

-- A reader is cut off while files are rewritten or deleted.
function stories.rewritten(c)
  c.net:isolate(c:node("reader-2"))
  local paths = c:node("writer-1"):flush{ files = 2, bytes = "4KiB" }
  for _ = 1, 3 do
    c:sleep("20s")
    for _, path in ipairs(paths) do c:node("writer-1"):rewrite(path) end
  end
  c:sleep("1s")
  c.net:heal()
  c:settle("5m")
end

function stories.deleted(c)
  c.net:isolate(c:node("reader-2"))
  local paths = c:node("writer-1"):flush{ files = 2, bytes = "4KiB" }
  c:sleep("20s")
  for _, path in ipairs(paths) do c:delete(path) end
  c:sleep("1s")
  c.net:heal()
  c:settle("5m")
end

-- A reader is cut off until the final checks heal the network.
function stories.cut_off(c)
  c:flush{ files = 10, bytes = "4KiB" }
  c:settle("1m")
  c.net:isolate(c:node("reader-2"))
  c:flush{ files = 2, bytes = "4KiB" }
  c:sleep("60s")
end

-- All holders of two files lose their disks, and one reader never had these files.
function stories.lost(c)
  c:flush{ files = 10, bytes = "4KiB" }
  c:settle("1m")
  c.net:isolate(c:node("reader-2"))
  c:flush{ files = 2, bytes = "4KiB" }
  c:sleep("5s")
  for _, id in ipairs{ "writer-1", "reader-1" } do
    c:node(id):replace{ identity = "stable", volume = "lost", grace = 0 }
    c:sleep("5s")
  end
end

-- The only file is lost with its writer.
function stories.none(c)
  for _, reader in ipairs(c:readers()) do reader:disk{ full = true } end
  c:node("writer-1"):flush{ files = 1, bytes = "1MiB" }
  c:sleep("10s")
  c:node("writer-1"):replace{ identity = "stable", volume = "lost", grace = 0 }
  c:sleep("10s")
end

-- A reader joins an hour after the files were written.
function stories.late(c)
  c:flush{ files = 5, bytes = "4KiB" }
  c:sleep("1h")
  local fresh = c:add{ role = "reader" }
  c:wait(function() return fresh:ready() end, "2m", "never ready")
end

return {
  name = "lag",
  about = "Copies of files that end in every way.",
  params = { story = "late" },
  closing = "short",
  limit = "2h",
  cluster = { writers = 1, readers = 2, consensus = "ideal" },
  run = function(c) stories[c.params.story](c) end,
}
