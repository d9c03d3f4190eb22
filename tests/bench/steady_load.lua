return {
  name = "steady-load",
  about = "Eight pods take ten writes a second, and are all replaced halfway through.",
  params = { seconds = 360 },
  cluster = { writers = 3, readers = 5 },
  limit = "48h",
  run = function(c)
    local sets = {}
    for _, role in ipairs { "writer", "reader" } do
      sets[role] = c:statefulset{ name = "arc-" .. role, role = role,
        volumeClaimTemplates = { storage = "1000Gi" }, readinessProbe = { periodSeconds = 5 } }
    end
    c:clients{ rate = "10/s", bytes = "64KiB", rows = 1000, writes = sets.writer,
      queries = sets.reader }
    c:sleep(c.params.seconds / 2)
    sets.reader:rollout{}
    sets.writer:rollout{}
    c:sleep(math.max(1, c.params.seconds - c:now()))
  end,
}
