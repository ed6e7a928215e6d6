#!/usr/bin/env bash
# dockerfile_test.sh TREE: runs the steps of the Dockerfile on a fresh Debian in a folder, from a clone without links, as
# Windows makes it. Then tries the first run and the lab there, confined as by compose.yaml. Takes minutes, and 3 GB.
#
# If the test cannot run on this machine, prints what is missing and exits 77.
set -euo pipefail
tree=$(readlink -f "$1")
# shellcheck source=tests/setup/debian.sh
. "$tree/tests/setup/debian.sh"

folder=$(mktemp -d "${TMPDIR:-/var/tmp}/dockerfile-XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
root=$folder/root clone=$folder/clone
make_debian bookworm "$root"

mkdir "$clone"
tar -C "$tree" --anchored --exclude-from <(sed 's|^|./|' "$tree/.dockerignore") -c . | tar -C "$clone" -x
find "$clone" -type l -printf '%p %l\n' | while read -r link target; do rm "$link" && printf %s "$target" >"$link"; done
build_image "$clone/Dockerfile" "$clone" "$root"

[[ -z $(find "$root/opt/dynamocs" -name solutions) && -s $root/opt/dynamocs/lab/15-elect-a-leader/checks/scenario.py ]]
cp -a "$clone/." "$root$workdir"
grep -q seccomp=unconfined "$tree/.devcontainer/devcontainer.json"
first=$(sed -n 's/^docker compose run --rm dynamocs-faults \(harness run[^#]*\).*/\1/p' "$tree/docs/start/platforms.md")
# says CODE WORDS COMMAND
says() {
  local status=0
  printf '$ %s\n' "$3"
  in_debian "$root" "cd $workdir; tests/setup/confined.sh container $entrypoint $3" 2>&1 | tee "$folder/told" || status=$?
  if [[ $status != "$1" ]] || ! grep -q "$2" "$folder/told"; then echo "FAILED: exit $status, not $1 with: $2" && exit 1; fi
}
# Docker Desktop shows a mounted folder as root's. docker_test.py covers a folder that keeps its owner, as on Linux.
chown -R 0 "$root$workdir"
says 0 "took effect" "$first --time-limit 5s"
says 0 "lab check" "harness lab start 8 --to of-root"
says 1 "✗ 0/" "harness lab check --work of-root/08-read-repair"
chown -R 1234 "$root$workdir"
for language in python javascript go c++; do
  says 0 "lab check" "harness lab start 4 --language $language --to $language"
  says 0 "is added at r" "harness lab grade 4 $language/04-two-carts" # a check has too little time on a busy machine
done
