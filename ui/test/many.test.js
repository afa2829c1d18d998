// Two thousand Canaries: a page draws those that are on the screen, and the API server does not notice who looks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { barriers, open, tab } from "./browser.js";
import { application } from "./objects.js";
import { start, until } from "./world.js";

const COUNT = 2000;

test("two thousand rollouts scroll as a dozen do", { timeout: 300_000 }, async () => {
  const objects = Array.from({ length: COUNT }, (_, i) => application(`app-${i}`, {}, `team-${i % 20}`)[1]);
  const world = await start({ objects, operate: false });
  const browser = await open();
  try {
    const pages = await Promise.all([1, 2, 3].map(() => tab(browser)));
    for (const page of pages) {
      await page.goto(world.page);
      await page.getByRole("button", { name: "All 2,000" }).waitFor();
    }
    const one = ["/api/v1/events", "/apis/flagger.app/v1beta1/canaries"];
    await until("one watch of each kind, whoever looks", () => isDeepStrictEqual(world.watches(), one));

    const [page] = pages;
    const drawn = () => page.locator("tr.row").count();
    assert.ok((await drawn()) < 100);
    // by name: the last one is at the end
    await page.getByRole("button", { name: "Release", exact: true }).click();
    await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
    await page.getByRole("link", { name: "app-1999", exact: true }).waitFor();
    assert.ok((await drawn()) < 100);

    for (const width of [1600, 1401, 1400, 1201, 1200, 1021, 1020, 861, 860, 400]) {
      await page.setViewportSize({ width, height: 900 });
      const { width: room } = await page.locator("tr.row th").first().boundingBox();
      assert.ok(room > 160, `a name has ${room} px on a screen of ${width} px`);
    }

    await page.getByRole("searchbox").fill("team-7 app-1987");
    await until("one row is left", async () => (await drawn()) === 1);
    assert.match(page.url(), /q=team-7\+app-1987/);
    assert.deepEqual([...page.faults, ...(await barriers(page))], []);
  } finally {
    await browser.close();
    await world.stop();
  }
});
