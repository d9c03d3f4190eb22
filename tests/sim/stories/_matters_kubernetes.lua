-- Test cases (rows) for matters.lua on controllers, pods and Nodes. tests/kubernetes tests their detailed behaviour.
local function readers(c) return c:statefulset{ name = "set", role = "reader", start_delay = 1 } end

local function state(c) return c:node("reader-1"):pod().state end

local function add_kubernetes_rows(row)
  row("c:statefulset", "set-0", nil, function(c, with)
    if with then readers(c) end
    return (c:node("reader-1"):pod() or {}).name
  end)
  row("c:deployment", 4, 3, function(c, with)
    if with then c:deployment{ name = "web", role = "reader", replicas = 3 } end
    return #c:nodes()
  end)
  row("c:controller", "other", "set", function(c, with)
    readers(c)
    c:statefulset{ name = "other" }
    return c:controller(with and "other" or "set").name
  end)
  row("c:controllers", 1, 2, function(c, with)
    readers(c)
    c:statefulset{ name = "other" }
    return #c:controllers{ role = with and "reader" or nil }
  end)
  row("c:machine", "machine-2", "machine-1", function(c, with)
    return c:machine(readers(c):pod(with and 1 or 0)).name
  end)
  row("n:pod", "set-1", "set-0", function(c, with) return readers(c):pod(with and 1 or 0):pod().name end)
  row("set:pod", "reader-2", "reader-1", function(c, with) return readers(c):pod(with and 1 or 0).id end)

  -- Adds a row that calls `act` on the readers' StatefulSet, and observes the result with `look`.
  local function of_set(name, yes, no, act, look)
    row(name, yes, no, function(c, with)
      local set = readers(c)
      if with then act(set, c:machine("reader-1"), c:node("reader-1")) end
      return look(c, set)
    end)
  end
  local function updated(_, set) return set:status().updatedReplicas end
  local function is_up(c) return c:node("reader-1"):up() end
  of_set("set:rollout", 0, 2, function(set) set:rollout{ wait = false } end, updated)
  of_set("set:patch", 0, 2, function(set) set:patch{ preStop = 1 } end, updated)
  of_set("set:status", 3, 2, function(set) set:scale(3) end, updated)
  of_set("set:scale", 4, 3, function(set) set:scale(3) end, function(c) return #c:nodes() end)
  of_set("set:pods", 1, 2, function(set) set:scale(1) end, function(_, set) return #set:pods() end)
  of_set("set:events", true, false, function(set) set:rollout() end, function(_, set) return #set:events() > 0 end)
  of_set("n:delete_pod", "Terminating", "Running", function(_, _, n) n:delete_pod() end, state)
  of_set("n:evict", false, true, function(_, _, n) n:evict() end, is_up)
  of_set("m:power_off", false, true, function(_, m) m:power_off() end, is_up)
  of_set("m:destroy", "ContainerCreating", "Running", function(_, m) m:destroy() end, state)
  of_set("m:drain", "ContainerCreating", "Running", function(_, m) m:drain() end, state)
  of_set("m:disconnect", true, false, function(_, m) m:disconnect() end, function(c)
    local node = c:node("reader-1")
    node:delete_pod{ force = true }
    return node:up()
  end)
  local function moved(c)
    c:node("reader-1"):delete_pod{ grace = 0 }
    return c:machine("reader-1").name
  end
  of_set("m:cordon", "machine-3", "machine-1", function(_, m) m:cordon() end, moved)
  row("m:uncordon", "machine-1", "machine-3", function(c, with)
    local m = c:machine(readers(c):pod(0))
    m:cordon()
    if with then m:uncordon() end
    return moved(c)
  end)
  row("m:recover", true, false, function(c, with)
    local m = c:machine(readers(c):pod(0))
    m:power_off()
    if with then m:recover() end
    c:sleep(2)
    return is_up(c)
  end)
  row("set:undo", 2, 0, function(c, with)
    local set = readers(c)
    set:patch{ preStop = 1, updateStrategy = { type = "OnDelete" } }
    if with then set:undo() end
    return updated(c, set)
  end)
  row("set:wait", 2, 0, function(c, with)
    local set = readers(c)
    set:patch{ preStop = 1 }
    if with then set:wait() end
    return updated(c, set)
  end)
end

return add_kubernetes_rows
