-- Writes the script that applies all patches of a check to the user's manifests.
--
-- A kustomization.yaml in the directory of --out would not do: it could replace the user's own, and it would need a
-- copy of the manifests, with their Secrets, next to it.
local kustomize = {}

kustomize.NAME = "try-fixes.sh"

local SCRIPT = [[
#!/bin/sh
# Prints the manifests with all patches of `replisim check` applied. It changes no file.
# usage: sh try-fixes.sh [MANIFEST...]    (default: standard input)
set -eu
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cp -- "$(dirname -- "$0")"/fix-*.yaml "$work"
[ $# -gt 0 ] || set -- -
inputs='' count=0
for file in "$@"; do
    count=$((count + 1))
    cat -- "$file" >"$work/$count.yaml"
    inputs="$inputs${inputs:+, }$count.yaml"
done
cat >"$work/kustomization.yaml" <<END
resources: [$inputs%s]
patches:
%sEND
kubectl kustomize "$work"
]]

---@param files preflight.PatchFile[] in the order in which to apply them; their names need no quotes
---@return string
function kustomize.script(files)
  local resources, patches = {}, {}
  for _, file in ipairs(files) do
    resources[#resources + 1] = file.is_resource and ", " .. file.name or nil
    patches[#patches + 1] = not file.is_resource and ("  - path: %s\n"):format(file.name) or nil
  end
  return SCRIPT:format(table.concat(resources), table.concat(patches))
end

return kustomize
