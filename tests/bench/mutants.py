"""How soon the default search finds small wrong edits of the built-in node. They are compiled into one program, and each
is switched on alone."""

import argparse
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from searching import PROGRAMS, ROOT, Search, name_of

parser = argparse.ArgumentParser(prog="bin/bench mutants", description=__doc__, epilog="Other flags go to harness fuzz.")
parser.add_argument("--only", default="", metavar="REGEX", help="the edits whose name matches")
parser.add_argument("--time", type=int, default=120, metavar="SECONDS", help="of processor time for each search (120)")
parser.add_argument("--seed", type=int, default=1, help="the first seed of each search (1)")
parser.add_argument("--edits", type=Path, default=ROOT / "tests/bench/mutants.toml", metavar="FILE", help="other edits")
flags, more_flags = parser.parse_known_args()


def is_found(harness: Path, name: str) -> bool:
    search = Search(harness, more_flags, {"FORMER_BUGS": name})
    found = next(search.findings(flags.time, flags.seed), None)
    print(f"{name:48}{search.seconds:7.1f}{search.seeds:7}  {name_of(found) if found else 'NOT FOUND'}", flush=True)
    return found is not None


names = [name for name in tomllib.loads(flags.edits.read_text()) if re.search(flags.only, name)]
if not names:
    parser.error(f"{flags.edits} has no edit whose name matches {flags.only}")
with tempfile.TemporaryDirectory() as folder:
    print("compiling the edits", file=sys.stderr)
    subprocess.run([sys.executable, ROOT / "tests/schedules/mutant.py", PROGRAMS.parent, folder, flags.edits], check=True)
    print(f"{'':48}seconds  seeds  found as")
    print(sum(is_found(Path(folder, "harness"), name) for name in names), "of", len(names), "were found")
