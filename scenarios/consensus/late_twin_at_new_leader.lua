-- A registration is committed, but its writer gets no answer; then the file is deleted. All voters restart: their logs
-- contain both commands, but their manifests start from an older snapshot. The writer resends its registration, which
-- reaches the new leader before a distant majority has confirmed that log. A leader that decided by its current
-- manifest would accept it, and the deleted file would be back.
return {
  name = "consensus-late-twin-at-new-leader",
  about = "A repeated registration of a deleted file reaches a new leader that has not applied its whole "
    .. "log yet. The file stays deleted.",
  params = { distance = "260ms" },
  cluster = { writers = 4, readers = 0, voters = 3 },
  closing = "short",

  run = function(c)
    local writer, voters = c:node("writer-4"), { "writer-1", "writer-2", "writer-3" }
    writer:flush{ bytes = "1KiB" }
    c:settle("1m")
    c:truncate_log()
    for _, node in ipairs(c:nodes{}) do c:snapshot(node) end
    writer:flush{ bytes = "1KiB" } -- opens the connection
    c:sleep("3s")

    c.net:partition(voters, writer, { oneway = true })
    local path = writer:flush{ bytes = "10KiB" }[1]
    c:delete(path)
    c:sleep("300ms")
    for _, id in ipairs(voters) do c:node(id):kill{ host = true } end
    c.net:heal()
    for i, id in ipairs(voters) do
      for j = i + 1, #voters do c.net:link(id, voters[j], { latency = c.params.distance }) end
    end
    c:sleep("6s") -- the writer abandons its first attempt, and waits for a leader
    for _, id in ipairs(voters) do c:node(id):start() end
    c:sleep("1m")
    for _, file in ipairs(c:manifest()) do c:check(file.path ~= path, "the deleted file is back") end
  end,
}
