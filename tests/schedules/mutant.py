"""Builds a harness that contains all bugs of a file like former_bugs.toml: mutant.py BUILD FOLDER [FILE].

The program FOLDER/harness switches on the bugs that the environment variable FORMER_BUGS names, with spaces between
them. It reuses the objects of BUILD, which must be up to date, and compiles only those that contain an edited file.
"""

import json
import re
import shlex
import subprocess
import sys
import tomllib
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
TREE = HERE.parents[1]
FORMER_BUGS = HERE / "former_bugs.toml"
INSERTION = re.compile(r"\{\+(.*?)\+\}")
SWITCH = """#include <cstdlib>
#include <string>
#define FORMER_BUG(name) ([] { \\
  static const bool on = (" " + std::string(std::getenv("FORMER_BUGS")) + " ").find(" " name " ") != std::string::npos; \\
  return on; }())
#line 1
"""


@dataclass
class Bug:
    """A table of former_bugs.toml, which explains the fields."""

    name: str
    schedules: list[str]
    anomaly: str = ""
    needs: list[str] = field(default_factory=list)
    edits: list[list[str]] = field(default_factory=list)
    unreached: str = ""


def former_bugs() -> list[Bug]:
    tables = tomllib.loads(FORMER_BUGS.read_text())
    return [Bug(name, table.pop("schedules", [name]), **table) for name, table in tables.items()]


def edited_sources(bugs: Path) -> dict[Path, str]:
    """The text of each file that has an edit, with all its edits."""
    sources: dict[Path, str] = {}
    for name, table in tomllib.loads(bugs.read_text()).items():
        for file, edit in table.get("edits", []):
            text, place = sources.get(TREE / file) or SWITCH + (TREE / file).read_text(), INSERTION.sub("", edit)
            assert file.endswith(".cc") and text.count(place) == 1, (
                f"{file} has {place!r} {text.count(place)} times, not once: adapt [{name}] in {bugs}")
            sources[TREE / file] = text.replace(place, INSERTION.sub(r"\1", edit).replace("BUG", f'FORMER_BUG("{name}")'))
    return sources


def compile_edited(entry: dict[str, str], edited: dict[Path, str], output: Path, optimised: bool) -> Path | None:
    """Compiles an entry of compile_commands.json with the edits, and returns the object that `output` replaces. Returns
    None if the entry has no edited file. The entry is a source, or a unity file that includes sources."""
    file = Path(entry["file"])
    parts = [Path(name) for name in re.findall(r'^#include "(/.*\.cc)"', file.read_text(), re.MULTILINE)] or [file]
    if edited.keys().isdisjoint(parts):
        return None
    source = output.with_suffix(".cc")
    source.write_text("".join(edited.get(part, f'#include "{part}"\n') for part in parts))
    # The precompiled headers must match (cmake/Precompiled.cmake).
    command = entry["command"] if optimised else re.sub(r"( |precompiled_common)-O\d\b", r"\1-O0", entry["command"])
    *flags, _, original, _, _ = shlex.split(command)  # it ends with -o OBJECT -c SOURCE
    subprocess.run([*flags, "-w", "-o", output, "-c", source], cwd=entry["directory"], check=True)
    return Path(entry["directory"], original).resolve()


def build_mutant(build: Path, folder: Path, bugs: Path = FORMER_BUGS, optimised: bool = True, name: str = "harness") -> Path:
    """Optimising pays off for a search, but not for a few runs. `name` is that of a program in BUILD/bin."""
    edited, program = edited_sources(bugs), folder / name
    commands = subprocess.check_output(["ninja", "-t", "commands", f"bin/{name}"], cwd=build, text=True)
    entries = [each for each in json.loads((build / "compile_commands.json").read_text()) if each["file"] in commands]
    outputs = [folder / f"{number}.o" for number in range(len(entries))]
    with ThreadPoolExecutor(2) as pool:
        originals = pool.map(lambda entry, output: compile_edited(entry, edited, output, optimised), entries, outputs)
        replacements = {original: str(output) for original, output in zip(originals, outputs) if original}
    # The linker takes nothing from a library that an object on its command line already defines.
    link = shlex.split(commands.splitlines()[-1].split(" && ")[1])  # it stands between other commands
    link = [word for word in link if (build / word).resolve() not in replacements]
    place = link.index("-o")
    link[place : place + 2] = [*replacements.values(), "-o", str(program)]
    subprocess.run(link, cwd=build, check=True)
    (folder / "dynamo-node").symlink_to(build / "bin/dynamo-node")  # the harness looks for it even in a simulated run
    return program


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    build_mutant(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve(), Path(sys.argv[3]) if sys.argv[3:] else FORMER_BUGS)
