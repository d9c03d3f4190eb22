return {
  name = "adopted-config",
  about = "The configuration of a StatefulSet does not reach the nodes that it adopts.",
  closing = "short",
  run = function(c)
    c:statefulset{ name = "arc", role = "reader", config = { replication_pull_workers = 1 } }
  end,
}
