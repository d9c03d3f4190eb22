-- Combines the setups of all workloads. Shared settings become keys of `cluster`, and the rest per-node overrides.
local Setup = require "sim.tools.import.workload.setup"
local address = require "sim.tools.import.workload.address"
local job = require "sim.tools.import.job"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local problems = require "sim.tools.import.problems"
local public = require "sim.tools.import.public"
local scenario = require "sim.tools.import.workload.scenario"
local value = require "sim.tools.import.value"

local cluster = {}

local IDS_SHOWN_MAX = 6
local MODES = value.set_of "fsync fdatasync async auto queued durable"

local add = scenario.add

--- Returns the cluster with which a scenario begins. The importer fills in `setups`, their nodes, and `counts`.
---@return table
function cluster.new()
  return {
    setups = {},
    counts = { writer = 0, reader = 0, compactor = 0 },
    keys = {}, -- further keys of `cluster`, each "key = value"
    seeds = {}, bootstrap = {}, -- the node ids in the keys of these names
    configs = {}, -- assignments to the local table `configs`
  }
end

local function is_clustered_arc(setup)
  return setup.program == "arc" and not setup.is_standalone and setup.pod ~= nil
end

local function add_overrides(setup, fields, lua)
  for _, node in ipairs(setup.nodes) do add(fields, ('["%s"]'):format(node.id), lua) end
end

-- Configuration

--- Returns "key = value" in Lua, or nil if the setting is not simulated.
---@param setting import.Setting
---@return string?
function cluster.setting_as_lua(setting)
  local key, flag = setting.key, native.parse_flag(setting.text)
  if not key or setting.text == "" then return nil end
  -- A key that accepts any text could carry a password into the scenario.
  if not MODES[setting.text] and not public.may_show(setting)
    and native.is_config_value(key, "any text") then
    return nil
  end
  local lua = setting.is_bool and flag ~= nil and tostring(flag)
    or scenario.quote(native.printable(setting.text))
  return (key:find("%.") and '["%s"] = %s' or "%s = %s"):format(key, lua)
end

local function is_shared(setups, setting)
  for _, setup in ipairs(setups) do
    local other = setup.settings[setting.variable]
    if not (other and other.key and not other.is_own
      and other.is_variable == setting.is_variable and other.text == setting.text) then
      return false
    end
  end
  return true
end

