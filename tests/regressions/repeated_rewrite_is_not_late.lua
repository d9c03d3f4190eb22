-- A file is rewritten so often that the reader usually lacks its newest version. Each version reaches the reader within
-- 10 s, so the time since an earlier rewrite must not count as a time with deleted rows.
return {
  name = "repeated-rewrite-is-not-late",
  cluster = { writers = 1, readers = 1, release = "arc-27.01" }, -- Arc reads an outdated copy until it is replaced.
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  expect = { at_most = { wrong_rows = "0s" } },

  run = function(c)
    local path = c:flush{ bytes = "500KiB" }[1]
    c:settle()
    for _ = 1, 6 do
      assert(c:node("writer-1"):rewrite(path, { bytes = "500KiB" }))
      c:sleep("7s")
    end
  end,
}
