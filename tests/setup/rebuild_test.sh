#!/usr/bin/env bash
# An up-to-date build is not rebuilt: on its second start, bin/harness prints no message of its own.
#
#   rebuild_test.sh TREE   TREE is a repository with a build/release
set -euo pipefail
tree=$1
"$tree/bin/harness" list workloads >/dev/null # rebuilds if anything is out of date
said=$("$tree/bin/harness" list workloads 2>&1 >/dev/null)
[[ -z $said ]] || { printf 'the second start said:\n%s\n' "$said" && exit 1; }
