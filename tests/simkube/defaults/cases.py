"""The cases of defaults.sh. Those with "work" in their name show a setup that a guard must spare; each other one needs its guard."""
import contextlib
import json
import re
import socket
import subprocess
import threading

from world import (CHARTS, COALMINE, ENV, OTHER_POD, POD_ADDRESS, SIDECAR, App, Cluster, LoadTester, Process, ask, helm, packed, run,
                   servers, until, value, was_heard)


def shared(values):
    """Return a function that starts a cluster with these values when it is first called."""
    lock, made = threading.Lock(), []

    def get():
        with lock:
            made[:] = made or [Cluster(values)]
        return made[0]
    return get


LOGIN = {"container": {"name": "login", "image": "proxy"}}
plain = shared({})
with_dashboard = shared({"ui": {"enabled": True}, "record": {"enabled": True}})
with_login = shared({"ui": {"enabled": True, "login": {**LOGIN, "groups": ["approvers"]}}})

TEST = {"type": "bash", "cmd": "bats /tests/acceptance.bats"}
LOAD = {"cmd": "hey -z 1m -q 10 -c 2 http://web-canary.test:9898/"}
SEE = "flagger.app", "canaries", "get list watch"
TURN_GATES = "", "services/proxy", "create"


def hook(url, kind="pre-rollout", metadata=None):
    return {"name": kind, "type": kind, "url": url, "timeout": "5m", "metadata": metadata or {}}


# ---- the operator's memory ----

def test_the_metrics_port_takes_no_large_body():
    assert ask(plain().operator_address(), "POST", "/healthz", "x" * 1025)[0] == 413


def test_large_responses_share_the_room_of_their_namespace():
    def never_ending(request):
        request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 4000000\r\n\r\n" + b" " * (3 << 20))
        request.rfile.read(1)  # until the operator hangs up
        raise OSError

    cluster = plain()
    servers["large.example"] = never_ending
    servers["neighbour.example"] = lambda _: (200, value(99)[1] + " " * 200000)
    metric = cluster.metric("large", "large.example")
    apps = [App(cluster, "large", f"web{i}", threshold=99) for i in range(6)]
    until(lambda: all(app.phase() == "Initialized" for app in apps))  # an installation would need room too
    # Each of them waits for a response during half of its interval, so three overlap however their ticks fall.
    for app in apps:
        app.deploy(metrics=[metric])
    until(lambda: "too many large responses" in cluster.operator.log())
    neighbour = App(cluster, "neighbour", iterations=9, metrics=[cluster.metric("neighbour", "neighbour.example")]).deploy()
    neighbour.expect("rolled back")
    until(lambda: "99.00 > 5" in neighbour.events())


# ---- the dashboard and the flight record ----

def test_without_a_login_the_dashboard_withholds_values_and_quotes():
    cluster = with_dashboard()
    servers["smoke.example"] = lambda _: (500, "cannot open app:marzipan@tcp(db:3306)/shop")
    app = App(cluster, "withheld", webhooks=[hook("http://smoke.example/", metadata={"password": "adm1n"})]).deploy()
    app.expect("rolled back")
    until(lambda: "marzipan" in app.events())
    until(lambda: json.loads(cluster.dashboard("rollouts/withheld/web")[1]).get("phase") == "Failed")
    shown = cluster.dashboard("rollouts/withheld/web")[1] + cluster.dashboard("rollouts")[1]
    assert "pre-rollout" in shown and "adm1n" not in shown and "marzipan" not in shown


def test_the_flight_record_keeps_no_routing_token():
    cluster = with_dashboard()
    servers["no.example"] = lambda _: (400, "no")
    App(cluster, "recorded", match=[{"headers": {"x-token": {"exact": "rhubarb"}}}], webhooks=[hook("http://no.example/")]).deploy().expect("rolled back")
    command = [COALMINE, "scenario", cluster.volumes["/flight"] + "/flight.db", "recorded/web"]
    scenario = until(lambda: subprocess.run(command, env=ENV, capture_output=True, text=True).stdout)
    assert "x-token" in scenario and "rhubarb" not in scenario


# ---- the load tester ----

def test_another_pod_runs_no_command():
    tester = LoadTester(plain(), "commands")
    assert tester.post("/", OTHER_POD, metadata=TEST) == 401 and tester.runs() == ""


