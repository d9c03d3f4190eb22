#!/bin/sh
# Starts @NAME@ with the libraries of the host if they are sufficient, and otherwise with those of the tarball. The
# host's libraries receive security updates, and match its name service modules and its libfaketime.
case $0 in */*) replisim_self=$0 ;; *) replisim_self=./$0 ;; esac
[ ! -L "$replisim_self" ] || replisim_self=$(readlink -f -- "$replisim_self")
replisim_runtime=${replisim_self%/*}/@PREFIX@/replisim-runtime
if [ ! -d "$replisim_runtime" ]; then
    echo "error: $replisim_runtime is missing; keep the unpacked tarball together, and link to @NAME@" >&2
    exit 2
fi
# The output is discarded in a variable, because a minimal root has no /dev/null.
if _=$("$replisim_runtime/@NAME@" @OPTION@ 2>&1); then
    exec "$replisim_runtime/@NAME@" "$@"
fi
exec "$replisim_runtime/@LOADER@" --library-path "$replisim_runtime" --argv0 "$replisim_self" \
    "$replisim_runtime/@NAME@" "$@"
