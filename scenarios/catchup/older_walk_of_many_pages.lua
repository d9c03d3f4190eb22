-- `arc` does not page through the manifest itself, but through a list of its keys. There it has to find the place where
-- the last page ended: a step too few looks at a file twice, a step too many passes one over.
return {
  name = "catchup-older-walk-of-many-pages",
  about = "The walk of `arc` looks at each file of a manifest of several pages once.",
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
