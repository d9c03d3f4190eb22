-- A stopping node exits when its peers confirm that they have its files. An on-path attacker forges that confirmation,
-- so the only copies would be lost with the pod's scratch volume. A forged answer must not count: the node keeps
-- asking until a real one arrives.
return {
  name = "security-forged-farewell",
  about = "An attacker forges the confirmation that peers have a stopping writer's files. The writer waits for the real one, so no file is lost.",
  phase = 4,
  params = { files = 6, bytes = "256KiB" },
  cluster = { writers = 1, readers = 2 },
  network = { bandwidth = "20Mbit/s" },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    local attacker = c:attacker{ on_path = { writer, "all" } }
    attacker:tamper{ type = "HeartbeatAck", fields = { applied_index = 1000000 }, for_ = "1s" }
    local paths = writer:flush{ files = c.params.files, bytes = c.params.bytes }
    writer:replace{ identity = "stable", volume = "lost", start_delay = "2m" }
    c:sleep("1m")
    for _, path in ipairs(paths) do c:check(c:node("reader-1"):has(path), path .. " was lost with its writer") end
  end,
}
