"""The policies and services that the calibration releases, and their manifests."""
from dataclasses import dataclass
from enum import Enum
from typing import Any

Object = dict[str, Any]

STEPS = 5
LAST_WAIT_S = 900  # how long the last check waits for requests, unless errors have failed a check
QUIET_ROUND_S = 2400  # the slowest of fifty quiet releases, with a wait after each failed check
OLD_ERRORS = 0.001  # the share of requests that a primary fails
PROBE_S = 5  # a readiness and a liveness probe, each with the default period


class Spelling(Enum):
    """How a Canary asks for at most 1% errors. The value names it in the table."""
    BUILT_IN = ""
    ISTIO_TEMPLATE = "as a template"
    MIN_SAMPLES = "`min-samples=5` on the latency"
    GATHER = "`gather=100`"
    SERIES = "`coalmine.dev/series` with probes"
    OWN_TEMPLATE = "a template on the application's counter"


@dataclass(frozen=True)
class Setup:
    """One policy and one new version. All services of a setup are equal, and share a namespace."""
    name: str
    what: str
    pods: int
    rps: float
    errors: float  # the share of requests that the new version fails
    spelling: Spelling = Spelling.BUILT_IN
    routes: int = 1
    threshold: int = 3
    begins_at_zero: bool = False  # a pod creates all its series when it starts
    interval_s: int = 30
    scrape_s: int = 15
    has_latency: bool = False  # also request-duration, with a window of 30s
    times: int = 1  # it has so many times the services of other setups

    def longest_s(self) -> int:
        """Return the time that a round is expected to need at most."""
        return QUIET_ROUND_S if self.rps <= 1 else self.interval_s * (STEPS + self.threshold + 6) + LAST_WAIT_S


def tutorial(name: str, rps: float, errors: float, spelling: Spelling = Spelling.BUILT_IN, scrape_s: int = 15, times: int = 1) -> Setup:
    """Return the policy of Flagger's tutorial for Istio, without its load test."""
    what = ["Istio's tutorial", spelling.value, "" if scrape_s == 15 else f"a scrape every {scrape_s}s"]
    return Setup(name, ", ".join(filter(None, what)), pods=2, rps=rps, errors=errors, spelling=spelling, threshold=5,
                 interval_s=60, scrape_s=scrape_s, has_latency=True, times=times)


def bad_and_healthy(name: str, rps: float, spelling: Spelling = Spelling.BUILT_IN, scrape_s: int = 15, times: int = 1) -> list[Setup]:
    """Return the tutorial with a version that fails 5% of its requests, and with one that is as good as the primary."""
    return [tutorial(f"{name}-{version}", rps, errors, spelling, scrape_s, times)
            for version, errors in (("bad", 0.05), ("healthy", OLD_ERRORS))]


SETUPS = [
    *bad_and_healthy("half", 0.5, times=2),
    *bad_and_healthy("half-template", 0.5, Spelling.ISTIO_TEMPLATE, times=2),
    *bad_and_healthy("half-samples", 0.5, Spelling.MIN_SAMPLES, times=2),
    *bad_and_healthy("half-gather", 0.5, Spelling.GATHER, times=2),
    *bad_and_healthy("half-series", 0.5, Spelling.SERIES, times=2),
    *bad_and_healthy("five", 5),
    *bad_and_healthy("five-template", 5, Spelling.ISTIO_TEMPLATE),
    *bad_and_healthy("five-samples", 5, Spelling.MIN_SAMPLES),
    *bad_and_healthy("five-gather", 5, Spelling.GATHER),
    *bad_and_healthy("scrapes", 1, scrape_s=30),
    Setup("six-pods", "Istio, 6 pods", pods=6, rps=10, errors=0.02, threshold=5),
    Setup("ten-pods", "Istio, 10 pods", pods=10, rps=8, errors=0.03),
    Setup("template", "template, 4 pods", pods=4, rps=2, errors=0.03, spelling=Spelling.OWN_TEMPLATE),
    Setup("routes", "template, 3 pods, 3 routes", pods=3, rps=6, errors=0.02, spelling=Spelling.OWN_TEMPLATE, routes=3),
    Setup("zeros", "template, 4 pods, series begin at 0 (`--scrape-interval 0`)", pods=4, rps=4, errors=0.012,
          spelling=Spelling.OWN_TEMPLATE, begins_at_zero=True),
]

