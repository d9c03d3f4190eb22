-- A node that had no memory to remember that a file is intact counted it as missing until its next start.
return {
  name = "no-memory-for-a-verdict",
  about = "A node verifies a file again if it could not remember the verdict.",
  cluster = { readers = 4 },
  closing = "short",
  run = function(c)
    local rounds, fault_count = 50, 0
    for _ = 1, rounds do
      c:go(function() c:flush{ bytes = 100 } end)
      for _, reader in ipairs(c:readers()) do
        c:go(function()
          if c:wait_event("download-verified", { node = reader }) then
            reader:memory{ fail = 0.5, for_ = "1ms" }
            fault_count = fault_count + 1
          end
        end)
      end
      c:sleep("1s")
    end
    c:wait(function() return fault_count == rounds * #c:readers() end, "1m", "each download meets a memory fault")
  end,
}
