"""Small servers on the real libraries: servers.py NAME PORT.

Each answers /healthz and /items/N, and throws an exception for item 0. gRPC exports its series on PORT + 1.
"""
import os
import sys
import time

name, port = sys.argv[1], int(sys.argv[2])


def work(item):
    time.sleep(0.02)
    if int(item) == 0:
        raise RuntimeError("no such item")
    return "item"


def flask_app():
    import flask

    app = flask.Flask("shop")
    app.add_url_rule("/healthz", "healthz", lambda: "ok")
    app.add_url_rule("/items/<item>", "item", work)
    return app


def run_flask():
    from prometheus_flask_exporter import PrometheusMetrics

    app = flask_app()
    PrometheusMetrics(app)
    app.run(port=port)


def serve_with_workers(exporter):
    from gunicorn.app.base import BaseApplication

    class Server(BaseApplication):
        def load_config(self):
            self.cfg.set("bind", "127.0.0.1:%d" % port)
            self.cfg.set("workers", 4)

        def load(self):
            app = flask_app()
            exporter(app)
            return app

    Server().run()


def run_gunicorn():
    from prometheus_flask_exporter import PrometheusMetrics

    serve_with_workers(PrometheusMetrics)


def run_multiprocess():
    from prometheus_flask_exporter.multiprocess import GunicornInternalPrometheusMetrics

    serve_with_workers(GunicornInternalPrometheusMetrics)


def meter_provider():
    os.environ["OTEL_SEMCONV_STABILITY_OPT_IN"] = "http"
    from opentelemetry.exporter.prometheus import PrometheusMetricReader
    from opentelemetry.sdk.metrics import MeterProvider

    return MeterProvider([PrometheusMetricReader()])


def run_aiohttp():
    from opentelemetry import metrics

    metrics.set_meter_provider(meter_provider())
    import prometheus_client
    from aiohttp import web
    from opentelemetry.instrumentation.aiohttp_server import AioHttpServerInstrumentor

    async def healthz(_):
        return web.Response(text="ok")

    async def item(request):
        return web.Response(text=work(request.match_info["item"]))

    async def scrape(_):
        return web.Response(body=prometheus_client.generate_latest())

    AioHttpServerInstrumentor().instrument()
    app = web.Application()
    app.add_routes([web.get("/healthz", healthz), web.get("/items/{item}", item), web.get("/metrics", scrape)])
    web.run_app(app, host="127.0.0.1", port=port)


def run_starlette():
    provider = meter_provider()
    import prometheus_client
    import uvicorn
    from opentelemetry.instrumentation.starlette import StarletteInstrumentor
    from starlette.applications import Starlette
    from starlette.responses import Response
    from starlette.routing import Route

    app = Starlette(routes=[
        Route("/healthz", lambda _: Response("ok")),
        Route("/items/{item}", lambda request: Response(work(request.path_params["item"]))),
        Route("/metrics", lambda _: Response(prometheus_client.generate_latest())),
    ])
    StarletteInstrumentor.instrument_app(app, meter_provider=provider)
    uvicorn.run(app, port=port)


def run_opentelemetry():
    provider = meter_provider()
    import prometheus_client
    from opentelemetry.instrumentation.flask import FlaskInstrumentor

    app = flask_app()
    app.add_url_rule("/metrics", "metrics", lambda: (prometheus_client.generate_latest(), {"Content-Type": "text/plain"}))
    FlaskInstrumentor().instrument_app(app, meter_provider=provider)
    app.run(port=port)


def run_fastapi():
    import fastapi
    import uvicorn
    from prometheus_fastapi_instrumentator import Instrumentator

    app = fastapi.FastAPI()
    app.get("/healthz")(lambda: "ok")
    app.get("/items/{item}")(work)
    Instrumentator().instrument(app).expose(app)
    uvicorn.run(app, port=port)


def run_django():
    from wsgiref.simple_server import make_server

    from django.conf import settings
    from django.core.wsgi import get_wsgi_application
    from django.http import HttpResponse
    from django.urls import include, path

    def healthz(_):
        return HttpResponse("ok")

    def item(_, number):
        return HttpResponse(work(number))

    middleware = ["django_prometheus.middleware.Prometheus%sMiddleware" % when for when in ("Before", "After")]
    settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="test", MIDDLEWARE=middleware)
    app = get_wsgi_application()
    globals()["urlpatterns"] = [path("healthz", healthz), path("items/<number>", item), path("", include("django_prometheus.urls"))]
    make_server("127.0.0.1", port, app).serve_forever()


def run_grpc():
    from concurrent.futures import ThreadPoolExecutor

    import grpc
    import prometheus_client
    from grpc_health.v1 import health, health_pb2_grpc
    from py_grpc_prometheus.prometheus_server_interceptor import PromServerInterceptor

    def get(item, _):
        return work(item).encode()

    server = grpc.server(ThreadPoolExecutor(), interceptors=[PromServerInterceptor(enable_handling_time_histogram=True)])
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("shop.Items", {"Get": grpc.unary_unary_rpc_method_handler(get)})])
    health_pb2_grpc.add_HealthServicer_to_server(health.HealthServicer(), server)
    server.add_insecure_port("127.0.0.1:%d" % port)
    prometheus_client.start_http_server(port + 1, "127.0.0.1")
    server.start()
    server.wait_for_termination()


globals()["run_" + name]()
