"""The policies and services that the calibration releases, and their manifests."""
from dataclasses import dataclass
from typing import Any

Object = dict[str, Any]

STEPS = 5
LAST_WAIT_S = 900  # how long the last check of a built-in metric may wait for requests
OLD_ERRORS = 0.001  # the share of requests that a primary fails


@dataclass(frozen=True)
class Setup:
    """One policy and one new version. All services of a setup are equal, and share a namespace."""
    name: str
    what: str
    pods: int
    rps: float
    errors: float  # the share of requests that the new version fails
    has_template: bool = False  # a rate() of the application's counter, instead of Istio's built-in metric
    routes: int = 1
    threshold: int = 3
    begins_at_zero: bool = False  # a pod creates all its series when it starts
    interval_s: int = 30
    scrape_s: int = 15
    has_latency: bool = False  # also request-duration, with a window of 30s
    times: int = 1  # it has so many times the services of other setups

    def longest_s(self) -> int:
        """Return the time that a round is expected to need at most."""
        return self.interval_s * (STEPS + self.threshold + 6) + (0 if self.has_template else LAST_WAIT_S)


def tutorial(name: str, rps: float, errors: float, scrape_s: int = 15, times: int = 1) -> Setup:
    """Return the policy of Flagger's tutorial for Istio, without its load test."""
    what = "Istio's tutorial" + ("" if scrape_s == 15 else f", a scrape every {scrape_s}s")
    return Setup(name, what, pods=2, rps=rps, errors=errors, threshold=5, interval_s=60, scrape_s=scrape_s, has_latency=True, times=times)


SETUPS = [
    tutorial("half-bad", 0.5, 0.05),
    tutorial("half-healthy", 0.5, OLD_ERRORS),
    tutorial("one-bad", 1, 0.05, times=3),
    tutorial("one-healthy", 1, OLD_ERRORS, times=3),
    tutorial("five-bad", 5, 0.05),
    tutorial("five-healthy", 5, OLD_ERRORS),
    tutorial("scrapes-bad", 1, 0.05, scrape_s=30),
    tutorial("scrapes-healthy", 1, OLD_ERRORS, scrape_s=30),
    Setup("six-pods", "Istio, 6 pods", pods=6, rps=10, errors=0.02, threshold=5),
    Setup("ten-pods", "Istio, 10 pods", pods=10, rps=8, errors=0.03),
    Setup("template", "template, 4 pods", pods=4, rps=2, errors=0.03, has_template=True),
    Setup("routes", "template, 3 pods, 3 routes", pods=3, rps=6, errors=0.02, has_template=True, routes=3),
    Setup("zeros", "template, 4 pods, series begin at 0 (`--scrape-interval 0`)", pods=4, rps=4, errors=0.012,
          has_template=True, begins_at_zero=True),
]

NEW_PODS = 'namespace="{{ namespace }}",pod=~"{{ target }}-[0-9a-zA-Z]+(-[0-9a-zA-Z]+)"'
ERROR_PERCENT = ('100 - sum(rate(http_requests_total{%s,status!~"5.."}[{{ interval }}]))'
                 ' / sum(rate(http_requests_total{%s}[{{ interval }}])) * 100' % (NEW_PODS, NEW_PODS))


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
    template = {"apiVersion": "flagger.app/v1beta1", "kind": "MetricTemplate",
                "metadata": {"name": "errors", "namespace": setup.name},
                "spec": {"provider": {"type": "prometheus", "address": prometheus}, "query": ERROR_PERCENT}}
    return [namespace, template] if setup.has_template else [namespace]


def service_objects(setup: Setup, name: str) -> list[Object]:
    """Return the Deployment and the Canary of one service."""
    metadata = {"name": name, "namespace": setup.name}
    container = {"name": "app", "image": image(0), "ports": [{"name": "http", "containerPort": 8080}],
                 "readinessProbe": {"httpGet": {"path": "/readyz", "port": "http"}}}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
                  "spec": {"replicas": setup.pods, "selector": {"matchLabels": {"app": name}},
                           "template": {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}}}}
    metric = ({"name": "errors", "templateRef": {"name": "errors"}, "thresholdRange": {"max": 1}} if setup.has_template
              else {"name": "request-success-rate", "thresholdRange": {"min": 99}})
    latency = [{"name": "request-duration", "thresholdRange": {"max": 500}, "interval": "30s"}] if setup.has_latency else []
    canary = {"apiVersion": "flagger.app/v1beta1", "kind": "Canary", "metadata": metadata,
              "spec": {"provider": "istio", "targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                       "service": {"port": 80, "targetPort": "http"},
                       "analysis": {"interval": f"{setup.interval_s}s", "threshold": setup.threshold, "stepWeight": 10,
                                    "maxWeight": 10 * STEPS, "metrics": [metric | {"interval": "1m"}, *latency]}}}
    return [deployment, canary]
