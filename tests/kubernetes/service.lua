-- A reader returns on an empty volume and copies its files slowly. With `late` the files are flushed after its start.
-- With `terminating` they are flushed during the preStop hook of its old pod.
return {
  name = "kubernetes-service",
  about = "A node answers queries while its pod is in the Service and its queries are not gated.",
  params = { path = "/ready", gate = false, delay = 1, late = false, terminating = false },
  cluster = {
    writers = 1, readers = 1, consensus = "ideal",
    files = function(params) return { count = params.late and 0 or 10, bytes = "200KiB" } end,
    config = function(params) return { query_gate_on_catchup = params.gate } end,
  },
  network = { bandwidth = "100KiB/s" },
  closing = "short",
  run = function(c)
    local set = c:statefulset{
      name = "web", role = "reader", start_delay = 2, terminationGracePeriodSeconds = 90, preStop = c.params.terminating and 60 or 0,
      readinessProbe = { path = c.params.path, initialDelaySeconds = c.params.delay, periodSeconds = 1 },
    }
    set:pod(0):delete_pod()
    c:sleep(10)
    if c.params.late then c:flush{ files = 10, bytes = "200KiB" } end
    c:sleep(40)
  end,
}
