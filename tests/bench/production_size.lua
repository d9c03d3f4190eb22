-- Five pods with a data set of production size are replaced in turn, each with an empty volume, while files keep coming.
return {
  name = "production-size",
  about = "Five pods refill 200 GiB each; measured by production.py.",
  params = { files = 10000, bytes = "20MiB", flushes = true, idle = "0s" },
  limit = "72h",
  closing = "short",
  storage = { capacity = "20TiB" },
  cluster = function(params)
    return { writers = 3, readers = 2, files = { count = params.files, bytes = params.bytes } }
  end,

  run = function(c)
    if c.params.flushes then
      c:every("5s", function() c:flush{ bytes = "8MiB" } end)
    end
    for _, node in ipairs(c:nodes{}) do
      local successor = node:replace{ identity = "stable", volume = "lost" }
      c:wait(function() return successor:ready() end, "12h", "the new pod has caught up")
    end
    if c.params.idle ~= "0s" then c:sleep(c.params.idle) end
    c:settle("1h")
  end,
}
