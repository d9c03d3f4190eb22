-- A compaction has so many inputs that it needs several commands, and its output is rewritten as soon as it appears. If
-- inputs were still listed then, the compactor would have to delete them although its output has been replaced, and
-- until it did, queries would count their rows twice. So the output appears in the manifest only with the last command,
-- which also removes all inputs.
return {
  name = "compaction-output-rewritten",
  about = "A compaction needs several commands, and its output is rewritten at once. The output appears in "
    .. "the manifest only when all inputs are gone.",
  params = { inputs = 800 },
  cluster = { writers = 1, readers = 1, compactors = 1 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local tenant = ("a-long-name-of-a-part-of-a-tenant/"):rep(20) .. "db" -- so that one command does not hold them all
    c:flush{ files = c.params.inputs, bytes = "1KiB", every = "5ms", database = tenant }
    c:settle("10m")
    c:go(function() c:compact{ inputs = c.params.inputs } end)
    local output
    c:wait(function()
      for _, file in ipairs(c:manifest()) do
        if file.origin_node_id == "compactor-1" then output = file.path end
      end
      return output and writer:sha256(output) ~= nil
    end, "2m", "the output is registered")
    c:check(#c:manifest() == 1, (#c:manifest() - 1) .. " inputs remain after the merge")
    writer:rewrite(output, { bytes = "900KiB" })
    c:sleep("2m")
    c:check(#c:manifest() == 1, (#c:manifest() - 1) .. " inputs have reappeared after the merge")
  end,
}
