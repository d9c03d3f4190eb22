#!/bin/sh
# Doubling the resource that an overloaded run names must help at least as much as doubling any other.
# usage: test_capacity_advice.sh PROGRAM SOURCES
exec python3 "$2/tests/cli/follow_advice.py" "$1" 29 8 0
