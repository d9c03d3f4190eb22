-- The readers run short of memory while they fetch a staged output, and then remove its partial file.
return {
  name = "staged-fetch-without-memory",
  about = "A node that is short of memory does not remove a file with an empty name.",
  cluster = { writers = 1, readers = 8, release = "arc-27.01" },
  closing = "short",
  expect = { accept = { "arc-27.01" } },
  run = function(c)
    c:flush{ files = 3, bytes = 100 }
    c:settle("1m")
    for _, reader in ipairs(c:readers()) do reader:restart{} end -- Earlier pulls have allocated the name.
    c:sleep("20s")
    for _, reader in ipairs(c:readers()) do reader:disk{ slow = "1s" } end
    c:go(function() c:compact{ inputs = 3, timeout = "20s" } end)
    c:sleep("500ms")
    for _, reader in ipairs(c:readers()) do reader:memory{ fail = 0.5, for_ = "3s" } end
    c:sleep("20s")
  end,
}
