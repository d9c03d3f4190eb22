-- Turns tested fixes into what a user applies: patch files, commands, cautions, and the order of the rollout.
local candidate = require "sim.tools.check.remedies.candidate"
local difference = require "sim.tools.check.delivery.difference"
local format = require "sim.base.lua.format"
local helm = require "sim.tools.check.delivery.helm"
local kustomize = require "sim.tools.check.delivery.kustomize"
local list = require "sim.base.lua.list"
local order = require "sim.tools.check.delivery.order"
local patch = require "sim.tools.check.model.patch"
local wording = require "sim.tools.check.delivery.wording"

local delivery = {}

---@class preflight.PatchFile
---@field name string a file name in the directory of --out, such as "fix-1-statefulset-arc-reader.yaml"
---@field text string YAML: a strategic merge patch, a JSON patch, or a whole object
---@field target table the object that it patches or adds
---@field is_resource? boolean
---@field is_json_patch? boolean
---@field counts_containers? boolean it finds a container by its position

---@class preflight.Difference
---@field files? preflight.PatchFile[] delivery.prepare sets this field and the following ones
---@field release? preflight.Release
---@field must_recreate? boolean
---@field apply? string[] the commands that upgrade its Helm release
---@field resume? string the upgrade that lets Kubernetes replace pods again

---@class preflight.Fix
---@field patches? preflight.PatchFile[] delivery.prepare sets this field and the following ones
---@field apply? string[] shell commands that apply the files in the directory of --out
---@field caution? string what to know before running them
---@field short_caution? string the same for the summary, which warns of the rollout only once
---@field manual? string an edit that has no patch
---@field templates? string[] the Helm templates of the objects that it changes
---@field values? {text: string, lines: string[]} its variables, for the values of a chart

---@class preflight.Context
---@field delivery? {rollout?: table, post_renderer?: table, has_patches: boolean} set by delivery.prepare

local HOLD = [['{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}']]
local SCENARIO_NAME = "apply-fixes.lua"

local quote = format.shell_word

