-- Finds configurations that cannot be simulated, or with which Arc would not start or not form a cluster. The rules
-- are those of Arc's cmd/arc/main.go, internal/config/config.go and internal/cluster/coordinator.go.
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local container = require "sim.tools.import.workload.container"
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local checks = {}

local LEADER_LEASE_MS = 500
local MEMORY_UNITS = value.set_of "B KB MB GB TB %"
local SYSTEM_DIRECTORIES = value.set_of "/etc /usr /bin /sbin /boot /proc /sys /dev /root"

-- A boolean setting, the setting that it requires when it is on, and the problem if that is missing.
local REQUIREMENTS = {
  { "ARC_CLUSTER_ENABLED", "ARC_CLUSTER_SHARED_SECRET", "no_shared_secret" },
  { "ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_CERT_FILE", "no_server_cert" },
  { "ARC_SERVER_TLS_ENABLED", "ARC_SERVER_TLS_KEY_FILE", "no_server_key" },
  { "ARC_EDGE_SYNC_ENABLED", "ARC_EDGE_SYNC_HUB_ID", "no_hub_id" },
  { "ARC_EDGE_SYNC_ENABLED", "ARC_ENCRYPTION_KEY", "no_encryption_key" },
  { "ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_CERT_FILE", "no_cluster_cert" },
  { "ARC_CLUSTER_TLS_ENABLED", "ARC_CLUSTER_TLS_KEY_FILE", "no_cluster_key" },
}

local function refuse_shared_storage(setup)
  local backend = setup:value("ARC_STORAGE_BACKEND", "local")
  local is_local = backend:lower():find("^[ \t\n]*local[ \t\n]*$")
  if not is_local or setup:is_on("ARC_CLUSTER_SHARED_STORAGE_MODE") then
    setup:refuse("%s. With shared object storage such as S3, peers copy no files, so there is no "
      .. "replication to simulate",
      is_local and "cluster.shared_storage_mode is on" or "storage.backend is not local")
  end
end

local function timeout_ms(setup, variable, default_ms)
  local number = tonumber(setup:value(variable, ""):match("^%s*([+-]?%d+)"))
  return number and number > 0 and number or default_ms
end

local function check_arc_values(setup)
  -- Arc accepts a number with an optional unit of its own, but not a quantity such as 4Gi.
  local unit = setup:value("ARC_DATABASE_MEMORY_LIMIT", "1"):match("^[%d.]+ *(.*)")
  if unit ~= "" and not MEMORY_UNITS[unit] then
    setup:problem("invalid_memory_limit", { variable = "ARC_DATABASE_MEMORY_LIMIT" })
  end
  local directory = setup:data_directory()
  if directory == "" or SYSTEM_DIRECTORIES[directory:match("^/[^/]*")] then
    setup:problem("system_directory", { variable = "ARC_STORAGE_LOCAL_PATH" })
  end
end

local function check_arc_role(setup, facts)
  local role = setup:value("ARC_CLUSTER_ROLE", "standalone")
  if facts.refuses_unknown_roles and setup.role == "writer" and role ~= "writer"
    and role ~= "standalone" then
    setup:problem("unknown_role", { variable = "ARC_CLUSTER_ROLE" })
  elseif facts.only_writers_vote and setup.role and setup.role ~= "writer"
    and (setup:bootstraps() or setup:pod_bootstraps(1)) then
    setup:problem("bootstrap_without_vote", { variable = "ARC_CLUSTER_RAFT_BOOTSTRAP" })
  end
end

local function check_arc_would_start(setup)
  for _, row in ipairs(REQUIREMENTS) do
    local flag, needed, code = table.unpack(row)
    local is_on = setup:is_on(flag) or flag == "ARC_CLUSTER_ENABLED" and not setup.is_standalone
    if is_on and setup:lacks(needed) then
      setup:problem(code, { variable = needed, other_variable = flag })
    elseif is_on and needed:find("_FILE$") and setup:value(needed)
      and not container.find_mount(setup, setup:absolute_path(setup:value(needed))) then
      local item = setup:doubt("absent-file", needed,
        "no volume holds the file of %s. The simulation assumes that the image "
        .. "contains it.", needed)
      item.failure = setup:is_stock_arc() and setup:failure("Mount the file from a Secret.") or nil
    end
  end
  check_arc_values(setup)
  if setup.is_standalone then return end
  local facts = releases.by_name[setup.release]
  if facts.is_arc then check_arc_role(setup, facts) end
  local heartbeat = "ARC_CLUSTER_RAFT_HEARTBEAT_TIMEOUT"
  local election = "ARC_CLUSTER_RAFT_ELECTION_TIMEOUT"
  local heartbeat_ms = timeout_ms(setup, heartbeat, 500)
  if heartbeat_ms < LEADER_LEASE_MS or heartbeat_ms > timeout_ms(setup, election, 1000) then
    setup:problem("invalid_heartbeat", { variable = election, other_variable = heartbeat })
  end
