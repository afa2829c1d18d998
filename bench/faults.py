#!/usr/bin/env python3
"""How many recorded faults does the Canary of `coalmine init` stop, and how many good releases?

    bench/faults.py [--saved] [--shared]

A real Prometheus serves the data on loopback. For each service, `init` writes a Canary, and `audit` counts its false
rollbacks. `audit --incident` then replays each fault, and a good version that is 20% slower.
With --saved, `test` also runs on each Canary, and on each incident that `audit --save` writes.
With --shared, each service gets the one analysis of docs/guides/many-services.md in place of its fitted Canary.

The data is in $FAULTS, or else in ../shared/data/faults; docs/design/detection.md describes it. The binary is in $BUILD.
Exit: 0 the result is as good as published, 1 it is worse or an answer is missing, 77 skipped.
"""
import argparse
import collections
import contextlib
import csv
import json
import math
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request

STOPPED_LEAST = 40  # faults
STOPPED_LEAST_SHARED = 32
LOST_MOST = 0.02  # of the good releases
STOPS = 0.95  # a fault is stopped if so many of its replays are rolled back

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
EDGES = [1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000, 30000]  # of Istio's buckets
LEVELS = dict(min=0, p10=.1, p25=.25, p50=.5, p75=.75, p90=.9, p95=.95, p99=.99, max=1)
NOW = int(time.time()) // 60 * 60
FROM = 62  # minutes ago, when each fault begins


# ---- from rows of percentiles to Istio's series ----

def log_mean(a, b):
    return (b - a) / math.log(b / a)


def knots(row):
    """(share, ms) pairs, with log-linear steps between them. The top one restores a mean that outliers made."""
    k = [(q, max(float(row[name]), .01)) for name, q in LEVELS.items() if row[name]]
    if not row['min']:
        k = [(0, k[0][1] / 2), *k, (.998, k[-1][1] * 1.25), (1, k[-1][1] * 1.5)]
    for i in range(1, len(k)):
        k[i] = k[i][0], max(k[i][1], k[i - 1][1] * 1.001)
    while not row['min'] and mean_of(k) * 1.1 < float(row['mean']) and k[-1][1] < 6e4:
        k[-2:] = [(q, ms * 1.25) for q, ms in k[-2:]]
    return k


def mean_of(k):
    return sum((q1 - q0) * log_mean(a, b) for (q0, a), (q1, b) in zip(k, k[1:]))


def within(k, ms):
    for (q0, a), (q1, b) in zip(k, k[1:]):
        if ms < b:
            return q0 + (q1 - q0) * max(0, math.log(ms / a)) / math.log(b / a)
    return 1


def read(folder):
    """Healthy rows by service, faults by name, and the rows of each fault by its name and the service."""
    def table(name):
        with open(f'{folder}/{name}.csv') as file:
            return list(csv.DictReader(file))

    healthy, rows = collections.defaultdict(list), collections.defaultdict(list)
    for r in table('healthy'):
        healthy[r['service']].append(r)
    for r in table('faulty'):
        rows[r['fault'], r['service']].append(r)
    # The server's own times do not show a delay in the network.
    return healthy, {r['fault']: r for r in table('faults') if r['kind'] != 'network'}, rows


def rate_of(rows):
    return sum(int(r['requests']) for r in rows) / sum(float(r['seconds']) for r in rows)


def binomial(dice, n, p):
    if p > .5:
        return n - binomial(dice, n, 1 - p)
    if n * p > 25:
        return max(0, min(n, round(dice.gauss(n * p, math.sqrt(n * p * (1 - p))))))
    k, term, u = 0, (1 - p) ** n, dice.random()
    while u > term and k < n:
        u -= term
        k += 1
        term *= (n - k + 1) / k * p / (1 - p)
    return k


def write(out, name, rps, periods, ahead=0):
    """periods: (row, minutes, slowdown), the newest last. They end `ahead` minutes from now, so init finds fresh samples."""
    labels = (f'reporter="destination",destination_workload_namespace="shop",namespace="shop",'
              f'destination_workload="{name}",pod="{name}-6d4b9c7f8-bcdfg"')
    timed = 'istio_request_duration_milliseconds'
    series = [f'istio_requests_total{{{labels},response_code="{c}"}}' for c in (200, 500)]
    series += [f'{timed}_bucket{{{labels},le="{e}"}}' for e in EDGES + ['+Inf']]
    series += [f'{timed}_count{{{labels}}}', f'{timed}_sum{{{labels}}}']
    dice, counts = random.Random(name), [0] * len(series)
    at = NOW + 60 * ahead - round(60 * sum(p[1] for p in periods))
    for row, minutes, slowdown in periods:
        k = [(q, ms * slowdown) for q, ms in knots(row)]
        shares, mean = [within(k, e) for e in EDGES], mean_of(k)
        for _ in range(round(2 * minutes)):
            at += 30
            n = binomial(dice, 10 ** 7, 30 * rps / 10 ** 7)
            failed, below, last, new = binomial(dice, n, int(row['errors']) / int(row['requests'])), 0, 0, []
            for share in shares:
                if share > last:
                    below += binomial(dice, n - below, min(1, (share - last) / (1 - last)))
                last = share
                new.append(below)
            counts = [a + b for a, b in zip(counts, [n - failed, failed, *new, n, n, round(n * mean)])]
            out.write(''.join(f'{s} {c} {at}\n' for s, c in zip(series, counts)))


