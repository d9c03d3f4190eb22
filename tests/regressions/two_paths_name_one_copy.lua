-- Arc stores `a..b` and `a_b` under one name. A writer that flushes one of two equal files thus holds the other as well.
-- The simulator must count that copy when both writers remove theirs.
return {
  name = "two-paths-name-one-copy",
  about = "The count of copies includes one that was stored under another path.",
  cluster = { writers = 2, readers = 0, release = "arc" },
  expect = { accept = { "arc" }, lost = 1 },
  closing = "short",
  run = function(c)
    local first, second = c:node("writer-1"), c:node("writer-2")
    first:flush{ path = "db/a_b", bytes = 0 }
    c:sleep("5s")
    second:flush{ path = "db/a..b", bytes = 0 }
    c:sleep("5s")
    c:delete("db/a_b")
    c:sleep("5s")
    c:check(not first:has("db/a_b") and not second:has("db/a_b"), "a writer keeps the deleted file")
  end,
}
