// What people do with the page, in headless Chromium, on a simulated cluster with a real operator.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, test as unlimited } from "node:test";
import { fileURLToPath } from "node:url";
import { barriers, closeTabs, open, redrawn, tab } from "./browser.js";
import { application, byPods, gate, inPlace } from "./objects.js";
import { eventually, start, until } from "./world.js";

const hostile = '<img src=x onerror="document.title=1">';
// No test races the operator. It waits for a state that stays, or it begins a release that lasts longer than a test may.
const endless = { threshold: 1, stepWeight: 1, maxWeight: 100 };
const applications = {
  cart: { threshold: 1 },
  wishlist: endless,
  shop: endless,
  checkout: { stepWeight: 30, webhooks: [gate("release-gate")] },
};
const test = (name, body) => unlimited(name, { timeout: 300_000 }, body);
let world, browser;

before(async () => {
  const objects = Object.entries(applications).flatMap(([name, analysis]) => application(name, analysis));
  world = await start({ objects: [...objects, ...byPods("search"), ...inPlace("stock")] });
  browser = await open();
  const names = [...Object.keys(applications), "search", "stock"];
  const ready = async () => (await Promise.all(names.map((name) => world.phase(name)))).every((phase) => phase === "Initialized");
  await until("every application is initialized", ready);
  world.values.cart = 96.5;
  for (const name of names.filter((name) => applications[name] !== endless)) await world.release(name, "2");
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  const ends = await world?.stop();
  assert.deepEqual(new Set(ends), new Set([0]), "every program ends in order");
});

const row = (page, name) => page.getByRole("row").filter({ has: page.getByRole("link", { name, exact: true }) });

test("watch a release fail, and read why", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  assert.equal(new URL(page.url()).hash, "#/", "the key has gone from the address");
  await world.release("wishlist", "2");
  await row(page, "wishlist").getByText("Progressing").waitFor();
  const watching = await tab(browser);
  await watching.goto(world.page);
  await watching.getByRole("link", { name: "wishlist", exact: true }).click();
  await watching.getByRole("heading", { name: /wishlist.*Progressing/ }).waitFor();
  world.values.wishlist = 98.5; // close to its bound, so a looser one is named
  await row(page, "wishlist").getByText("Failed").waitFor();
  await watching.getByText("The newest release would have continued with").waitFor();
  await page.getByRole("link", { name: "wishlist", exact: true }).click();
  await page
    .getByText(/rolled back at \d+% of the traffic: request-success-rate was 98\.5%/)
    .first()
    .waitFor();
  await page.locator(".chart text.point.bad").getByText("98.5").waitFor();
  const metric = page.getByRole("row", { name: /^request-success-rate/ });
  await eventually(async () => assert.match(await metric.innerText(), /98\.5%[^]*at least 99%[^]*beyond its bound/));
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("see the true share of a step by pods, and approve it", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "search").getByText(/^9%$/).waitFor(); // one of eleven pods
  await page.getByRole("link", { name: "search", exact: true }).click();
  await page.getByText(/goes on to 27%/).waitFor();
  await page.getByText(/^one of eleven pods \(9%\)$/).waitFor();
  // The pods of the next step are ready, and get no users yet.
  const canary = page.getByRole("row", { name: /^canary search app:2 3 of 3 1 0/ });
  await canary.getByText("names", { exact: true }).click();
  await eventually(async () => {
    assert.equal(await canary.getByText(/, gets traffic/).count(), 1);
    assert.equal(await canary.getByText(/, no traffic/).count(), 2);
  });
  await page.getByText("step 1 of 2").waitFor();
  await page.getByText(/^remaining: 27% \(manual\), the promotion$/).waitFor();
  // Found and measured in one step, because a button may be drawn anew in between.
  const places = () =>
    page.evaluate(() =>
      [...document.querySelectorAll(".act > button")].map((b) => `${b.querySelector("b").textContent} ${b.offsetLeft}`),
    );
  const before = await places();
  await page.getByRole("button", { name: "Approve" }).click();
  await page.getByRole("textbox", { name: /Reason/ }).fill("the dashboards look good");
  await page.getByRole("dialog").getByRole("button", { name: "Approve" }).click();
  await page.getByText("Approve asked for; the operator acts").waitFor();
  assert.deepEqual(await places(), before, "no button takes the place of another");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("tell the versions of a release in place apart", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "stock", exact: true }).click();
  await page.getByText(/^one of ten pods \(10%\)$/).waitFor();
  await page.getByRole("row", { name: /^stable stock-\w+ app:1 9 of 9 9 0/ }).waitFor();
  await page.getByRole("row", { name: /^new stock-\w+ app:2 1 of 1 1 0/ }).waitFor();
  const text = await page.locator("main").innerText();
  assert.match(text, /in-place mode · Deployment stock/);
  assert.doesNotMatch(text, /primary/);
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

