-- Combines the setups of all workloads into one cluster: its release, shared configuration, seeds and founder.
local Container = require "sim.import.workload.container"
local Job = require "sim.import.job"
local list = require "sim.import.list"
local native = require "sim.import.native"
local source = require "sim.import.source"
local value = require "sim.import.value"

local IDS_SHOWN_MAX = 6
-- Pods that disagree on one of these keys reject each other. Without a default, an unset key is not compared.
local AGREED_KEYS = {
  { "ARC_CLUSTER_CLUSTER_NAME", "arc-cluster" },
  { "ARC_CLUSTER_TLS_ENABLED", "false" },
  { "ARC_CLUSTER_SHARED_SECRET" },
}

---@class import.Cluster
---@field setups import.Setup[]
---@field node_counts table<import.Role, integer> the nodes with which the run begins
---@field release string that of the first workload
---@field shared_settings import.Setting[] the simulated settings that all workloads have
---@field seeds string[]? node ids; nil if a starting pod may ask any other to let it join
---@field bootstrap string[] the nodes that have raft_bootstrap at every start
---@field advertises_names boolean all pods advertise a DNS name that outlives them

local cluster = {}

local function is_clustered_arc(setup)
  return setup.program == "arc" and not setup.is_standalone and setup.container.pod ~= nil
end

local function is_stateful(setup)
  return setup.container.workload.kind == "StatefulSet"
end

-- Returns the ids of the nodes that `is_chosen(node, setup)` accepts, and whether a successor of one gets another id.
local function choose_nodes(setups, is_chosen)
  local ids, has_replaceable = {}, false
  for _, setup in ipairs(setups) do
    for _, node in ipairs(setup.nodes) do
      if is_chosen(node, setup) then
        list.add(ids, node.id)
        has_replaceable = has_replaceable or not is_stateful(setup)
      end
    end
  end
  return ids, has_replaceable
end

---- Releases and configuration ----

local function refuse_disagreement(setups, variable, default)
  local previous, previous_text
  for _, setup in ipairs(list.filter(setups, is_clustered_arc)) do
    local text = setup:lacks(variable) and default or setup:text(variable)
    if text and previous and text ~= previous_text then
      Job.fail(setup.container.place, "%s and %s differ in %s, so they do not form one cluster; \z
        choose the workloads of one with --select", previous.container.workload.name,
        setup.container.workload.name, variable)
    end
    if text then previous, previous_text = setup, text end
  end
end

local function choose_release(job, setups)
  local release = setups[1].release
  job:note("simulated", "release %s%s", release,
    release == "current" and " (replisim's own implementation)" or "")
  for _, setup in ipairs(setups) do
    if setup.release ~= release then
      setup.container:note("warning", "the pods run the release %s, unlike the others.",
        setup.release)
    end
  end
  return release
end

--- Returns "key = value", as scenarios and notes show a setting.
---@param setting import.Setting
---@return string
function cluster.format_setting(setting)
  local key, flag = assert(setting.key), native.parse_flag(setting.text)
  local name = value.contains(key.name, ".") and ('["%s"]'):format(key.name) or key.name
  if key.is_flag and flag ~= nil then return name .. " = " .. tostring(flag) end
  return name .. " = " .. source.literal(native.escape(setting.text))
end

local function simulated_settings(setup)
  return list.filter(list.values(setup.settings), function(setting)
    return setting.key and setting.text ~= ""
  end)
end

