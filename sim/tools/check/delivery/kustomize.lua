-- Writes the scripts that apply the patches of a check with `kubectl kustomize`: one for the user's files, and a
-- post-renderer for Helm.
--
-- A kustomization.yaml in the directory of --out would not do: it could replace the user's own, and it would need a
-- copy of the manifests, with their Secrets, next to it.
local format = require "sim.base.lua.format"
local list = require "sim.base.lua.list"
local patch = require "sim.tools.check.model.patch"

local kustomize = {}

kustomize.NAME = "try-fixes.sh"

--- Defines a function that reads manifests. It writes each document that a patch may concern into a file of its own,
--- and prints the names of these files. kustomize never sees the others, which it might reformat or refuse.
local SPLIT = [=[
: >"$work/others"
split_documents() {
    (cd "$work" && awk -v stem="$1" -v targets=@TARGETS@ '
        function has(key, value) {
            return text ~ (key "[\"\047]? *: *(&[^ ]+ +)?([*]|[\"\047]?" value "[^A-Za-z0-9.-])")
        }
        function flush(    count, words, at, file) {
            count = split(targets, words, " ")
            for (at = 1; at < count; at += 2)
                if (has("kind", words[at]) && has("name", words[at + 1])) file = stem "-" NR ".yaml"
            if (file) { printf "%s", text >file; close(file); printf "%s, ", file }
            else if (text ~ /kind/) printf "%s%s", (text ~ /^---/ ? "" : "---\n"), text >>"others"
            text = ""
        }
        /^---([ \t\r]|$)/ { flush() }
        { text = text $0 "\n" }
        END { NR++; flush() }')
}
]=]

local TRY_FIXES = [[
#!/bin/sh
# Prints the manifests with all patches of `replisim check` applied. It changes no file.
# usage: sh try-fixes.sh [MANIFEST...]    (default: standard input)
set -eu
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cp -- "$(dirname -- "$0")"/fix-*.yaml "$work"
[ $# -gt 0 ] || set -- -
@SPLIT@inputs='' count=0
for file in "$@"; do
    count=$((count + 1))
    cat -- "$file" >"$work/input"
    inputs=$inputs$(split_documents "$count" <"$work/input")
done
echo "resources: [${inputs}@RESOURCES@]" >"$work/kustomization.yaml"
cat >>"$work/kustomization.yaml" <<'END'
@PATCHES@END
kubectl kustomize "$work"
cat "$work/others"
]]

local POST_RENDERER = [[
#!/bin/sh
# A Helm post-renderer with the fixes of one `replisim check`. It needs kubectl and no other file,
# so you can commit it next to the chart. Use it for every upgrade, or Helm undoes the fixes.
# usage: sh SCRIPT helm upgrade|install|template ARGUMENT...    (Helm 3 or 4)
#        sh SCRIPT <MANIFESTS                                   (prints them with the fixes)
set -eu
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
if [ $# -gt 0 ]; then
    # Helm 3 takes a program. Helm 4 takes a plugin, which exists only for this command.
    if ! "$1" version --short | grep -q '^v3\.'; then
        mkdir "$work/sh"
        echo '{apiVersion: v1, type: postrenderer/v1, name: sh, version: 1.0.0, runtime: subprocess,
            runtimeConfig: {platformCommand: [{command: sh}]}}' >"$work/sh/plugin.yaml"
        HELM_PLUGINS=$work:$("$1" env HELM_PLUGINS)
        export HELM_PLUGINS
    fi
    # Helm 4 discards the error messages of a post-renderer.
    status=0
    POST_RENDERER_ERRORS=$work/errors "$@" --post-renderer sh --post-renderer-args "$0" || status=$?
    [ ! -s "$work/errors" ] || cat "$work/errors" >&2
    exit $status
fi
[ -z "${POST_RENDERER_ERRORS:-}" ] || exec 2>>"$POST_RENDERER_ERRORS"
cd "$work"
cat >chart.yaml
# kustomize ignores a patch that matches nothing.
set -- @NAMES@
for name in "$@"; do
    grep -Eq "name: .?$name([^a-z0-9.-]|\$)" chart.yaml && continue
    echo "$0: the chart has no $name; use the release name and values that were checked" >&2
    exit 1
done
@FILES@@SPLIT@inputs=$(split_documents chart <chart.yaml)
echo "resources: [${inputs}@RESOURCES@]" >kustomization.yaml
cat >>kustomization.yaml <<'END'
@PATCHES@END
kubectl kustomize .
cat others
]]

local HOLD = [[
# With HOLD_PODS=1, Kubernetes replaces no pod by itself. Otherwise this patch changes nothing.
strategy='{op: add, path: /spec/updateStrategy, value: {type: OnDelete, rollingUpdate: null}}'
[ -n "${HOLD_PODS:-}" ] || strategy='{op: test, path: /kind, value: StatefulSet}'
echo "- $strategy" >hold.yaml
]]

--- Fills in a script. Helm may add the namespace after the post-renderer, so its patches match any namespace.
local function fill(template, files, values)
  local patches = list.filter(files, function(file) return not file.is_resource end)
  -- A strategic merge patch moves its container to the front, so patches that count containers come first.
  list.sort_by(patches, function(file) return file.counts_containers and 0 or 1 end)
  values.PATCHES = patch.yaml { patches = list.map(patches, function(file)
    local metadata, is_for_helm = file.target.metadata, template == POST_RENDERER
    return { path = file.name, target = (is_for_helm or file.is_json_patch) and {
      kind = file.target.kind, name = metadata.name,
      namespace = not is_for_helm and metadata.namespace or nil } or nil }
  end) }
  values.RESOURCES =
    table.concat(list.map(files, function(file) return file.is_resource and file.name end), ", ")
  local targets = table.concat(list.map(patches, function(file)
    return file.target.kind .. " " .. tostring(file.target.metadata.name):gsub("[^%w-]", ".")
  end), " ")
  values.SPLIT = SPLIT:gsub("@TARGETS@", format.shell_word(targets))
  return (template:gsub("@(%u+)@", values))
end

---@param files preflight.PatchFile[] in the order in which to apply them; their names need no quotes
---@return string
function kustomize.script(files) return fill(TRY_FIXES, files, {}) end

--- Returns a script that contains the patches. No line of patch.yaml can end a here-document.
---@param files preflight.PatchFile[] as for kustomize.script
---@param held table[] the StatefulSets that HOLD_PODS=1 sets to OnDelete
---@return string
function kustomize.post_renderer(files, held)
  local texts, all, names = { held[1] and HOLD }, {}, {}
  for index, file in ipairs(files) do
    texts[#texts + 1], all[index] = ("cat >%s <<'END'\n%sEND\n"):format(file.name, file.text), file
    local word = format.shell_word(tostring(file.target.metadata.name))
    names[word] = names[word] or not file.is_resource or nil
  end
  for _, value in ipairs(held) do all[#all + 1] = { name = "hold.yaml", target = value } end
  local words = {}
  for name in pairs(names) do words[#words + 1] = name end
  return fill(POST_RENDERER, all, { NAMES = table.concat(words, " "), FILES = table.concat(texts) })
end

return kustomize
