-- The survivor's disk fails right after it has taken the snapshot of the forced cluster. The former majority returns,
-- and would go on as a second cluster if the survivor needed another write before it could speak.
return {
  name = "regression-forced-survivor-cannot-write",
  about = "A survivor that has stored the forced snapshot stops the former majority without a further write.",
  cluster = { writers = 3, readers = 0 },
  storage = { sync = "200ms" },
  closing = "short",
  run = function(c)
    local survivor, lost = c:node("writer-3"), { c:node("writer-1"), c:node("writer-2") }
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    for _, node in ipairs(c:nodes()) do node:kill{ host = false } end
    survivor:start{ force_new_cluster = true }
    c:sleep("100ms")
    survivor:disk{ write_error = 1 }
    c:sleep("1s")
    for _, node in ipairs(lost) do node:start() end
    c:sleep("5s")
    lost[1]:flush{ bytes = 1000 }
    c:sleep("15s")
  end,
}
