-- Heartbeats carry no MAC before phase 4. Anybody who can reach the port can report a node as leaving: its peers stop
-- asking it for files, and a joining reader finds no peer that has them.
return {
  name = "reference-forged-heartbeat",
  about = "In `phase2` and `phase3`, heartbeats have no MAC, so anyone who can reach the port can mark a healthy node as dead.",
  params = { files = 3 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { phase3 = "auth-before-effect", phase2 = "auth-before-effect" },

  run = function(c)
    local reader = c:node("reader-1")
    local a = c:attacker{}
    c:flush{ files = c.params.files }
    c:settle("1m")
    local json = '{"node_id":"reader-2","state":"dead","is_leader":false,"timestamp":"2026-04-11T16:00:00Z"}'
    local frame = string.pack(">I4B", #json + 1, 4) .. json
    local reply = a:send(reader, frame)
    c:check(not reply, "an unsigned heartbeat was answered")
  end,
}