local function add_config_keys(self)
  local file, variables, overrides = {}, {}, {}
  for index, setup in ipairs(self.setups) do
    local own, all = {}, {}
    for _, setting in pairs(setup.settings) do
      local lua = cluster.setting_as_lua(setting)
      all[#all + 1] = lua and (public.may_show(setting) and lua or setting.key .. " = (hidden)")
      if lua and not is_shared(self.setups, setting) then
        table.insert(own, lua)
      elseif lua and index == 1 then
        table.insert(setting.is_variable and variables or file, lua)
      end
    end
    if #all > 0 then setup:note("simulated", "%s", table.concat(all, ", ")) end
    if #own > 0 then
      setup.lua_config = ("configs[%s]"):format(scenario.quote(setup.workload.name))
      add(self.configs, setup.lua_config, scenario.table(own))
      add_overrides(setup, overrides, setup.lua_config)
    end
  end
  add(self.keys, "config", scenario.table(file))
  add(self.keys, "env", scenario.table(variables))
  add(self.keys, "configs", scenario.table(overrides))
end

--- Identifies the entry of an absent ConfigMap or Secret from which a variable has its value.
local function absent_key(setup, variable)
  local source = setup.absent_sources[variable]
  local entry = value.find(value.list(setup.container, "env"), "name", variable)
  return source and source .. "\n" .. value.text(entry, "valueFrom.secretKeyRef.key")
    .. value.text(entry, "valueFrom.configMapKeyRef.key")
end

--- replisim's node can accept a second secret. Its mismatches matter only to `replisim check`, which must not pass
--- them.
local function must_agree(setup)
  return is_clustered_arc(setup) or setup.program == "replisim" and native.options.is_strict
    and not setup.settings.ARC_CLUSTER_SECOND_SHARED_SECRET
end

--- Refuses workloads that differ in `variable`, since their pods would reject each other. If there is no `default`,
--- workloads without the variable are not compared. Warns if the input leaves agreement open.
local function refuse_mismatch(setups, variable, default)
  local other_name, other_text, first_name, first_origin
  for _, setup in ipairs(setups) do
    local text = setup:value(variable, setup:is_unset(variable) and default or nil)
    if text and must_agree(setup) then
      if other_text and text ~= other_text then
        job.fail(setup.place, "%s and %s differ in %s, so they do not form one cluster. Give both "
          .. "the same value, or choose one cluster with --select",
          other_name, setup.workload.name, variable)
      end
      other_name, other_text = setup.workload.name, text
    end
    local origin = must_agree(setup) and (text or absent_key(setup, variable)
      or not setup:nonempty(variable) and default or setup.unread_source)
    if origin and not first_origin then first_name, first_origin = setup.workload.name, origin end
    if origin and origin ~= first_origin then
      job.doubt({ "different-sources", setup.workload.name, variable }, setup:place_of(variable),
        "%s and %s read %s from different sources. Make sure that the values "
        .. "are equal.", first_name, setup.workload.name, variable)
    end
  end
end

local function add_release_keys(self)
  local first, overrides = self.setups[1], {}
  local release = first.exact_release or first.release
  add(self.keys, "release", scenario.quote(release))
  job.note("simulated", "release %s%s", first.release,
    release == "current" and " (replisim's own implementation)" or "")
  for _, setup in ipairs(self.setups) do
    local own = setup.exact_release or setup.release
    if own ~= release then
      add_overrides(setup, overrides, scenario.quote(own))
      setup:note("warning", "the pods run the release %s, unlike the others.", own)
    end
  end
  add(self.keys, "releases", scenario.table(overrides))
end

-- Seed addresses and bootstrap

--- Returns the ids of the nodes for which `is_chosen(node, setup, index)` holds, and whether one of them belongs to a
--- Deployment, so that its replacement gets a new id.
local function choose_nodes(setups, is_chosen)
  local ids, has_replaceable = {}, false
  for _, setup in ipairs(setups) do
    for index, node in ipairs(setup.nodes) do
      if is_chosen(node, setup, index) then
        table.insert(ids, node.id)
        has_replaceable = has_replaceable or setup.workload.kind ~= "StatefulSet"
      end
    end
  end
  return ids, has_replaceable
end

local function is_writer(node) return node.role == "writer" end

local function first_label(seed) return seed:match("^[^.: \t\n]*") end

--- Returns true if the seed address, which names a pod of the setup, has a different Service or port than that pod.
local function has_wrong_service_or_port(seed, setup)
  local domain = seed:match("^%.(.*)", #first_label(seed) + 1)
  local own_port = setup:value("ARC_CLUSTER_COORDINATOR_ADDR", ":9100"):match("^.*(:.*)")
  local has_service = #setup.services == 0
  for _, service in ipairs(setup.services) do
    has_service = has_service or domain and first_label(domain) == service
  end
  local has_port = not own_port or seed:match(":[^ \t\n]*") == own_port
  return not value.contains(seed, Setup.UNKNOWN) and not (has_service and has_port)
end

local function report_seed(mistake, is_doubtful)
  if not mistake then return end
  problems.report("seed_" .. mistake, { variable = "ARC_CLUSTER_SEEDS", is_doubtful = is_doubtful })
end

--- Chooses the nodes that an address names, by their pod or by a Service that selects it. Reports wrong addresses.
local function choose_seeds(setups, seeds)
  local by_label, may_be_default = {}, false
  for seed in seeds:gmatch("[^, \t\n][^,]*") do
    local label = first_label(seed)
    report_seed(seed:find("%S%s+%S") and "no_comma")
    by_label[label] = by_label[label] or {}
    table.insert(by_label[label], seed)
  end
  -- The downward API yields "default" for a workload without a namespace, wherever that will run.
  for _, setup in ipairs(setups) do
    may_be_default = may_be_default or setup.workload.namespace == ""
  end
  local function check_namespace(setup, rest)
    if not (may_be_default and rest:find("^%.default%f[.:]")) then
      report_seed(address.namespace_mistake(setup, rest))
    end
  end
  return choose_nodes(setups, function(node, setup)
    local is_listed = by_label[node.name]
    for _, seed in ipairs(by_label[node.name] or {}) do
      if has_wrong_service_or_port(seed, setup) then
        report_seed("wrong_service")
      elseif #setup.services > 0 then
        check_namespace(setup, seed:match("^[^.]*%.[^.:]*(.*)") or "")
      end
    end
    for _, service in ipairs(setup.services) do
      is_listed = is_listed or by_label[service]
      for _, seed in ipairs(by_label[service] or {}) do
        check_namespace(setup, seed:sub(#service + 1))
      end
    end
    return is_listed
  end)
end

--- The simulation gives all seed addresses to every pod, which would hide a workload whose own ones are unusable.
local function check_own_seeds(setups, setup)
  local variable = "ARC_CLUSTER_SEEDS"
  local founder_count, seeds = setup.role == "writer" and 1 or 0, setup:nonempty(variable)
  if not is_clustered_arc(setup) or #setup.nodes <= founder_count then return end
  if setup:is_unset(variable) then
    setup:problem("no_seeds", { variable = variable })
  elseif seeds and not value.contains(seeds.text, Setup.POD, Setup.UNKNOWN)
    and not choose_seeds(setups, seeds.text)[1] then
    setup:doubt("seeds", variable, "%s names no pod and no Service of the input. The seed \z
      addresses of the other workloads are assumed.", variable)
  end
end

local function add_seeds_key(self)
  local lists, has_arc, has_toml_list = {}, false, false
  for _, setup in ipairs(self.setups) do
    local seeds = setup.settings.ARC_CLUSTER_SEEDS or { text = "" }
    has_arc = has_arc or is_clustered_arc(setup)
    has_toml_list = has_toml_list or seeds.warning ~= nil -- Arc reads a TOML list as empty.
    if seeds.text ~= "" and seeds.text ~= lists[#lists]
      and (setup.start.is_followed or not seeds.is_in_command)
      and not value.starts_with(seeds.text, Setup.UNKNOWN) then
      table.insert(lists, seeds.text)
    end
  end
  local ids, has_replaceable = choose_seeds(self.setups, table.concat(lists, ","))
  for _, setup in ipairs(ids[1] and self.setups or {}) do check_own_seeds(self.setups, setup) end
  if #ids > 0 and #lists > 1 then
    job.note("assumed", "every pod has the seed addresses of all workloads: %s",
      job.join(ids, IDS_SHOWN_MAX))
  elseif #ids > 0 then
    job.note("simulated", "seed addresses: %s", job.join(ids, IDS_SHOWN_MAX))
  elseif #lists > 0 then
    job.doubt({ "seeds" }, self.setups[1]:place_of("ARC_CLUSTER_SEEDS"),
      "ARC_CLUSTER_SEEDS names no pod and no Service of the input. All writers "
      .. "are assumed to be the seeds.")
    ids, has_replaceable = choose_nodes(self.setups, is_writer)
  elseif has_toml_list then
    add(self.keys, "seeds", "{}")
  elseif has_arc then
    job.note("assumed", "all writers are the seed addresses, because replisim found no value for "
      .. "ARC_CLUSTER_SEEDS")
    ids, has_replaceable = choose_nodes(self.setups, is_writer)
  end
  if #lists == 0 and self.counts.writer + self.counts.reader > 1 then
    job.leave_unjudged({ "seeds" }, nil, "The input has no value for ARC_CLUSTER_SEEDS. Without \z
      seed addresses, a new pod cannot join the cluster.")
  end
  if has_replaceable then
    job.note("assumed", "a starting pod may ask any pod to let it join, since the seeds belong to "
      .. "a Deployment")
  else
    self.seeds = ids
    add(self.keys, "seeds", scenario.strings(ids))
  end
end

local function add_bootstrap_key(self)
  local variable, founder, may_be_set = "ARC_CLUSTER_RAFT_BOOTSTRAP", nil, false
  local ids, has_replaceable = choose_nodes(self.setups, function(node, setup, index)
    if setup:pod_bootstraps(index) ~= nil then return setup:pod_bootstraps(index) end
    if setup:bootstraps() ~= nil then return setup:bootstraps() end
    if is_writer(node) and is_clustered_arc(setup) and setup.workload.kind == "StatefulSet" then
      founder = founder or node
      may_be_set = may_be_set or setup:may_differ() or setup:nonempty(variable) ~= nil
        or not setup.start.is_followed and value.contains(setup.command, variable)
    end
  end)
  if #ids > 0 then
    job.note("simulated", "raft_bootstrap at every start: %s", job.join(ids, IDS_SHOWN_MAX))
  elseif founder and may_be_set then
    job.note("assumed", "the start script, which replisim does not run, sets %s on %s",
      variable, founder.name)
    job.leave_unjudged({ "no-bootstrap" }, nil, "The input does not show which pod sets %s. The \z
      simulation assumes that only %s does.", variable, founder.name)
  elseif #list.map(self.setups, is_clustered_arc) > 0 then
    job.doubt({ "no-bootstrap" }, nil,
      "No pod sets %s, so these manifests cannot form a new cluster. The "
      .. "simulation assumes that the cluster already exists.", variable)
  end
  if has_replaceable then
    job.doubt({ "deployment-bootstrap" }, nil,
      "Every new pod of a Deployment has raft_bootstrap, and may form a cluster "
      .. "of its own. The simulation lets it join instead.")
  elseif #ids > 1 then
    problems.report("several_bootstraps", { variable = variable })
  end
  self.bootstrap = #ids == 0 and founder and { founder.id } or ids
  add(self.keys, "bootstrap", scenario.strings(self.bootstrap))
end

--- The DNS name of a StatefulSet's pod outlives the pod, unlike its IP address. Returns true if the pods advertise such
--- a name, as in "arc-0.arc:9100" or "$(POD_NAME):9100".
local function advertises_name(setup)
  local setting = setup.settings.ARC_CLUSTER_ADVERTISE_ADDR
  return setup.workload.kind == "StatefulSet" and setting
    and setting.text:find("[a-z" .. Setup.POD .. "]")
end

--- Derives `keys` and `configs` from the setups: release, configuration, seeds and bootstrap. Refuses workloads that
--- would reject each other.
---@param self table
function cluster.combine(self)
  refuse_mismatch(self.setups, "ARC_CLUSTER_CLUSTER_NAME", "arc-cluster")
  refuse_mismatch(self.setups, "ARC_CLUSTER_TLS_ENABLED", "false")
  refuse_mismatch(self.setups, "ARC_CLUSTER_SHARED_SECRET")
  add_release_keys(self)
  add_config_keys(self)
  add_seeds_key(self)
  add_bootstrap_key(self)
  if #list.map(self.setups, advertises_name) == #self.setups then
    add(self.keys, "advertise", '"name"')
  end
end

return cluster
