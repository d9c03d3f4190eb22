-- Derives the program and its release from a container image: [REGISTRY[:PORT]/][PATH/]NAME[:TAG][@DIGEST].
local Job = require "sim.import.job"
local list = require "sim.import.list"
local native = require "sim.import.native"
local value = require "sim.import.value"

local NAME_BYTES_MAX = 127
-- Mirrors change the registry and the path, and some fold the path into the name.
local PROGRAMS = {
  { "arc", "arc" },
  { "*basekick*[-_.]arc", "arc" },
  { "arc-enterprise", "arc" },
  { "arc-fips", "arc" },
  { "replisim", "replisim" },
  { "*[-_.]replisim", "replisim" },
}

---@alias import.Program "arc"|"replisim"

local image = { NEWEST_ARC = "arc-26.09" }

local function without_path(reference)
  return reference:match("^.*/(.*)$") or reference
end

---@param reference string
---@return import.Program?
function image.program(reference)
  local name = without_path(reference):match("^[^:@]*"):sub(1, NAME_BYTES_MAX)
  for _, row in ipairs(PROGRAMS) do
    if native.matches(row[1], name) then return row[2] end
  end
end

--- Returns true if a container of the pod or pod template runs Arc or replisim.
function image.runs_node(pod)
  return nil ~= list.find(value.array(pod, "spec.containers"), function(container)
    return image.program(value.text(container, "image"))
  end)
end

local function identify_by_option(container, program, has_arc_settings)
  local release, warning = native.resolve_release(container.job.options.release)
  if not release then Job.fail(container.place, "--release: not a release") end
  if warning then container.job:note("warning", "%s", warning) end
  if not program and container.spec ~= nil then
    program = has_arc_settings and release ~= "current" and "arc" or nil
    container:note("assumed", program and "the image is a build of Arc"
      or "the image is not Arc, so the workload lends only its shape")
  end
  return program, release
end

local function release_of_arc(container, name)
  local tag = name:match("^[^:@]*:([^@]*)") or ""
  local release, remark = native.resolve_release(tag)
  if release and release ~= tag then -- A tag such as `current` names a release, but not a version.
    if remark then container.job:note("warning", "%s", remark) end
    return release
  end
  if remark and not release then
    Job.fail(container.place, "%s: image %s: %s", container.workload.name, name, remark)
  end
  container.job:note("warning", "The image %s names no version of Arc. It was imported as the \z
    newest model, the release %s (--release).", name, image.NEWEST_ARC)
  return image.NEWEST_ARC
end

--- Returns the program and the release of a container. Fails for a version of Arc without peer replication.
---@param container import.Container
---@param has_arc_settings boolean
---@return import.Program?
---@return string release
function image.identify(container, has_arc_settings)
  local name = native.escape(without_path(value.text(container.spec, "image")))
  local program = image.program(name)
  if container.job.options.release then
    return identify_by_option(container, program, has_arc_settings)
  end
  if program == "arc" then return program, release_of_arc(container, name) end
  if not program then
    container.job:note(has_arc_settings and "severe" or "warning",
      "%s, so the workload lends only its shape. It was imported as the release current, \z
        replisim's own implementation%s.",
      name == "" and "The input names no image" or ("The image %s is not Arc"):format(name),
      has_arc_settings and ". If it is a build of Arc, give its version with --release"
        or " (--release)")
  end
  return program, "current"
end

return image
