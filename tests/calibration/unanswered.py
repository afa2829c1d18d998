#!/usr/bin/env python3
"""Release versions that leave requests unanswered, behind a real Traefik, with the real operator, load tester, wrk and Prometheus.

    make unanswered-check [KEEP=FOLDER]

The cluster is simulated, so this program gives Traefik the weights of each TraefikService in a file, and stands in for the pods.
All servers listen on 127.0.0.1. The binary is in $BUILD. KEEP names a new folder for the logs and the flight record.
Exit: 0 every release ends as expected, 1 one does not, 77 skipped.
"""
import asyncio
import contextlib
import itertools
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
import urllib.request
from dataclasses import dataclass
from typing import Any

sys.dont_write_bytecode = True
from run import COALMINE, ROOT, free_ports, request, wait_for_port, write_objects

USERS_PER_S = 10
SLOW_S = 0.4  # the latency of a load test's requests, so that it ends with all of its connections waiting
LIMIT_S = 900
CANARIES = "/apis/flagger.app/v1beta1/canaries"
Object = dict[str, Any]


@dataclass(frozen=True)
class Case:
    name: str  # also its namespace and its host
    expected: str
    hangs: float = 0  # the share of requests that the new version never answers
    cancels: float = 0  # the share of requests that clients cancel, whichever version has them
    load: str = ""  # the host that wrk calls: "route" or "canary"
    has_webhook: bool = True  # otherwise wrk runs outside of the release
    has_testers: bool = False  # more clients call the canary directly
    is_blue_green: bool = False
    series: str = ""


CASES = [
    Case("hangs", "Failed", hangs=0.3),
    Case("hangs-series", "Failed", hangs=0.3, series="traefik"),
    Case("hangs-and-cancels", "Failed", hangs=0.3, cancels=0.03),
    Case("hangs-at-weight-0", "Failed", hangs=0.3, has_testers=True, is_blue_green=True),
    Case("cancels", "Succeeded", cancels=0.03),
    Case("many-cancels", "Succeeded", cancels=0.3),
    Case("load-on-route", "Succeeded", load="route"),
    Case("load-on-canary", "Succeeded", load="canary"),
    Case("load-at-weight-0", "Succeeded", load="canary", is_blue_green=True),
    Case("load-from-outside", "Succeeded", load="canary", has_webhook=False),
]


@dataclass(frozen=True)
class Ports:
    api: int
    prometheus: int
    operator: int
    tester: int
    gateway: int
    gateway_metrics: int
    primary: int
    canary: int


def url(port: int, path: str = "") -> str:
    return f"http://127.0.0.1:{port}{path}"


def get(port: int, path: str) -> Any:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url(port, path), timeout=60) as answer:
        return json.load(answer)


def load_command(case: Case, ports: Ports) -> list[str]:
    """At its end, wrk cancels 20 of about 400 requests."""
    host = case.name if case.load == "route" else f"{case.name}-canary"
    return ["wrk", "-t1", "-c20", "-d8s", "-H", f"'Host: {host}'", url(ports.gateway, "/slow")]