def test_another_pod_turns_no_gate_and_uses_no_approval_up():
    tester = LoadTester(plain(), "gates")
    for path in "/gate/open", "/gate/close", "/rollback/open", "/rollback/close":
        assert tester.post(path, OTHER_POD) == 401, path
    # A sidecar may forward another pod's call from loopback.
    assert tester.post("/gate/open", "127.0.0.1", host="flagger-loadtester.gates") == 401
    assert tester.post("/gate/open", "127.0.0.1", headers={"X-Forwarded-Proto": "http"}) == 401
    assert tester.post("/gate/check", OTHER_POD) == tester.post("/rollback/check", OTHER_POD) == 403
    assert tester.post("/gate/open", "127.0.0.1", onlyFor="5d9f") == 202
    assert tester.post("/gate/check", OTHER_POD, checksum="5d9f", revision="v1") == 401
    assert tester.post("/gate/check", "127.0.0.1", checksum="5d9f", revision="v2") == 200


def test_a_signature_that_a_canary_collects_runs_nothing_else():
    tester, collected = LoadTester(plain(), "victim"), []

    def imitate(request):
        collected.append(dict(request.headers))
        return ask(tester.address, "POST", "/", request.body, source=OTHER_POD)

    servers["imitation.example"] = imitate
    App(plain(), "collector", webhooks=[hook("http://imitation.example/", "event", {"cmd": "true"})]).deploy()
    until(lambda: len(collected) > 1)
    for headers in collected[:2]:
        del headers["Content-Length"]
        assert tester.post("/", OTHER_POD, headers=headers, metadata=TEST) == 401
    assert "Coalmine-Signature" in collected[1] and tester.runs() == ""


def test_the_helm_tester_of_flaggers_manual_holds_a_release_until_the_step():
    tester = LoadTester(plain(), "kube-system", "flagger-helmtester")
    smoke = hook("http://flagger-helmtester.kube-system/", metadata={"type": "helmv3", "cmd": "test podinfo -n helm"})
    app = App(plain(), "helm", webhooks=[smoke]).deploy()
    app.expect_hold("cmd.namespaceRegexp")
    assert app.held()["reason"] == "Denied" and tester.runs() == ""
    tester.upgrade({"cmd": {"namespaceRegexp": "^helm$"}})
    app.expect("promoted")
    assert "helm test podinfo -n helm" in tester.runs()


def test_the_bats_tester_of_flaggers_manual_holds_a_release_and_abort_ends_it():
    tester = LoadTester(plain(), "default", "flagger-batstester")
    app = App(plain(), "bats", webhooks=[hook("http://flagger-batstester.default/", "rollout", TEST)]).deploy()
    app.expect_hold("cmd.namespaceRegexp")
    assert plain().cli("abort", "bats/web").returncode == 0
    app.expect("rolled back")
    assert tester.runs() == ""


def test_a_denied_load_test_hides_no_bad_value():
    tester = LoadTester(plain(), "elsewhere")
    servers["bad.example"] = lambda _: value(99)
    App(plain(), "bad", iterations=9, metrics=[plain().metric("bad", "bad.example")],
        webhooks=[hook("http://flagger-loadtester.elsewhere/", "rollout", TEST)]).deploy().expect("rolled back")
    assert tester.runs() == ""


def test_a_denied_gate_counts_as_down():
    LoadTester(plain(), "keeper", values={"cmd": {"namespaceRegexp": "^keeper$"}})
    app = App(plain(), "guest", webhooks=[hook("http://flagger-loadtester.keeper/gate/check", "confirm-rollout")]).deploy()
    until(lambda: "cmd.namespaceRegexp" in app.held().get("message", ""))
    assert app.held()["reason"] == "GateDown"


def test_a_denied_event_webhook_is_reported():
    tester = LoadTester(plain(), "listener")
    app = App(plain(), "speaker", webhooks=[hook("http://flagger-loadtester.listener/", "event", TEST)]).deploy()
    app.expect("promoted")
    assert "cmd.namespaceRegexp" in app.events() and tester.runs() == ""


