-- Starting readers may have no memory to note that they wait for a file, whose pull then outlasts a rescan.
return {
  name = "no-memory-to-await-a-pull",
  about = "A rescan does not make a node ready while a file of its catch-up is still being pulled.",
  cluster = { writers = 1, readers = 10 },
  closing = "short",
  run = function(c)
    local path = c:flush{ bytes = "4MiB" }[1]
    c:settle()
    for _, reader in ipairs(c:readers()) do
      reader:kill()
      reader:remove(path)
      c.net:link("writer-1", reader, { bandwidth = "32KiB/s" })
      reader:start()
      c:sleep("1ms")
      reader:memory{ fail = 0.2, for_ = "2s" }
    end
    c:sleep("100s")
  end,
}
