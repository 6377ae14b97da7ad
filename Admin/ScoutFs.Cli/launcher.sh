#!/usr/bin/env -S -u PWD -u OLDPWD /bin/sh
# The command scoutfs on Linux. It starts the program without touching the working directory, which may be on a volume
# that waits for this very command. A shell would stat PWD and OLDPWD, and bash stats "." when it searches PATH.

# Unless these name directories, the .NET host probes the relative paths opt/coreservicing and opt/corebreadcrumbs.
export CORE_SERVICING="${CORE_SERVICING:-/proc}" CORE_BREADCRUMBS="${CORE_BREADCRUMBS:-/proc}"

# The helpers of mount(8) and umount(8) are links to this file.
export SCOUTFS_INVOKED_AS="${0##*/}"
self=$0
if [ -L "$self" ]; then self=$(/bin/readlink -f -- "$self") || exit 127; fi
case $self in */*) folder=${self%/*} ;; *) folder=. ;; esac

# "dotnet tool install" copies this file out of the package.
[ -e "$folder/scoutfs.bin" ] || for tool in "$folder"/.store/scoutfs.cli/*/scoutfs.cli/*/tools/*/any/scoutfs.bin; do
  if [ -e "$tool" ]; then folder=${tool%/*}; fi
done
exec "$folder/scoutfs.bin" "$@"
