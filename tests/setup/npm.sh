#!/usr/bin/env bash
# Copies the Node.js programs of tests/FOLDER to build/FOLDER, installs the packages of package-lock.json there, and
# prints that path.
#
#   npm.sh FOLDER   clients, crdts, lint or web
set -euo pipefail
shopt -s nullglob
tree=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
source=$tree/tests/$1 place=$tree/build/$1
[[ $(type -P node) && $(type -P npm) ]] || { echo "Node.js with npm is missing" >&2; exit 1; }
mkdir -p "$place"
cd "$place"
{
  flock 9 # one test installs; the others wait, and then find the work done
  cp "$source"/*.js "$source"/*.ts "$source"/*.json .
  if ! cmp --quiet package-lock.json .installed; then
    npm ci --no-audit --no-fund --loglevel=error >&2
    cp package-lock.json .installed
  fi
} 9>.lock
echo "$place"
