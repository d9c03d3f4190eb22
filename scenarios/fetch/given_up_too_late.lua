-- A real disk finishes a write or rename that it has begun, even if the node has cancelled it. Here the reader's disk
-- always does. Pulls are cancelled at each stage, from the first disk check until after the rename, and for every
-- possible reason. The effect of the late operation must be accounted for, or undone.
local DELAY_S, STEPS = 0.2, 6

local function entry_of(c, path)
  for _, file in ipairs(c:manifest()) do
    if file.path == path then return file end
  end
end

-- Calls give_up(path) at each moment of a pull; afterwards the reader must have what the manifest has.
local function at_each_moment(c, what, give_up)
  local reader = c:node("reader-1")
  for step = 1, STEPS do
    local path = c:flush{ bytes = "1KiB" }[1]
    c:sleep((step - 0.5) * DELAY_S)
    give_up(path)
    c:sleep("10s")
    local entry = entry_of(c, path)
    c:check(reader:sha256(path) == (entry and entry.sha256), what .. " at step " .. step .. ": the disk differs from the manifest")
  end
end

return {
  name = "fetch-given-up-too-late",
  about = "A write or rename takes effect after its pull was cancelled. The disk still ends up matching the manifest.",
  cluster = { writers = 1, readers = 1, consensus = "ideal", config = { replication_fetch_timeout_ms = 2000 } },
  closing = "short",
  expect = { lost = STEPS }, -- the deletions of the files that are registered again

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    reader:disk{ uninterruptible = DELAY_S }

    local large = c:flush{ bytes = "3MiB" }[1]
    c:wait(function() return reader:has(large) end, "1m", "the reader has the large file")
    c:check(reader:stats().resumed > 0, "no attempt timed out, so the run proves nothing")

    at_each_moment(c, "deleted", function(path) c:delete(path) end)
    at_each_moment(c, "written anew", function(path) writer:flush{ path = path, bytes = "2KiB" } end)
    at_each_moment(c, "deleted and registered again", function(path)
      local entry = entry_of(c, path)
      c:delete(path)
      writer:propose{ type = "RegisterFile", path = path, sha256 = entry.sha256, size_bytes = entry.size_bytes }
    end)
    at_each_moment(c, "stopped", function()
      reader:restart{ down = "1s" }
      c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
    end)
  end,
}