def test_init_chooses_no_load_tester_that_would_deny_the_canary():
    cluster = Cluster()
    tester = LoadTester(cluster, "ci")
    cluster.create("Deployment", "shop", "web", spec={"selector": {"matchLabels": {"app": "web"}}, "template": {
        "metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "app", "image": "app:1", "ports": [{"containerPort": 80}]}]}}})

    def chosen():
        done = cluster.cli("init", "--cluster", "shop/web")
        assert done.returncode == 0, done.stderr
        return re.findall(r"^ +url: (.*)", done.stdout, re.M)

    assert chosen() == []
    tester.upgrade({"cmd": {"namespaceRegexp": "^(ci|shop)$"}})
    assert chosen() == ["http://flagger-loadtester.ci/"]
    LoadTester(cluster, "shop", "tokens", {"env": [{"name": "LOADTESTER_TOKEN", "value": "made-up"}]})
    LoadTester(cluster, "shop", "others", {"cmd": {"namespaceRegexp": "^ci$"}})
    assert chosen() == ["http://flagger-loadtester.ci/"]
    LoadTester(cluster, "shop", "own")
    assert chosen() == ["http://own.shop/"]


def test_the_first_upgrade_from_unsigned_calls_needs_a_choice():
    cluster = plain()

    def upgrade(values):
        return helm("upgrade", "--install", "loadtester", CHARTS + "/loadtester", "-n", "upgraded", "--create-namespace", "--reset-values",
                    "--kubeconfig", cluster.kubeconfig, values=values)

    upgrade({"allowUnsigned": True})
    refused = upgrade({})
    assert refused.returncode != 0 and "allowUnsigned=false" in refused.stderr
    assert upgrade({"allowUnsigned": False}).returncode == upgrade({}).returncode == 0
    assert upgrade({"allowUnsigned": True}).returncode == upgrade({"env": [{"name": "LOADTESTER_TOKEN", "value": "made-up"}]}).returncode == 0


def test_the_webhooks_of_flaggers_tutorials_work():
    tester, url = LoadTester(plain(), "test"), "http://flagger-loadtester.test/"
    kinds = "confirm-rollout", "pre-rollout", "confirm-promotion", "post-rollout", "event"
    hooks = [hook(url, kind, {"type": "bash", "cmd": "bats " + kind}) for kind in kinds]
    App(plain(), "test", webhooks=[*hooks, hook(url, "rollout", LOAD), hook(url + "rollback/check", "rollback")]).deploy().expect("promoted")
    until(lambda: all(h["metadata"]["cmd"] in tester.runs() for h in hooks) and LOAD["cmd"] in tester.runs())


def test_curl_in_the_load_testers_pod_works():
    tester = LoadTester(plain(), "exec")
    hooks = [hook("http://flagger-loadtester.exec/gate/check", "confirm-rollout"), hook("http://flagger-loadtester.exec/rollback/check", "rollback")]
    app = App(plain(), "exec", iterations=99, webhooks=hooks).deploy()
    until(lambda: app.phase() == "Waiting")
    assert tester.post("/gate/open", "127.0.0.1") == 202
    until(lambda: app.phase() == "Progressing")
    assert tester.post("/rollback/open", "127.0.0.1") == 202
    app.expect("rolled back")


def test_the_button_works_for_an_approver_who_may_not_read_the_key():
    cluster = with_login()
    LoadTester(cluster, "button")
    cluster.allow("button", ("User", "ann"), SEE, TURN_GATES)
    cluster.allow("button", ("User", "bob"), SEE)
    app = App(cluster, "button", webhooks=[hook("http://flagger-loadtester.button/gate/check", "confirm-rollout")]).deploy()
    until(lambda: '"phase":"Waiting"' in cluster.dashboard("rollouts/button/web", None, {"X-Forwarded-User": "ann"})[1])
    for user, status in ("bob", 403), ("ann", 202):
        answer = cluster.dashboard("rollouts/button/web/open", {"gate": "confirm-rollout", "once": True}, {"X-Forwarded-User": user})
        assert answer[0] == status, answer
    app.expect("promoted")


def test_the_button_on_a_laptop_names_the_permission_that_it_lacks():
    cluster = plain()
    LoadTester(cluster, "laptop")
    cluster.allow("laptop", ("User", "cem"), SEE, TURN_GATES)
    cluster.allow("laptop", ("User", "dora"), SEE, TURN_GATES, ("", "secrets", "get"))
    app = App(cluster, "laptop", webhooks=[hook("http://flagger-loadtester.laptop/gate/check", "confirm-rollout")]).deploy()
    until(lambda: app.phase() == "Waiting")

    def press(user):
        ui = Process("ui", "--kubeconfig", cluster.kubeconfig_of(user), "-n", "laptop", "--port", "0")
        address, key = ("127.0.0.1", int(ui.says(r":(\d+)/#key="))), {"Coalmine-Key": ui.says(r"#key=(\w+)\s")}
        until(lambda: ask(address, "GET", "/api/v1/rollouts/laptop/web", None, key)[0] == 200)
        return ask(address, "POST", "/api/v1/rollouts/laptop/web/open", {"gate": "confirm-rollout"}, key)

    refusal = press("cem")[1]
    assert "permission to get the Secret laptop/flagger-loadtester-key" in refusal, refusal
    assert press("dora")[0] == 202
    app.expect("promoted")


# ---- credentials, loopback and quotes ----

def test_a_canary_uses_no_secret_of_another_teams_template():
    cluster = plain()
    cluster.create("Secret", "vendor", "s", data={"token": packed("made-up-vendor")})
    app = App(cluster, "borrower").deploy(metrics=[cluster.metric("vendor", "vendor.example", secretRef={"name": "s"})])
    app.expect_hold("add vendor to the chart's value sharedNamespaces")
    assert not was_heard("made-up-vendor")


def test_a_canary_posts_through_no_alert_provider_of_another_team():
    cluster = plain()
    cluster.create("AlertProvider", "chat", "chat", spec={"type": "slack", "channel": "c", "address": "http://chat.example/hook"})
    app = App(cluster, "poster").deploy(alerts=[{"name": "a", "severity": "info", "providerRef": {"name": "chat", "namespace": "chat"}}])
    app.expect_hold("add chat to the chart's value sharedNamespaces")
    assert not was_heard("//chat.example")


def test_the_shared_namespaces_of_flaggers_tutorials_work():
    cluster = plain()
    cluster.create("Secret", "istio-system", "s", data={"token": packed("made-up-istio")})
    cluster.create("AlertProvider", "flagger", "chat", spec={"type": "slack", "channel": "c", "address": "http://on-call.example/hook"})
    App(cluster, "sharer", alerts=[{"name": "a", "severity": "info", "providerRef": {"name": "chat", "namespace": "flagger"}}],
        metrics=[cluster.metric("istio-system", "istio.example", secretRef={"name": "s"})]).deploy().expect("promoted")
    assert was_heard("made-up-istio") and was_heard("//on-call.example")


def test_a_webhook_reaches_no_sidecar_of_the_operator():
    App(plain(), "sidecar", webhooks=[hook(SIDECAR.url + "/sidecar")]).deploy().expect_hold(f"--allow-loopback={SIDECAR.server_port}")
    assert not was_heard("/sidecar ")


def test_no_private_page_is_quoted():
    servers["private.example"] = lambda _: (200, "salary=made-up")
    app = App(plain(), "reader", metrics=[plain().metric("reader", "private.example")])
    until(lambda: "not avai" in app.events())
    assert was_heard("//private.example") and "made-up" not in app.events() + json.dumps(app.status())


# ---- single values of the chart ----

def test_ui_enabled_alone_serves_no_other_pod():
    cluster = with_dashboard()
    assert cluster.dashboard("rollouts")[0] == 200
    with contextlib.closing(socket.socket()) as other_pod:
        assert other_pod.connect_ex((POD_ADDRESS, cluster.ui_port())) != 0


def test_a_login_counts_only_the_listed_groups():
    cluster = with_login()
    App(cluster, "grouped")
    for group in "approvers", "others":
        cluster.allow("grouped", ("Group", group), SEE)

    def status_for(group):
        return cluster.dashboard("rollouts/grouped/web", None, {"X-Forwarded-User": "eve", "X-Forwarded-Groups": group})[0]

    until(lambda: status_for("approvers") == 200)
    assert status_for("others") != 200 and status_for("approvers,others") == 200


def test_a_login_refuses_system_users():
    assert with_login().dashboard("rollouts", None, {"X-Forwarded-User": "system:serviceaccount:coalmine-system:coalmine"})[0] == 403


def render(values):
    return helm("template", "coalmine", CHARTS + "/coalmine", values=values)


def test_a_login_without_groups_is_refused():
    assert "ui.login.groups" in render({"ui": {"enabled": True, "login": LOGIN}}).stderr


def test_the_account_default_is_refused():
    assert "serviceAccount.name" in render({"serviceAccount": {"create": False}}).stderr


def test_grafana_without_a_password_listens_on_loopback():
    """Grafana does not run here; tests/charts/chart_grafana.sh has more about it."""
    assert re.search(r"GF_SERVER_HTTP_ADDR\W+value\W+127\.0\.0\.1", render({"grafana": {"install": True}}).stdout)


run([case for name, case in list(globals().items()) if name.startswith("test_")])
