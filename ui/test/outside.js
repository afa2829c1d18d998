// What a rollout meets outside of the programs under test: a Prometheus whose values the test sets, the cluster's way
// to services, and the API server's proxy for them, which the simulated one does not have.
import { createServer, request as ask } from "node:http";

const listen = (server) =>
  new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(`http://127.0.0.1:${server.address().port}`)));
const read = async (stream) => Buffer.concat(await stream.toArray()).toString();

function forward(request, response, to) {
  const onward = ask(to, { method: request.method, headers: request.headers }, (answer) => {
    response.writeHead(answer.statusCode, answer.headers);
    answer.pipe(response);
    // a watch says nothing for long: its headers must go out all the same
    response.flushHeaders();
  });
  onward.on("error", () => response.destroy());
  response.on("close", () => onward.destroy());
  request.pipe(onward);
}

/** The number that a query gets from a busy service with this success rate. */
function answerTo(query, rate) {
  if (query === "vector(1)") return 1;
  if (query === "vector(time())") return Date.now() / 1000;
  if (query.includes("histogram_quantile")) return 230;
  if (query.includes(" / ")) return rate;
  return /response_code=~?"0"/.test(query) ? 0 : 10_000; // each request is answered, and no single one decides
}

/**
 * `values` are the success rates that queries naming an application get; "none": there are none, "error": no answer.
 * `loadtester` and a real `prometheus` are known later than the address that the programs are given.
 * http://down.NAMESPACE/ answers 503 with the text `values.down`.
 */
export async function outside(values) {
  const place = { loadtester: "", prometheus: "", api: "", watches: new Set(), silent: false };

  // Prometheus, and with HTTP_PROXY the way to http://loadtester.NAMESPACE/
  const world = createServer(async (request, response) => {
    const url = new URL(request.url, "http://here");
    if (url.hostname.startsWith("loadtester.")) {
      forward(request, response, place.loadtester + url.pathname);
      return;
    }
    if (url.hostname.startsWith("down.")) {
      response.writeHead(503).end(values.down);
      return;
    }
    if (place.prometheus) {
      forward(request, response, place.prometheus + url.pathname + url.search);
      return;
    }
    const query = url.searchParams.get("query") ?? new URLSearchParams(await read(request)).get("query") ?? "";
    const name = Object.keys(values).find((name) => query.includes(name));
    const rate = query.includes("-primary") ? 99.9 : (values[name] ?? 99.9); // only the new version is bad
    const value = answerTo(query, rate);
    const result = values[name] === "none" ? [] : [{ metric: {}, value: [Date.now() / 1000, String(value)] }];
    response.statusCode = values[name] === "error" ? 503 : 200;
    response.setHeader("Content-Type", "application/json");
    response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result } }));
  });

  const api = createServer((request, response) => {
    if (place.silent) {
      request.destroy();
      return;
    }
    if (request.url.includes("watch=")) {
      place.watches.add(request);
      response.on("close", () => place.watches.delete(request));
    }
    const gate = /^\/api\/v1\/namespaces\/[^/]+\/services\/http:loadtester:80\/proxy(\/gate\/.*)/.exec(request.url);
    forward(request, response, gate ? place.loadtester + gate[1] : place.api + request.url);
  });

  return Object.assign(place, {
    world: await listen(world),
    front: await listen(api),
    /** The API server is away, or back. */
    silence(silent) {
      place.silent = silent;
      if (silent) api.closeAllConnections();
    },
    close() {
      for (const server of [world, api]) {
        server.closeAllConnections();
        server.close();
      }
    },
  });
}