local function add_unique(texts, text)
  for _, known in ipairs(texts) do
    if known == text then return end
  end
  texts[#texts + 1] = text
end

local function path_of(context, name)
  return quote((context.out or "."):gsub("^%-", "./-") .. "/" .. name)
end

--- Returns the option for a namespace. The shell runs no command with the placeholder until the user has set it.
local function namespace_option(namespace)
  return " --namespace " .. (tostring(namespace or ""):match("^%w[%w-]*$") or '"${NAMESPACE:?}"')
end

local function object_words(value, namespace)
  return quote(value.kind:lower() .. "/" .. tostring(value.metadata.name))
    .. namespace_option(namespace or value.metadata.namespace)
end

local function file_stem(prefix, value)
  return (("%s-%s-%s"):format(prefix, value.kind:lower(), value.metadata.name):gsub("[^%w.-]", "_"))
end

local function patch_files(found, number)
  local value, files = found.object.value, {}
  local stem = file_stem("fix-" .. number, value)
  if found.operations[1] then
    files[1] = { name = stem .. ".json6902.yaml", text = patch.yaml(found.operations),
      target = value, is_json_patch = true,
      counts_containers = found.operations[1].path:find("/containers/") ~= nil }
  end
  if found.spec or not found.old then
    local metadata = { name = value.metadata.name, namespace = value.metadata.namespace }
    files[#files + 1] = { name = stem .. ".yaml", target = value, is_resource = not found.old,
      text = patch.yaml { apiVersion = value.apiVersion, kind = value.kind, metadata = metadata,
        spec = found.spec or value.spec } }
  end
  return files
end

--- Returns the differences of a fix, with their files, and sets the fields that do not depend on the other fixes. A new
--- object belongs to the Helm release of the workload for which it was proposed.
local function describe_patches(fix, number, before, after, originals)
  local owners, must_recreate = {}, {}
  for _, step in ipairs(fix.steps) do
    for _, proposal in ipairs(step.proposals) do
      local key = difference.key(proposal.resource or proposal.value)
      local _, workload = patch.find(after.workloads, "name", proposal.workload)
      owners[key] = owners[key]
        or workload and originals[difference.key(after.objects[workload.object].value)]
      must_recreate[key] = must_recreate[key] or proposal.must_recreate
    end
  end
  local differences, templates, manual = difference.between(before, after), {}, {}
  fix.patches = {}
  for _, found in ipairs(differences) do
    local key = difference.key(found.object.value)
    found.release = helm.release_of(originals[key] or owners[key] or found.object)
    found.files, found.must_recreate = patch_files(found, number), must_recreate[key]
    list.extend(fix.patches, found.files)
    add_unique(templates, (originals[key] or {}).template)
    manual[#manual + 1] = found.manual_field and wording.manual(found)
  end
  fix.templates, fix.manual = templates[1] and templates, manual[1] and table.concat(manual, " ")
  fix.values =
    helm.values(after, list.filter(differences, function(found) return found.release end))
  return differences
end

--- Returns false if the user makes the whole change by hand, and nothing has to hold back the pods for that.
local function has_command(found, is_held)
  return found.files[1] ~= nil or is_held[difference.key(found.object.value)] == true
end

--- Returns one command that applies all files of an object, so that its pods restart at most once.
local function kubectl_command(context, found, is_held)
  local value = found.object.value
  if not found.old then
    return "kubectl apply -f " .. path_of(context, found.files[1].name)
      .. namespace_option(value.metadata.namespace)
  end
  local options = list.map(found.files, function(file)
    return (file.is_json_patch and "--type json " or "") .. "--patch-file "
      .. path_of(context, file.name)
  end)
  options[#options + 1] = is_held and "--patch " .. HOLD or nil
  if #options == 1 and not found.must_recreate then
    return ("kubectl patch %s %s"):format(object_words(value), options[1])
  end
  local command = ("kubectl get %s -o yaml"):format(object_words(value))
  for _, option in ipairs(options) do
    command = ("%s | kubectl patch --local -f - %s -o yaml"):format(command, option)
  end
  return command .. " | kubectl replace "
    .. (found.must_recreate and "--force --cascade=orphan " or "") .. "-f -"
end

--- Returns the commands that a fix needs before its patches, such as one that creates a Secret.
local function preparing_commands(fix)
  local commands = {}
  for _, step in ipairs(fix.steps) do
    for _, proposal in ipairs(step.proposals) do
      local needs_namespace = not proposal.value.metadata.namespace
      add_unique(commands,
        proposal.command and proposal.command .. (needs_namespace and namespace_option() or ""))
    end
  end
  return commands
end

--- Returns the variables of all fixes for the objects of one release, whose keys are in `has`.
local function merge_values(context, fixed, has)
  return helm.values(fixed, list.filter(difference.between(context.target or context.model, fixed),
    function(found) return has[difference.key(found.object.value)] end))
end

--- Writes the post-renderer and the values file of each Helm release, and gives each of its differences the commands
--- `apply` and `resume`.
local function add_post_renderers(context, fixed, differences, is_held, files)
  helm.complete_releases(differences)
  local groups = list.group(differences, function(found)
    return found.release and has_command(found, is_held) and (found.release.name or "")
  end)
  local paths, all_values = {}, {}
  for index, group in ipairs(groups) do
    local release, patches, held, commands, has = group[1].release, {}, {}, {}, {}
    for _, found in ipairs(group) do
      local value = found.object.value
      local key = difference.key(value)
      list.extend(patches, found.files)
      held[#held + 1], has[key] = is_held[key] and not has[key] and value or nil, true
      add_unique(commands, found.must_recreate and ("kubectl delete %s --cascade=orphan")
        :format(object_words(value, found.release.namespace)) or nil)
    end
    local suffix = groups[2] and "-" .. (release.name or index) or ""
    local name, values = ("post-renderer%s.sh"):format(suffix), merge_values(context, fixed, has)
    if values then
      files[#files + 1] = { name = ("fix-values%s.yaml"):format(suffix), text = helm.file(values) }
      all_values[#all_values + 1] = { file = (context.out or ".") .. "/" .. files[#files].name,
        text = values.text, lines = values.lines }
    end
    local upgrade = ('sh %s helm upgrade %s "${CHART:?}"%s %s'):format(
      path_of(context, name), release.name or '"${RELEASE:?}"', namespace_option(release.namespace),
      context.target and '--values "${VALUES:?}"' or "--reuse-values")
    commands[#commands + 1] = (held[1] and "HOLD_PODS=1 " or "") .. upgrade
    for _, found in ipairs(group) do found.apply, found.resume = commands, upgrade end
    files[#files + 1] = { name = name, text = kustomize.post_renderer(patches, held) }
    paths[index] = (context.out or ".") .. "/" .. name
  end
  return paths[1] and { files = paths, values = all_values,
    text = wording.post_renderer(paths, context.target ~= nil) }
end

--- Returns the commands that give the held StatefulSets their own update strategy again.
local function resume_commands(context, differences, is_held, files)
  local last, commands = {}, {}
  for _, found in ipairs(differences) do last[difference.key(found.object.value)] = found end
  for key, found in pairs(last) do
    local value = found.object.value
    local old = value.spec.updateStrategy or {}
    local strategy = { type = old.type or "RollingUpdate", rollingUpdate = old.rollingUpdate }
    if is_held[key] and found.release then
      add_unique(commands, found.resume)
    elseif is_held[key] and strategy.type ~= "OnDelete" then
      local name = file_stem("resume", value) .. ".yaml"
      files[#files + 1] =
        { name = name, text = patch.yaml { spec = { updateStrategy = strategy } } }
      commands[#commands + 1] =
        ("kubectl patch %s --patch-file %s"):format(object_words(value), path_of(context, name))
    end
  end
  return commands
end

--- Sets the commands and the caution of a fix. The commands for Helm apply all fixes, so they begin with `preparing`.
local function describe_commands(context, fix, differences, plan, is_held, preparing)
  local cautions, commands = {}, preparing_commands(fix)
  for _, found in ipairs(differences) do
    local key = difference.key(found.object.value)
    local restarts = found.release or (found.spec or {}).template or found.operations[1]
      or found.manual_field or is_held[key]
    add_unique(cautions, plan and restarts and wording.caution(plan) or nil)
    for _, command in ipairs(found.release and found.apply and preparing or {}) do
      add_unique(commands, command)
    end
    -- With --to, a patch of the live object would fix the old manifests, which is not what was simulated.
    for _, command in ipairs(found.apply or { not context.target and has_command(found, is_held)
      and kubectl_command(context, found, is_held[key]) or nil }) do
      add_unique(commands, command)
    end
  end
  local own = candidate.sentences(fix, "caution",
    candidate.short_names(context.target or context.model))
  add_unique(own, patch.find(differences, "must_recreate", true) and wording.RECREATE)
  fix.short_caution = own[1] and table.concat(own, " ")
  add_unique(cautions, patch.find(differences, "must_recreate", true) and wording.RECREATE)
  list.extend(cautions, candidate.sentences(fix, "price"))
  list.extend(cautions, candidate.sentences(fix, "caution"))
  fix.apply, fix.caution = commands, cautions[1] and table.concat(cautions, " ")
end

--- Returns the failures of rolling restarts that the release causes.
local function known_failures(findings)
  local known = {}
  for _, finding in ipairs(findings) do
    list.extend(known, list.filter(finding.part == "release" and finding.symptoms or {},
      function(symptom) return symptom.operation == "rolling-restart" end))
  end
  return known
end

--- Completes the fixes of the findings, sets `context.delivery`, and returns the files for the directory of --out.
---@param context preflight.Context
---@param findings preflight.Finding[] each fix was tested on top of the ones before it
---@return {name: string, text: string}[]
function delivery.prepare(context, findings)
  local fixed, fixes, by_fix = context.target or context.model, {}, {}
  local originals, differences, patches, preparing = difference.by_key(fixed), {}, {}, {}
  for number, finding in ipairs(findings) do
    local fix = finding.fix
    if fix then
      local after = fix.context.target or fix.context.model
      fixes[#fixes + 1], by_fix[fix] = fix, describe_patches(fix, number, fixed, after, originals)
      list.extend(differences, by_fix[fix])
      list.extend(patches, fix.patches)
      list.extend(preparing, preparing_commands(fix))
      fixed = after
    end
  end
  if not fixes[1] then return {} end

  local plan = not context.target and order.find(context, fixed, known_failures(findings)) or nil
  local is_held = {}
  for _, workload in ipairs(plan and plan.held or {}) do
    is_held[difference.key(fixed.objects[workload.object].value)] = true
  end
  local files = list.map(patches, function(file) return { name = file.name, text = file.text } end)
  files[#files + 1] = patches[1] and { name = kustomize.NAME, text = kustomize.script(patches) }
  context.delivery = { has_patches = patches[1] ~= nil,
    rollout = context.target and wording.UPGRADE_ROLLOUT,
    post_renderer = add_post_renderers(context, fixed, differences, is_held, files) }
  local commands = {}
  for _, fix in ipairs(fixes) do
    describe_commands(context, fix, by_fix[fix], plan, is_held, preparing)
    for _, command in ipairs(fix.apply) do add_unique(commands, command) end
  end
  if plan then
    local rollout = wording.rollout(plan, { apply = commands,
      resume = resume_commands(context, differences, is_held, files),
      has_manual = #list.filter(fixes, function(fix) return fix.manual end) > 0 })
    files[#files + 1] = plan.harm and { name = SCENARIO_NAME, text = plan.scenario }
    rollout.reproduce = plan.harm
      and ("replisim run %s --seed %d"):format(path_of(context, SCENARIO_NAME), plan.harm.seed)
    context.delivery.rollout = rollout
  end
  return files
end

return delivery
