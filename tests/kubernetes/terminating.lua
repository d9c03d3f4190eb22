-- The only writer and the only reader are deleted 30 s before the end. With `shared`, queries also go to the compactor.
return {
  name = "kubernetes-terminating",
  about = "A Service without a ready pod uses those that are terminating but still ready.",
  params = { shared = false, grace = 90, hook = 60 },
  cluster = { writers = 1, readers = 1, compactors = 1, consensus = "ideal" },
  closing = "short",
  run = function(c)
    local sets = {}
    for _, role in ipairs { "writer", "reader", "compactor" } do
      sets[role] = c:statefulset{ name = role, role = role, preStop = c.params.hook, start_delay = 60,
        terminationGracePeriodSeconds = 90, volumeClaimTemplates = {} }
    end
    c:clients{ rate = "1/s", on_sigterm = "leave", writes = sets.writer,
      queries = c.params.shared and { sets.reader, sets.compactor } or sets.reader }
    c:sleep(10)
    sets.reader:pod(0):delete_pod{ grace = c.params.grace }
    sets.writer:pod(0):delete_pod{ grace = c.params.grace }
    c:sleep(30)
  end,
}
