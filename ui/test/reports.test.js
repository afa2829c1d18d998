// The HTML reports say what the terminal says.
import assert from "node:assert/strict";
import { after, afterEach, before, test as unlimited } from "node:test";
import { pathToFileURL } from "node:url";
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
  assert.ok(await page.getByText("2026-03-03 14:30:00", { exact: true }).isVisible());
  assert.ok(await page.getByText("In the bake time, one failed check rolls the release back.").isVisible());
  assert.match(await page.locator("footer").innerText(), /sqlite3 -box march\.db /);
});
