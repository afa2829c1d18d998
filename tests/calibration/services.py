"""A stand-in for the services' pods and traffic, which follows a cluster and is scraped by a real Prometheus.

Each pod is a scrape target. A series appears with its first request, and goes with its pod. Requests arrive at random
(Poisson), follow the VirtualService's weights to the ready pods, and fail independently of each other.
"""
import asyncio
import json
import os
import random
import time

from setups import OLD_ERRORS, PROBE_S, Object, Setup, Spelling


class Pod:
    def __init__(self, setup: Setup, workload: str) -> None:
        self.setup, self.workload = setup, workload
        self.errors = OLD_ERRORS if workload.endswith("-primary") else setup.errors
        self.is_ready = False
        self.started = time.time()
        routes = range(setup.routes if setup.begins_at_zero else 0)
        self.counts = {(route, status): 0 for route in routes for status in (200, 500)}

    def serve(self) -> None:
        key = random.randrange(self.setup.routes), 500 if random.random() < self.errors else 200
        self.counts[key] = self.counts.get(key, 0) + 1

    def own_metrics(self) -> list[str]:
        return [f'http_requests_total{{path="/{route}",status="{status}"}} {count}' for (route, status), count in self.counts.items()]

    def own_histogram(self) -> list[str]:
        """Return the application's durations, which include the kubelet's probes. Every request takes 50 ms."""
        counts = {f'path="/{route}",status="{status}"': count for (route, status), count in self.counts.items()}
        counts['path="/healthz",status="200"'] = 1 + int((time.time() - self.started) / PROBE_S)
        return [f"http_request_duration_seconds_{line}" for labels, count in counts.items()
                for line in (f"count{{{labels}}} {count}", f"sum{{{labels}}} {count * 0.05}",
                             f'bucket{{{labels},le="0.1"}} {count}', f'bucket{{{labels},le="+Inf"}} {count}')]

    def istio_metrics(self) -> list[str]:
        """Return the sidecar's series. Every request takes at most 100 ms."""
        lines = []
        for (_, status), count in self.counts.items():
            labels = (f'reporter="destination",destination_workload_namespace="{self.setup.name}",'
                      f'destination_workload="{self.workload}",request_protocol="http",response_code="{status}"')
            lines.append(f"istio_requests_total{{{labels}}} {count}")
            if self.setup.has_latency:
                lines += [f'istio_request_duration_milliseconds_bucket{{{labels},le="{edge}"}} {count}' for edge in ("100", "+Inf")]
        return lines

    def metrics(self) -> bytes:
        lines = {Spelling.OWN_TEMPLATE: self.own_metrics, Spelling.SERIES: self.own_histogram}.get(self.setup.spelling, self.istio_metrics)
        return "".join(line + "\n" for line in lines()).encode()


class Service:
    def __init__(self, setup: Setup, name: str) -> None:
        self.setup, self.name = setup, name
        self.pods: dict[str, Pod] = {}
        self.canary_weight = 0
        self.phase = ""
        self.began = 0.0
        self.verdicts: list[tuple[str, float]] = []  # how each release ended, and after how many seconds
        self.next_request = time.time()

    def serve_until_now(self) -> None:
        """Draw the requests since the last call. Call it before a scrape, and before pods or weights change."""
        now = time.time()
        while self.next_request < now:
            self.next_request += random.expovariate(self.setup.rps)
            workload = self.name if random.random() * 100 < self.canary_weight else self.name + "-primary"
            pods = [pod for pod in self.pods.values() if pod.is_ready and pod.workload == workload]
            if pods:
                random.choice(pods).serve()

    def follow_pod(self, pod: Object, is_gone: bool) -> None:
        metadata = pod["metadata"]
        known = self.pods.setdefault(metadata["name"], Pod(self.setup, metadata["labels"]["app"]))
        conditions = pod.get("status", {}).get("conditions", [])
        known.is_ready = "deletionTimestamp" not in metadata and any(c["type"] == "Ready" and c["status"] == "True" for c in conditions)
        if is_gone:
            del self.pods[metadata["name"]]

    def follow_route(self, route: Object, _is_gone: bool) -> None:
        self.canary_weight = sum(backend.get("weight", 0) for backend in route["spec"]["http"][0]["route"]
                                 if backend["destination"]["host"] == self.name + "-canary")

    def follow_canary(self, canary: Object, _is_gone: bool) -> None:
        phase = canary.get("status", {}).get("phase", "")
        if phase != self.phase and phase == "Progressing":
            self.began = time.time()
        if phase != self.phase and phase in ("Succeeded", "Failed"):
            self.verdicts.append((phase, time.time() - self.began))
        self.phase = phase


