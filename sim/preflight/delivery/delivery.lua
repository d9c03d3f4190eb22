-- Turns tested fixes into what a user applies: patch files, commands and cautions.
local candidate = require "sim.preflight.remedies.candidate"
local format = require "sim.base.lua.format"
local kustomize = require "sim.preflight.delivery.kustomize"
local patch = require "sim.preflight.model.patch"

local delivery = {}

---@class preflight.PatchFile
---@field name string a file name in the directory of --out, such as "fix-1-statefulset-arc-reader.yaml"
---@field text string YAML: a strategic merge patch, or a whole object if `is_resource`
---@field is_resource boolean

---@class preflight.Fix
---@field patches? preflight.PatchFile[] delivery.prepare sets this field and the following ones
---@field apply? string shell commands, one on each line, that apply the files in the directory of --out
---@field caution? string what else to do, as where Kubernetes refuses the change in place

local RECREATE = "Kubernetes refuses this change in place, so the command deletes the StatefulSet \z
  without its pods, and creates it again."

local function apply_command(file, directory)
  local quote = format.shell_word
  local path, metadata = quote(directory .. "/" .. file.name), file.value.metadata
  if file.is_resource then return "kubectl apply -f " .. path end
  local object = file.value.kind:lower() .. " " .. quote(metadata.name)
    .. (metadata.namespace and " --namespace " .. quote(metadata.namespace) or "")
  local command = not file.must_recreate and "kubectl patch %s --patch-file %s"
    or "kubectl get %s -o yaml | kubectl patch --local -f - --patch-file %s -o yaml \z
      | kubectl replace --force --cascade=orphan -f -"
  return command:format(object, path)
end

-- Returns one record for each object that the candidate patches or adds.
local function patch_files(self, number)
  local files = {}
  for _, step in ipairs(self.steps) do
    for _, proposal in ipairs(step.proposals) do
      local object = proposal.resource or proposal.value
      local metadata = { name = object.metadata.name, namespace = object.metadata.namespace }
      local name = ("fix-%d-%s-%s.yaml"):format(number, object.kind:lower(), metadata.name)
      name = name:gsub("[^%w.-]", "_")
      local index, file = patch.find(files, "name", name)
      file = file or { name = name, is_resource = proposal.resource ~= nil,
        value = { apiVersion = object.apiVersion, kind = object.kind, metadata = metadata } }
      file.value = patch.merge(file.value, { spec = proposal.spec or object.spec }, true)
      file.must_recreate = file.must_recreate or proposal.must_recreate
      files[index or #files + 1] = file
    end
  end
  return files
end

local function describe(fix, number, directory)
  local commands = candidate.sentences(fix, "command")
  local cautions = candidate.sentences(fix, "caution")
  fix.patches = {}
  for index, file in ipairs(patch_files(fix, number)) do
    fix.patches[index] =
      { name = file.name, text = patch.yaml(file.value), is_resource = file.is_resource }
    commands[#commands + 1] = apply_command(file, directory)
    if file.must_recreate and cautions[1] ~= RECREATE then table.insert(cautions, 1, RECREATE) end
  end
  fix.apply, fix.caution = table.concat(commands, "\n"), cautions[1] and table.concat(cautions, " ")
end

--- Completes the fixes of the findings, and returns the files for the directory of --out.
---@param context preflight.Context
---@param findings preflight.Finding[] those with a fix come first, each tested on top of the ones before it
---@return {name: string, text: string}[]
function delivery.prepare(context, findings)
  local files, patches = {}, {}
  for number, finding in ipairs(findings) do
    if finding.fix then describe(finding.fix, number, context.out or ".") end
    for _, file in ipairs(finding.fix and finding.fix.patches or {}) do
      files[#files + 1], patches[#patches + 1] = { name = file.name, text = file.text }, file
    end
  end
  files[#files + 1] = patches[1] and { name = kustomize.NAME, text = kustomize.script(patches) }
  return files
end

return delivery