def fill(rows, minutes, slowdown=1, first=0):
    """The rows in turn, five minutes each."""
    return [(rows[(first + i // 5) % len(rows)], min(5, minutes - i), slowdown) for i in range(0, minutes, 5)]


def usual_hour(rows, name):
    """Consecutive healthy rows without an incident of their own."""
    calm = [r for r in rows if int(r['errors']) <= .02 * int(r['requests'])]
    return fill(calm, 65, first=random.Random(name).randrange(len(calm)))


def workloads(healthy, faults, rows):
    """The arguments of write(). Each service, its slower version and each fault is a workload of its own."""
    for service in sorted({f['service'] for f in faults.values()}):
        past, rate = healthy[service], rate_of(healthy[service])
        hour = usual_hour(past, service)
        # A quiet service needs a day for enough releases.
        yield f'w-{service}', rate, fill(past, max(1440 if rate < 2.5 else 130, 5 * len(past))) + hour[:6], 30
        yield f'w-{service}-slower', rate, hour + [(row, m, 1.2) for row, m, _ in hour[:12]] + [(hour[0][0], 2, 1.2)]
    for name, f in faults.items():
        past = healthy[f['service']]
        yield f'w-{name}', rate_of(past), usual_hour(past, name) + fill(rows[name, f['service']], FROM)


@contextlib.contextmanager
def serve(folder, all_workloads):
    """Yields the address of a Prometheus that has their series."""
    with open(f'{folder}/past.txt', 'w') as out:
        for w in all_workloads:
            write(out, *w)
        out.write('# EOF\n')
    subprocess.run(['promtool', 'tsdb', 'create-blocks-from', 'openmetrics', '--max-block-duration=2000h',
                    f'{folder}/past.txt', f'{folder}/tsdb'], check=True, stdout=subprocess.DEVNULL)
    os.remove(f'{folder}/past.txt')
    address = '127.0.0.1:' + subprocess.check_output([f'{ROOT}/tests/cluster/free_port'], text=True).strip()
    server = subprocess.Popen(['prometheus', '--config.file=/dev/null', f'--storage.tsdb.path={folder}/tsdb',
                               f'--web.listen-address={address}'], stderr=subprocess.DEVNULL)
    try:
        for _ in range(600):
            with contextlib.suppress(OSError):
                urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://{address}/-/ready')
                break
            time.sleep(.2)
        yield f'http://{address}'
    finally:
        server.terminate()
        server.wait()


# ---- the commands ----

def deployment(name):
    return f'''apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: shop}}
spec:
  replicas: 4
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}, sidecar.istio.io/inject: "true"}}}}
    spec:
      containers:
      - name: app
        image: app:1
        ports: [{{name: http, containerPort: 8080}}]
        readinessProbe: {{tcpSocket: {{port: 8080}}}}
'''


def shared_canary(name: str) -> str:
    """The guide's Canary, with Istio's routes and series, which `init` chooses for these services too."""
    with open(f'{ROOT}/docs/guides/many-services.md') as page:
        text = page.read().split('## One analysis for all services')[1].split('```yaml\n')[1].split('```')[0]
    text = text.replace('{{ .Release.Name }}', name).replace('provider: kubernetes', 'provider: istio')
    text = re.sub(r'(?m)^ +coalmine.dev/in-place: .*\n', '', text).replace('metadata:\n', 'metadata:\n  namespace: shop\n')
    return re.sub(r'coalmine.dev/series: .*', 'coalmine.dev/series: istio', text)


class Cli:
    """Each workload has a folder with its manifests. An answer that is missing is None."""

    def __init__(self, folder, url):
        self.program = os.path.join(ROOT, os.environ.get('BUILD', 'build'), 'coalmine')
        self.folder, self.url = folder, url

    def run(self, name, *words):
        done = subprocess.run([self.program, *words], text=True, capture_output=True, stdin=subprocess.DEVNULL,
                              cwd=f'{self.folder}/{name}', env={**os.environ, 'KUBECONFIG': os.devnull})
        # The recorded faults have no new pods, so an incident gets exit 3, "No release", beside its replay.
        is_replayed = done.returncode == 3 and '--incident' in words and done.stdout
        if done.returncode not in (0, 1) and not is_replayed:
            print(f'{name}: coalmine {words[0]} exits {done.returncode}: {done.stderr}', file=sys.stderr)
        return done

    def put(self, name, file, text):
        os.makedirs(f'{self.folder}/{name}/deploy', exist_ok=True)
        with open(f'{self.folder}/{name}/deploy/{file}', 'w') as out:
            out.write(text)

    def init(self, name):
        self.put(name, 'app.yaml', deployment(name))
        canary = self.run(name, 'init', 'deploy/app.yaml', '--prometheus', self.url).stdout
        self.put(name, 'canary.yaml', canary)
        return canary

    def share(self, name: str) -> str:
        self.put(name, 'app.yaml', deployment(name))
        self.put(name, 'canary.yaml', shared_canary(name))
        return shared_canary(name)

    def chance(self, name, key, *words):
        done = self.run(name, 'audit', 'deploy/canary.yaml', '--prometheus', self.url, '-o', 'json', '--threads', '1',
                        *words)
        return ((json.loads(done.stdout or '{}').get('canaries') or [{}])[0].get(key) or {}).get('p')

    def replay(self, name, canary, *words):
        """The chance that this Canary rolls back the version that workload `name` has recorded."""
        start = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(NOW - 60 * FROM))
        self.put(name, 'canary.yaml', canary)
        return self.chance(name, 'rollback', '--incident', f'{start}..60m', '--runs', '300', *words)

    def passes(self, name, path):
        exists = os.path.exists(f'{self.folder}/{name}/{path}')
        return {0: True, 1: False}.get(self.run(name, 'test', path).returncode) if exists else None


def measure(cli, faults, saves, write_canary):
    """The chances of a rollback: by fault; and by service for the same version and for one that is 20% slower."""
    # `init` reads the present, so it runs before the data grows old.
    canaries = {service: write_canary(f'w-{service}') for service in sorted({f['service'] for f in faults.values()})}
    same = {s: cli.chance(f'w-{s}', 'falseRollbacks', '--runs', '500') for s in canaries}
    slower = {s: cli.replay(f'w-{s}-slower', text.replace(f'w-{s}', f'w-{s}-slower')) for s, text in canaries.items()}
    bad = {name: cli.replay(f'w-{name}', canaries[f['service']].replace(f"w-{f['service']}", f'w-{name}'),
                            *(['--save', 'tests/incident.yaml'] if saves else []))
           for name, f in faults.items()}
    return bad, same, slower


# ---- the result ----

def report(faults, bad, same, slower, least):
    """Returns whether the result is as good as published."""
    missing = [f'{name} ({what})' for what, chances in (('fault', bad), ('same version', same), ('slower', slower))
               for name, p in chances.items() if p is None]
    stopped = sum((p or 0) >= STOPS for p in bad.values())
    is_good = not missing and stopped >= least
    for name, p in bad.items():
        if p is not None and p < STOPS:
            print(f"{name} ({faults[name]['kind']} in {faults[name]['service']}): rolled back with chance {p:.2f}")
    print(f'the least chance of a fault that is stopped: {min([p for p in bad.values() if (p or 0) >= STOPS] or [0]):.2f}')
    if missing:
        print('no answer for', ', '.join(missing))
    for what, chances in ('the same version', same), ('a version that is 20% slower', slower):
        known = [p for p in chances.values() if p is not None] or [1]
        lost = sum(known) / len(known)
        is_good = is_good and lost < LOST_MOST
        print(f'{what}: {lost:.1%} rolled back on average (wanted: under {LOST_MOST:.0%}), '
              f'and {max(known):.1%} in the worst of {len(chances)} services')
    print(f'{stopped} of {len(bad)} faults are stopped (wanted: at least {least})')
    return is_good


def report_tests(cli, services, bad):
    """Returns whether each test has an answer."""
    canaries = {s: cli.passes(f'w-{s}', 'deploy') for s in services}
    incidents = {name: cli.passes(f'w-{name}', 'tests/incident.yaml') for name in bad}
    controls = {name: cli.passes(f'w-{name}', 'tests/incident-healthy.yaml') for name in bad}
    for what, results in ('Canaries', canaries), ('saved incidents', incidents), ('healthy controls', controls):
        counts = collections.Counter(results.values())
        print(f'test of {len(results)} {what}: {counts[True]} pass, {counts[False]} fail, {counts[None]} are missing')
    for name, passes in incidents.items():
        if passes is not None and passes != ((bad[name] or 0) >= STOPS):
            print(f"{name}: the saved test {'passes' if passes else 'fails'}, unlike the replay")
    return None not in canaries.values() and None not in incidents.values()


def main():
    options = argparse.ArgumentParser(usage=__doc__)
    options.add_argument('--saved', action='store_true')
    options.add_argument('--shared', action='store_true')
    saves, shares = options.parse_args().saved, options.parse_args().shared
    data = os.environ.get('FAULTS', f'{ROOT}/../shared/data/faults')
    if not os.path.exists(f'{data}/faults.csv'):
        print(f'skipped: no faults in {data}')
        return 77
    if not (shutil.which('prometheus') and shutil.which('promtool')):
        print('skipped: no prometheus or promtool')
        return 77
    healthy, faults, rows = read(data)
    with tempfile.TemporaryDirectory() as folder, serve(folder, workloads(healthy, faults, rows)) as url:
        cli = Cli(folder, url)
        bad, same, slower = measure(cli, faults, saves, cli.share if shares else cli.init)
        has_answers = not saves or report_tests(cli, same, bad)
        least = STOPPED_LEAST_SHARED if shares else STOPPED_LEAST
        return 0 if report(faults, bad, same, slower, least) and has_answers else 1


if __name__ == '__main__':
    sys.exit(main())
