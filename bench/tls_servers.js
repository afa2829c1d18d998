// The TLS servers of bench/memory, on 127.0.0.1: HTTP/2 in front of the simulated API, and a closed gate.
//   node tls_servers.js FOLDER API_URL [DELAY_MS]      FOLDER has key and cert; prints both ports. Each response of the API is delayed.
// The gate's /counts answers with the most API connections that were open at once, and how many Canaries have asked it.
const fs = require('fs'), http = require('http'), http2 = require('http2'), https = require('https');
const { once } = require('events');
const { buffer } = require('stream/consumers'), { setTimeout: sleep } = require('timers/promises');
const [folder, api, delay = 0] = process.argv.slice(2);
const identity = { key: fs.readFileSync(`${folder}/key`), cert: fs.readFileSync(`${folder}/cert`) };
const agent = new http.Agent({ keepAlive: true });
const callers = new Set();
let open = 0, most = 0;

// Send the length, and end the stream with the last bytes, as the API server does for small responses.
// Otherwise libcurl 7.88 resets each finished stream, and Node closes the connection after 1,000 resets.
async function sendWhole(answer, stream) {
    const [body] = await Promise.all([buffer(answer), sleep(Number(delay))]);
    if (stream.destroyed) return;
    stream.respond({ ':status': answer.statusCode, 'content-type': 'application/json', 'content-length': body.length });
    stream.end(body);
}

function forward(request, response) {
    const headers = {};
    for (const name of ['accept', 'content-type']) if (request.headers[name]) headers[name] = request.headers[name];
    const upstream = http.request(api + request.url, { method: request.method, headers, agent }, answer => {
        if (Number(answer.headers['content-length']) <= 4096) return sendWhole(answer, response.stream).catch(() => response.destroy());
        response.writeHead(answer.statusCode, { 'content-type': 'application/json' });
        response.on('close', () => answer.complete || answer.destroy());
        setTimeout(() => answer.pipe(response), Number(delay));
    });
    upstream.on('error', () => response.destroy());
    request.pipe(upstream);
}

function refuse(request, response) {
    if (request.url === '/counts') return response.end(`${most} ${callers.size}\n`);
    callers.add(request.url);
    setTimeout(() => response.writeHead(403).end(), 1000); // slow enough for all calls to overlap
}

const front = http2.createSecureServer({ ...identity, maxSessionMemory: 1000 }, forward);
front.on('session', session => {
    most = Math.max(most, ++open);
    session.on('close', () => open--);
});
const gate = https.createServer({ ...identity, keepAliveTimeout: 75000 }, refuse);
Promise.all([front, gate].map(server => once(server.listen(0, '127.0.0.1'), 'listening')))
    .then(() => console.log(`${front.address().port} ${gate.address().port}`));
