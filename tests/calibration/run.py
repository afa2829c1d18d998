#!/usr/bin/env python3
"""Compare the forecasts of `coalmine sweep` with the real operator and a real Prometheus.

    make calibration [SETUPS="NAME..."] [COPIES=25] [MINUTES=60] [KEEP=FOLDER]

Each setup of setups.py has COPIES equal services in a simulated cluster. A round deploys a new version to all of them,
and waits for their verdicts. A round with a late tick or an error of the operator is discarded as a whole, because dropping
single releases would favour the short ones. docs/design/calibration.md has the method and the results.

All servers listen on 127.0.0.1. The binary is in $BUILD. KEEP names a new folder for the logs and the flight record.
Exit: 0 every setup has a round, 1 one has none or the run was interrupted, 2 wrong usage, 77 skipped.
"""
import asyncio
import contextlib
import datetime
import http.client
import json
import math
import os
import shutil
import signal
import socket
import sqlite3
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass, field
from typing import Any

sys.dont_write_bytecode = True
from services import Services
from setups import SETUPS, Object, Setup, image, istio_crd, service_objects, shared_objects

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
COALMINE = os.path.abspath(os.environ.get("BUILD", ROOT + "/build")) + "/coalmine"
LATE_S = 3  # a tick that is further from its interval is late
REPORT_S = 20  # kept free at the end, to stop the servers and print


@dataclass
class Round:
    setup: Setup
    began: float
    ended: float = math.inf
    verdicts: list[tuple[str, float]] = field(default_factory=list)
    fault: str = "not finished in time"  # why it is discarded, or empty


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def write_objects(path: str, objects: list[Object]) -> None:
    with open(path, "w") as file:
        file.write("\n---\n".join(map(json.dumps, objects)))


def forecast(setup: Setup, folder: str, prometheus: str) -> float:
    """Return the percentage of releases that `sweep` expects to be rolled back."""
    path = f"{folder}/{setup.name}.yaml"
    write_objects(path, shared_objects(setup, prometheus) + service_objects(setup, "s0"))
    options = ["--scrape-interval", "0" if setup.begins_at_zero else f"{setup.scrape_s}s"]
    sweep = subprocess.run([COALMINE, "sweep", path, "--rps", str(setup.rps), "--errors", str(setup.errors), "-o", "json", *options],
                           stdout=subprocess.PIPE, check=True)
    return 100 * json.loads(sweep.stdout)["cells"][0]["rollback"]["p"]


def request(port: int, method: str, path: str, body: Any, content_type: str = "application/json") -> None:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
        connection.request(method, path, json.dumps(body), {"Content-Type": content_type})
        answer = connection.getresponse()
        if answer.status >= 300:
            raise OSError(f"{method} {path}: {answer.read().decode()}")


async def wait_for_port(port: int) -> None:
    for _ in range(100):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return
        await asyncio.sleep(0.2)
    raise OSError(f"nothing listens on port {port}")


