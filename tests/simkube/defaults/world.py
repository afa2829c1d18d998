"""Simulated clusters whose pods are real processes, all on loopback.

A pod runs with the arguments that its chart renders. Only ports, listening addresses and the paths of volumes are replaced. One mock is
the HTTP proxy of the operators, and stands for the cluster's DNS and network. It connects only to the load testers that this file starts.
"""
import base64
import contextlib
import http.client
import http.server
import json
import os
import re
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import urllib.parse

COALMINE = os.path.abspath(os.environ.get("BUILD", "build") + "/coalmine")
CHARTS = os.path.abspath(os.environ.get("CHARTS", "charts"))
CRDS = os.path.abspath("crds")
WORK = tempfile.mkdtemp()
ENV = {"PATH": os.environ["PATH"], "HOME": WORK, **{k: v for k, v in os.environ.items() if k.endswith("SAN_OPTIONS")}}
POD_ADDRESS = "127.0.0.2"  # where a server listens if its arguments say "all addresses"
OTHER_POD = "127.0.0.3"  # the source of a call from another pod
PATIENCE_S = int(os.environ.get("WITHIN", 600))
KINDS = {"Service": "api/v1/services", "Secret": "api/v1/secrets", "Event": "api/v1/events", "Deployment": "apis/apps/v1/deployments",
         "Canary": "apis/flagger.app/v1beta1/canaries", "MetricTemplate": "apis/flagger.app/v1beta1/metrictemplates",
         "AlertProvider": "apis/flagger.app/v1beta1/alertproviders", "Role": "apis/rbac.authorization.k8s.io/v1/roles",
         "RoleBinding": "apis/rbac.authorization.k8s.io/v1/rolebindings"}

children = []
heard = []  # the URL and the Authorization of each request to a mock
servers = {}  # by host: a function that gets the request, and returns the status, the body and perhaps headers


def until(condition):
    """Wait until the function returns something true, and return that."""
    end = time.monotonic() + PATIENCE_S
    while not (result := condition()):
        assert time.monotonic() < end, "waited in vain"
        time.sleep(0.5)
    return result


def ask(address, method, path, body=None, headers=None, source="127.0.0.1"):
    """Returns the status, the body and the headers."""
    with contextlib.closing(http.client.HTTPConnection(*address, timeout=PATIENCE_S, source_address=(source, 0))) as connection:
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                           {"Content-Type": "application/json", **(headers or {})})
        response = connection.getresponse()
        return response.status, response.read().decode(), response.getheaders()


def value(number):
    """A response of Prometheus."""
    return 200, json.dumps({"status": "success", "data": {"resultType": "vector", "result": [{"metric": {}, "value": [1, str(number)]}]}})


def was_heard(text):
    return any(text in line for line in heard)


class Mock(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        # The API server's proxy to a Service puts the host into the path.
        self.url = urllib.parse.urlsplit(re.sub("^/service/", "http://", self.path))
        heard.append(f"{self.path} {self.headers.get('Authorization', '')}")
        status, text, headers = (*servers.get(self.url.hostname, lambda _: value(1))(self), [])[:3]
        self.send_response(status)
        for name, header in headers:
            if name.lower() not in ("content-length", "connection", "date"):
                self.send_header(name, header)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass


class MockServer(http.server.ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Mock)
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_):
        pass  # clients hang up


NETWORK, SIDECAR = MockServer(), MockServer()


class Process:
    def __init__(self, *words, env=None):
        self.folder = tempfile.mkdtemp(dir=WORK)
        with open(self.folder + "/log", "w") as log:
            self.child = subprocess.Popen([COALMINE, *words], stdout=log, stderr=log, cwd=self.folder, env={**ENV, **(env or {})})
        children.append(self.child)

    def log(self):
        with open(self.folder + "/log") as log:
            return log.read()

    def says(self, pattern):
        """Wait for the pattern in its output, and return the first group."""
        until(lambda: re.search(pattern, self.log()) or self.child.poll() is not None)
        assert self.child.poll() is None, self.log()
        return re.search(pattern, self.log()).group(1)


def helm(*words, values=None):
    return subprocess.run(["helm", *words, "-f", "-"], input=json.dumps(values or {}), env={**ENV, "KUBECONFIG": os.devnull},
                          capture_output=True, text=True)


def packed(text):
    return base64.b64encode(text.encode()).decode()


def account_token(ns, secret):
    """A token with the claims that a cluster's token controller writes. tests/cluster/drives/signatures.sh has a real one."""
    claims = {"kubernetes.io/serviceaccount/namespace": ns, "kubernetes.io/serviceaccount/secret.name": secret}
    parts = b'{"alg":"RS256"}', json.dumps(claims).encode(), secrets.token_bytes(256)
    return ".".join(base64.urlsafe_b64encode(part).rstrip(b"=").decode() for part in parts)


def pod_template(name, version):
    return {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "app", "image": f"app:{version}"}]}}


