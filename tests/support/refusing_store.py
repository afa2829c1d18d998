#!/usr/bin/env python3
"""usage: refusing_store.py PORT UPSTREAM STATUS TEXT

Pass queries on to the Prometheus at UPSTREAM, but answer STATUS to those that contain TEXT.
"""
import http.client
import http.server
import sys
import urllib.parse

port, upstream, status, text = sys.argv[1:]


class Store(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        form = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if text in urllib.parse.unquote_plus(self.path + form.decode()):
            code, body = int(status), b'{"status":"error","error":"too many samples"}'
        else:
            server = http.client.HTTPConnection(upstream)
            server.request(self.command, self.path, form, {"Content-Type": "application/x-www-form-urlencoded"})
            answer = server.getresponse()
            code, body = answer.status, answer.read()
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_):
        pass


http.server.HTTPServer(("127.0.0.1", int(port)), Store).serve_forever()
