-- Derives the program and its release from a container image, which is [REGISTRY[:PORT]/][PATH/]NAME[:TAG][@DIGEST].
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local problems = require "sim.tools.import.problems"
local releases = require "sim.base.lua.releases"
local value = require "sim.tools.import.value"

local image = {}

local options, newest = native.options, releases.newest
local ARC_NAMES = value.set_of "arc arc-enterprise arc-fips"

local FULL_VERSION = "^v?(%d+%.%d+%.%d+)"

local function basename(reference) return reference:match("^.*/(.*)") or reference end

--- Returns the name of an image, without its registry, path, tag and digest.
---@param reference string
---@return string
function image.name(reference) return basename(reference):match("^[^:@]*") end

---@param reference string
---@return "arc"|"replisim"|nil
function image.program(reference)
  local name = image.name(reference)
  -- Mirrors change the registry and the path, and some fold the path into the name.
  if ARC_NAMES[name] or name:find("[-_.]arc$") and name:find("basekick") then return "arc" end
  return (name == "replisim" or name:find("[-_.]replisim$")) and "replisim" or nil
end

--- Returns true if a container of the pod or pod template has the image of Arc or of replisim.
---@param pod any
---@return boolean
function image.has_database(pod)
  for _, container in ipairs(value.list(pod, "spec.containers")) do
    if image.program(value.text(container, "image")) then return true end
  end
  return false
end

local function version_number(text) return (select(4, native.resolve_release(text))) end

--- The name of a release stands for the version that it models.
local function version_of_option(text)
  return version_number((releases.by_name[text] or {}).version or text)
end

--- Returns true if the version is later than the one that the release models. A month stands for its last patch.
local function is_beyond_model(version, release)
  local modelled = releases.by_name[release].version
  return modelled ~= nil and version_number(version) > version_number(modelled)
end

--- Returns true if the pods' release models this version of Arc, or a later one.
---@param setup table
---@param version string
---@return boolean
function image.is_at_least(setup, version)
  return version_number(releases.by_name[setup.release].version or "") >= version_number(version)
end

--- Returns "Arc 26.09.4", or "a preview of Arc 27.01.1".
local function describe_model(facts)
  return (facts.preview and "a preview of Arc " or "Arc ") .. facts.version
end

--- Warns of a version that has no model of its own.
local function warn_of_inexact_release(setup, note)
  -- The note uses replisim's names of releases, which a user of `check` does not know.
  if note and options.is_strict and not releases.by_name[setup.release].version then
    job.note("warning", "Arc %s may behave differently from what is simulated: it has no model "
      .. "of its own, so the model of Arc's code shortly before 26.09.1 is used.", setup.version)
  elseif note then
    job.note("warning", "%s", note)
  end
end

