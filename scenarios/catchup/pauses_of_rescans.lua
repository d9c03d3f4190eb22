-- The only holder of a file cannot read it for a long time, and the reader is not notified when that ends. So the
-- reader rescans the whole manifest: first after a minute, then with a backoff of up to four minutes. Once it has all
-- files the rescans stop, and the backoff is reset for the next fault.
local PAUSES_S = { 60, 120, 240, 240 }

return {
  name = "catchup-pauses-of-rescans",
  about = "A node that lacks a file rescans after 60 s, with a backoff that doubles up to 4 minutes. The backoff is reset once it has all files.",
  cluster = { writers = 1, readers = 1, files = { count = 1100, bytes = 100 } },
  closing = "short",
  limit = "2h",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local function next_rescan()
      local began, count = c:now(), reader:stats().rescans
      repeat c:sleep("1s") until reader:stats().rescans > count or c:now() - began > 300
      return c:now() - began
    end

    for _ = 1, 2 do
      writer:disk{ read_error = 1 }
      local path = c:flush{ bytes = 100, measurement = "mem" }[1]
      for _, due in ipairs(PAUSES_S) do
        local pause = next_rescan()
        c:check(math.abs(pause - due) < 5, ("a rescan came after %.0f s, not %d s"):format(pause, due))
      end
      c:sleep("10s")
      writer:disk{}
      c:wait(function() return reader:has(path) end, "4m", "a rescan has fetched the file")
      next_rescan() -- this rescan finds nothing missing
      c:check(next_rescan() > 300, "rescans continue although nothing is missing")
    end
  end,
}
