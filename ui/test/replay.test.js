// The editor replays a flight record that an operator wrote on a real control plane (tests/cluster/record-flight.sh).
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { barriers, open, redrawn, tab } from "./browser.js";
import { application } from "./objects.js";
import { folderOf, start } from "./world.js";

const NAMESPACE = "record-flight";
let browser;

before(async () => (browser = await open()));
after(() => browser?.close());

test("a replay with another threshold has the terminal's new time", { timeout: 300_000 }, async (t) => {
  const folder = folderOf(t);
  const record = folder.path("flight.db");
  writeFileSync(record, gunzipSync(readFileSync(new URL("cluster-flight.db.gz", import.meta.url))));
  const { said } = await folder.verb("replay", record, "--set", "analysis.threshold=1");
  const [, was, would] = /rolled back at (\S+) → rolled back at (\S+)/.exec(said) ?? assert.fail(said);

  const metrics = [{ name: "request-success-rate", thresholdRange: { min: 99 }, interval: "10s" }];
  const objects = application("shop", { threshold: 1, stepWeight: 25, maxWeight: 50, metrics }, NAMESPACE);
  const world = await start({ objects, operate: false, uiOptions: ["--record", record] });
  t.after(() => world.stop());
  const page = await tab(browser, { timezoneId: "UTC" });
  await page.goto(world.page);
  await page.getByRole("link", { name: "shop", exact: true }).click();
  await page.getByRole("link", { name: /What if/ }).click();
  const rows = page.locator(".outcome tbody tr");
  await rows.first().waitFor();
  const cellsOf = async (ending) =>
    (await rows.filter({ hasText: ending }).locator("td").allInnerTexts()).map((text) => text.replace(/\s+/g, " ").trim());

  // Two failed checks fewer, at an interval of ten seconds.
  assert.deepEqual(await cellsOf("rolled back"), [`rolled back at ${was}`, `rolled back at ${would}, 20s earlier`]);
  const [recorded, changed] = await cellsOf("promoted");
  assert.equal(changed, recorded);

  await page.locator(".verdict").waitFor();
  await redrawn(page);
  const parts = await page.locator(".outcome").locator("h2, table, .release, .verdict").allInnerTexts();
  assert.equal(parts[2], "A simulated release with this spec", "the sliders and their verdict have their own heading");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});