class Cluster:
    """A cluster with the chart coalmine, installed with these values."""

    def __init__(self, values=None):
        api = Process("cluster", "--address", "127.0.0.1", "--port", "0", "--apply", CRDS, "--write-kubeconfig", "kubeconfig")
        self.api = "127.0.0.1", int(api.says(r"http://127\.0\.0\.1:(\d+)"))
        self.kubeconfig = api.folder + "/kubeconfig"
        args, self.volumes = self.install("coalmine", "coalmine", "coalmine-system", values)
        account = "system:serviceaccount:coalmine-system:coalmine"
        self.operator = Process("operator", *args, "--address=127.0.0.1", "--port=0", "--kubeconfig", self.kubeconfig_of(account),
                                env={"HTTP_PROXY": NETWORK.url, "KUBERNETES_SERVICE_HOST": "127.0.0.1"})
        self.ui_host = next((a.split("=")[1].split(":")[0] for a in args if a.startswith("--ui-address=")), None)

    def kubeconfig_of(self, user):
        """Write a kubeconfig in which the administrator impersonates the user."""
        path = tempfile.mkdtemp(dir=WORK) + "/kubeconfig"
        with open(self.kubeconfig) as admin, open(path, "w") as out:
            out.write(re.sub("token: [^},\n]*", f"as: '{user}'", admin.read()))
        return path

    def install(self, release, chart, ns, values):
        """Install a chart, and act as the token controller and the kubelet. Returns the pod's arguments, and its folders by mount path."""
        done = helm("upgrade", "--install", release, f"{CHARTS}/{chart}", "-n", ns, "--create-namespace", "--skip-crds",
                    "--kubeconfig", self.kubeconfig, values=values)
        assert done.returncode == 0, done.stderr
        pod = self.call("GET", "Deployment", ns, release)["spec"]["template"]["spec"]
        args, folders = pod["containers"][0]["args"], {}
        for mount in pod["containers"][0].get("volumeMounts", []):
            folder = folders[mount["mountPath"]] = tempfile.mkdtemp(dir=WORK)
            secret = next(v for v in pod["volumes"] if v["name"] == mount["name"]).get("secret")
            for item in secret["items"] if secret else []:
                with open(f"{folder}/{item['path']}", "wb") as file:
                    file.write(base64.b64decode(self.filled(ns, secret["secretName"])[item["key"]]))
        args = [next((a.replace(f"={path}/", f"={folders[path]}/") for path in folders if f"={path}/" in a), a) for a in args]
        args = [re.sub(r"^--ui-address=(.*):\d+$", lambda m: f"--ui-address={m[1] or POD_ADDRESS}:0", a) for a in args]
        return [a for a in args if not a.startswith("--port=")], folders

    def filled(self, ns, name):
        secret = self.call("GET", "Secret", ns, name)
        if secret["type"] == "kubernetes.io/service-account-token" and not secret.get("data"):
            secret = self.call("PATCH", "Secret", ns, name, {"data": {"token": packed(account_token(ns, name))}})
        return secret["data"]

    def call(self, method, kind, ns, name="", body=None):
        group, plural = KINDS[kind].rsplit("/", 1)
        headers = {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {}
        status, text, _ = ask(self.api, method, f"/{group}/namespaces/{ns}/{plural}/{name}".rstrip("/"), body, headers)
        assert status < 300, text
        return json.loads(text)

    def create(self, kind, ns, name, **members):
        ask(self.api, "POST", "/api/v1/namespaces", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": ns}})
        version = KINDS[kind].split("/", 1)[1].rsplit("/", 1)[0]
        self.call("POST", kind, ns, body={"apiVersion": version, "kind": kind, "metadata": {"name": name}, **members})

    def allow(self, ns, subject, *rules):
        """Give a user or a group, such as ("User", "ann"), rules of (group, resource, verbs) in a namespace."""
        self.create("Role", ns, subject[1], rules=[{"apiGroups": [g], "resources": [r], "verbs": v.split()} for g, r, v in rules])
        self.create("RoleBinding", ns, subject[1], subjects=[{"kind": subject[0], "name": subject[1]}],
                    roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": subject[1]})

    def metric(self, ns, host, **provider):
        """Create a MetricTemplate, and return a metric that allows values up to 5."""
        self.create("MetricTemplate", ns, "m", spec={"query": "up", "provider": {"type": "prometheus", "address": f"http://{host}", **provider}})
        return {"name": "m", "templateRef": {"name": "m", "namespace": ns}, "thresholdRange": {"max": 5}}

    def cli(self, *words):
        return subprocess.run([COALMINE, *words, "--kubeconfig", self.kubeconfig], env=ENV, capture_output=True, text=True)

    def operator_address(self):
        return "127.0.0.1", int(self.operator.says(r"listening on port (\d+)"))

    def ui_port(self):
        return int(self.operator.says(r"the page for people is on port (\d+)"))

    def dashboard(self, path, body=None, headers=None):
        """Call the API of the operator's dashboard. Returns the status and the body."""
        headers = {"Host": "localhost", "Coalmine-Key": "with-the-page", **(headers or {})}
        return ask((self.ui_host, self.ui_port()), "POST" if body else "GET", "/api/v1/" + path, body, headers)[:2]


class LoadTester:
    """A release of the chart loadtester. Its programs hey, helm and bats only record their arguments."""

    def __init__(self, cluster, ns, name="flagger-loadtester", values=None):
        self.cluster, self.ns, self.name, self.process = cluster, ns, name, None
        self.programs = tempfile.mkdtemp(dir=WORK)
        for program in "hey", "helm", "bats":
            with open(f"{self.programs}/{program}", "w") as file:
                file.write(f'#!/bin/sh\necho {program} "$@" >>{self.programs}/runs\n')
            os.chmod(f"{self.programs}/{program}", 0o755)
        self.upgrade(values)
        servers[f"{name}.{ns}"] = self.forward
        cluster.call("PATCH", "Service", ns, name, {"metadata": {"annotations": {"test/backend": f"{NETWORK.url}/service/{name}.{ns}"}}})

    def upgrade(self, values):
        args, _ = self.cluster.install(self.name, "loadtester", self.ns, {"fullnameOverride": self.name, **(values or {})})
        self.process = Process("loadtester", *args, "--address=127.0.0.1", "--port=0", env={"PATH": f"{self.programs}:{ENV['PATH']}"})
        self.address = "127.0.0.1", int(self.process.says(r"listening on port (\d+)\n"))

    def forward(self, request):
        path = request.url.path + (request.url.query and "?" + request.url.query)
        return ask(self.address, request.command, path, request.body, {**request.headers, "Host": request.url.netloc}, OTHER_POD)

    def post(self, path, source, host="localhost:8080", headers=None, **body):
        """Send the payload of the Canary `web` in its own namespace, and return the status."""
        return ask(self.address, "POST", path, {"name": "web", "namespace": self.ns, **body}, {"Host": host, **(headers or {})}, source)[0]

    def runs(self):
        with contextlib.suppress(FileNotFoundError), open(self.programs + "/runs") as file:
            return file.read()
        return ""


class App:
    """A Deployment with a blue/green Canary, which one failed check rolls back."""

    def __init__(self, cluster, ns, name="web", **analysis):
        self.cluster, self.ns, self.name = cluster, ns, name
        cluster.create("Deployment", ns, name, spec={"selector": {"matchLabels": {"app": name}}, "template": pod_template(name, 1)})
        cluster.create("Canary", ns, name, spec={
            "provider": "kubernetes", "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}, "service": {"port": 80},
            "analysis": {"interval": "10s", "threshold": 1, "iterations": 1, **analysis}})

    def deploy(self, **analysis):
        """Add this to the Canary's analysis, and deploy a new version."""
        until(lambda: self.phase() == "Initialized")
        self.cluster.call("PATCH", "Canary", self.ns, self.name, {"spec": {"analysis": analysis}})
        self.cluster.call("PATCH", "Deployment", self.ns, self.name, {"spec": {"template": pod_template(self.name, 2)}})
        return self

    def status(self):
        return self.cluster.call("GET", "Canary", self.ns, self.name).get("status", {})

    def phase(self):
        return self.status().get("phase")

    def held(self):
        return next((c for c in self.status().get("conditions", []) if c["type"] == "Held" and c["status"] == "True"), {})

    def events(self):
        return "\n".join(event["message"] for event in self.cluster.call("GET", "Event", self.ns)["items"])

    def verdict(self):
        return {"Promoting": "promoted", "Finalising": "promoted", "Succeeded": "promoted", "Failed": "rolled back"}.get(self.phase())

    def expect(self, verdict):
        assert until(self.verdict) == verdict, self.events()

    def expect_hold(self, step):
        """The release must wait without a failed check, and the condition Held and an Event must name the step."""
        until(lambda: self.verdict() or step in self.held().get("message", "") and step in self.events())
        assert not self.verdict() and not self.status().get("failedChecks"), f"{self.verdict()}: {self.events()}"


def run(cases):
    """Run all cases at one time, because they mostly wait. CASE=TEXT runs those with TEXT in their name."""
    cases = [case for case in cases if os.environ.get("CASE", "") in case.__name__]
    failures = {}

    def run_one(case):
        try:
            case()
        except Exception:
            failures[case] = traceback.format_exc()

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    threads = [threading.Thread(target=run_one, args=(case,), daemon=True) for case in cases]
    try:
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    finally:
        for child in reversed(children):
            child.terminate()
            child.wait()
        shutil.rmtree(WORK)
    for case in cases:
        print("not ok" if case in failures else "ok", "-", case.__name__[len("test_"):])
        for line in failures.get(case, "").splitlines():
            print("   ", line[:400])
    sys.exit(bool(failures) or not cases)
