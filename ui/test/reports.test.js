// The HTML reports say what the terminal says.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, afterEach, before, test as unlimited } from "node:test";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import { closeTabs, open, tab } from "./browser.js";
import { application, byPods } from "./objects.js";
import { folderOf } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 300_000 }, body);
let browser;

before(async () => (browser = await open()));
afterEach(() => closeTabs(browser));
after(() => browser?.close());

async function succeeds(folder, command) {
  const { code, said } = await folder.verb(...command.split(" "));
  assert.equal(code, 0, said);
  return said;
}
async function report(folder, database) {
  await succeeds(folder, `report ${database} -o report.html`);
  const page = await tab(browser);
  await page.goto(pathToFileURL(folder.path("report.html")).href);
  return page;
}
const tableAfter = (page, heading) => page.locator(`h2:text("${heading}") ~ table`).first();

test("a sweep's report has the time of the pods, and names its own database", async (t) => {
  const objects = application("cart", { interval: "1m" });
  objects[0].spec.replicas = 4;
  objects[0].spec.template.spec.containers[0].readinessProbe = { tcpSocket: { port: 8080 }, initialDelaySeconds: 150 };
  const folder = folderOf(t, { "cart.yaml": objects });
  const said = await succeeds(folder, "sweep cart.yaml --rps 100 --runs 50 --db slow.db");
  const [sentence] = /Times leave out .*? a release takes \w+/.exec(said.replaceAll("\n", " "));
  const page = await report(folder, "slow.db");
  assert.ok((await page.locator("header").innerText()).includes(sentence));
  assert.match(await page.locator("footer").innerText(), /sqlite3 -box slow\.db /);
});

test("a sweep's tables show the rate at which each setting does worst", async (t) => {
  const folder = folderOf(t, { "cart.yaml": application("cart", { interval: "1m", stepWeight: 10, maxWeight: 50 }) });
  const grid = "--set analysis.threshold=1,2,3,5,8 --rps 1,5,20,100 --errors 0.5%,5% --runs 400 --comply counted-requests";
  const { cells } = JSON.parse(await succeeds(folder, `sweep cart.yaml ${grid} -o json --db grid.db`));
  const worst = (threshold, release, ending) => {
    const rows = cells.filter((cell) => cell.set["analysis.threshold"] === threshold && cell.release === release);
    const most = Math.max(...rows.map((row) => row[ending].count));
    const rates = rows.filter((row) => row[ending].count === most).map(({ rps }) => rps);
    return new RegExp(`^${((100 * most) / 400).toFixed(2)}% \\[.*\\]${most > 0 ? ` at (${rates.join("|")}) req/s` : ""}$`);
  };
  const page = await report(folder, "grid.db");
  const cellsOf = (heading, threshold) =>
    tableAfter(page, heading)
      .getByRole("row", { name: `threshold ${threshold} ` })
      .getByRole("cell")
      .allInnerTexts();
  for (const threshold of [1, 2, 3, 5, 8]) {
    const [, , falseRollbacks, misses] = await cellsOf("Settings, ranked", threshold);
    assert.match(falseRollbacks, worst(threshold, "healthy", "rollback"));
    assert.match(misses, worst(threshold, "bad", "promote"));
  }
  assert.match((await cellsOf("Trade-offs", 8)).at(-1), worst(8, "bad", "promote"));
  assert.match((await cellsOf("Trade-offs", 8)).at(-1), / at 1 req\/s$/);
  assert.ok(await page.getByText("These figures are those at 5 req/s.").isVisible());
});

test("the traffic of a sweep with replica-based steps is the share of the pods", async (t) => {
  const [deployment, canary] = byPods("cart");
  deployment.spec.replicas = 4;
  delete canary.metadata.annotations["coalmine.dev/step-lengths"];
  Object.assign(canary.spec.analysis, { interval: "1m", stepWeights: [10, 50] });
  const folder = folderOf(t, { "cart.yaml": [deployment, canary] });
  assert.match(await succeeds(folder, "simulate cart.yaml"), /one of five pods \(20%\)/);
  const { cells } = JSON.parse(await succeeds(folder, "sweep cart.yaml --rps 100 --errors 0 --runs 20 --fan -o json"));
  const shares = cells[0].fan.ticks.flat().map(([share]) => share);
  assert.equal(Math.min(...shares.filter(Boolean)), 20);
});

