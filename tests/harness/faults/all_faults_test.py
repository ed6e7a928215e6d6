"""The built-in node passes `--nemesis all` on real processes, for ten seeds of two minutes.

    all_faults_test.py HARNESS lmdb|redis sloppy|strict [SEED...]

The workloads take turns. The folder of a run that fails is kept.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

WORKLOADS = ("cart", "counter", "register", "set")
SIDE_BY_SIDE = 4
harness, storage, mode, *seeds = sys.argv[1:]
if "TEST_SAMPLE" in os.environ:
    seeds = [str(1 + int(os.environ["TEST_SAMPLE"]) % 10)]


def passes(seed: int) -> bool:
    folder = Path(tempfile.mkdtemp(prefix=f"all-faults-{storage}-{mode}-{seed}-"))
    flags = f"--workload {WORKLOADS[seed % len(WORKLOADS)]} --storage {storage} --{mode} --seed {seed}"
    argv = [harness, "run", "--nemesis", "all", "--time-limit", "120s", *flags.split()]
    run = subprocess.run(argv, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    # A membership change may time out because of concurrent faults. Every other fault must have been injected
    # successfully.
    failed_faults = re.findall(r"could not be carried out: (?!join|leave|remove)", run.stdout)
    if run.returncode != 0 or failed_faults:
        print(f"{flags}: FAILED with exit code {run.returncode}, kept in {folder}\n{run.stdout}", flush=True)
        return False
    results = json.loads((folder / "store/latest/results.json").read_text())["results"]
    summaries = [result["summary"].split(" (")[0] for result in results if result["checker"] in ("availability", "faults")]
    print(f"{flags}: valid;", "; ".join(summaries), flush=True)
    shutil.rmtree(folder)
    return True


with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
    passed = list(pool.map(passes, map(int, seeds) if seeds else range(1, 11)))
print(f"{sum(passed)} of {len(passed)} runs are valid")
sys.exit(0 if all(passed) else 1)
