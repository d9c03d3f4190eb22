-- Finds the safeguards that the baseline's manifests had and these lack, such as a budget, a claim or a replica.
--
-- The runs need not show such a loss. With a write-ahead log and a claim, a pod survives SIGKILL almost as well as a
-- graceful stop, but every planned restart has then become a crash. With little data, a pod refills an emptyDir
-- quickly.
local candidate = require "sim.tools.check.remedies.candidate"
local changes = require "sim.tools.check.remedies.changes"
local list = require "sim.base.lua.list"
local loss = require "sim.tools.check.model.loss"
local releases = require "sim.base.lua.releases"
local setting = require "sim.tools.import.manifest.setting"

local safeguards = {}

safeguards.ID_PART = "/lacks-"

---@class preflight.Proposal
---@field is_minor? boolean the workload has the safeguard, although less of it than the proposal

---@class import.Unjudged
---@field advice? string how to remove it

local function each_weakness(context, visit, workloads)
  for _, workload in ipairs(workloads or context.model.workloads) do
    for _, change in ipairs(workload.replicas > 0 and changes or {}) do
      local proposal = change.is_safeguard
        and candidate.propose(candidate.before_upgrade(context), change, workload)
      if proposal and not proposal.is_minor then visit(workload, change, proposal) end
    end
  end
end

--- Returns the names of the safeguards that each workload lacks, separated by spaces, by the name of the workload.
---@param context preflight.Context
---@return table<string, string>
function safeguards.list_missing(context)
  local missing = {}
  for _, workload in ipairs(context.model.workloads) do
    -- No remedy proposes a log that does not work, but an upgrade must not seem to have removed it.
    missing[workload.name] = workload.role == "writer" and context.model.is_arc
      and not (loss.is_wal_sound(workload) or setting.of(workload, "ARC_WAL_ENABLED").flag)
      and "write-ahead-log" or ""
    if releases.ingest(workload.exact_release).precedes_query_gate then
      missing[workload.name] = (missing[workload.name] .. " query-gate"):gsub("^ ", "")
    end
  end
  local function add(workload, change)
    if list.set_of(missing[workload.name])[change.name] then return end
    missing[workload.name] = (missing[workload.name] .. " " .. change.name):gsub("^ ", "")
  end
  each_weakness(context, add)
  -- Some safeguards apply only to several pods. Adding pods does not remove them.
  for count = 1, 2 do
    each_weakness(context, add, list.map(context.model.workloads, function(workload)
      return workload.replicas < count and list.copy(workload, { replicas = count })
    end))
  end
  return missing
end

--- Appends an item that is not judged for each workload whose pods have too little time to stop. Other missing
--- safeguards show in the runs, or have items of their own.
---@param context preflight.Context
function safeguards.note_short_grace(context)
  each_weakness(context, function(workload, change, proposal)
    local advice = proposal.text:gsub("@", { ["@"] = workload.name })
    context.unjudged[#context.unjudged + 1] = change.name == "grace-period" and {
      name = "short-grace/" .. workload.name, file = proposal.file, line = proposal.line,
      text = proposal.cause:gsub("@", { ["@"] = workload.name })
        .. " Every planned restart is then a crash, which can cost more than in the simulation.",
      advice = advice,
    } or nil
  end)
end

--- Warns if other pods than writers have votes that disappear with them. No operation replaces them all at once.
---@param context preflight.Context
function safeguards.warn_of_fragile_votes(context)
  local writer_count, names = 0, {}
  for _, workload in ipairs((context.target or context.model).workloads) do
    local is_member = workload.replicas > 0 and not workload.is_standalone
    if is_member and workload.role == "writer" then
      writer_count = writer_count + workload.replicas
    elseif is_member and releases.by_name[workload.release].manages_votes
      and not workload.volume.kind:find("Claim") then
      names[#names + 1] = workload.name
    end
  end
  if writer_count >= 3 or not names[1] then return end
  table.insert(context.warnings, ("With fewer than three writers, readers and compactors vote, \z
    but the pods of %s have no claims. If half of the voters lose their volumes at once, no \z
    leader can be elected until you force a new cluster. Run three writers, or add claims.")
    :format(table.concat(names, " and ")))
end

--- Returns a function that lists a symptom for each safeguard that a workload of the baseline has lost.
---@param was_missing table<string, string> the result of safeguards.list_missing for the baseline
---@return fun(context: preflight.Context): preflight.Symptom[]
function safeguards.inspector(was_missing)
  return function(context)
    local symptoms = {}
    each_weakness(context, function(workload, change, proposal)
      local name, old = workload.name, was_missing[workload.name]
      if not old or (" " .. old .. " "):find(" " .. change.name .. " ", 1, true) then return end
      local function about(text) return (text:gsub("@", { ["@"] = name })) end
      symptoms[#symptoms + 1] = {
        id = ("start/cannot_start/%s%s%s"):format(name, safeguards.ID_PART, change.name),
        operation = "start", kind = "cannot_start", workload = name, is_failure = true,
        failed_seeds = {}, change = change, file = proposal.file, line = proposal.line,
        sentence = ("The pods of %s lack a safeguard that they had before."):format(name),
        cause = about(proposal.cause), advice = about(proposal.text),
      }
    end)
    return symptoms
  end
end

return safeguards