class Services:
    """All services, by namespace and name. A service's name has no hyphen, so it is the first word of its pods' names."""

    def __init__(self, setups: list[Setup], copies: int) -> None:
        self.all = {(setup.name, f"s{i}"): Service(setup, f"s{i}") for setup in setups for i in range(copies * setup.times)}

    def of(self, setup: Setup) -> list[Service]:
        return [service for service in self.all.values() if service.setup == setup]

    def owner(self, namespace: str, name: str) -> Service:
        return self.all[namespace, name.split("-")[0]]

    async def follow(self, api_port: int) -> None:
        """Watch the cluster. Raises an error if a watch ends, because the traffic would go stale."""
        async def watch(path: str, method: str) -> None:
            reader, writer = await asyncio.open_connection("127.0.0.1", api_port, limit=1 << 22)
            writer.write(f"GET {path}?watch=true&timeoutSeconds=86400 HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n".encode())
            while line := await reader.readline():
                event = json.loads(line) if line.startswith(b"{") else {}
                if event.get("type") in ("ADDED", "MODIFIED", "DELETED"):
                    metadata = event["object"]["metadata"]
                    service = self.owner(metadata["namespace"], metadata["name"])
                    service.serve_until_now()
                    getattr(service, method)(event["object"], event["type"] == "DELETED")
            raise OSError(f"the watch of {path} ended")

        await asyncio.gather(watch("/api/v1/pods", "follow_pod"),
                             watch("/apis/networking.istio.io/v1beta1/virtualservices", "follow_route"),
                             watch("/apis/flagger.app/v1beta1/canaries", "follow_canary"))

    async def answer_scrapes(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Answer the requests of one connection, each for the path /NAMESPACE/POD."""
        try:
            while True:
                _, namespace, name = (await reader.readuntil(b"\r\n\r\n")).split()[1].decode().split("/")
                service = self.owner(namespace, name)
                service.serve_until_now()
                status, body = (b"200 OK", service.pods[name].metrics()) if name in service.pods else (b"503 Gone", b"")
                writer.write(b"HTTP/1.1 %s\r\nContent-Type: text/plain; version=0.0.4\r\nContent-Length: %d\r\n\r\n%s"
                             % (status, len(body), body))
        except (asyncio.IncompleteReadError, asyncio.CancelledError, ConnectionError):
            writer.close()

    async def publish_targets(self, folder: str, port: int) -> None:
        """Keep one file for each namespace in `folder`, from which Prometheus discovers the pods."""
        published: dict[str, list[str]] = {}
        while True:
            pods: dict[str, list[str]] = {}
            for (namespace, _), service in self.all.items():
                pods.setdefault(namespace, []).extend(service.pods)
            for namespace, names in pods.items():
                if published.get(namespace) == names:
                    continue
                with open(f"{folder}/next", "w") as file:
                    json.dump([{"targets": [f"127.0.0.1:{port}"],
                                "labels": {"__metrics_path__": f"/{namespace}/{name}", "instance": f"{name}.{namespace}",
                                           "namespace": namespace, "pod": name}} for name in names], file)
                os.rename(f"{folder}/next", f"{folder}/{namespace}.json")
            published = pods
            await asyncio.sleep(2)
