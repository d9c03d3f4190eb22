-- Finds configurations that cannot be simulated, or with which Arc would not start or not form a cluster. The rules
-- are those of Arc's cmd/arc/main.go, internal/config/config.go and internal/cluster/coordinator.go.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local image = require "sim.import.workload.image"
local list = require "sim.import.list"
local value = require "sim.import.value"

local EXITS = "Arc would not start"
local STAYS_ALONE = "Arc would not join a cluster"
local ANYWAY = " The simulation assumes that this is fixed."
local LEADER_LEASE_MS = 500
local MEMORY_UNITS = list.set "B KB MB GB TB %"
local SYSTEM_DIRECTORIES = list.set "etc usr bin sbin boot proc sys dev root"

-- Each row has a switch, the key that it requires, the meaning of that key, and the effect of its absence.
local REQUIREMENTS = {
  { "ARC_CLUSTER_ENABLED", "ARC_CLUSTER_SHARED_SECRET", "a shared secret", EXITS },
  { "ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_CERT_FILE", "a certificate", EXITS },
  { "ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_KEY_FILE", "a private key", EXITS },
  { "ARC_EDGE_SYNC_ENABLED", "ARC_EDGE_SYNC_HUB_ID", "a hub id", EXITS },
  { "ARC_EDGE_SYNC_ENABLED", "ARC_ENCRYPTION_KEY", "an encryption key", EXITS },
  { "ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_CERT_FILE", "a certificate", STAYS_ALONE },
  { "ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_KEY_FILE", "a private key", STAYS_ALONE },
}

local function milliseconds(setup, variable, default)
  local number = value.leading_integer(setup:text(variable) or "")
  return number > 0 and number or default
end

local function has_default_role(setup)
  return setup.role == "writer" and setup:text("ARC_CLUSTER_ROLE") ~= "writer"
end

---@class import.Rule
---@field section import.Section
---@field text string
---@field needs_cluster boolean? the rule does not apply to standalone pods
---@field any_program boolean? the rule does not apply only to Arc
---@field applies fun(setup: import.Setup): any