-- Returns the settings that all workloads share, and sets `own_settings` of the workloads that have others.
local function share_settings(setups)
  local shared = {}
  for _, setting in ipairs(simulated_settings(setups[1])) do
    local differs = list.find(setups, function(setup)
      local other = setup:get(setting.variable)
      return not (other and other.key and other.is_variable == setting.is_variable
        and other.text == setting.text)
    end)
    if not differs then list.put(shared, setting.variable, setting) end
  end
  for _, setup in ipairs(setups) do
    local all = simulated_settings(setup)
    local own = list.filter(all, function(setting) return not shared[setting.variable] end)
    setup.own_settings = #own > 0 and own or nil
    if #all > 0 then
      setup.container:note("simulated", "%s", list.join(all, #all, cluster.format_setting))
    end
  end
  return list.values(shared)
end

---- Seed addresses and bootstrap ----

-- Returns the addresses in the seed lists of all workloads by their first label, and the number of lists.
local function read_seed_lists(setups)
  local addresses, count, previous = {}, 0, nil
  for _, setup in ipairs(setups) do
    local seeds = setup:get("ARC_CLUSTER_SEEDS")
    if seeds and not seeds.is_in_command and not value.begins(seeds.text, Container.UNKNOWN)
      and seeds.text ~= previous then
      count, previous = count + 1, seeds.text
      for address in seeds.text:gmatch("[^, \t\n][^,]*") do
        local label = address:match("^[^.: \t\n]*")
        addresses[label] = addresses[label] or {}
        list.add(addresses[label], address)
      end
    end
  end
  return addresses, count
end

-- Returns true if the address of a pod has another Service or another port than the pod's workload.
local function is_misaddressed(address, setup)
  local service = address:match("^[^.: \t\n]*%.([^.: \t\n]*)")
  local own_port = (setup:text("ARC_CLUSTER_COORDINATOR_ADDR") or ":9100"):match("^.*(:.*)$")
  local has_service = next(setup.services) == nil or setup.services[service]
  local has_port = not own_port or address:match(":[^ \t\n]*") == own_port
  return not value.contains(address, Container.UNKNOWN) and not (has_service and has_port)
end

-- An address names a pod, or a Service that selects it. Warns of an address that would not reach its pod.
local function choose_addressed(job, setups, addresses)
  return choose_nodes(setups, function(node, setup)
    local own = addresses[node.name]
    if own and list.find(own, function(address) return is_misaddressed(address, setup) end) then
      job:note("severe", "ARC_CLUSTER_SEEDS names a pod with the wrong Service or port, so a pod \z
        that restarts cannot join through it. The simulation assumes that this is fixed.")
    end
    for service in next, setup.services do
      if addresses[service] then return true end
    end
    return own
  end)
end

local function is_writer(node)
  return node.role == "writer"
end

local function has_misread_seeds(setup)
  return setup.settings.ARC_CLUSTER_SEEDS and setup.settings.ARC_CLUSTER_SEEDS.warning
end

local function choose_seeds(job, setups)
  local addresses, list_count = read_seed_lists(setups)
  local ids, has_replaceable = choose_addressed(job, setups, addresses)
  if #ids > 0 and list_count > 1 then
    job:note("assumed", "every pod has the seed addresses of all workloads: %s",
      list.join(ids, IDS_SHOWN_MAX))
  elseif #ids > 0 then
    job:note("simulated", "seed addresses: %s", list.join(ids, IDS_SHOWN_MAX))
  elseif list_count > 0 then
    job:note("warning", "ARC_CLUSTER_SEEDS names no pod and no Service of the input. All writers \z
      are assumed to be the seeds.")
    ids, has_replaceable = choose_nodes(setups, is_writer)
  elseif list.find(setups, has_misread_seeds) then
    return {} -- Arc reads a TOML list as an empty string.
  elseif list.find(setups, is_clustered_arc) then
    job:note("assumed", "all writers are the seeds, since ARC_CLUSTER_SEEDS is unset, or set \z
      where it cannot be read, such as in a shell command")
    ids, has_replaceable = choose_nodes(setups, is_writer)
  end
  if has_replaceable then
    job:note("assumed",
      "a starting pod may ask any pod to let it join, since the seeds belong to a Deployment")
  end
  return #ids > 0 and not has_replaceable and ids or nil
end

local function choose_bootstrap(job, setups)
  local variable = "ARC_CLUSTER_RAFT_BOOTSTRAP"
  local function is_known(setup)
    return setup:text(variable) and not setup:get(variable).is_in_command
  end
  local ids, has_replaceable = choose_nodes(setups, function(_, setup)
    return is_known(setup) and setup:is_on(variable)
  end)
  if has_replaceable then
    job:note("warning", "Every new pod of a Deployment has raft_bootstrap, and may form a cluster \z
      of its own. The simulation lets it join instead.")
  end
  if #ids > 0 then
    job:note("simulated", "raft_bootstrap at every start: %s", list.join(ids, IDS_SHOWN_MAX))
    return ids
  end
  for _, setup in ipairs(setups) do
    local founder = list.find(setup.nodes, is_writer)
    if founder and not is_known(setup) and is_clustered_arc(setup) and is_stateful(setup) then
      job:note("assumed", "%s (ordinal 0) is the founder and has raft_bootstrap at every start, \z
        since %s is unset, or set where it cannot be read, such as in a shell command",
        founder.name, variable)
      return { founder.id }
    end
  end
  return {}
end

-- The DNS name of a StatefulSet's pod, such as "arc-0.arc" or "$(POD_NAME)", outlives the pod, unlike its IP address.
local function lacks_stable_name(setup)
  local address = setup:get("ARC_CLUSTER_ADVERTISE_ADDR")
  return not (is_stateful(setup) and address and address.text:find("[a-z" .. Container.POD .. "]"))
end

--- Adds notes, and fails if the workloads would reject each other.
---@param job import.Job
---@param setups import.Setup[] with their nodes and Services
---@param node_counts table<import.Role, integer>
---@return import.Cluster
function cluster.combine(job, setups, node_counts)
  assert(#setups > 0)
  for _, key in ipairs(AGREED_KEYS) do refuse_disagreement(setups, table.unpack(key)) end
  local result = { setups = setups, node_counts = node_counts }
  result.release = choose_release(job, setups)
  result.shared_settings = share_settings(setups)
  result.seeds = choose_seeds(job, setups)
  result.bootstrap = choose_bootstrap(job, setups)
  result.advertises_names = not list.find(setups, lacks_stable_name)
  return result
end

return cluster
