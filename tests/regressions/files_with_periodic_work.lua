-- A cluster that begins with files may be scrubbing them at the moment when set-up ends. That is not an error.
return {
  name = "files-with-periodic-work",
  about = "Set-up with `cluster.files` succeeds although a scrub is always running.",
  cluster = { writers = 1, readers = 1, files = { count = 150, bytes = 100 }, config = { scrub_interval = 1 } },
  storage = { latency = "1ms..10ms" },
  closing = "short",

  run = function(c)
    for _, node in ipairs(c:nodes()) do c:check(#node:files() == 150, node.id .. " has all files") end
  end,
}
