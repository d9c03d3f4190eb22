-- Each of two slow peers is no worse than the other, so a download could stay with them for hours.
return {
  name = "two-dripping-peers",
  about = "A new reader finds the one healthy holder beside two very slow ones.",
  cluster = { writers = 2, readers = 1, files = { count = 20 } },
  closing = "short",
  run = function(c)
    c:node("writer-1"):hostile{ kind = "slow-drip" }
    c:node("reader-1"):hostile{ kind = "slow-drip" }
    local reader = c:add{ role = "reader" }
    c:wait(function() return reader:ready() end, "5m", "the reader is ready")
  end,
}
