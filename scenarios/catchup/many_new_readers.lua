-- Several readers are added at once. If all of them asked the writer, they would share its link, and new files would
-- have to share it too. The new readers also ask each other, mostly in vain, since nobody knows who has a file.
return {
  name = "catchup-many-new-readers",
  about = "New readers fill from all nodes that have the files, not from the writer alone.",
  params = { readers = 3, new = 4, files = 80, mib = 4 },
  cluster = function(p)
    return { writers = 1, readers = p.readers, files = { count = p.files, bytes = p.mib << 20 } }
  end,
  network = { bandwidth = "10MiB/s" },
  closing = "short",
  limit = "1h",

  run = function(c)
    local p, fresh = c.params, {}
    for row = 1, p.new do fresh[row] = c:add{ role = "reader" } end
    for _, node in ipairs(fresh) do
      c:wait(function() return node:ready() end, "50m", "a new reader is ready")
    end
    local ideal_s = p.files * p.mib / 10 * math.max(p.new / (p.readers + 1), 1)
    c:metric("refill, s", c:now())
    c:check(c:now() < 1.5 * ideal_s,
      ("the refill took %.0f s; the holders' links allow %.0f s"):format(c:now(), ideal_s))
  end,
}
