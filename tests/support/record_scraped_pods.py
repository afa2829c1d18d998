#!/usr/bin/env python3
"""Usage: record_scraped_pods.py FOLDER PORT

Records tests/sources/scraped_pods.txt.gz, which takes 36 minutes. A real Prometheus on
127.0.0.1:PORT discovers and scrapes the pods of shop/web through 34 rolling updates and a revert.
Its data stays in FOLDER, and the samples go to stdout in the OpenMetrics format.
"""
import http.server
import json
import os
import random
import subprocess
import sys
import threading
import time
import urllib.request

USUAL, BAD = 0.001, 0.1
# The version, its errors and its seconds. Version 1 is fixed by the next, and 34 is reverted.
DEPLOYS = [(0, USUAL, 690), (1, BAD, 240), *((n, USUAL, 25) for n in range(2, 33)),
           (33, USUAL, 60), (34, BAD, 180), (33, USUAL, 200)]


def name_part(number: int, length: int) -> str:
    return f'{number:0{length}}'.translate(str.maketrans('0123456789', '456789bcdf'))


class Metrics(http.server.BaseHTTPRequestHandler):
    server: 'Pod'

    def do_GET(self) -> None:
        counts = list(self.server.counts.items())
        body = ''.join(f'http_requests_total{{status="{s}"}} {n}\n' for s, n in counts).encode()
        self.send_response(200)
        self.send_header('Content-Type', 'text/plain; version=0.0.4')
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


class Pod(http.server.HTTPServer):
    """As with a client library, a series begins with its first request."""

    def __init__(self, name: str, errors: float) -> None:
        super().__init__(('127.0.0.1', 0), Metrics)
        self.name, self.errors = name, errors
        self.counts: dict[int, int] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def take_request(self) -> None:
        status = 500 if random.random() < self.errors else 200
        self.counts[status] = self.counts.get(status, 0) + 1


def announce(folder: str, pods: list[Pod]) -> None:
    with open(f'{folder}/new', 'w') as out:
        json.dump([{'targets': [f'127.0.0.1:{pod.server_port}'],
                    'labels': {'namespace': 'shop', 'pod': pod.name}} for pod in pods], out)
    os.replace(f'{folder}/new', f'{folder}/pods.json')


def serve(pods: list[Pod], seconds: int) -> None:
    for _ in range(seconds):
        for _ in range(random.randint(30, 50)):
            random.choice(pods).take_request()
        time.sleep(1)


def deploy_all(folder: str) -> None:
    pods: list[Pod] = []
    for i, (version, errors, seconds) in enumerate(DEPLOYS):
        for k in range(2):
            pods.append(Pod(f'web-7d9f8{name_part(version, 4)}-x{name_part(2 * i + k, 4)}', errors))
            announce(folder, pods)
            serve(pods, 5)
            if len(pods) > 2:
                old = pods.pop(0)
                old.shutdown()
                old.server_close()
                announce(folder, pods)
        serve(pods, seconds - 10)


def print_samples(port: str) -> None:
    for metric in 'http_requests_total', 'up':
        url = f'http://127.0.0.1:{port}/api/v1/query?query={metric}%5B2h%5D'
        for series in json.load(urllib.request.urlopen(url))['data']['result']:
            labels = ','.join(f'{k}="{v}"' for k, v in series['metric'].items() if k != '__name__')
            for at, value in series['values']:
                print(f'{metric}{{{labels}}} {value} {at}')
    print('# EOF')


def main(folder: str, port: str) -> None:
    with open(f'{folder}/prometheus.yaml', 'w') as out:
        json.dump({'scrape_configs': [{'job_name': 'pods', 'scrape_interval': '5s',
                                       'file_sd_configs': [{'files': ['pods.json']}]}]}, out)
    server = subprocess.Popen(['prometheus', '--config.file=prometheus.yaml', '--storage.tsdb.path=data',
                               f'--web.listen-address=127.0.0.1:{port}'], cwd=folder)
    try:
        deploy_all(folder)
        print_samples(port)
    finally:
        server.terminate()
        server.wait()


if __name__ == '__main__':
    main(*sys.argv[1:])
