-- The headless Service lists only ready pods. Two voters restart while the third appends a log
-- entry. They cannot win an election with their shorter logs, and the third cannot reach them.
return {
  name = "limit-unlisted-voters",
  about = "Without publishNotReadyAddresses, voters that restart together never elect a leader.",
  cluster = { writers = 1, readers = 2, leader = "writer-1", advertise = "name" },
  closing = "short",
  run = function(c)
    c:statefulset{ name = "arc", role = "reader", podManagementPolicy = "Parallel",
      volumeClaimTemplates = { storage = "1Gi" }, readinessProbe = { path = "/readyz" } }
    for _, reader in ipairs(c:readers()) do reader:delete_pod{ grace = 0 } end
    c:node("writer-1"):flush()
    c:sleep("20m")
  end,
}