def objects_of(case: Case, ports: Ports) -> list[Object]:
    """A healthy version must pass every check, and a bad one must fail three."""
    metadata = {"name": "web", "namespace": case.name}
    analysis: Object = {"interval": "10s", "threshold": 3 if case.hangs else 1,
                        "metrics": [{"name": "request-success-rate", "interval": "30s", "thresholdRange": {"min": 99}}]}
    analysis |= {"iterations": 8} if case.is_blue_green else {"stepWeights": [15, 20, 25, 30, 35, 40, 45, 50]}
    if case.load and case.has_webhook:
        analysis["webhooks"] = [{"name": "load", "url": url(ports.tester, "/"), "metadata": {"cmd": " ".join(load_command(case, ports))}}]
    pod = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "app", "image": "example.com/app:1"}]}}
    return [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": case.name}},
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
             "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": pod}},
            {"apiVersion": "flagger.app/v1beta1", "kind": "Canary",
             "metadata": metadata | {"annotations": {"coalmine.dev/series": case.series} if case.series else {}},
             "spec": {"provider": "traefik", "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                      "service": {"port": 80}, "analysis": analysis}}]


class Traffic:
    """The clients, and both versions of every service. A pod tells a client when to give up, so that no timeout matters."""

    def __init__(self, ports: Ports) -> None:
        self.ports = ports
        self.waiting: dict[str, asyncio.StreamWriter] = {}
        self.numbers = itertools.count()
        self.cases = {host: case for case in CASES for host in (case.name, f"{case.name}-canary")}

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        is_canary = writer.get_extra_info("sockname")[1] == self.ports.canary
        with contextlib.suppress(asyncio.IncompleteReadError, asyncio.CancelledError, ConnectionError), contextlib.closing(writer):
            while True:
                words = (await reader.readuntil(b"\r\n\r\n")).decode().split()
                path, case = words[1], self.cases[words[words.index("Host:") + 1]]
                if path == "/slow":
                    await asyncio.sleep(SLOW_S)
                elif random.random() < case.cancels or (is_canary and random.random() < case.hangs):
                    self.waiting[path].close()
                    continue
                writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

    async def call(self, host: str) -> None:
        path = f"/{next(self.numbers)}"
        reader, self.waiting[path] = await asyncio.open_connection("127.0.0.1", self.ports.gateway)
        self.waiting[path].write(f"GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n".encode())
        await reader.read()
        self.waiting.pop(path).close()

    async def keep_calling(self, host: str) -> None:
        while True:
            await asyncio.gather(self.call(host), asyncio.sleep(1 / USERS_PER_S))

    async def keep_loading(self, case: Case) -> None:
        while True:
            await asyncio.to_thread(subprocess.run, " ".join(load_command(case, self.ports)), shell=True, check=True,
                                    stdout=subprocess.DEVNULL)


def routes_of(splits: list[Object], ports: Ports) -> Object:
    """Translate TraefikServices for Traefik's file provider, with the names that its Kubernetes provider gives."""
    routers, services = {}, {}
    for split in splits:
        ns = split["metadata"]["namespace"]
        routers[ns] = {"rule": f"Host(`{ns}`)", "service": f"{ns}-web"}
        routers[f"{ns}-canary"] = {"rule": f"Host(`{ns}-canary`)", "service": f"{ns}-web-canary-80"}
        services[f"{ns}-web"] = {"weighted": {"services": [{"name": f"{ns}-{backend['name']}-80", "weight": backend["weight"]}
                                                           for backend in split["spec"]["weighted"]["services"]]}}
        for side, port in ("primary", ports.primary), ("canary", ports.canary):
            services[f"{ns}-web-{side}-80"] = {"loadBalancer": {"servers": [{"url": url(port)}]}}
    return {"http": {"routers": routers, "services": services}}


async def follow_routes(folder: str, ports: Ports) -> None:
    written = None
    while True:
        routes = routes_of((await asyncio.to_thread(get, ports.api, "/apis/traefik.io/v1alpha1/traefikservices"))["items"], ports)
        if routes != written and routes["http"]["routers"]:
            write_objects(f"{folder}/next", [routes])
            os.rename(f"{folder}/next", f"{folder}/routes/all.yaml")
        written = routes
        await asyncio.sleep(0.5)


async def await_phases(ports: Ports, *wanted: str) -> dict[str, str]:
    while True:
        canaries = (await asyncio.to_thread(get, ports.api, CANARIES))["items"]
        phases = {c["metadata"]["namespace"]: c.get("status", {}).get("phase", "") for c in canaries}
        if all(phase in wanted for phase in phases.values()):
            return phases
        await asyncio.sleep(2)


def counted(ports: Ports, case: Case, side: str, code: str) -> int:
    query = f'sum(traefik_service_requests_total{{service="{case.name}-web-{side}-80@kubernetescrd",code=~"{code}"}})'
    result = get(ports.prometheus, "/api/v1/query?" + urllib.parse.urlencode({"query": query}))["data"]["result"]
    return int(result[0]["value"][1]) if result else 0


def report(phases: dict[str, str], ports: Ports) -> int:
    """Print how each release has ended. One whose canary had no unanswered request proves nothing."""
    wrong = 0
    print("| Case | Unanswered, canary | Unanswered, primary | Result |\n| --- | ---: | ---: | --- |")
    for case in CASES:
        sides = [f"{counted(ports, case, side, '499')} of {counted(ports, case, side, '.+')}" for side in ("canary", "primary")]
        is_right = phases[case.name] == case.expected and counted(ports, case, "canary", "499") > 0
        wrong += not is_right
        print(f"| {case.name} | {sides[0]} | {sides[1]} | {phases[case.name]}{'' if is_right else ', **wrong**'} |")
    return 1 if wrong else 0


async def release_all(traffic: Traffic, ports: Ports) -> int:
    await await_phases(ports, "Initialized")
    patch = [{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "example.com/app:2"}]
    for case in CASES:
        await asyncio.to_thread(request, ports.api, "PATCH", f"/apis/apps/v1/namespaces/{case.name}/deployments/web", patch,
                                "application/json-patch+json")
    clients = asyncio.gather(*(traffic.keep_calling(case.name) for case in CASES),
                             *(traffic.keep_calling(f"{case.name}-canary") for case in CASES if case.has_testers),
                             *(traffic.keep_loading(case) for case in CASES if not case.has_webhook))
    return report(await first_of(clients, await_phases(ports, "Succeeded", "Failed")), ports)


async def first_of(*awaitables: Any) -> Any:
    """Return the result of the one that ends first, or raise its error, and cancel the others."""
    tasks = [asyncio.ensure_future(one) for one in awaitables]
    try:
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    return done.pop().result()


async def run(folder: str, traefik: str, crds: str) -> int:
    ports = Ports(*free_ports(8))
    os.mkdir(f"{folder}/routes")
    write_objects(f"{folder}/start.yaml", [one for case in CASES for one in objects_of(case, ports)])
    write_objects(f"{folder}/prometheus.yml", [{"scrape_configs": [{
        "job_name": "traefik", "scrape_interval": "5s", "static_configs": [{"targets": [f"127.0.0.1:{ports.gateway_metrics}"]}],
        "metric_relabel_configs": [{"source_labels": ["service"], "regex": "(.+)@file", "target_label": "service",
                                    "replacement": "$1@kubernetescrd"}]}]}])
    with contextlib.ExitStack() as stack:
        async def start(name: str, port: int, *command: str) -> None:
            log = stack.enter_context(open(f"{folder}/{name}.log", "w"))
            stack.callback(stack.enter_context(subprocess.Popen(command, stdout=log, stderr=log)).terminate)
            await wait_for_port(port)

        def listen(port: int) -> list[str]:
            return ["--address", "127.0.0.1", "--port", str(port)]

        await start("cluster", ports.api, COALMINE, "cluster", *listen(ports.api), "--apply", ROOT + "/crds", "--apply", crds,
                    "--apply", f"{folder}/start.yaml", "--write-kubeconfig", f"{folder}/kubeconfig")
        await start("traefik", ports.gateway, traefik, f"--entrypoints.web.address=127.0.0.1:{ports.gateway}",
                    f"--entrypoints.metrics.address=127.0.0.1:{ports.gateway_metrics}", "--metrics.prometheus.entrypoint=metrics",
                    f"--providers.file.directory={folder}/routes", "--providers.providersthrottleduration=300ms",
                    "--global.checknewversion=false", "--global.sendanonymoususage=false")
        await start("prometheus", ports.prometheus, "prometheus", "--config.file", f"{folder}/prometheus.yml",
                    "--storage.tsdb.path", f"{folder}/tsdb", "--web.listen-address", f"127.0.0.1:{ports.prometheus}")
        await start("loadtester", ports.tester, COALMINE, "loadtester", *listen(ports.tester))
        await start("operator", ports.operator, COALMINE, "operator", *listen(ports.operator), "--kubeconfig", f"{folder}/kubeconfig",
                    "--metrics-server", url(ports.prometheus), "--record", f"{folder}/flight.db")
        traffic = Traffic(ports)
        for port in ports.primary, ports.canary:
            stack.callback((await asyncio.start_server(traffic.serve, "127.0.0.1", port)).close)
        return await asyncio.wait_for(first_of(follow_routes(folder, ports), release_all(traffic, ports)), LIMIT_S)


def main() -> int:
    found = [subprocess.run(command, stdout=subprocess.PIPE, text=True)
             for command in ([ROOT + "/tests/cluster/traefik"], [ROOT + "/tests/cluster/crds", "traefik"])]
    if any(one.returncode for one in found) or not shutil.which("prometheus") or not shutil.which("wrk"):
        print("skipped: this needs Traefik, its CRDs, Prometheus and wrk")
        return 77
    with tempfile.TemporaryDirectory() as temporary:
        folder = os.path.abspath(os.environ.get("KEEP") or temporary)
        os.makedirs(folder, exist_ok=True)
        return asyncio.run(run(folder, *(one.stdout.strip() for one in found)))


if __name__ == "__main__":
    sys.exit(main())
