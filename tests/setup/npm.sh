#!/usr/bin/env bash
# Lays the programs of tests/FOLDER for Node.js into build/FOLDER, with the packages of package-lock.json beside them. Prints
# where.
#
#   npm.sh FOLDER   clients, crdts or web
set -euo pipefail
shopt -s nullglob
tree=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
source=$tree/tests/$1 place=$tree/build/$1
[[ $(type -P node) && $(type -P npm) ]] || { echo "Node.js with npm is missing" >&2; exit 1; }
mkdir -p "$place"
cd "$place"
{
  flock 9 # one test at a time, the others find it done
  cp "$source"/*.js "$source"/*.ts "$source"/*.json .
  if ! cmp --quiet package-lock.json .installed; then
    npm ci --no-audit --no-fund --loglevel=error >&2
    cp package-lock.json .installed
  fi
} 9>.lock
echo "$place"