async def release_in_rounds(setup: Setup, services: Services, api_port: int, end: float, rounds: list[Round]) -> None:
    """Install the services of a setup, and add rounds while a long one would still end in time."""
    own = services.of(setup)
    gap_s = setup.interval_s / len(own)  # spreads the ticks over the interval
    for service in own:
        for kind, body in zip(("deployments", "canaries"), service_objects(setup, service.name)):
            await asyncio.to_thread(request, api_port, "POST", f"/apis/{body['apiVersion']}/namespaces/{setup.name}/{kind}", body)
        await asyncio.sleep(gap_s)
    while any(service.phase != "Initialized" for service in own):
        await asyncio.sleep(1)

    version = 0
    while time.time() + setup.longest_s() < end:
        version += 1
        current = Round(setup, time.time())
        rounds.append(current)
        for service in own:
            patch = [{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": image(version)}]
            await asyncio.to_thread(request, api_port, "PATCH", f"/apis/apps/v1/namespaces/{setup.name}/deployments/{service.name}",
                                    patch, "application/json-patch+json")
            await asyncio.sleep(gap_s)
        while any(len(service.verdicts) < version for service in own):
            await asyncio.sleep(1)
        current.ended, current.fault = time.time(), ""
        current.verdicts = [service.verdicts[version - 1] for service in own]


async def release_all(setups: list[Setup], copies: int, folder: str, ports: list[int], end: float) -> list[Round]:
    """Run the cluster, Prometheus, the operator and the services until `end` at the latest. A signal stops them and cancels the call."""
    this_task = asyncio.current_task()
    assert this_task
    for ending in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
        if signal.getsignal(ending) != signal.SIG_IGN:  # nohup ignores a hangup
            asyncio.get_running_loop().add_signal_handler(ending, this_task.cancel)
    api_port, prometheus_port, pods_port, operator_port = ports
    prometheus = f"http://127.0.0.1:{prometheus_port}"
    write_objects(f"{folder}/start.yaml", [istio_crd("VirtualService"), istio_crd("DestinationRule")] +
                  [shared for setup in setups for shared in shared_objects(setup, prometheus)])
    os.mkdir(f"{folder}/targets")
    write_objects(f"{folder}/prometheus.yml", [{
        "scrape_configs": [{"job_name": setup.name, "scrape_interval": f"{setup.scrape_s}s",
                            "file_sd_configs": [{"files": [f"targets/{setup.name}.json"]}]} for setup in setups]}])

    with contextlib.ExitStack() as stack:
        async def start(name: str, port: int, *command: str) -> None:
            log = stack.enter_context(open(f"{folder}/{name}.log", "w"))
            stack.callback(stack.enter_context(subprocess.Popen(command, stdout=log, stderr=log)).terminate)
            await wait_for_port(port)

        await start("cluster", api_port, COALMINE, "cluster", "--address", "127.0.0.1", "--port", str(api_port),
                    "--apply", ROOT + "/crds", "--apply", f"{folder}/start.yaml", "--write-kubeconfig", f"{folder}/kubeconfig")
        await start("prometheus", prometheus_port, "prometheus", "--config.file", f"{folder}/prometheus.yml",
                    "--storage.tsdb.path", f"{folder}/tsdb", "--web.listen-address", f"127.0.0.1:{prometheus_port}")
        await start("operator", operator_port, COALMINE, "operator", "--kubeconfig", f"{folder}/kubeconfig",
                    "--metrics-server", prometheus, "--address", "127.0.0.1", "--port", str(operator_port),
                    "--record", f"{folder}/flight.db", "--record-size", "1024", "--kubeconfig-qps", "1000", "--kubeconfig-burst", "2000")

        services, rounds = Services(setups, copies), []
        server = await asyncio.start_server(services.answer_scrapes, "127.0.0.1", pods_port, backlog=4096)
        stack.callback(server.close)
        world = asyncio.gather(services.follow(api_port), services.publish_targets(f"{folder}/targets", pods_port))
        releases = asyncio.gather(*(release_in_rounds(setup, services, api_port, end, rounds) for setup in setups))
        try:
            done, _ = await asyncio.wait([world, releases], timeout=end - time.time(), return_when=asyncio.FIRST_COMPLETED)
        finally:
            world.cancel()
            releases.cancel()
            await asyncio.gather(world, releases, return_exceptions=True)
        for task in done:
            task.result()
        return rounds


def faults(folder: str) -> list[tuple[str, float, str]]:
    """Return the namespace, the time and the kind of each late tick of an analysis, and of each error in the operator's log."""
    found, last_ms = [], {}
    intervals_s = {setup.name: setup.interval_s for setup in SETUPS}
    with contextlib.closing(sqlite3.connect(f"{folder}/flight.db")) as record:
        for namespace, name, at_ms in record.execute(
                "SELECT namespace, name, at_ms FROM ticks WHERE kind = 'analysis' AND phase = 'Progressing' ORDER BY at_ms"):
            off_s = (at_ms - last_ms.get((namespace, name), at_ms)) / 1000 % intervals_s[namespace]
            last_ms[namespace, name] = at_ms
            if LATE_S < off_s < intervals_s[namespace] - LATE_S:
                found.append((namespace, at_ms / 1000, "late ticks"))
    with open(f"{folder}/operator.log") as log:
        for entry in (json.loads(line) for line in log if '"level":"error"' in line and '"canary":' in line):
            at = datetime.datetime.fromisoformat(entry["ts"].replace("Z", "+00:00")).timestamp()
            found.append((entry["canary"].split(".")[1], at, "errors of the operator"))
    return found


def wilson(successes: int, count: int) -> tuple[float, float]:
    """Return Wilson's 95% interval, in percent."""
    z = 1.96
    middle = (successes + z * z / 2) / (count + z * z)
    half = z * math.sqrt(successes * (count - successes) / count + z * z / 4) / (count + z * z)
    return 100 * max(0, middle - half), 100 * min(1, middle + half)


def report(forecasts: dict[Setup, float], rounds: list[Round]) -> int:
    """Print each forecast beside what was seen, and return the exit code."""
    print("| Setup | req/s | Errors | Releases | Forecast | Rolled back (95% interval) | Promoted after |")
    print("| --- | ---: | ---: | ---: | ---: | --- | ---: |")
    unseen = []
    for setup, percent in forecasts.items():
        kept = [verdict for r in rounds if r.setup == setup and not r.fault for verdict in r.verdicts]
        promoted_s = [seconds for phase, seconds in kept if phase == "Succeeded"]
        count, rolled_back = len(kept), len(kept) - len(promoted_s)
        if kept:
            low, high = wilson(rolled_back, count)
            seen = f"{100 * rolled_back / count:.0f}% ({low:.0f} to {high:.0f})" + ("" if low - 1e-6 <= percent <= high + 1e-6 else ", **a miss**")
        else:
            seen = "unknown"
            unseen.append(setup.name)
        took = f"{statistics.median(promoted_s) / 60:.0f}m" if promoted_s else "-"
        print(f"| {setup.what} | {setup.rps:g} | {100 * setup.errors:g}% | {count} | {percent:.0f}% | {seen} | {took} |")
    discarded = [r for r in rounds if r.fault]
    print(f"\n{len(discarded)} of {len(rounds)} rounds were discarded.")
    for r in discarded:
        print(f"  {r.setup.name}: {r.fault}")
    if unseen:
        print(f"error: no round remains for {', '.join(unseen)}; use an idle machine, fewer COPIES or more MINUTES", file=sys.stderr)
    return 1 if unseen else 0


def number(name: str, default: int) -> int | None:
    """Return the positive whole number in an environment variable, or None if it holds something else."""
    text = os.environ.get(name) or str(default)
    return int(text) if text.isdecimal() and int(text) > 0 else None


def main() -> int:
    known = {setup.name: setup for setup in SETUPS}
    names = os.environ.get("SETUPS", "").split() or list(known)
    copies, minutes, keep = number("COPIES", 25), number("MINUTES", 60), os.environ.get("KEEP")
    if not copies or not minutes or not set(names) <= set(known) or (keep and os.path.exists(keep)):
        print(f"error: expected whole numbers in COPIES and MINUTES, a new folder in KEEP, and SETUPS among: {' '.join(known)}",
              file=sys.stderr)
        return 2
    if not shutil.which("prometheus"):
        print("skipped: no prometheus")
        return 77
    end = time.time() + 60 * minutes - REPORT_S
    with tempfile.TemporaryDirectory() as temporary:
        folder, ports = os.path.abspath(keep or temporary), free_ports(4)
        os.makedirs(folder, exist_ok=True)
        forecasts = {known[name]: forecast(known[name], folder, f"http://127.0.0.1:{ports[1]}") for name in names}
        print(f"releasing {copies * sum(setup.times for setup in forecasts)} services for at most {minutes} minutes", file=sys.stderr)
        try:
            rounds = asyncio.run(release_all(list(forecasts), copies, folder, ports, end))
        except asyncio.CancelledError:
            print("interrupted; the servers are stopped", file=sys.stderr)
            return 1
        for namespace, at, fault in faults(folder):
            for r in rounds:
                if r.setup.name == namespace and r.began <= at <= r.ended:
                    r.fault = fault
        return report(forecasts, rounds)


if __name__ == "__main__":
    sys.exit(main())
