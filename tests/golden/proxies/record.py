#!/usr/bin/env python3
"""Record what real proxies count: record.py TRAEFIK ENVOY. It needs the Python package grpcio.

Each kind of answer has a backend of its own, which gets ten good requests and then ten of that kind.
"""
import concurrent.futures
import contextlib
import http.client
import http.server
import json
import os
import re
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

import grpc

HTTP_KINDS = ["good", "error", "hang", "timeout", "reset", "cut"]
GRPC_KINDS = ["grpc-good", "grpc-internal", "grpc-throws", "grpc-late"]
CLIENT_TIMEOUT, PROXY_TIMEOUT = 0.25, "0.5s"


class Backend(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        kind = self.path.split("/")[2]
        if kind in ("hang", "timeout"):
            time.sleep(2)
        elif kind == "reset":
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            os.close(self.connection.detach())
        else:
            self.send_response(500 if kind == "error" else 200)
            self.send_header("Content-Length", "100000" if kind == "cut" else "10000")
            self.end_headers()
            self.wfile.write(b"x" * 10000)

    def log_message(self, *_):
        pass


class GrpcBackend(grpc.GenericRpcHandler):
    def service(self, details):
        def answer(_, context):
            kind = details.method.split("/")[2]
            if kind == "grpc-throws":
                raise ValueError("an unhandled exception")
            if kind == "grpc-late":
                context.send_initial_metadata([])
            if kind in ("grpc-internal", "grpc-late"):
                context.abort(grpc.StatusCode.INTERNAL, "failed")
            return b"ok"

        return grpc.unary_unary_rpc_method_handler(answer)


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return s.getsockname()[1]


def get(port, path, timeout=5):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=timeout)) as c:
        c.request("GET", path)
        answer = c.getresponse()
        return answer.status, answer.read()


def call(port, backend, kind):
    """Send one request, and return what the client saw."""
    path = f"/{backend}/{kind}"
    if backend in GRPC_KINDS:
        with grpc.insecure_channel(f"127.0.0.1:{port}", [("grpc.enable_http_proxy", 0)]) as channel:
            try:
                channel.unary_unary(path)(b"", timeout=5)
                return "OK"
            except grpc.RpcError as error:
                return error.code().name
    try:
        return str(get(port, path, CLIENT_TIMEOUT if kind == "hang" else 5)[0])
    except (OSError, http.client.HTTPException) as error:
        return type(error).__name__


def traefik(program, folder, port, admin, backends):
    routes = {"routers": {}, "services": {}, "serversTransports": {
        "limited": {"forwardingTimeouts": {"responseHeaderTimeout": PROXY_TIMEOUT}}}}
    for kind, backend in backends.items():
        name, scheme = f"{kind}-web-canary-80", "h2c" if kind in GRPC_KINDS else "http"
        routes["routers"][kind] = {"rule": f"PathPrefix(`/{kind}/`)", "service": name, "entryPoints": ["web"]}
        routes["services"][name] = {"loadBalancer": {"servers": [{"url": f"{scheme}://127.0.0.1:{backend}"}]}}
    routes["services"]["timeout-web-canary-80"]["loadBalancer"]["serversTransport"] = "limited"
    with open(folder + "/routes.yaml", "w") as file:
        json.dump({"http": routes}, file)
    return [program, f"--entrypoints.web.address=127.0.0.1:{port}", f"--entrypoints.admin.address=127.0.0.1:{admin}",
            "--metrics.prometheus.entrypoint=admin", f"--providers.file.filename={folder}/routes.yaml",
            "--global.checknewversion=false", "--global.sendanonymoususage=false"]


def envoy(program, folder, port, admin, backends):
    def address(number):
        return {"socket_address": {"address": "127.0.0.1", "port_value": number}}

    types = "type.googleapis.com/envoy.extensions."
    routes, clusters = [], []
    for kind, backend in backends.items():
        name = f"{kind}_web-canary_80"
        routes.append({"match": {"prefix": f"/{kind}/"},
                       "route": {"cluster": name, "timeout": PROXY_TIMEOUT if kind == "timeout" else "15s"}})
        clusters.append({"name": name, "load_assignment": {
            "cluster_name": name, "endpoints": [{"lb_endpoints": [{"endpoint": {"address": address(backend)}}]}]},
            **({"http2_protocol_options": {}} if kind in GRPC_KINDS else {})})
    manager = {"@type": types + "filters.network.http_connection_manager.v3.HttpConnectionManager", "stat_prefix": "web",
               "route_config": {"virtual_hosts": [{"name": "all", "domains": ["*"], "routes": routes}]},
               "http_filters": [{"name": "router", "typed_config": {"@type": types + "filters.http.router.v3.Router"}}]}
    with open(folder + "/envoy.json", "w") as file:
        json.dump({"admin": {"address": address(admin)}, "stats_flush_interval": "0.5s", "static_resources": {
            "clusters": clusters, "listeners": [{"address": address(port), "filter_chains": [
                {"filters": [{"name": "http", "typed_config": manager}]}]}]}}, file)
    return [program, "-c", folder + "/envoy.json", "--concurrency", "1", "--disable-hot-restart"]


def record(command_of, program, backends, path, series):
    port, admin = free_port(), free_port()
    with tempfile.TemporaryDirectory() as folder, subprocess.Popen(
            command_of(program, folder, port, admin, backends), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as proxy:
        try:
            for _ in range(600):
                if call(port, "ready", "good") == "200":
                    break
                time.sleep(0.1)
            lines = []
            for backend in HTTP_KINDS + GRPC_KINDS:
                seen = [call(port, backend, kind) for kind in ["good"] * 10 + [backend] * 10]
                lines.append(f"# {backend}: the client saw " + ", ".join(f"{seen.count(s)} {s}" for s in dict.fromkeys(seen)))
            time.sleep(3)
            text = get(admin, path)[1].decode()
        finally:
            proxy.terminate()
    lines += [line for line in text.splitlines() if re.match(series, line) and "ready" not in line]
    with open(os.path.join(os.path.dirname(__file__), command_of.__name__ + ".prom"), "w") as file:
        file.write("\n".join(lines) + "\n")


def main():
    plain = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend)
    plain.handle_error = lambda *_: None
    threading.Thread(target=plain.serve_forever, daemon=True).start()
    calls = grpc.server(concurrent.futures.ThreadPoolExecutor(4), [GrpcBackend()])
    backends = dict.fromkeys(["ready"] + HTTP_KINDS, plain.server_port)
    backends.update(dict.fromkeys(GRPC_KINDS, calls.add_insecure_port("127.0.0.1:0")))
    calls.start()
    record(traefik, sys.argv[1], backends, "/metrics", r"traefik_service_request_duration_seconds_")
    record(envoy, sys.argv[2], backends, "/stats/prometheus", r"envoy_cluster_upstream_rq(_time_\w+|_total)?\{")
    calls.stop(0)


main()