test("the report of an export has the time of day, and the rule of the bake time", async (t) => {
  const [, canary] = application("cart", { interval: "1m", stepWeight: 50, maxWeight: 50 });
  canary.metadata.annotations = { "coalmine.dev/watch": "10m" };
  const rows = Array.from({ length: 20 }, (_, minute) => `2026-03-03 14:${30 + minute}:00,${minute < 7 ? 100 : 90}\n`);
  const folder = folderOf(t, {
    "cart.yaml": [canary],
    "rate.csv": `Time,cart\n${rows.join("")}`,
    "replay.yaml": "clock: 2026-03-03 14:30:00\ncanary: cart.yaml\nmetrics:\n  request-success-rate: {csv: rate.csv}\n",
  });
  await succeeds(folder, "simulate replay.yaml --db march.db");
  const page = await report(folder, "march.db");
  assert.deepEqual(await tableAfter(page, "Failed checks").locator("td:first-child").allInnerTexts(), ["7m (14:37:00)"]);
  assert.match(await page.locator("h1").innerText(), /rolled back after 7m, .* \(14:37:00\)$/);
  assert.ok(await page.getByText("2026-03-03 14:30:00", { exact: true }).isVisible());
  assert.ok(await page.getByText("In the bake time, one failed check rolls the release back.").isVisible());
  assert.match(await page.locator("footer").innerText(), /sqlite3 -box march\.db /);
});

/** The text of the wide picture whose description begins with `alt`. */
async function picture(page, alt) {
  const address = await page.locator(`img[alt^="${alt}"]`).getAttribute("src");
  return Buffer.from(address.split(",")[1], "base64").toString();
}

test("a sweep's heat map has the figures of its ranking, and names their rates", async (t) => {
  const folder = folderOf(t, {
    "cart.yaml": application("cart", { interval: "1m", threshold: 2, stepWeight: 10, maxWeight: 50 }),
  });
  const settings = "--set analysis.threshold=1,2,8 --set analysis.interval=30s,1m";
  const sweep = `sweep cart.yaml ${settings} --errors 0.5%,5% --runs 400 --comply counted-requests`;
  const said = await succeeds(folder, `${sweep} --rps 1,20,100 --db grid.db`);
  const ranksOf = (text) =>
    [...text.matchAll(/^\d+\. analysis.threshold=(\d+) analysis.interval=(\w+)( \(current\))?$/gm)].map(
      ([, threshold, interval, current = ""]) => `threshold ${threshold}, interval ${interval}${current}`,
    );
  const column = (page, n) => tableAfter(page, "Settings, ranked").locator(`td:nth-child(${n})`).allInnerTexts();
  const agrees = async (page, terminal, rates) => {
    assert.deepEqual(await column(page, 2), ranksOf(terminal));
    assert.ok(await page.getByText(`Each cell is one combination; ${rates} req/s.`).isVisible());
    const cells = [...(await picture(page, "Heat maps")).matchAll(/>([\d.]+)%</g)].map(([, percent]) => Number(percent));
    const ranked = [...(await column(page, 3)), ...(await column(page, 4))].map(parseFloat);
    assert.equal(cells.length, 12);
    for (const list of [cells, ranked]) list.sort((a, b) => a - b);
    cells.forEach((cell, i) => assert.ok(Math.abs(cell - ranked[i]) < 0.051, `${cells} and ${ranked}`));
  };

  const page = await report(folder, "grid.db");
  await agrees(page, said, "the worst of 1, 20 and 100");
  assert.ok(ranksOf(said).includes("threshold 2, interval 1m (current)"));
  assert.ok((await page.locator(".kicker").textContent()).includes(/^\S+\/cart/m.exec(said)[0]));
  assert.ok(await page.getByText(/^- (healthy service: .*)/m.exec(said)[1]).isVisible());

  const busy = await succeeds(folder, `${sweep} --rps 100`);
  assert.notDeepEqual(ranksOf(busy), ranksOf(said));
  const only = await report(folder, "grid.db --only rps=100");
  await agrees(only, busy, "100");
  assert.ok((await only.locator("h1").innerText()).endsWith(ranksOf(busy)[0].replace(" (current)", "")));
});

