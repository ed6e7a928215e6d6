#!/usr/bin/env bash
# A check ends within 20 s, and a step that runs out of time is undecided: time_test.sh HARNESS LAB
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

# work NAME EXERCISE: copies the reference solution to the folder NAME.
work() {
  local reference=("$lab/$2"-*/solutions/python)
  cp -rL "${reference[0]}" "$1"
}
# in_time NAME EXIT_CODE TEXT…: expects the check of NAME to end within 20 s, and to print each text.
in_time() {
  local status=0 text
  timeout 20 "$harness" lab check --lab "$lab" --work "$1" >"$1.out" 2>&1 || status=$?
  for text in "${@:3}"; do says 0 "$text" cat "$1.out"; done
  ((status == $2)) || fail "$1: exit code $status"
}

# The slow programs sleep instead of computing, so that all of them can be checked in parallel.
work build 02 && echo 'build = "sleep 600"' >>build/lab.toml
work slow-merge 04 && sed -i 's/^        print(/        __import__("time").sleep(0.5)\n&/' slow-merge/cart.py
work slow-wrong-merge 04 && sed -i 's/^        print(/        __import__("time").sleep(0.2)\n&/; s/^    return items$/    return {}/' slow-wrong-merge/cart.py
work slow-placement 06 && sed -i 's/^        print(/        __import__("time").sleep(2)\n&/' slow-placement/homes.py
work hangs 04 && sed -i 's/^        print(/        __import__("signal").pause()\n&/' hangs/cart.py
checks=()
in_time hangs 1 "✗ 0/3" "did not answer within" & checks+=($!)
in_time build 2 "? ?/2" "ran out of time" & checks+=($!)
in_time slow-merge 2 "? ?/3" "ran out of time" & checks+=($!)
in_time slow-wrong-merge 1 "✗ 0/3" "but it shows {}" & checks+=($!)
in_time slow-placement 2 "? ?/3" "ran out of time" & checks+=($!)

# The next program is slow when it is asked for many keys. Only the exercise's second step asks for that many.
mkdir lab && cp -r "$lab"/06-* lab
sed -i '/^\[\[step\]\]/,$d' lab/*/exercise.toml
for flags in "--members 4 --keys 1" "--members 4 --keys 100000" "--members 4 --keys 1"; do
  printf '[[step]]\npromise = "It answers."\npoints = 3\nflags = "%s"\n' "$flags"
done >>lab/06-who-keeps-a-key/exercise.toml
work second-step 06
sed -i 's/^        print(/        __import__("time").sleep(line.count("cart:") > 1)\n&/' second-step/homes.py
says 0 '"undecided_points":' "$harness" lab grade 2 build --seed 1 --lab "$lab" --time 1s --json & checks+=($!)
"$harness" lab grade 6 second-step --seed 1 --lab lab --time 18s --csv >graded 2>&1
says 0 "0/1 3/3 ?/3 3/3" cat graded
says 0 ",6,10,0,3,,3,1,\"undecided points: 3" cat graded
says 0 "ran out of time" cat graded

for check in "${checks[@]}"; do wait "$check"; done