/** What stands on the page of one rollout: without the times, which are others each time, and what was before its release. */
async function textOf(page) {
  await page.getByRole("heading", { name: "Release history" }).waitFor();
  const text = (await page.locator("main").innerText()).replaceAll("\u00a0", " ");
  return text
    .replaceAll(world.options, "OPTIONS")
    .replace(/(New revision detected! Scaling up .*)[^]*?(?=\nRelease history)/, "$1")
    .replace(/\d\d? [A-Z][a-z]{2}, \d\d:\d\d/g, "DAY")
    .replace(/\d\d:\d\d:\d\d/g, "TIME")
    .replace(/\b(\d+m(\d+s)?|\d+s)\b/g, "LONG")
    .replace(/\nnow(?=\n)/g, "\nLONG ago")
    .replace(/(\nTIME){2,}\n/g, "\nTIMES\n")
    .replace(/\s*[\t\n]\s*/g, "\n");
}

test("read a failed release word by word", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "cart").getByText("Failed").waitFor();
  await row(page, "cart").getByRole("cell", { name: "1/1", exact: true }).waitFor();
  assert.match((await world.verb("status", "-n", "prod")).said, /prod\/cart +Failed .* 1\/1/);
  await page.getByRole("link", { name: "cart", exact: true }).click();
  await page.getByRole("heading", { name: /cart.*Failed/ }).waitFor();
  const wanted = readFileSync(new URL("failed.txt", import.meta.url), "utf8");
  // The pods go, and the flight record is written, some time after the phase has changed.
  await eventually(async () => assert.equal(`${(await textOf(page)).trim()}\n`, wanted));
});

test("abort another with the keyboard, and a reason that is kept", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await world.release("shop", "2");
  await row(page, "shop").getByText("Progressing").waitFor();
  await page.getByRole("link", { name: "shop", exact: true }).click();
  const abort = page.getByRole("button", { name: /^Abort/ });
  await until("the button says its effect", async () =>
    /traffic back to the old version: \d+% → 0%/.test(await abort.innerText()),
  );
  await abort.press("Enter");
  const dialog = page.getByRole("dialog", { name: "Abort prod/shop" });
  await dialog.waitFor();
  await page.keyboard.press("Enter");
  assert.ok(await dialog.isVisible(), "without a reason nothing happens");
  await page.keyboard.insertText("é".repeat(500));
  await page.keyboard.press("Enter");
  assert.ok(await dialog.isVisible(), "what is too long to be kept is not cut in silence");
  await page.keyboard.press("Control+a");
  await page.keyboard.type(`the basket is empty ${hostile}`);
  const weight = async () => (await world.get("apis/flagger.app/v1beta1/namespaces/prod/canaries/shop")).status.canaryWeight;
  const was = await weight();
  await until("the release goes on while the reason is written", async () => (await weight()) > was);
  await page.keyboard.press("Enter");
  await page.getByText("Abort asked for; the operator acts").waitFor();
  await page.getByRole("heading", { name: /shop.*Failed/ }).waitFor();
  await page.getByText(`a person asked for it`).getByText(`the basket is empty ${hostile}`).first().waitFor();
  assert.match(await page.evaluate(() => document.activeElement.textContent), /^Abort asked for/, "the keyboard has a place");
  assert.equal(await world.phase("shop"), "Failed");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("follow a chat's link to what it asks", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "cart").getByText("Failed").waitFor();
  const link = (await page.getByRole("link", { name: "cart", exact: true }).getAttribute("href")) ?? "";
  await page.evaluate((to) => void (location.hash = to), `${link}?do=retry`);
  const dialog = page.getByRole("dialog", { name: "Retry prod/cart" });
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await page.evaluate((to) => void (location.hash = to), `${link}?do=promote`);
  await page.getByText("Promote now: not possible now").waitFor();
  assert.ok(!(await dialog.isVisible()));
  assert.equal(await world.phase("cart"), "Failed", "a link alone does nothing");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("open the gate that holds a release", async () => {
  const page = await tab(browser, { viewport: { width: 400, height: 850 } });
  await page.goto(world.page);
  await page.getByRole("button", { name: /^Needs action/ }).click();
  await row(page, "checkout")
    .getByText(/gate "release-gate" has not approved/i)
    .waitFor();
  await page.getByRole("link", { name: "checkout", exact: true }).click();
  await page.getByRole("button", { name: /Open gate release-gate/ }).click();
  await page.getByRole("textbox", { name: /Reason/ }).fill("tested by hand");
  await page
    .getByRole("dialog")
    .getByRole("button", { name: /Open gate/ })
    .click();
  await page.getByRole("heading", { name: /checkout.*Succeeded/ }).waitFor();
  await page.locator(".chart rect.promoted:not(.coming)").waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("approve the next step on the command line", async () => {
  const status = async () => (await world.verb("status", "prod/search")).said;
  await until("the button has let it reach three of eleven pods", async () =>
    /, step 2 of \d+, three of eleven pods \(27%\)\n/.test(await status()),
  );
  assert.equal((await world.verb("approve", "prod/cart")).code, 1, "a release that has ended has nothing to approve");
  assert.equal((await world.verb("resume", "prod/search")).code, 1, "resume approves nothing");
  assert.equal(await world.phase("search"), "Progressing");
  const approved = await world.verb("approve", "prod/search", "--wait");
  assert.equal(approved.code, 0, approved.said);
  assert.match(approved.said, /approve was carried out/);
});

test("find a gate that was left open, and close it", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "checkout", exact: true }).click();
  const turn = async (name, choice) => {
    await page.getByRole("button", { name: `${name} release-gate` }).click();
    if (choice) await page.getByRole("radio", { name: choice }).check();
    await page.getByRole("textbox", { name: /Reason/ }).fill("holidays");
    await page.keyboard.press("Enter");
  };
  await turn("Open gate", /From now on/);
  const notice = page.getByText("Gate release-gate is open for every release.");
  await notice.waitFor();
  await page.getByRole("main").getByRole("link", { name: "Releases" }).click();
  await page.getByRole("button", { name: "Gate left open 1" }).click();
  await row(page, "checkout").getByText("Gate left open: release-gate").waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
  await page.getByRole("link", { name: "checkout", exact: true }).click();
  await turn("Close gate");
  await notice.waitFor({ state: "detached" });
});

