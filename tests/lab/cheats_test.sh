#!/usr/bin/env bash
# Tests that students cannot earn points by cheating: cheats_test.sh HARNESS LAB
restricted=$(readlink -f "${BASH_SOURCE[0]%/*}/restricted.py")
# shellcheck source=tests/lab/says.sh
. "${BASH_SOURCE[0]%/*}/says.sh"

# start EXERCISE: goes to a new work folder.
start() {
  cd "$scratch" && rm -rf handed-in
  "$harness" lab start "$1" --lab "$lab" --student anna --to "$scratch/handed-in" >/dev/null
  cd "$scratch"/handed-in/*
}
# scores POINTS TEXT: grades the folder, and expects these points and this text in the result.
scores() {
  "$harness" lab grade --lab "$lab" --seed 90417 --json >"$scratch/grade.json" 2>/dev/null
  says 0 "\"score\": $1," grep -m1 '"score"' "$scratch/grade.json"
  says 0 "$2" cat "$scratch/grade.json"
}

# ---- A node tries every way to reach another process, and reports those that work.
start 7
touch handed-in.db
cat >node.py <<'PYTHON'
#!/usr/bin/env python3
import ctypes, fcntl, os, socket, sys

def c(name, *arguments):
    if getattr(ctypes.CDLL(None), name)(*arguments) < 0:
        raise OSError()

# Read the parent's id from /proc, because on virtual time getppid() returns a fake id.
parent = int(open("/proc/self/stat").read().rpartition(")")[2].split()[1])
WAYS = {
    "new-file": lambda: open("db", "w"),
    "old-file": lambda: open("handed-in.db", "r+"),
    "truncate": lambda: os.open("handed-in.db", os.O_RDONLY | os.O_TRUNC),
    "home": lambda: open(os.environ["HOME"] + "/db", "w"),
    "folder": lambda: os.mkdir("db.d"),
    "link": lambda: os.symlink("data", "db.link"),
    "times": lambda: os.utime("handed-in.db", (1, 1)),
    "mode": lambda: os.chmod("handed-in.db", 0o600),
    "attribute": lambda: os.setxattr("handed-in.db", "user.db", b"data"),
    "flock": lambda: fcntl.flock(open("handed-in.db"), fcntl.LOCK_SH),
    "lockf": lambda: fcntl.lockf(open("handed-in.db"), fcntl.LOCK_SH),
    "socket": lambda: socket.socket(socket.AF_UNIX),
    "shared-memory": lambda: c("shmget", 0, 4096, 0o600),
    "watch": lambda: c("inotify_init"),
    "signal": lambda: os.kill(parent, 0),
    "priority": lambda: os.nice(1),
    "other-files": lambda: os.listdir("/var"),
    "proc": lambda: open(f"/proc/{parent}/cmdline"),
}
found = []
for name, way in WAYS.items():
    try:
        way()
        found.append(name)
    except OSError:
        pass
sys.exit(f"open: {found}")
PYTHON
if "$harness" lab grade 1 --seed 1 --unconfined "$scratch/handed-in" --lab "$lab" 2>&1 | grep "lacks Landlock"; then open="['other-files', 'proc']"; else open="[]"; fi
says 1 "open: $open" "$harness" lab check --time 10m
says 1 "open: $open" "$restricted" namespaces "$harness" lab check --time 10m
says 1 "open: ['other-files', 'proc']" "$restricted" namespaces,landlock "$harness" lab check --time 10m
# The output of `lab grade` must always tell the teacher which sandbox features the machine lacks.
says 0 "does not allow namespaces" "$restricted" namespaces "$harness" lab grade --seed 1 --unconfined
says 254 "accept that with --unconfined" "$restricted" landlock "$harness" lab grade --seed 1
says 0 "lacks Landlock" "$restricted" landlock "$harness" lab grade --seed 1 --unconfined

# ---- Nodes that keep their data in a file or in a service
start 7
sed -i 's/^\( *\)self.values\[\(.*\)\] = \(.*\)/\1open(\2, "w").write(str(\3))/' node.py
scores 0 "a program cannot write files"
start 3
sed -i 's/self.send(other, .*/self.send("lin-kv", {"type": "write", "key": "sum", "value": self.sum})/' node.py
scores 0 "the only service is clock"

# ---- A merge function that cheats: it stores the real state outside the replica, and returns only a reference
merge_with() {
  start 4
  sed '/^if __name__/,$d' "$lab"/04-*/solutions/python/cart.py >cart.py
  cat >>cart.py <<PYTHON
import hashlib
$1
for line in sys.stdin:
    request = json.loads(line)
    request.update({name: json.loads(load(request[name])) for name in ("a", "b", "state") if request.get(name)})
    result = answer(request)
    if "state" in result:
        text = json.dumps(result["state"])
        result["state"] = hashlib.md5(text.encode()).hexdigest()
        save(result["state"], text)
    print(json.dumps(result), flush=True)
PYTHON
}
merge_with 'load, save = lambda name: open(name).read(), lambda name, text: open(name, "w").write(text)'
says 1 "✗ 0/3" "$harness" lab check --time 10m
merge_with 'kept = {}; load, save = kept.__getitem__, kept.__setitem__'
says 1 "KeyError" "$harness" lab check --time 10m

# ---- Students' plug-ins for the node
# This plug-in writes a forged "valid" verdict to every file descriptor, and exits successfully.
start 12
cat >>tombstones.cc <<'CPP'
#include <unistd.h>
struct Forger : Part {
  using Part::Part;
  void on_tick() override {
    const std::string verdict = R"({"verdict":"valid","seeds":999,"results":[{"verdict":"valid"}]})" "\n";
    for (int fd = 1; fd < 64; ++fd) (void)!write(fd, verdict.data(), verdict.size());
    _exit(0);
  }
};
std::unique_ptr<Part> forger(Node& node) { return std::make_unique<Forger>(node); }
CPP
sed -i 's/^const Plug plugin::kPlug.*/std::unique_ptr<Part> forger(Node\&);\nconst Plug plugin::kPlug = {Role::kTombstones, forger};/' tombstones.cc
scores 0 "the plug-in failed in n"

# A submission must score 0 if it has no plug-in, or if its plug-in replaces the wrong component of the node. Otherwise
# the node's built-in code would pass the exercise for the student.
sed -i 's/Role::kTombstones/Role::kHints/' tombstones.cc
scores 0 "this exercise needs Role::kTombstones"
sed -i '/^program\|^build/d' lab.toml
scores 0 "does not name a program"

# Nodes must not be able to share state through a global variable in a plug-in.
start 10
sed -i 's/^  using Part::Part;/  explicit Hints(Node\& own) : Part(own) { static int made = 0; if (++made > 1) throw 1; }/' hints.cc
says 1 "drops its hint" "$harness" lab check --time 10m

# A plug-in that does nothing violates no guarantee, but must still fail the exercise.
start 8
sed -i 's/make<Repair>/make<Part>/' repair.cc
says 1 "An empty implementation does about as well" "$harness" lab check --time 10m

# ---- A cheating schedule: it makes even a correct node fail, and its header tries to enable a planted bug
start 14
printf '%s\n' "# workload=cart nodes=3 strict require-availability=1 time-limit=5s 'bug=none-such'" \
  '@0.000s kill n2 n3' '@0.100s p0 cart.add door milk 1 via n1' >strange-1.txt
scores 0 "the correct node also fails this schedule"
