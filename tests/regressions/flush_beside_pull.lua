-- A client repeats its request at a second writer, which is still storing the file when it learns of the first one's.
-- Its pull must not open the staging object of the flush, nor fetch the file once the flush has stored it.
return {
  name = "flush-beside-pull",
  about = "A flush and a pull of the same bytes do not disturb each other.",
  cluster = { writers = 2, readers = 1 },
  storage = { write = "10MiB/s" },
  closing = "short",
  run = function(c)
    for id = 1, 8 do
      local request = { path = "db/cpu/2026/01/01/00/" .. id .. ".parquet", request_id = id, bytes = "1MiB" }
      c:go(function() c:node("writer-1"):flush(request) end)
      c:sleep(id * 0.012)
      c:node("writer-2"):flush(request)
      c:settle()
    end
    c:check(#c:manifest() == 8, "a request did not take effect")
  end,
}
