#!/usr/bin/env bash
# A sandboxed node may use its language's timers, threads and random numbers: own_timers_test.sh HARNESS LAB
restricted=$(readlink -f "${BASH_SOURCE[0]%/*}/restricted.py")
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

"$harness" lab start 3 --lab "$lab" --student anna --to "$scratch/handed-in" >/dev/null
cd "$scratch"/handed-in/*
cat >node.py <<'PYTHON'
#!/usr/bin/env python3
import json, random, signal, sys, threading, time

sales, lock = {}, threading.Lock()
signal.signal(signal.SIGUSR1, lambda *_: None)
signal.raise_signal(signal.SIGUSR1)  # must work although getpid() returns a fake id under virtual time

def send(source, dest, **body):
    print(json.dumps({"src": source, "dest": dest, "body": body}), flush=True)

def gossip(name, nodes):
    while True:
        time.sleep(random.uniform(0.5, 1.5))
        with lock:
            for node in set(nodes) - {name}:
                send(name, node, type="sold", sales=sales)

for message in map(json.loads, sys.stdin):
    body, name = message["body"], message["dest"]
    with lock:
        if body["type"] == "init":
            threading.Thread(target=gossip, args=(name, body["node_ids"])).start()
        sales.update({body["request_id"]: body["delta"]} if body["type"] == "add" else body.get("sales", {}))
        if "msg_id" in body:
            send(name, message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], value=sum(sales.values()))
PYTHON

check=$("$harness" lab check --time 10m 2>&1) || true
if [[ $check == *"cannot run on virtual time here"* ]]; then
  echo "$check"
  exit 77
fi
[[ $check == *"All promises kept"* ]] || fail "$check"
says 1 "cannot run on virtual time here" "$restricted" ptrace "$harness" lab check --time 10m

# If the node's timer is too slow, the check fails, and prints the same output each time.
sed -i 's/uniform(0.5, 1.5)/uniform(40, 90)/' node.py
says 1 "✗ 0/2" "$harness" lab check --time 10m
first=$("$harness" lab check --time 10m) || true
says 1 "$first" "$harness" lab check --time 10m

# Without tracing, a preloaded library shows a node its clocks. Only a logical clock earns the points for wrong ones.
untraced_grade() { "$restricted" ptrace "$harness" lab grade 21 . --lab "$lab" --seed 1; }
"$harness" lab start 21 --lab "$lab" --solution --to "$scratch/stamps" >/dev/null
cd "$scratch"/stamps/*
says 0 "9/10" untraced_grade
cp node.py "$scratch/right.py"
for clock in time_ns monotonic_ns; do
  sed "/^Node().run()/i import time\nNode.new_stamp = lambda self: [time.$clock(), self.name]" "$scratch/right.py" >node.py
  says 1 "A later write was lost" "$restricted" ptrace "$harness" lab check --step 1 --time 10m
done

# A program that the library does not reach gets no points for them.
mv node.py real.py
printf '#!/bin/sh\nexec env -u LD_PRELOAD python3 real.py\n' >node.py
sed -i 's/monotonic_ns/time_ns/' real.py
says 0 "?/3" untraced_grade
says 2 "true time" "$restricted" ptrace "$harness" lab check --time 10m
