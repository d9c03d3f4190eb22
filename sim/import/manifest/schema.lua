-- Finds fields that the API server of Kubernetes would refuse. Such a field is usually misspelled or wrongly indented.
local json = require "sim.base.lua.json"
local value = require "sim.import.value"

local schema = {}

-- These are the fields of Kubernetes 1.34. A later version may add more, so an unknown field is only a warning.
local FIELDS = {
  StatefulSet = value.set_of [[
    replicas selector template volumeClaimTemplates serviceName podManagementPolicy updateStrategy
    revisionHistoryLimit minReadySeconds persistentVolumeClaimRetentionPolicy ordinals]],
  Deployment = value.set_of [[
    replicas selector template strategy minReadySeconds revisionHistoryLimit paused
    progressDeadlineSeconds]],
  pod = value.set_of [[
    volumes initContainers containers ephemeralContainers restartPolicy
    terminationGracePeriodSeconds activeDeadlineSeconds dnsPolicy nodeSelector serviceAccountName
    serviceAccount automountServiceAccountToken nodeName hostNetwork hostPID hostIPC
    shareProcessNamespace securityContext imagePullSecrets hostname subdomain affinity schedulerName
    tolerations hostAliases priorityClassName priority dnsConfig readinessGates runtimeClassName
    enableServiceLinks preemptionPolicy overhead topologySpreadConstraints setHostnameAsFQDN os
    hostUsers schedulingGates resourceClaims resources hostnameOverride]],
  container = value.set_of [[
    name image command args workingDir ports envFrom env resources resizePolicy restartPolicy
    restartPolicyRules volumeMounts volumeDevices livenessProbe readinessProbe startupProbe
    lifecycle terminationMessagePath terminationMessagePolicy imagePullPolicy securityContext stdin
    stdinOnce tty]],
}

local function check_fields(setup, field, known)
  for _, key in ipairs(json.is_object(field.value) and json.keys(field.value) or {}) do
    if not known[key] then
      setup:note("warning", "Kubernetes has no field %s. Check its spelling and indentation.",
        field:child(key).path)
    end
  end
end

---@param controller table
function schema.check(controller)
  local setup = controller.setup
  for _, document in ipairs { controller.document, table.unpack(controller.budgets) } do
    local version = value.shown(document.value, "apiVersion")
    if version:find("/v1beta%d$") then
      setup:note("warning", "Kubernetes no longer serves %s for a %s.", version, document.kind)
    end
  end
  check_fields(setup, controller.spec, FIELDS[controller.kind])
  check_fields(setup, controller.pod_spec, FIELDS.pod)
  check_fields(setup, controller.container, FIELDS.container)
  for index, entry in ipairs(value.list(setup.container, "env")) do
    if value.has(entry, "value") and type(entry.value) ~= "string" then
      setup:problem("unquoted_variable", { name = value.shown(entry, "name"),
        kind = controller.kind, field = ("env.%d.value"):format(index) })
    end
  end
end

return schema
