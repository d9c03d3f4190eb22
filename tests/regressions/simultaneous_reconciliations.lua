-- A reconciliation ends at once if the manifest is too large. Every request of that instant must still get its answer.
return {
  name = "simultaneous-reconciliations",
  about = "Simultaneous requests for a reconciliation are all answered.",
  cluster = { readers = 1, config = { ["reconciliation.enabled"] = true, ["reconciliation.max_manifest_size"] = 1 } },
  closing = "short",
  run = function(c)
    local answer_count = 0
    c:flush{ files = 3 }
    c:settle()
    c:node("writer-1"):pause("1s")
    for _ = 1, 8 do
      c:go(function()
        c:reconcile("writer-1")
        answer_count = answer_count + 1
      end)
    end
    c:wait(function() return answer_count == 8 end, "10s", "every request is answered")
  end,
}
