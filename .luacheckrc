-- Every Lua file of the project runs in the scenario sandbox (sim/script/script_sandbox.c), so luacheck
-- gets the globals of Lua 5.4 without those that the sandbox leaves out.
std = "lua54"
not_globals = {
  "arg", "coroutine", "debug", "dofile", "io", "loadfile", "os", "package", "string.dump", "warn",
}

-- A callback may name the arguments that it is given without using all of them.
unused_args = false
max_line_length = false
