# The application of the guides: a web server that counts its requests for Prometheus, and fails ERRORS percent of them.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  replicas: 4
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9898"}
    spec:
      containers:
        - name: web
          image: docker.io/library/python:3.11-slim
          ports: [{name: http, containerPort: 9898}]
          readinessProbe: {httpGet: {path: /readyz, port: http}, timeoutSeconds: 5}
          lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
          command:
            - python3
            - -c
            - |
              import collections, http.server, itertools, os, signal, time
              errors, serial, series = int(os.getenv("ERRORS", 0)), itertools.count(), collections.Counter()

              class Shop(http.server.BaseHTTPRequestHandler):
                  def do_GET(self):
                      began, body = time.monotonic(), os.getenv("MESSAGE", "first") + "\n"
                      path = self.path if self.path in ("/metrics", "/readyz") else "/"
                      status = 500 if path == "/" and next(serial) * errors % 100 < errors else 200
                      if path == "/metrics":
                          body = "".join("http_request_duration_seconds_%s %s\n" % s for s in series.copy().items())
                      took, labels = time.monotonic() - began, 'path="%s",status="%d"' % (path, status)
                      for le in "0.005", "0.025", "0.1", "0.5", "+Inf":
                          series['bucket{%s,le="%s"}' % (labels, le)] += took <= float(le)
                      series.update({"sum{%s}" % labels: took, "count{%s}" % labels: 1})
                      self.send_response(status)
                      self.send_header("Content-Type", "text/plain")
                      self.end_headers()
                      self.wfile.write(body.encode())

              signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
              http.server.ThreadingHTTPServer(("", 9898), Shop).serve_forever()
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: shop
spec:
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: http}]
