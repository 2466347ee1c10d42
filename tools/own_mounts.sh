#!/bin/sh
# own_mounts.sh COMMAND...: runs it in a mount namespace of its own. Needs root.
# The namespace begins with a copy of every mount. Copies of the volumes that other tests have mounted would keep their
# devices in use, so they are dropped first.
# shellcheck disable=SC2016 # for the inner shell
exec unshare --mount sh -c '
  # The kernel writes a space as three octal digits, and %b wants a zero before them.
  grep -E "^/dev/(loop|nbd|ublkb)" /proc/self/mounts | sed "s/[\\]/&0/g" | while read -r _ point _; do
    point=$(printf %b "$point")
    case $(pwd -P)/ in "${point%/}"/*) ;; *) umount --lazy "$point" 2>/dev/null ;; esac
  done
  exec "$@"' sh "$@"