---@type import.Rule[]
local RULES = {
  { section = "severe",
    text = EXITS .. ", because database.memory_limit is not a size such as 4GB." .. ANYWAY,
    applies = function(setup) -- Arc does not accept a Kubernetes quantity such as 4Gi.
      local unit = (setup:text("ARC_DATABASE_MEMORY_LIMIT") or "1"):match("^[%d.]+ *(.*)$")
      return unit ~= "" and not MEMORY_UNITS[unit]
    end },
  { section = "severe",
    text = EXITS .. ", because storage.local_path is in a system directory." .. ANYWAY,
    applies = function(setup)
      return setup:files_path() == "" or SYSTEM_DIRECTORIES[setup:files_path():match("[^/]+")]
    end },
  { section = "severe", needs_cluster = true,
    text = EXITS .. ", because cluster.role is not writer, reader, compactor or standalone."
      .. ANYWAY,
    applies = function(setup)
      return has_default_role(setup) and setup.release == image.NEWEST_ARC
        and (setup:text("ARC_CLUSTER_ROLE") or "standalone") ~= "standalone"
    end },
  { section = "severe", needs_cluster = true,
    text = EXITS .. ", because raft_bootstrap is set for a role that does not vote." .. ANYWAY,
    applies = function(setup)
      return setup.release == image.NEWEST_ARC and setup.role and setup.role ~= "writer"
        and setup:is_on("ARC_CLUSTER_RAFT_BOOTSTRAP")
    end },
  { section = "severe", needs_cluster = true,
    text = STAYS_ALONE .. ", because raft_heartbeat_timeout is below 500 or above \z
      raft_election_timeout.",
    applies = function(setup)
      local heartbeat_ms = milliseconds(setup, "ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT", 500)
      return heartbeat_ms < LEADER_LEASE_MS
        or heartbeat_ms > milliseconds(setup, "ARC_CLUSTER_RAFT_ELECTION_TIMEOUT", 1000)
    end },
  { section = "severe", any_program = true,
    text = "clustering is off (ARC_CLUSTER_ENABLED), so each pod runs standalone and has only its \z
      own files. To count lost files, the pods are simulated as a cluster without replication.",
    applies = function(setup) return setup.is_standalone end },
  { section = "severe", any_program = true, needs_cluster = true,
    text = "replication is off (ARC_CLUSTER_REPLICATION_ENABLED), so the pods copy no files.",
    applies = function(setup) return setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED") end },
  { section = "warning",
    text = "no volume is mounted at storage.local_path (default: /app/data/arc), so the files are \z
      deleted with the pod.",
    applies = function(setup) return setup:knows_files_path() and not setup:files_mount() end },
  { section = "severe",
    text = "the volume of the files is mounted read-only, so Arc cannot store any." .. ANYWAY,
    applies = function(setup) return value.get(setup:files_mount(), "readOnly") == true end },
  { section = "warning",
    text = "the volume of the files has a subPathExpr. The simulation assumes that a new pod gets \z
      the same directory.",
    applies = function(setup) return value.member(setup:files_mount(), "subPathExpr") ~= nil end },
  { section = "warning",
    text = "an init container mounts the volume of the files. The simulation assumes that it \z
      deletes nothing.",
    applies = function(setup)
      local name = value.text(setup:files_mount(), "name")
      return name ~= "" and list.find(value.array(setup.container.pod, "spec.initContainers"),
        function(container) return value.named(container, "volumeMounts", name) end)
    end },
  { section = "warning", needs_cluster = true,
    text = "cluster.raft_data_dir is not on the volume of the files. The simulation keeps or \z
      loses both together.",
    applies = function(setup)
      local path = setup:resolve(setup:text("ARC_CLUSTER_RAFT_DATA_DIR") or "./data/raft")
      return setup:knows_files_path()
        and value.text(setup.container:mount(path), "name")
          ~= value.text(setup:files_mount(), "name")
    end },
  { section = "warning", needs_cluster = true,
    text = "ARC_CLUSTER_ROLE names no writer, reader or compactor. Arc's default role, \z
      standalone, is simulated as writer (--role).",
    applies = has_default_role },
  { section = "warning", needs_cluster = true,
    text = "ARC_CLUSTER_NODE_ID does not come from the pod's name. The simulation assumes that it \z
      is unique and survives the pod.",
    applies = function(setup)
      local id = setup:get("ARC_CLUSTER_NODE_ID")
      return setup.container.workload.kind == "StatefulSet" and id and not id.is_in_command
        and value.contains(id.text, Container.UNKNOWN)
    end },
  { section = "warning", needs_cluster = true,
    text = "ARC_CLUSTER_RAFT_ADVERTISE_ADDR is unset, so Arc advertises a Raft address without a \z
      host, which the leader cannot reach." .. ANYWAY,
    applies = function(setup) -- By default, Arc advertises the address on which it listens.
      return not setup:lacks("ARC_CLUSTER_ADVERTISE_ADDR")
        and setup:lacks("ARC_CLUSTER_RAFT_ADVERTISE_ADDR")
        and (setup:lacks("ARC_CLUSTER_RAFT_BIND_ADDR")
          or value.begins(setup:text("ARC_CLUSTER_RAFT_BIND_ADDR") or "", ":"))
    end },
  { section = "assumed", needs_cluster = true,
    text = "peers can reach the pods, although ARC_CLUSTER_ADVERTISE_ADDR is unset",
    applies = function(setup) return setup:lacks("ARC_CLUSTER_ADVERTISE_ADDR") end },
  { section = "assumed", needs_cluster = true,
    text = "Arc has a license for clustering, although ARC_LICENSE_KEY is unset; without one it \z
      runs standalone",
    applies = function(setup)
      return setup:lacks("ARC_LICENSE_KEY") and setup:lacks("ARC_LICENSE_FILE_PATH")
    end },
}

local function refuse_shared_storage(setup)
  local backend = (setup:text("ARC_STORAGE_BACKEND") or "local"):lower()
  local is_local = backend:match("^[ \t\n]*local[ \t\n]*$")
  if not is_local or setup:is_on("ARC_CLUSTER_SHARED_STORAGE_MODE") then
    Job.fail(setup.container.place, "%s: %s. With shared object storage such as S3, peers copy no \z
      files, so there is no replication to simulate", setup.container.workload.name,
      is_local and "cluster.shared_storage_mode is on" or "storage.backend is not local")
  end
end

local checks = {}

--- Fails for shared storage, and warns if the program would not start or would not join a cluster.
---@param setup import.Setup
function checks.run(setup)
  local container, is_arc = setup.container, setup.program == "arc"
  refuse_shared_storage(setup)
  for _, row in ipairs(is_arc and REQUIREMENTS or {}) do
    local switch, required, meaning, effect = table.unpack(row)
    if setup:is_on(switch) and setup:lacks(required) then
      container:note("severe", "%s without %s: %s is on, and %s is missing.%s", effect, meaning,
        switch, required, ANYWAY)
    end
  end
  for _, rule in ipairs(RULES) do
    if (is_arc or rule.any_program) and not (rule.needs_cluster and setup.is_standalone)
      and rule.applies(setup) then
      container:note(rule.section, "%s", rule.text)
    end
  end
  for _, setting in ipairs(list.values(setup.settings)) do
    if setting.warning then container:note("warning", "%s.", setting.warning) end
  end
end

return checks
