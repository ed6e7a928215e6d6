#!/usr/bin/env bash
# Prints how fast pages are in Chromium, or why that cannot be measured.
#
#   speed.sh PAGE          how fast the report PAGE opens and pans
#   speed.sh --dashboard   how soon the dashboard of the program $HARNESS shows a change
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
[[ $(type -P chromium-headless-shell) ]] || { echo "chromium-headless-shell is missing"; exit; }
place=$("$here/../setup/npm.sh" web) || { echo "Node.js with npm is missing"; exit; }
[[ $1 != --dashboard ]] || exec node "$place/dashboard_speed.js"
exec timeout 100 node "$place/speed.js" "$1"
