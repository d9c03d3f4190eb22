-- `arc` pages through a list of the manifest's keys, not through the manifest itself. It has to find where the last
-- page ended: an off-by-one error would visit a file twice or skip one.
return {
  name = "catchup-older-walk-of-many-pages",
  about = "Catch-up in `arc` visits each file of a manifest of several pages exactly once.",
  params = { files = 2100 },
  cluster = function(p)
    return { writers = 1, readers = 0, release = "arc", files = { count = p.files, bytes = 100 } }
  end,
  closing = "short",
  expect = { accept = { "arc" } },

  run = function(c)
    local writer = c:node("writer-1")
    c:truncate_log()
    writer:restart{ down = "1s" }
    c:sleep("20s")
    local count = writer:status().entries_walked
    c:check(count == c.params.files, count .. " entries were walked")
  end,
}
