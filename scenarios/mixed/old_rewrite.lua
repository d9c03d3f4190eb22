-- A rewrite by `arc` keeps the file's origin. A `current` leader lets no `current` node register a file under another
-- origin, but it has to accept this one: `arc` proposes it only once, and has the new bytes on its disk.
local within = require("_within")

return {
  name = "mixed-old-rewrite",
  about = "An `arc` writer rewrites a file and keeps another node as its origin. The `current` leader registers the rewrite.",
  params = {},
  cluster = { writers = 2, readers = 1, releases = { ["writer-2"] = "arc" } },
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local old = c:node("writer-2")
    local path = c:node("writer-1"):flush{ bytes = "10KiB" }[1]
    within(c, 10, "the older writer gets the file", function() return old:has(path) end)
    old:rewrite(path, { bytes = "20KiB" })
    local sha256 = old:sha256(path)
    within(c, 10, "the rewrite is registered", function() return c:manifest()[1].sha256 == sha256 end)
    c:settle("1m")
  end,
}
