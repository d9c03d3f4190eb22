#!/bin/sh
# A fault at each step of a rotation finds a failed barrier that counts as passed, which the rotation alone does not.
# usage: test_each_step.sh SOURCES
set -eu
cd "$1"
program=$(sh tests/mutants/run.sh --no-build --build catchup-failed-barrier-passes)
"$program" run scenarios/steps/rotation.lua
"$program" sweep scenarios/steps/rotation.lua --each-step | grep 'fail query-complete at .*/manifest-behind'
