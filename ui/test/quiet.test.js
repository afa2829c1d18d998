// The last check of a quiet service waits for requests. A real Prometheus scrapes the counters that the operator reads.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, afterEach, before, test as unlimited } from "node:test";
import { barriers, closeTabs, open, picture, tab } from "./browser.js";
import { application } from "./objects.js";
import { start, until } from "./world.js";

const skip = spawnSync("prometheus", ["--version"]).error && "no Prometheus";
const test = (name, body) => unlimited(name, { timeout: 400_000, skip }, body);
const names = ["quiet", "awakened"];
/** The requests that the new versions have answered. Only the test adds to them. */
const requests = { quiet: 0, awakened: 0 };
const path = (name) => `apis/flagger.app/v1beta1/namespaces/prod/canaries/${name}`;
let world, browser, exporter, prometheus;

/** Istio's series of one workload, whose requests all succeed within 100 ms. */
function seriesOf(workload, count) {
  const labels = `reporter="destination",destination_workload_namespace="prod",destination_workload="${workload}"`;
  const buckets = ["100", "+Inf"].map((le) => `istio_request_duration_milliseconds_bucket{${labels},le="${le}"} ${count}\n`);
  return `istio_requests_total{${labels},response_code="200"} ${count}
istio_request_duration_milliseconds_count{${labels}} ${count}\n${buckets.join("")}`;
}

async function listen(server) {
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `127.0.0.1:${server.address().port}`;
}

async function startPrometheus(target) {
  const config = { scrape_configs: [{ job_name: "mesh", scrape_interval: "1s", static_configs: [{ targets: [target] }] }] };
  writeFileSync(join(world.folder, "prometheus.yml"), JSON.stringify(config));
  const probe = createServer();
  const address = await listen(probe);
  await new Promise((resolve) => probe.close(resolve));
  const options = ["--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", `--web.listen-address=${address}`];
  prometheus = spawn("prometheus", options, { cwd: world.folder, stdio: "ignore" });
  process.on("exit", () => prometheus.kill("SIGKILL"));
  const series = async () =>
    (await (await fetch(`http://${address}/api/v1/query?query=istio_requests_total`)).json()).data.result;
  await until("Prometheus has scraped", async () => (await series().catch(() => [])).length > 0);
  world.usePrometheus(`http://${address}`);
}

before(async () => {
  if (skip) return;
  exporter = createServer((_, response) => {
    response.setHeader("Content-Type", "text/plain; version=0.0.4");
    response.end(names.map((name) => seriesOf(name, requests[name]) + seriesOf(`${name}-primary`, requests[name])).join(""));
  });
  world = await start({ objects: names.flatMap((name) => application(name, { stepWeight: 50, maxWeight: 50 })) });
  await startPrometheus(await listen(exporter));
  browser = await open();
  for (const name of names) {
    await reaches(name, "Initialized");
    await world.release(name, "2");
  }
  for (const name of names) await until(`${name} has traffic`, async () => (await world.api(`rollouts/prod/${name}`)).weight > 0);
  // One request every four seconds, but never the hundred that end the wait.
  setInterval(() => names.forEach((name) => requests[name] < 90 && requests[name]++), 4000).unref();
});
afterEach(() => browser && closeTabs(browser));
after(async () => {
  await browser?.close();
  if (prometheus) await new Promise((resolve) => prometheus.on("exit", resolve).kill("SIGKILL"));
  await world?.stop();
  exporter?.close();
});

const reaches = (name, phase) => until(`${name} is ${phase}`, async () => (await world.phase(name)) === phase);
const status = async (...name) => (await world.verb("status", "-n", "prod", ...name)).said.replace(/\s+/g, " ");
async function viewWait(name) {
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/prod/${name}`);
  await page.getByText(/^It waits for more requests before its verdict \(\d+ of 100 requests\)/).waitFor();
  // That sentence comes from the list. The release's details may arrive later.
  await page.getByText(/It ends in .* at the latest/).waitFor();
  return page;
}

/** Move the start of the wait back by its whole length, in both places where the operator stores it. */
async function skipWait(name) {
  const earlier = (object) =>
    JSON.parse(JSON.stringify(object).replace(/(?<=gatherSince\\":)\d+/g, (ms) => String(Number(ms) - 15 * 60_000)));
  const { metadata, status } = earlier(await world.get(path(name)));
  assert.ok((await world.patch(`${path(name)}/status`, { status })).ok);
  assert.ok((await world.patch(path(name), { metadata: { annotations: metadata.annotations } })).ok);
}

test("the wait has one end, which stays, and says what follows it", async () => {
  const page = await viewWait("quiet");
  const then = "nless a check fails, the new version is then promoted on few requests; more traffic shortens the wait";
  assert.match(await page.locator(".why").innerText(), new RegExp(`It ends in 1\\dm\\w* at the latest\\. U${then}\\.$`));
  assert.doesNotMatch(await page.locator("main").innerText(), /Next step|Next check|Earliest promotion|Planned steps/);
  assert.match(await status("quiet"), new RegExp(`at most 1\\dm more\\) Next u${then}`));
  assert.match(await status(), /of 100 requests\), at most 1\dm more; app:1 → app:2/);
  await picture(page, "quiet-wait");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);

  const first = await world.api("rollouts/prod/quiet");
  await page.getByRole("main").getByRole("link", { name: "Releases" }).click();
  const end = page.getByRole("row", { name: /^quiet/ }).locator(".c-promotion");
  const shown = await end.innerText();
  assert.match(shown, /^waits until\s.*\d\d:\d\d/);
  await until("a later check has counted more", async () => (await world.api("rollouts/prod/quiet")).waits !== first.waits);
  assert.equal((await world.api("rollouts/prod/quiet")).waitEndsAt, first.holder.until);
  assert.equal(await end.innerText(), shown);
  await picture(page, "quiet-list");
});

test("more traffic ends the wait, and the release is an ordinary one", async () => {
  const page = await viewWait("awakened");
  requests.awakened += 200;
  await page.getByText("Its last release was promoted.").waitFor();
  assert.doesNotMatch((await page.locator("main").innerText()) + (await status("awakened")), /few requests/);
});

test("at its end the release is promoted, and says that it passed on few requests", async () => {
  const page = await viewWait("quiet");
  await world.withoutOperator(() => skipWait("quiet"));
  await page.getByText("Its last release was promoted on few requests.").waitFor();
  await page.getByText(/^This release passed on few requests, so a mild fault may have gone unnoticed/).waitFor();
  await picture(page, "quiet-promoted");
  assert.match(await status("quiet"), /this release passed on few requests/);
  assert.match(await status(), /app:1 → app:2, passed on few requests/);
  await world.release("quiet", "3");
  await reaches("quiet", "Progressing");
  assert.match(await status("quiet"), /Earlier example\/app:2 promoted on few requests/);
  assert.doesNotMatch(await status("quiet"), /this release passed/);
});