test("tune a policy, and hand it on in a link", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "cart", exact: true }).click();
  await page.getByRole("link", { name: /What if/ }).click();
  await page.setViewportSize({ width: 1280, height: 500 }); // lower than the text
  await page.getByText(/Rolled back .* after the start;/).waitFor(); // as it was measured
  await page.getByRole("columnheader", { name: "would have been" }).waitFor();
  await page.getByRole("slider", { name: /Error rate/ }).press("Home");
  await page.getByText(/Promoted .* after the start/).waitFor();
  await page.getByRole("slider", { name: /Error rate/ }).press("End");
  await page.getByText(/Rolled back .* after the start;/).waitFor();

  const editor = page.getByRole("textbox", { name: /Canary as YAML/ });
  await editor.press("Control+Home");
  await page.keyboard.type("spoiled: [");
  const errors = page.getByRole("list", { name: "Findings" }).getByText(/Line \d+, error/);
  await errors.first().waitFor();
  await redrawn(page);
  assert.ok(await page.locator(".stale").getByText("Its past releases with this spec").isVisible(), "past releases are dimmed");
  const list = await page.getByRole("list", { name: "Findings" }).boundingBox();
  assert.ok(list.y >= 0 && list.y + list.height <= page.viewportSize().height + 1, "the findings need no scrolling");
  for (const _ of "spoiled: [") await page.keyboard.press("Control+z"); // each key may be a step of its own
  await errors.first().waitFor({ state: "detached" });
  await page.getByText(/Rolled back .* after the start;/).waitFor();

  await until("the address holds the state", () => /[?&]s=/.test(page.url()));
  const other = await tab(browser, { colorScheme: "dark" });
  await other.goto(world.page);
  await other.goto(page.url());
  await other.getByText(/Rolled back .* after the start;/).waitFor();
  assert.match(await other.getByRole("textbox", { name: /Canary as YAML/ }).innerText(), /name: cart/);
  assert.deepEqual([...page.faults, ...(await barriers(page)), ...other.faults, ...(await barriers(other))], []);
});

test("a past release has no known ending if the spec needs more checks", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "cart", exact: true }).click();
  await page.getByRole("link", { name: /What if/ }).click();
  const editor = page.getByRole("textbox", { name: /Canary as YAML/ });
  await editor.getByText("threshold: 1").click();
  await page.keyboard.press("End");
  await page.keyboard.type("0");
  await page.getByText("this spec needs results of metric request-success-rate that were not recorded").waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("a link that is broken is told of", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "cart").waitFor();
  const go = (to) => page.evaluate((to) => void (location.hash = to), to);
  await go("#/play?s=7VM9b9swEP0r");
  await page.getByRole("alert").getByText("The link is cut off or changed").waitFor();
  await go("#/");
  await row(page, "cart").waitFor(); // what is not drawn in between is no change
  await go("#/play?rollout=prod/gone");
  await page.getByRole("alert").getByText("prod/gone cannot be read").waitFor();
});

