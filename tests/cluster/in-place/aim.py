#!/usr/bin/env python3
"""aim.py PROXY NAMESPACE NAME...: abort releases just as their first step stops its last old pod.

PROXY is the address of `kubectl proxy`. Each NAME is a Deployment with an in-place Canary, and all
are released side by side. Prints one line for each abort: the name and the fewest ready pods.
"""
import json
import sys
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

REPLICAS, OLD_PODS_AT_STEP, ROUNDS, PATIENCE_S = 12, 9, 3, 300
proxy, namespace, names = sys.argv[1], sys.argv[2], sys.argv[3:]
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
changed = threading.Condition()
pods = {name: {} for name in names}  # by uid: (is of the old version, is ready)
fewest = {}


def request(group, path, patch=None):
    return opener.open(urllib.request.Request(
        f"{proxy}/{group}/namespaces/{namespace}/{path}", method="PATCH" if patch else "GET",
        data=json.dumps(patch).encode() if patch else None,
        headers={"Content-Type": "application/json-patch+json" if isinstance(patch, list)
                 else "application/merge-patch+json"}))


def canary(name, patch=None):
    with request("apis/flagger.app/v1beta1", f"canaries/{name}", patch) as answer:
        return json.load(answer)


def watch_pods():
    for line in request("api/v1", "pods?watch=true&labelSelector=app"):
        event = json.loads(line)
        pod, metadata = event["object"], event["object"]["metadata"]
        name = metadata["labels"]["app"]
        with changed:
            pods[name].pop(metadata["uid"], None)
            if event["type"] != "DELETED" and "deletionTimestamp" not in metadata:
                pods[name][metadata["uid"]] = (
                    pod["spec"]["containers"][0]["image"].endswith(":v1"),
                    any(c["type"] == "Ready" and c["status"] == "True" for c in pod["status"].get("conditions", [])))
            fewest[name] = min(fewest.get(name, 0), sum(is_ready for _, is_ready in pods[name].values()))
            changed.notify_all()


def await_pods(name, what, is_reached):
    with changed:
        if not changed.wait_for(lambda: is_reached(list(pods[name].values())), PATIENCE_S):
            raise TimeoutError(f"{name}: {what}")


def await_old_pods(name):
    await_pods(name, "all old pods, and no others", lambda now: now == [(True, True)] * REPLICAS)


def await_rollback(name):
    await_old_pods(name)
    for _ in range(PATIENCE_S):
        now = canary(name)
        if now["status"]["phase"] == "Failed" and "coalmine.dev/command" not in now["metadata"]["annotations"]:
            return
        time.sleep(1)
    raise TimeoutError(f"{name}: the end of the rollback")


def abort_releases(name):
    await_old_pods(name)
    for version in range(2, 2 + ROUNDS):
        with changed:
            fewest[name] = REPLICAS
        image = {"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": f"web:v{version}"}
        request("apis/apps/v1", f"deployments/{name}", [image]).close()
        await_pods(name, "the first step", lambda now: sum(is_old for is_old, _ in now) <= OLD_PODS_AT_STEP)
        canary(name, {"metadata": {"annotations": {"coalmine.dev/command": '{"command":"abort"}'}}})
        await_rollback(name)
        with changed:
            print(name, fewest[name], flush=True)


threading.Thread(target=watch_pods, daemon=True).start()
with ThreadPoolExecutor(len(names)) as pool:
    list(pool.map(abort_releases, names))
