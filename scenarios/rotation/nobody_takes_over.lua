-- The disks of both readers are full when the writer's pod is evicted from its scratch volume. It cannot hand over its
-- latest files, however long it waits: it reports that, and exits within its grace period. The files are lost, and
-- their entries stay in the manifest.
return {
  name = "rotation-nobody-takes-over",
  about = "A writer stops and loses its volume while all readers' disks are full. It exits within its grace period, and its last files are lost.",
  phase = 4,
  params = { files = 5, bytes = "64KiB", grace = "20s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  expect = function(params) return { lost = params.files } end,

  run = function(c)
    local writer = c:node("writer-1")
    for _, reader in ipairs(c:readers()) do reader:disk{ full = true } end
    local paths = writer:flush{ files = c.params.files, bytes = c.params.bytes }
    local began = c:now()
    writer:stop{ grace = c.params.grace }
    c:metric("stop, s", c:now() - began)
    c:check(c:now() - began < 20, "the writer was killed at the end of its grace period")
    writer:replace{ identity = "stable", volume = "lost" }
    c:sleep("1m")
    for _, node in ipairs(c:nodes{}) do
      for _, path in ipairs(paths) do c:check(not node:has(path), node.id .. " has " .. path) end
    end
  end,
}