test("an audit's timeline has a mark of its own for every deploy, and no false rollback on a bad one", async (t) => {
  const stored = (name) => readFileSync(new URL(`../../tests/golden/stored/month-0.20.0.${name}`, import.meta.url));
  const folder = folderOf(t, { "canary.yaml": stored("yaml").toString() });
  writeFileSync(folder.path("history.db"), gunzipSync(stored("db.gz")));
  await succeeds(folder, "audit canary.yaml --history history.db --runs 2000 --db audit.db");
  const page = await report(folder, "audit.db");
  // A deploy every two hours for 30 days; 0.20.0 fetched the newest 30, and so only two of the four bad ones.
  assert.equal(await page.getByRole("table", { name: "Deploys" }).locator("tbody tr").count(), 32);
  assert.ok(await page.getByText("are not replayed: 327.").isVisible());

  await page.setContent(await picture(page, "Traffic, errors"));
  const lanes = {
    "you reverted it: 2": "rgb(31, 35, 40)",
    "rolled back: 2": "rgb(130, 80, 223)",
    "cannot tell: 2": "rgb(154, 103, 0)",
    "promoted: 28": "rgb(26, 127, 55)",
    "older and uneventful, not replayed: 327": "rgb(87, 96, 106)",
  };
  const strokes = await page.locator("path").evaluateAll((paths) =>
    paths.map((path) => {
      const { stroke, strokeWidth } = globalThis.getComputedStyle(path);
      return { stroke, width: parseFloat(strokeWidth), d: path.getAttribute("d") };
    }),
  );
  for (const [name, color] of Object.entries(lanes)) {
    const lines = strokes.filter(({ stroke }) => stroke === color);
    const marks = lines.flatMap(({ d }) => [...d.matchAll(/M([\d.]+),/g)].map(([, x]) => Number(x)));
    assert.ok(await page.getByText(name, { exact: true }).isVisible(), name);
    assert.equal(marks.length, Number(name.split(": ")[1]), name);
    assert.ok(
      marks.every((x, i) => i === 0 || x - marks[i - 1] > lines[0].width),
      `${name}: marks overlap`,
    );
  }

  const hasRedDots = (svg) =>
    svg.locator("use").evaluateAll((all) => all.some((dot) => globalThis.getComputedStyle(dot).color === "rgb(207, 34, 46)"));
  assert.equal(await hasRedDots(page), false);
  await page.setContent(await picture(await report(folder, "history.db"), "Traffic, errors"));
  assert.equal(await hasRedDots(page), true, "the stored audit of 0.20.0 has them");
});

test("a promotion without data is not known, and its checks have no values", async (t) => {
  const queue = { name: "queue", query: "sum(mail_queue_length)", thresholdRange: { max: 100 }, interval: "1m" };
  const folder = folderOf(t, {
    "mailer.yaml": application("mailer", { interval: "1m", metrics: [queue] }),
    "cart.yaml": application("cart", { interval: "1m" }),
    "short.csv": "time,value\n0,100\n60,100\n120,100\n",
    "short.yaml": "canary: cart.yaml\nmetrics: {request-success-rate: {csv: short.csv}}\n",
  });
  for (const file of ["short.yaml", "mailer.yaml"]) {
    const [, reason] = /not known: (.*)/.exec(await succeeds(folder, `simulate ${file} --db run.db`));
    const page = await report(folder, "run.db");
    const header = await page.locator("header").innerText();
    assert.match(await page.locator("h1.doubtful").innerText(), /^Not known\. In this simulation, v2 was promoted after \d+m$/);
    assert.ok(header.includes(reason), header);
    assert.doesNotMatch(header, /checks .* passed/);
  }
  const cells = await tableAfter(await report(folder, "run.db"), "Metrics and their bounds")
    .getByRole("cell")
    .allInnerTexts();
  assert.deepEqual(cells.slice(-2), ["–", "–"]);
});
