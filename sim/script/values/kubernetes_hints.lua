-- Hints for users who write a name from Kubernetes in a scenario. This module is a helper (sandbox/helper.h).
local hints = {}

local CONTROLLERS = "c:statefulset and c:deployment"
local FROM_CONTROLLER = ", where set is from c:statefulset or c:deployment"
local RESOURCES = "not supported: CPU and memory of nodes are not limited"

-- A row has names and their hint. These kubectl verbs get a hint only when they are used as calls.
local CALLS = {
  { "autoscale scale", "use set:scale" .. FROM_CONTROLLER },
  { "cordon", "use c:machine(n):cordon()" },
  { "delete", "use n:delete_pod; c:delete(path) deletes a file" },
  { "drain", "use c:machine(n):drain()" },
  { "exec", "not supported: pods run no commands; n:files, n:query and n:stats inspect one" },
  { "rollout", "use set:rollout" .. FROM_CONTROLLER },
  { "taint", "c:machine(n):cordon() keeps pods away" },
  { "uncordon", "use c:machine(name):uncordon()" },
}

-- Fields that are valid scenario keys too, such as `name` and `partition`, have no hint.
local FIELDS = {
  { "activeDeadlineSeconds", "use 'limit', in virtual time" },
  { "affinity nodeAffinity nodeSelector podAffinity selector topologyKey topologySpreadConstraints",
    CONTROLLERS .. " place pods by 'machines' and 'podAntiAffinity'" },
  { "annotations apiVersion containers labels metadata spec template",
    "not supported: " .. CONTROLLERS .. " take fields without the levels of a manifest; see: "
    .. "replisim import-k8s --help" },
  { "configMap env envFrom", "use 'config' of 'cluster'; see: replisim list config" },
  { "cpu memory requests resources", RESOURCES },
  { "emptyDir",
    "this is a field of " .. CONTROLLERS .. '; n:replace and c:rotate have volume = "lost"' },
  { "failureThreshold initialDelaySeconds periodSeconds successThreshold timeoutSeconds",
    "this belongs in a probe of " .. CONTROLLERS },
  { "gracePeriodSeconds terminationGracePeriodSeconds",
    "use 'grace' of n:stop, n:restart, n:replace and c:rotate; " .. CONTROLLERS
    .. " have terminationGracePeriodSeconds" },
  { "httpGet", "put 'path' directly in the probe" },
  { "image", "use 'release', one of RELEASES" },
  { "imagePullPolicy", "not supported: images are not pulled" },
  { "lifecycle", CONTROLLERS .. ' have preStop = "5s", for a hook that sleeps' },
  { "limits", RESOURCES .. "; 'limit' is the virtual time that `run` may take" },
  { "livenessProbe minReadySeconds podAntiAffinity podDisruptionBudget preStop readinessProbe "
    .. "startupProbe", "this is a field of " .. CONTROLLERS },
  { "maxSurge", "this belongs in strategy.rollingUpdate of c:deployment" },
  { "maxUnavailable", "use 'max_unavailable' of c:rotate; controllers have it in 'rollingUpdate' "
    .. "of their strategy, and in 'podDisruptionBudget'" },
  { "minAvailable", "this belongs in 'podDisruptionBudget' of " .. CONTROLLERS },
  { "persistentVolumeClaim volumeClaimTemplates volumeMounts",
    'c:statefulset has volumeClaimTemplates = { storage = "10Gi" }, and c:deployment has '
    .. "persistentVolumeClaim" },
  { "persistentVolumeClaimRetentionPolicy podManagementPolicy updateStrategy",
    "this is a field of c:statefulset" },
  { "replicas",
    "use 'writers', 'readers' and 'compactors' of 'cluster', or 'replicas' of " .. CONTROLLERS },
  { "restartPolicy", "not supported: containers of a controller are always restarted; other nodes "
    .. "stay down until n:start" },
  { "rollingUpdate",
    "this belongs in 'updateStrategy' of c:statefulset and 'strategy' of c:deployment" },
  { "secretKeyRef", "use 'shared_secret' in 'config'" },
  { "serviceName", "not needed: all nodes of a cluster share one headless Service" },
  { "storageClassName",
    "not supported: 'storage' sets the speed of all disks, n:disk the faults of one" },
  { "tcpSocket", 'use a probe with path = "/healthz"' },
  { "tolerations", "use 'tolerationSeconds' of " .. CONTROLLERS },
}

--- Returns the hint for a field or a kubectl verb, or nil for any other name. Ignores case and underscores.
---@param name string
---@param is_call boolean
---@param releases string the names of all releases
---@return string?
function hints.find(name, is_call, releases)
  local wanted = string.lower((string.gsub(name, "_", "")))
  for _, row in ipairs(is_call and CALLS or FIELDS) do
    for known in string.gmatch(string.lower(row[1]), "%S+") do
      if known == wanted then return (string.gsub(row[2], "RELEASES", releases)) end
    end
  end
end

return hints