NEW_PODS = 'namespace="{{ namespace }}",pod=~"{{ target }}-[0-9a-zA-Z]+(-[0-9a-zA-Z]+)"'
ERROR_PERCENT = ('100 - sum(rate(http_requests_total{%s,status!~"5.."}[{{ interval }}]))'
                 ' / sum(rate(http_requests_total{%s}[{{ interval }}])) * 100' % (NEW_PODS, NEW_PODS))
NEW_WORKLOAD = 'reporter="destination",destination_workload_namespace="{{ namespace }}",destination_workload=~"{{ target }}"'
ISTIO_SUCCESS_PERCENT = ('sum(rate(istio_requests_total{%s,response_code!~"5.*"}[{{ interval }}]))'
                         ' / sum(rate(istio_requests_total{%s}[{{ interval }}])) * 100' % (NEW_WORKLOAD, NEW_WORKLOAD))

# The query of the MetricTemplate, and the bound of its value.
TEMPLATES = {Spelling.OWN_TEMPLATE: (ERROR_PERCENT, {"max": 1}), Spelling.ISTIO_TEMPLATE: (ISTIO_SUCCESS_PERCENT, {"min": 99})}
ANNOTATIONS = {
    Spelling.MIN_SAMPLES: {"coalmine.dev/judge.request-duration": "threshold min-samples=5"},
    Spelling.GATHER: {f"coalmine.dev/judge.{metric}": "threshold gather=100" for metric in ("request-success-rate", "request-duration")},
    Spelling.SERIES: {"coalmine.dev/series": "http_request_duration_seconds_count"},
}


def image(version: int) -> str:
    return f"example.com/app:{version}"


def istio_crd(kind: str) -> Object:
    """Return a CRD of Istio that accepts any content."""
    plural = kind.lower() + "s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": name, "served": True, "storage": name == "v1beta1", "schema": schema} for name in ("v1beta1", "v1")]
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": plural + ".networking.istio.io"},
            "spec": {"group": "networking.istio.io", "scope": "Namespaced", "versions": versions,
                     "names": {"kind": kind, "plural": plural, "singular": kind.lower()}}}


def shared_objects(setup: Setup, prometheus: str) -> list[Object]:
    """Return the namespace of a setup, and its MetricTemplate if it has one."""
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": setup.name}}
    if setup.spelling not in TEMPLATES:
        return [namespace]
    query, _ = TEMPLATES[setup.spelling]
    template = {"apiVersion": "flagger.app/v1beta1", "kind": "MetricTemplate",
                "metadata": {"name": "errors", "namespace": setup.name},
                "spec": {"provider": {"type": "prometheus", "address": prometheus}, "query": query}}
    return [namespace, template]


def service_objects(setup: Setup, name: str) -> list[Object]:
    """Return the Deployment and the Canary of one service."""
    metadata = {"name": name, "namespace": setup.name}
    container = {"name": "app", "image": image(0), "ports": [{"name": "http", "containerPort": 8080}],
                 "readinessProbe": {"httpGet": {"path": "/readyz", "port": "http"}}}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
                  "spec": {"replicas": setup.pods, "selector": {"matchLabels": {"app": name}},
                           "template": {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}}}}
    metric = ({"name": "errors", "templateRef": {"name": "errors"}, "thresholdRange": TEMPLATES[setup.spelling][1]} if setup.spelling in TEMPLATES
              else {"name": "request-success-rate", "thresholdRange": {"min": 99}})
    latency = [{"name": "request-duration", "thresholdRange": {"max": 500}, "interval": "30s"}] if setup.has_latency else []
    canary = {"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": metadata | {"annotations": ANNOTATIONS.get(setup.spelling, {})},
              "spec": {"provider": "istio", "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                       "service": {"port": 80, "targetPort": "http"},
                       "analysis": {"interval": f"{setup.interval_s}s", "threshold": setup.threshold, "stepWeight": 10,
                                    "maxWeight": 10 * STEPS, "metrics": [metric | {"interval": "1m"}, *latency]}}}
    return [deployment, canary]
