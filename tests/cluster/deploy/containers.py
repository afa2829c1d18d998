#!/usr/bin/env python3
"""containers.py NAMESPACE TARGETS HOLD: run the command of each simulated pod as a local process.

The process listens on the pod's address, which tests/cluster/netns makes local, and has the variables of the pod's ConfigMaps.
The file TARGETS lists the pods for Prometheus. While the file HOLD exists, the pods send hardly any requests.
"""
import json
import os
import re
import signal
import subprocess
import sys

namespace, targets_file, hold_file = sys.argv[1:]
api = f'/api/v1/namespaces/{namespace}'
processes: dict[str, subprocess.Popen] = {}
targets: dict[str, dict] = {}


def variables(container: dict) -> dict[str, str]:
    found = {}
    for source in container['envFrom']:
        path = f'{api}/configmaps/{source["configMapRef"]["name"]}'
        found.update(json.loads(subprocess.check_output(['kubectl', 'get', '--raw', path]))['data'])
    if container['image'].endswith(':bad'):  # the tests' own broken image
        found['ERRORS'] = '100'
    return found


def start(pod: dict) -> subprocess.Popen:
    """Only the addresses and the pause between two requests differ from the manifest."""
    container = pod['spec']['containers'][0]
    _python, option, script = container['command']
    script = re.sub(r'0\.0\.0\.0|127\.0\.0\.1', pod['status']['podIP'], script)
    # To save CPU, the pods of a ReplicaSet share twenty requests a second. No check waits for the primary's requests.
    prefix = pod['metadata']['generateName']
    pause = 2 if '-primary-' in prefix else f'0.05 * open({targets_file!r}).read().count({prefix!r})'
    script = script.replace('sleep(0.1)', f'sleep(8 if os.path.exists({hold_file!r}) else {pause})')
    return subprocess.Popen([sys.executable, option, script], env=variables(container), stderr=subprocess.DEVNULL)


def target(pod: dict) -> dict:
    """What Prometheus's own discovery would say of the pod."""
    labels = {'__meta_kubernetes_namespace': namespace, '__meta_kubernetes_pod_name': pod['metadata']['name']}
    for kind in 'label', 'annotation':
        for key, value in pod['metadata'][kind + 's'].items():
            labels[f'__meta_kubernetes_pod_{kind}_' + re.sub(r'\W', '_', key)] = value
    return {'targets': [pod['status']['podIP']], 'labels': labels}


def stop(process: subprocess.Popen) -> None:
    process.terminate()
    process.wait()


def handle(event: dict) -> None:
    pod = event['object']
    name = pod['metadata']['name']
    if event['type'] == 'DELETED' or 'deletionTimestamp' in pod['metadata']:
        if targets.pop(name, None):
            stop(processes.pop(name))
    elif 'podIP' in pod['status']:
        if name not in processes:
            try:
                processes[name] = start(pod)
            except subprocess.CalledProcessError:
                return  # An uninstall has deleted the ConfigMap before the pod.
        targets[name] = target(pod)
    with open(targets_file + '.new', 'w') as file:
        json.dump(list(targets.values()), file)
    os.replace(targets_file + '.new', targets_file)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
watch = subprocess.Popen(['kubectl', 'get', '--raw', f'{api}/pods?watch=1&timeoutSeconds=3000'], stdout=subprocess.PIPE)
try:
    for line in watch.stdout:
        handle(json.loads(line))
finally:
    for running in watch, *processes.values():
        stop(running)
