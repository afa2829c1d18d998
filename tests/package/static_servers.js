// For static.sh: a Prometheus behind TLS, and a name server that knows only it. Both listen on loopback.
//   node static_servers.js KEY CERTIFICATE
const { readFileSync } = require("node:fs");
const [key, cert] = process.argv.slice(2).map((file) => readFileSync(file));

const prometheus = require("node:http2").createSecureServer({ allowHTTP1: true, key, cert }, (request, response) => {
  const result = [{ metric: {}, value: [1, "99.5"] }];
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result } }));
});

const names = require("node:dgram").createSocket("udp4");
names.on("message", (query, from) => {
  const end = query.indexOf(0, 12) + 5;
  const known = query.includes("\x07metrics\x04test\0");
  const found = known && query[end - 3] === 1; // a question for an IPv4 address
  const header = [query[0], query[1], 0x85, known ? 0x80 : 0x83, 0, 1, 0, +found, 0, 0, 0, 0];
  const record = found ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 127, 0, 0, 1] : [];
  names.send(Buffer.from([...header, ...query.subarray(12, end), ...record]), from.port, from.address);
});

names.bind(53, "127.0.0.1", () => prometheus.listen(443, "127.0.0.1", () => console.log("ready")));