local function apply_release_option(setup, name, option, has_arc_settings)
  local release, note = native.resolve_release(setup.version)
  if not release then job.fail(setup.place, "--release: not a release") end
  setup.release = release
  if options.sets and setup.tag ~= setup.version and not options.is_rollout then
    setup:note("severe", "--release overrides the image's tag: %s -> %s.", setup.tag, setup.version)
  end
  warn_of_inexact_release(setup, note)
  -- The verdict must not bear the number of a version that was not simulated.
  local modelled = releases.by_name[release].version
  if is_beyond_model(setup.version, release) then setup.version = modelled end
  if setup.program == "arc" and is_beyond_model(setup.tag, release)
    and setup.tag:find(FULL_VERSION) then
    job.note("warning", "The image %s is newer than what %s selects, so the verdict says nothing \z
      about Arc's changes after %s.", name, option, modelled)
  end
  if setup.program or not setup.container then return end
  if has_arc_settings and release ~= "current" then
    setup.program = "arc"
    setup:note("assumed", "the image is a build of Arc")
  elseif options.is_strict and release == "current"
    and (has_arc_settings or setup.command:find("replisim")) then
    setup.program = "replisim"
    setup:note("assumed", "the image is a build of replisim")
  else
    setup:note("assumed", "the image is not Arc, so only its Kubernetes settings are used")
  end
end

--- Refuses an image that may contain a version without a model.
local function refuse_tag(setup, name, option)
  local models = {}
  for _, facts in pairs(releases.by_name) do
    models[#models + 1] = facts.version and describe_model(facts)
  end
  local known = table.concat(models, " and ", math.max(#models - 1, 1))
  if setup.version:find(FULL_VERSION) and version_number(setup.version) > 0 then
    local older = releases.by_name[setup.release].version
    setup:refuse("the image %s is a version of Arc that replisim has no model of. Its newest "
      .. "models are %s. With %s %s, it would check that older version instead, and the verdict "
      .. "may not hold for yours", name, known, option, older)
  end
  setup:refuse("the image %s does not say which version of Arc it contains. Give the version "
    .. "that your pods run, with %s VERSION. The newest models are %s", name, option, known)
end

--- Returns true if the version differs from the one that the release models only by a later patch number.
---@param version string
---@param release string
---@return boolean
local function is_unknown_patch(version, release)
  return version:find(FULL_VERSION) ~= nil and is_beyond_model(version, release)
    and version_number(version) // 100 == version_number(releases.by_name[release].version) // 100
end

local function read_arc_tag(setup, name, option)
  setup.version = setup.tag
  local release, note, is_name = native.resolve_release(setup.version)
  -- A tag such as `current` names a release of replisim, but no version of Arc.
  if is_name then release, note = nil, nil end
  setup.release = release or newest.name
  if options.is_strict and release and is_unknown_patch(setup.version, release) then
    -- The verdict must not bear the number of a version that was not simulated.
    setup.version = releases.by_name[release].version
    job.note("warning", "The image %s is an unknown patch, and is simulated as Arc %s. Read its \z
      release notes: a patch can refuse older pods.", name, setup.version)
  elseif options.is_strict
    and (release and is_beyond_model(setup.version, release) or not release and not note) then
    refuse_tag(setup, name, option)
  elseif release then
    warn_of_inexact_release(setup, note)
  elseif note then
    setup:refuse("image %s: %s", name, note)
  else
    job.note("warning", "The image %s names no version of Arc. It was imported as the newest "
      .. "model of a released version, %s (--release).", name, newest.name)
  end
end

--- Sets `program`, `release` and `version` from the image and --release. Refuses an Arc without peer replication.
---@param setup table
---@param has_arc_settings boolean
function image.read(setup, has_arc_settings)
  local reference = value.text(setup.container, "image")
  local name, option = native.printable(basename(reference)), "--release"
  setup.program, setup.release, setup.version = image.program(name), "current", options.release
  setup.tag = name:match("^[^:@]*:([^@]*)") or ""
  if options.release_images and not options.release_images[reference] then
    option, setup.version = "--to-release", options.other_release
  end
  local tagged = setup.tag:match(FULL_VERSION)
  setup:record_override("image", tagged, tagged and setup.version
    and version_number(tagged) ~= version_of_option(setup.version) and option)
  if setup.version then
    apply_release_option(setup, name, option, has_arc_settings)
  elseif setup.program == "arc" then
    read_arc_tag(setup, name, option)
  elseif not setup.program then
    problems.report("unknown_image",
      { name = name ~= "" and name or nil, is_doubtful = not has_arc_settings })
  end
  local preview = releases.by_name[setup.release].preview
  if preview then job.note_about("preview", nil, preview.text) end
  if not setup.program and options.is_strict then
    setup:refuse('the image "%s" is neither Arc nor replisim. Choose the right pods with --select '
      .. "or --container. For your own build of Arc, give its version with %s; the container then "
      .. "needs ARC_ variables or an arc.toml", name, option)
  end
end

--- Sets `exact_release` to the version of Arc if its ingest differs from the last version of its release.
---@param setup table
function image.keep_version(setup)
  local version = (setup.version or ""):match(FULL_VERSION)
  setup.exact_release = setup.release
  if not version or native.resolve_release(version) ~= setup.release then return end
  local usual = releases.ingest(setup.release)
  for rule, holds in pairs(releases.ingest(version)) do
    if holds ~= usual[rule] then setup.exact_release = version end
  end
end

return image
