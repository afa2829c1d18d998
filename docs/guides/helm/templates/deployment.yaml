apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  {{- if not (or .Values.autoscaling.enabled .Values.canary.handedOver) }}
  replicas: {{ .Values.replicaCount }}
  {{- end }}
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}, app.kubernetes.io/part-of: {{ .Release.Name }}}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9898"}
    spec:
      containers:
        - name: web
          image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
          envFrom: [{configMapRef: {name: {{ .Release.Name }}}}]
          ports: [{name: http, containerPort: 9898}]
          resources: {requests: {cpu: 100m}}
          readinessProbe: {httpGet: {path: /readyz, port: http}}
          lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
          command: # a web server that counts its requests for Prometheus, and fails ERRORS percent of them
            - python3
            - -c
            - |
              import collections, contextlib, http.server, itertools, os, signal, threading, time, urllib.request
              errors, serial, counts = int(os.environ["ERRORS"]), itertools.count(), collections.Counter()

              class Shop(http.server.BaseHTTPRequestHandler):
                  def do_GET(self):
                      path, body = self.path if self.path in ("/metrics", "/readyz") else "/", "welcome\n"
                      status = 500 if path == "/" and next(serial) * errors % 100 < errors else 200
                      counts['http_requests_total{path="%s",status="%d"}' % (path, status)] += 1
                      if path == "/metrics":
                          body = "".join("%s %d\n" % row for row in counts.copy().items())
                      self.send_response(status)
                      self.send_header("Content-Type", "text/plain")
                      self.end_headers()
                      self.wfile.write(body.encode())

              signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
              threading.Thread(target=http.server.ThreadingHTTPServer(("0.0.0.0", 9898), Shop).serve_forever).start()
              while True:  # The example has no users, so each pod calls itself.
                  time.sleep(0.1)
                  with contextlib.suppress(OSError):
                      urllib.request.urlopen("http://127.0.0.1:9898/").read()