end

local function check_node_would_start(setup)
  local role = setup:value("ARC_CLUSTER_ROLE", "standalone")
  if not value.set_of("writer reader compactor standalone")[role] then
    setup:problem("unknown_node_role", { variable = "ARC_CLUSTER_ROLE" })
  end
  if not setup.is_standalone and not setup:nonempty("ARC_CLUSTER_SHARED_SECRET_FILE")
    and setup:lacks("ARC_CLUSTER_SHARED_SECRET") then
    setup:problem("no_node_secret",
      { variable = "ARC_CLUSTER_SHARED_SECRET", is_doubtful = setup:may_differ() })
  end
  if not setup:knows_data_directory() then
    setup:doubt("data-directory", nil,
      "the input shows no absolute path for --data. The simulation assumes a "
      .. "directory on the data volume.")
  end
end

--- Returns true if the directory is certainly deleted with the pod.
local function is_ephemeral(setup, path)
  local mount = container.find_mount(setup, path)
  local volume = mount and container.find_volume(setup, mount)
  local claims = value.list((setup.workload.spec or {}).value, "volumeClaimTemplates")
  return not mount or not container.mounts_claim(setup, claims, mount)
    and (value.has_key(volume, "emptyDir") or value.has(volume, "ephemeral"))
end

local function check_volumes(setup)
  local mount, index = container.find_mount(setup, setup:data_directory())
  local volume_name, path = value.text(mount, "name"), setup.settings.ARC_STORAGE_LOCAL_PATH
  local raft_path = setup:absolute_path(setup:value("ARC_CLUSTER_RAFT_DATA_DIR", "./data/raft"))
  if not mount then
    setup:doubt("data-directory", nil,
      "no volume is mounted at storage.local_path (%s%s), so the files are "
      .. "deleted with the container.", path and "" or "default: ",
      setup:may_show("ARC_STORAGE_LOCAL_PATH") and native.printable(setup:data_directory())
        or "hidden")
  elseif mount.readOnly == true then
    setup:problem("read_only_volume", { field = ("volumeMounts.%d.readOnly"):format(index),
      depends_on = not path and "ARC_STORAGE_LOCAL_PATH" or nil })
  end
  if not setup.is_standalone
    and value.text(container.find_mount(setup, raft_path), "name") ~= volume_name then
    local item = setup:doubt("raft-directory", nil,
      "cluster.raft_data_dir is not on the same volume as storage.local_path. "
      .. "The simulation puts both on one volume.")
    local variable = "ARC_CLUSTER_RAFT_DATA_DIR"
    setup:tie(variable, item).failure = setup.role == "writer" and is_ephemeral(setup, raft_path)
      and (setup:value(variable) or setup:is_unset(variable)) and not setup:may_differ(variable)
      and setup:failure(("Set %s to a directory on the data volume. Now the Raft log, which lists \z
        all files, is deleted with each pod."):format(variable), "delete-all", "lost") or nil
  end
end

--- Returns true if a variable begins with the pod's IP address, and each new pod gets another one.
local function has_pod_ip(setup, variable)
  local entries = value.list(setup.container, "env")
  local name = value.text(value.find(entries, "name", variable), "value"):match("^%[?%$%((.-)%)")
    or setup.command:match(variable .. '="?%$[({]?([%w_]+)')
  return value.at(value.find(entries, "name", name), "valueFrom.fieldRef.fieldPath")
    == "status.podIP" and value.at(setup.pod, "spec.hostNetwork") ~= true
end

--- Arc's raft.Node.Start resolves the advertised address once, or without one the address on which it listens. If that
--- gives no host, the node runs standalone. With TLS it starts, but the leader cannot reach it.
local function check_raft_address(setup)
  local advertised, bound = "ARC_CLUSTER_RAFT_ADVERTISE_ADDR", "ARC_CLUSTER_RAFT_BIND_ADDR"
  local setting = setup:nonempty(advertised) or setup:nonempty(bound)
  local text = setting and setting.text or ":"
  local is_any_host = text:find("^0%.0%.0%.0:") or text:find("^%[::%]:")
  local is_advertised = setup:nonempty(advertised) ~= nil
  if is_advertised and is_any_host and setup.workload.replicas ~= 1 then
    return -- references.lua reports an address that all pods share.
  elseif (is_any_host or text:find("^:")) and (is_advertised or setup:lacks(advertised)) then
    setup:problem("no_raft_address", { variable = advertised, other_variable = bound,
      kind = setup.workload.kind, is_doubtful = setup:may_differ(advertised) })
  elseif is_advertised and text:find("^%[?" .. Setup.UNKNOWN .. "%]?:") then
    if not setup.absent_sources[advertised]
      and (setup.role == "writer" or releases.by_name[setup.release].all_nodes_vote) then
      local item = setup:doubt("raft-ip-address", nil,
        "the Raft address is an IP address. If a majority of the voters get \z
        new addresses at once, Arc does not recover, but the simulation does. Advertise DNS names.")
      item.failure = setup.role == "writer" and setup.workload.replicas ~= 1
        and has_pod_ip(setup, advertised) and setup:failure(("Set %s to the DNS name of a \z
          StatefulSet's pod."):format(advertised), "delete-all", "stuck") or nil
    end
  elseif text:find("^" .. Setup.POD .. "%.") and not text:find("%.svc%.[^:]") then
    -- The kubelet writes only the pod's host name and its full name into /etc/hosts.
    setup:note("warning", "a pod whose own DNS name does not resolve yet when it starts runs \z
      standalone, which is not simulated. End the Raft address in .NAMESPACE.svc.cluster.local, \z
      which needs no DNS.")
  end
end

local function check_membership(setup)
  local id = setup:nonempty("ARC_CLUSTER_NODE_ID")
  setup:lacks("ARC_CLUSTER_ENABLED")
  setup:lacks("ARC_CLUSTER_ROLE")
  if setup.role == "writer" and setup:value("ARC_CLUSTER_ROLE") ~= "writer" then
    setup:doubt("role", nil,
      "ARC_CLUSTER_ROLE is not set to writer, reader or compactor. These pods "
      .. "are simulated as writers (--role).")
  end
  if id and not id.is_in_command and value.contains(id.text, Setup.UNKNOWN)
    and setup.workload.kind == "StatefulSet" then
    setup:doubt("node-id", nil,
      "ARC_CLUSTER_NODE_ID does not come from the pod's name. The simulation "
      .. "assumes that it is unique and survives the pod.")
  end
  if not setup:nonempty("ARC_CLUSTER_ADVERTISE_ADDR") then
    local text = "ARC_CLUSTER_ADVERTISE_ADDR is unset; peers can still reach the pods"
    setup:note("assumed", text)
    setup:leave_unjudged("peer-address", nil, "The simulation assumes this: %s.", text)
  end
  check_raft_address(setup)
  if not setup:nonempty("ARC_LICENSE_FILE_PATH") and setup:lacks("ARC_LICENSE_KEY") then
    local item = setup:doubt("license", nil,
      "neither ARC_LICENSE_KEY nor ARC_LICENSE_FILE_PATH is set. Without a "
      .. "license Arc forms no cluster, and each pod runs standalone. The simulation assumes a "
      .. "license.")
    item.failure = setup:is_stock_arc() and setup:failure("Set ARC_LICENSE_KEY from a Secret.")
      or nil
  end
end

local function check_listener(setup, variable, code, is_doubtful)
  if not address.is_loopback(setup, variable) then return end
  setup:problem(code, { variable = variable, depends_on = variable,
    is_doubtful = is_doubtful or address.is_shared(setup) or setup:may_differ(variable) })
end

local function check_listeners(setup)
  if setup.program == "arc" then
    local facts = releases.by_name[setup.release]
    check_listener(setup, "ARC_SERVER_HOST", "http_on_loopback",
      not (facts.is_arc and facts.honours_server_host))
  end
  for _, kind in ipairs(setup.is_standalone and {} or address.PEER_PORTS) do
    check_listener(setup, kind.bound, "peers_on_loopback")
  end
end

local function check_command(setup)
  local trace, is_followed = setup.start.trace, setup.start.is_followed
  if is_followed and not trace.commands[#trace.commands].is_exec or not is_followed
    and setup.command:find("sh\n, %-%a*c\n") and not value.contains(setup.command, "exec ") then
    setup:doubt("no-exec", nil, "the command runs a shell without exec, so the node may never \z
      receive SIGTERM. The simulation assumes that it does.")
  end
end

--- Refuses shared storage, and warns if the program would not start or would not join a cluster.
---@param setup import.Setup
function checks.run(setup)
  refuse_shared_storage(setup)
  if setup.program == "arc" then check_arc_would_start(setup) end
  if setup:runs_replisim_node() then check_node_would_start(setup) end
  check_listeners(setup)
  check_command(setup)
  if setup.is_standalone then
    setup:problem("clustering_off", { variable = "ARC_CLUSTER_ENABLED" })
  elseif setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED") then
    local variable = "ARC_CLUSTER_REPLICATION_ENABLED"
    setup:problem("replication_off",
      { variable = variable, source = setup:hidden_source(variable) })
  end
  if setup:knows_data_directory()
    or setup:may_use_default_directory() and container.find_mount(setup, setup:data_directory())
  then
    check_volumes(setup)
  end
  if setup.program == "arc" and not setup.is_standalone then check_membership(setup) end
  if #setup.expected > 0 then
    setup:doubt("required-variables", nil, "the pods work as simulated only if %s sets %s.",
      setup.unread_source, job.join(setup.expected))
  end
  for _, setting in pairs(setup.settings) do
    if setting.warning then setup:doubt("setting", setting.variable, "%s.", setting.warning) end
  end
end

return checks
