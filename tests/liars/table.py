"""Lists the deliberate bugs ("lies") that are tried on each data type, and what the checker's explanation must say.
A row omits bugs that have no effect on its data type: for example, writing a register twice is the same as writing
it once."""

# Maps a checker's name ("a|b" means either checker) to a regular expression. The expression must match at least one
# violation that the checker reports, written as "anomaly: explanation".
Proofs = dict[str, str]
Row = dict[str, Proofs]

# These bugs show only after a restart. Maelstrom nodes have no disk and are never killed, so these bugs are not tried
# on them, except for a variant of "never-recovers".
NEED_A_KILL = ("forgets-all", "forgets-last", "never-recovers", "hangs", "turns-read-only", "panics")

ANY: Row = {"never-recovers": {"recovery": "^no recovery"}, "crashes": {"crashes": "^crash"}}
GARBAGE: Row = {"answers-garbage": {"answers": "^malformed answer"}}
KEYS: Row = ANY | GARBAGE | {"refuses-keys": {"recovery": "^key is refused"}}
READ_ONLY: Row = {"turns-read-only": {"recovery": "^writes are refused"}}


def losses(checker: str, proof: str) -> Row:
    return {lie: {checker: proof} for lie in ("drops-writes", "keeps-nothing", "forgets-all", "forgets-last")}


def also(row: Row, lie: str, proofs: Proofs) -> Row:
    return row | {lie: row[lie] | proofs}


DIFFER = {"convergence": "^final reads differ"}
STALE = {"durability": "^stale replica"}
FAILED = {"durability": "^failed write kept"}

REGISTER = KEYS | READ_ONLY | losses("durability", "^lost write") | {
    "applies-refused": FAILED | {"siblings": "^failed write"},
    "stale-replica": STALE | DIFFER,
    "hangs": {"recovery": "^no recovery"},
}
COUNTER = KEYS | READ_ONLY | losses("counter", "^lost|^sum too") | {
    "applies-refused": {"counter": "^failed|^sum too"},
    "applies-twice": {"counter": "^[^:]*twice|^sum too|^wrong balance"},
    "stale-replica": DIFFER,
}
GROWING_SET = ANY | GARBAGE | losses("set", "^lost addition") | {
    "applies-refused": {"set": "^failed addition"},
    "stale-replica": DIFFER | {"set": "^lost addition.* n3"},
}
SET = GROWING_SET | KEYS | READ_ONLY | {
    "drops-removals": {"set|quiet-writes": "^lost removal"},
    "forgets-last": {"set": "^lost (addition|removal)"},
}
TXN_REGISTER = KEYS | READ_ONLY | losses("durability", "^lost transaction") | {
    "applies-refused": {"rw-register": "^G1a"},
    "stale-replica": STALE,
}
APPEND = TXN_REGISTER | {
    "applies-refused": FAILED | {"list-append": "^G1a"},
    "applies-twice": {"durability": "^applied twice"},
}
BANK = ANY | GARBAGE | READ_ONLY | losses("durability", "^lost transfer|^wrong balance") | {
    "applies-refused": {"durability": "^failed|^wrong balance"},
    "applies-twice": {"durability": "^[^:]*twice|^sum too|^wrong balance"},
    "stale-replica": STALE,
    "makes-money": {"bank": "^wrong total"},
}
QUEUE = KEYS | READ_ONLY | losses("total-queue", "^lost element") | {
    "applies-refused": {"queue": "^failed element"},
    "applies-twice": {"queue": "^duplicate element"},
}
TWO_HOLDERS = {"linearizable": "acquire"}
# What the checkers must report for bugs that can leave a lock held for ever. A lock stays held if the store loses a
# release, or applies an acquire that it reported as refused.
STUCK_OR_TWO_HOLDERS = {"linearizable|recovery": "acquire"}
LOCK = ANY | {
    "refuses-keys": KEYS["refuses-keys"],
    "keeps-nothing": TWO_HOLDERS,
    "forgets-all": TWO_HOLDERS,
    "forgets-last": STUCK_OR_TWO_HOLDERS,
    "drops-writes": STUCK_OR_TWO_HOLDERS,
    "applies-refused": STUCK_OR_TWO_HOLDERS,
}
IDS = ANY | GARBAGE | losses("unique-ids", "^duplicate id")
KAFKA = KEYS | losses("kafka", "^(lost message|two messages at one offset)") | {
    "applies-refused": {"kafka": "^failed send"},
    "applies-twice": {"kafka": "^duplicate message"},
    "commits-unasked": {"kafka": "^offset that nobody committed"},
}
LOG = KEYS | READ_ONLY | losses("log", "^lost record") | {
    "applies-refused": {"log": "^failed append"},
    "applies-twice": {"log": "^duplicate record"},
    "stale-replica": {"log": "^stale replica.* n3"},
    "reorders": {"log": "^reordered read"},
    "diverges": {"log": "^diverging records"},
    "skips": {"log": "^read skips a record"},
    "invents": {"log": "^record from nowhere"},
}
WATCH = KEYS | READ_ONLY | losses("watch", "^(missing event|two writes at one revision|revision goes back)") | {
    "applies-refused": {"watch": "^event (of a failed write|from nowhere)"},
    "applies-twice": {"watch": "^write at two revisions"},
    "stale-replica": {"watch": "^missing event.* n3"},
    "reorders": {"watch": "^reordered events"},
    "diverges": {"watch": "^two writes at one revision"},
    "invents": {"watch": "^event from nowhere"},
    "invents-deletions": {"watch": "^event from nowhere"},
    "hides-deletions": {"watch": "^missing event"},
    "repeats-events": {"watch": "^duplicate event"},
    "resumes-early": {"watch": "^watch goes back"},
    "resumes-late": {"watch": "^missing event"},
    "compacts-too-much": {"watch": "^missing event"},
}
ECHO = ANY | {"garbles": {"echo": "^another answer"}}