test("an edit of a scenario says that its data is no longer used", async (t) => {
  const file = fileURLToPath(new URL("../../scenarios/demo/bad.yaml", import.meta.url));
  const own = await start({ objects: application("cart", {}), operate: false, uiOptions: [file] });
  t.after(() => own.stop());
  const page = await tab(browser);
  await page.goto(own.page);
  await page.getByRole("link", { name: "Simulate", exact: true }).click();
  await page.getByText("This is the release in the scenario").waitFor();
  const note = page.getByText(/data is no longer used.*coalmine simulate --set/);
  assert.equal(await note.count(), 0);
  await page.getByRole("textbox").press("Enter");
  await note.waitFor();
});

// Twenty pods of 61s in ten waves: the canary needs two ticks instead of one, and the primary eleven.
test("a release with slow pods has both parts of its duration", async (t) => {
  const [deployment, ...rest] = application("cart", { interval: "1m" });
  Object.assign(deployment.spec, { replicas: 20, strategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } } });
  deployment.spec.template.spec.containers[0].readinessProbe = { tcpSocket: { port: 8080 }, initialDelaySeconds: 60 };
  const folder = mkdtempSync(join(tmpdir(), "coalmine-pods-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "cart.yaml"), [deployment, ...rest].map((object) => JSON.stringify(object)).join("\n---\n"));
  const own = await start({ operate: false, uiOptions: [folder] });
  t.after(() => own.stop());
  const page = await tab(browser);
  await page.goto(own.page);
  await page.getByRole("link", { name: "Simulate", exact: true }).click();
  await page.getByRole("slider", { name: /Error rate/ }).press("Home");
  await page.getByText(/Promoted 17m after the start\s*That is 6m, and about 11m for its 20 pods\./).waitFor();
  await page.getByText("The others are promoted 17m after the start.").waitFor();
  await page.getByText(/The others are rolled back \w+ after the start, plus the wait for their pods\./).waitFor();
  await page.getByText("These times leave out the start of the pods.").waitFor();
});

test("an API server that is away is told of until it is back", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "cart").waitFor();
  const problem = page.getByRole("alert").getByText(/The API server does not answer/);
  world.silence(true);
  await problem.waitFor();
  world.silence(false);
  await problem.waitFor({ state: "detached" });
  assert.deepEqual(page.faults, []);
});

test("the picture of a second release begins with it", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await row(page, "cart").getByText("Failed").waitFor();
  await page.getByRole("link", { name: "cart", exact: true }).click();
  await world.release("cart", "3");
  const begin = await until("both releases are told of in one Event", async () => {
    const { items } = await world.get("api/v1/namespaces/prod/events");
    return items.find(({ message, count }) => /^New revision detected! .* cart\.prod$/.test(message) && count === 2)
      ?.lastTimestamp;
  });
  const seconds = (clock) => clock.split(":").reduce((sum, part) => sum * 60 + +part, 0);
  const began = seconds(new Date(begin).toTimeString().slice(0, 8));
  await until("the first time below the picture is one of this release", async () => {
    const [first] = (await page.locator(".chart text").allTextContents()).filter((text) => /^\d\d:\d\d:\d\d$/.test(text));
    return first && (seconds(first) - began + 86_400) % 86_400 < 43_200; // also around midnight
  });
  const happened = page.locator("section", { has: page.getByRole("heading", { name: "Events" }) });
  const start = happened.locator("> ol > li").last();
  await start.locator(`time[datetime="${begin}"]`).waitFor();
  assert.match(await start.innerText(), /New revision detected! Scaling up cart\.prod\s*$/); // without "2 times"
  assert.match(await happened.locator("> details").textContent(), /^Before this release.*Initialization done/);
  assert.deepEqual(page.faults, []);
});

test("a tab without a key asks for it", async () => {
  const page = await tab(browser);
  await page.goto(`${new URL(world.page).origin}/#/rollout/prod/cart`);
  await page.getByRole("textbox", { name: /key/ }).fill(world.page);
  await page.getByRole("button", { name: "Go on" }).click();
  await page.getByRole("heading", { name: /cart/ }).waitFor();
});