DIRTY: Row = {"shows-dirty": {"strong-set": "."}}
OLD_READS = {"quorum-reads": "^stale|^sum too|^lost"}
QUORUM_REGISTER = also(REGISTER, "stale-replica", OLD_READS) | {"drops-writes": OLD_READS}
LINEARIZABLE = also(QUORUM_REGISTER, "stale-replica", {"linearizable": ".", "sessions": "."})

CART = KEYS | READ_ONLY | losses("cart", "^(lost addition|returned item)") | {
    "applies-refused": {"cart": "^failed addition"},
    "drops-removals": {"cart": "^returned item"},
    "changes-quantities": {"cart": "^wrong quantity"},
    "stale-replica": DIFFER | {"cart": "^lost addition"},
}
# A row may be named after one of these in place of its promise. The client of such a store answers `dump`.
FEATURES = ("dumps", "siblings", "quorums", "members")
DUMPS: Row = ANY | {"never-catches-up": {"convergence": "^replicas differ"}}
QUORUMS = DUMPS | {"miscounts-quorum": OLD_READS}

# The test cases for stores that are described by a target file. Each is keyed by its workload and by the guarantees
# that the target file declares.
TARGET_FILES: dict[str, Row] = {
    "register,eventual": REGISTER | {"panics": {"crashes": "^error report.*panic:"}},
    "register,linearizable": LINEARIZABLE,
    "counter,eventual": COUNTER,
    "counter,linearizable": also(COUNTER, "stale-replica", OLD_READS),
    "set,eventual": SET,
    "set,linearizable": also(SET, "stale-replica", OLD_READS) | DIRTY,
    "append,read-committed": APPEND,
    "append,serializable": APPEND,
    "txn-register,read-committed": TXN_REGISTER,
    "txn-register,snapshot-isolation": TXN_REGISTER,
    "bank,serializable": BANK,
    "queue,eventual": QUEUE,
    "log,eventual": LOG,
    "log,linearizable": LOG | {"lags": {"log": "^stale read"}},
    "watch,eventual": WATCH,
    "lin-kv,linearizable": LINEARIZABLE | {"compares-nothing": {"linearizable": "cas"}},
    "g-set,eventual": GROWING_SET | KEYS | READ_ONLY,
    "g-set,linearizable": also(GROWING_SET, "stale-replica", OLD_READS) | DIRTY,
    "lock,linearizable": LOCK,
    "unique-ids,eventual": IDS,
    "echo,eventual": ECHO,
    "cart,eventual": CART,
    "cart,quorums": QUORUMS | {"drops-writes": CART["drops-writes"]},
    "counter,quorums": QUORUMS | {"applies-twice": COUNTER["applies-twice"]},
    "register,read-after-write": QUORUM_REGISTER,
    "register,siblings": DUMPS | GARBAGE | READ_ONLY | {
        "drops-siblings": {"siblings": "^lost write"},
        "tears-overwrites": {"siblings": "^lost write"},
        "ignores-contexts": {"siblings": "^superseded"},
    },
    "set,dumps": DUMPS | {"stale-cache": DIFFER, "drops-removals": SET["drops-removals"]},
    "cart,members": ANY | {"never-catches-up": DUMPS["never-catches-up"], "stale-cache": DIFFER, "takes-data-along": {"cart": "^lost addition"}},
}


def without_disk(row: Row, *more: str) -> Row:
    return {lie: proofs for lie, proofs in row.items() if lie == "never-recovers" or lie not in (*NEED_A_KILL, *more)}


ONE_COUNTER = without_disk(COUNTER, "refuses-keys")
MAELSTROM: dict[str, Row] = {
    "broadcast": without_disk(GROWING_SET),
    "g-set": without_disk(GROWING_SET),
    "g-counter": ONE_COUNTER,
    "pn-counter": ONE_COUNTER,
    "retried-counter": ONE_COUNTER,
    "lin-kv": without_disk(LINEARIZABLE),
    "quorum-kv": without_disk(QUORUM_REGISTER),
    "txn-list-append": without_disk(APPEND) | {"stale-replica": {"list-append": "realtime"}},
    "txn-rw-register": without_disk(TXN_REGISTER) | {"stale-replica": {"rw-register": "realtime"}},
    "unique-ids": without_disk(IDS),
    "echo": ECHO,
    "kafka": without_disk(KAFKA),
}

ROWS: dict[str, Row] = TARGET_FILES | {f"maelstrom,{workload}": row for workload, row in MAELSTROM.items()}

# Stores that give too little evidence, by their rows. The verdict must be unknown.
UNDECIDED = {
    "set,dumps": ("dumps-nothing", "holds-aside"),
    "cart,members": ("refuses-to-leave",),
    "watch,eventual": ("claims-compaction",),
    **dict.fromkeys(("register,linearizable", "cart,eventual", "queue,eventual"), ("refuses-writes",)),
}

# The data types that need no test cases in this table. The liars of custom workloads are in tests/system/models_test.py,
# those of deletions in tests/system/removals_test.py, and those of elections in lab/15-elect-a-leader/solutions/mistakes.toml.
ELSEWHERE = ("custom", "election", "register-delete")

# Each nemesis, with a regular expression for the rows whose stores can take it.
EVERY_ROW, FILES, NO_ROW = "", "^(?!maelstrom)", "^$"
NEMESES = {
    **dict.fromkeys(("none", "all", "partition", "kill", "pause", "drop-acks", "bad-network", "slow-links", "clock"), EVERY_ROW),
    **dict.fromkeys(("cut-clients", "strobe-clock", "lose-many-disks"), EVERY_ROW),
    **dict.fromkeys(("narrow-links", "reset-connections"), FILES),
    **dict.fromkeys(("disk", "full-disk", "power-loss", "damaged-files", "lose-disk", "old-disk", "custom"), FILES),
    "membership": ",members",
    "long-outage": NO_ROW,  # see tests/system/removals_test.py
    "terminate": NO_ROW,  # see tests/harness/search/fuzz/nightly_test.py
    "stall-threads": NO_ROW,  # see tests/harness/search/fuzz/threads_test.py
    **dict.fromkeys(("connections", "partial-requests"), NO_ROW),  # see tests/harness/search/fuzz/connection_faults_test.py
    "messages": "^maelstrom",
    **dict.fromkeys(("change-at-ack", "kill-ackers", "kill-storage", "bad-storage", "upgrade"), NO_ROW),
}
ONLY_REAL = ("drop-acks", "narrow-links", "damaged-files", "old-disk")  # for target files

# Correct stores and clients with an awkward habit: the habit, the layout, and a regular expression for the rows.
LAGGING, PLAIN = "^(register|counter|set|g-set|log|watch),eventual", "^(register|counter),linearizable"
AWKWARD = (
    ("catches-up-slowly", "all", LAGGING),  # reads are a second behind
    ("starts-slowly", "all", LAGGING),  # the same, and a restart takes longer than the time to settle
    ("loads-slowly", "all", LAGGING),  # the same, and it refuses requests meanwhile
    ("loads-shards", "all", "^register,eventual"),  # the same, but it answers the ping at once
    ("loads-shards-unseen", "all", "^(register|log),eventual"),  # the same, but it is done before the final reads
    ("always-loads", "all", "^register,eventual"),  # the same, also for a moment at its first start
    ("compacts", "all", "^watch"),  # when it is asked to, it drops all but the last change of each key
    ("trickles", "all", "^watch"),  # a resumed watch delivers one event at a time
    ("has-primary-key", "all", "^g-set"),  # it refuses a member that any set has
    ("quits-slowly", "leader", "^register,linearizable"),  # it ends 2 s after its disk has failed
    ("talks", "all", EVERY_ROW),  # nodes and clients log alarming words on every stream that they may use
    ("repeats", "all", PLAIN),  # the client gives some answers twice
    ("halves", "all", PLAIN),  # it rests in the middle of each answer, so that a kill cuts some
    ("halves", "http", PLAIN),
    ("halves", "redis", PLAIN),
    ("says-no", "all", "lin-kv|^lock|^bank"),  # it refuses what the data forbids; without faults it must be available
    ("catches-up-slowly", "all", ",(dumps|siblings)"),  # its replicas agree at times while writes are still under way
    ("repairs-slowly", "all", ",(dumps|quorums)"),  # a replica is behind for longer than the time to settle
    ("keeps-leftovers", "all", ",(dumps|siblings)"),  # a node that is no replica has old copies
    ("dumps-oddly", "all", ",(dumps|siblings|members)"),  # in another order, without empty keys, with keys of its own
    ("small-quorums", "all", ",quorums"),  # R+W = N, and reads are stale
    ("misses-quorums", "all", ",(quorums|siblings)"),  # it keeps writes that it could not acknowledge
    ("merges-by-union", "all", "^cart,quorums"),  # removed items come back, as it has declared
    ("exits-on-leaving", "all", ",members"),
    ("exits-on-sigterm", "all", ",members"),  # the same, by that signal
)
