// The dashboard does what was chosen, also after it has redrawn itself. A real operator and load tester run.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, afterEach, before, test as unlimited } from "node:test";
import { barriers, closeTabs, open, redrawn, tab } from "./browser.js";
import { application, gate } from "./objects.js";
import { start, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 400_000 }, body);
const short = { stepWeight: 50, maxWeight: 50 };
const applications = {
  always: { ...short, webhooks: [gate("start", "confirm-rollout")] },
  both: { ...short, webhooks: [gate("start", "confirm-rollout"), gate("finish")] },
  idle: { ...short, webhooks: [gate("start", "confirm-rollout")] },
  pause: {},
  gone: {},
};
const path = (name) => `apis/flagger.app/v1beta1/namespaces/prod/canaries/${name}`;
const rbac = "apis/rbac.authorization.k8s.io/v1";
let world, browser;

before(async () => {
  const objects = Object.entries(applications).flatMap(([name, analysis]) => application(name, analysis));
  world = await start({
    objects: [...objects, ...application("cart", {}, "staging")],
    operatorOptions: ["--ui-address=127.0.0.1:0", "--ui-user-header=X-User"],
  });
  browser = await open();
  for (const name of Object.keys(applications)) await reaches(name, "Initialized");
  for (const name of ["always", "both"]) await world.release(name, "2");
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  await world?.stop();
});

const reaches = (name, phase) => until(`${name} is ${phase}`, async () => (await world.phase(name)) === phase);
async function view(name) {
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/prod/${name}`);
  return page;
}
async function approve(page, name, choice) {
  await page.getByRole("button", { name: `Open gate ${name}` }).click();
  await page.getByRole("radio", { name: choice }).check();
  await page.getByLabel("Reason").fill("tested");
  await redrawn(page);
  assert.ok(await page.getByRole("radio", { name: choice }).isChecked(), "the choice stays");
  await page.keyboard.press("Enter");
}
async function openGate(page, name, choice) {
  await approve(page, name, choice);
  await page.getByRole("button", { name: `Close gate ${name}` }).waitFor();
}

test("a gate that is opened for every release lets the next one start too", async () => {
  const page = await view("always");
  const why = page.locator(".why", { hasText: "Its answer" });
  assert.match(await why.innerText(), /Forbidden\. For \d/);
  await openGate(page, "start", /From now on/);
  await page.getByText("Gate start is open for every release.").waitFor();
  await reaches("always", "Progressing");
  await world.release("always", "3");
  await page.getByText("example/app:1 → example/app:3").waitFor();
  await reaches("always", "Succeeded");
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("the approvals of a promotion and of the next start both hold", async () => {
  const page = await view("both");
  await reaches("both", "Waiting");
  // The release may use this approval up before the dashboard shows the open gate.
  await approve(page, "start", /For this release/);
  await reaches("both", "Progressing");
  // The pause keeps the release in its analysis until both gates are open.
  assert.equal((await world.verb("pause", "prod/both", "--wait")).code, 0);
  await page.getByRole("button", { name: /^Resume/ }).waitFor();
  await openGate(page, "finish", /For this release/);
  await openGate(page, "start", /For the next release/);
  await page.getByRole("button", { name: /Close gate finish.*open for this release/ }).waitFor();
  await page.getByRole("button", { name: /Close gate start.*open for the next release/ }).waitFor();
  assert.equal((await world.verb("resume", "prod/both", "--wait")).code, 0);
  await reaches("both", "Succeeded");
  await world.release("both", "3");
  await reaches("both", "WaitingPromotion"); // it has started, and its promotion needs an approval of its own
});

test("the dialog warns that an older load tester keeps only one approval", async (t) => {
  const own = await start({ objects: application("both", applications.both), operate: false });
  t.after(() => own.stop());
  await own.patch(`${path("both")}/status`, { status: { phase: "Progressing", lastTransitionTime: new Date().toISOString() } });
  // It answers with its newest approval, whichever part is asked for.
  let state = { open: false };
  const older = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()));
    if (request.url === "/gate/open") state = { open: true, ...body };
    response.setHeader("Content-Type", "application/json").end(JSON.stringify({ ...state, comparesRevision: true }));
  });
  await new Promise((resolve) => older.listen(0, "127.0.0.1", resolve));
  t.after(() => older.close());
  own.useLoadTester(`http://127.0.0.1:${older.address().port}`);
  const page = await tab(browser);
  await page.goto(`${own.page}&at=/rollout/prod/both`);
  await openGate(page, "finish", /For this release/);
  await page.getByRole("button", { name: "Open gate start" }).click();
  await page.getByRole("dialog").getByText("cancels the approval that the other gate has").waitFor();
});

test("a confirmation says what was done, and goes away", async () => {
  const page = await view("idle");
  await openGate(page, "start", /For the next release/);
  const confirmation = page.getByText("Done; the gate is open for the next release.");
  await confirmation.waitFor();
  await confirmation.waitFor({ state: "detached" });
});

test("a dialog needs a reason of its own, and sends it once", async () => {
  const page = await view("pause");
  const sent = [];
  page.on("request", (request) => request.method() === "POST" && sent.push(request.postDataJSON().reason));
  const reason = page.getByLabel("Reason");
  for (const cancel of [() => page.keyboard.press("Escape"), () => page.getByRole("button", { name: "Cancel" }).click()]) {
    await page.getByRole("button", { name: /^Pause/ }).click();
    assert.equal(await reason.inputValue(), "");
    await reason.fill("a mistake");
    await cancel();
  }
  await page.getByRole("button", { name: /^Pause/ }).click();
  assert.equal(await reason.inputValue(), "");
  await reason.fill("   ");
  await page.keyboard.press("Enter");
  await redrawn(page);
  assert.deepEqual(sent, []);
  await reason.fill("lunch");
  await reason.evaluate((field) => {
    for (const _ of [1, 2]) field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", cancelable: true }));
  });
  await page.getByText(/Paused by .*: lunch/).waitFor();
  await redrawn(page);
  assert.deepEqual(sent, ["lunch"]);
});

test("the view of a deleted Canary keeps no facts and no buttons", async () => {
  const page = await view("gone");
  await page.getByRole("button", { name: /^Pause/ }).waitFor();
  await world.remove(path("gone"));
  await page.getByText("There is no such Canary, or it is gone.").waitFor();
  await redrawn(page);
  assert.match(await page.locator("main").innerText(), /^Releases \/ prod\s+gone\s+There is no such Canary, or it is gone\.$/);
});

test("an open list follows the permissions of its user", async () => {
  const allow = (namespace) =>
    world.create(`${rbac}/namespaces/${namespace}/rolebindings`, {
      metadata: { name: "ann" },
      subjects: [{ kind: "User", name: "ann" }],
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "viewer" },
    });
  await world.create(`${rbac}/clusterroles`, {
    metadata: { name: "viewer" },
    rules: [{ apiGroups: ["flagger.app"], resources: ["canaries"], verbs: ["list"] }],
  });
  await allow("prod");
  const page = await tab(browser, { extraHTTPHeaders: { "X-User": "ann" } });
  await page.goto(await world.operatorPage());
  const link = (name) => page.getByRole("link", { name, exact: true });
  await link("idle").waitFor();
  assert.equal(await link("cart").count(), 0);
  await allow("staging");
  await world.remove(`${rbac}/namespaces/prod/rolebindings/ann`);
  await link("cart").waitFor();
  await link("idle").waitFor({ state: "detached" });
  await page.getByRole("button", { name: "All 1" }).waitFor();
});

test("the search finds a Canary by the name that messages give it", async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "idle", exact: true }).waitFor();
  await page.getByRole("searchbox").fill("cart.staging");
  await redrawn(page);
  assert.deepEqual(await page.locator(".row th a").allInnerTexts(), ["cart"]);
  assert.match(await page.title(), /Releases · Coalmine$/);
});

test("a wrong key is called wrong", async () => {
  const page = await tab(browser);
  await page.goto(new URL(world.page).origin);
  await page.getByRole("textbox", { name: /key/ }).fill("0123");
  assert.equal(await page.getByRole("alert").count(), 0);
  await page.getByRole("button", { name: "Go on" }).click();
  await page.getByRole("alert").getByText("That key is wrong").waitFor();
});

test("a read-only dashboard says that it cannot follow a link to an action", async (t) => {
  const own = await start({ objects: application("cart"), operate: false, uiOptions: ["--read-only"] });
  t.after(() => own.stop());
  const page = await tab(browser);
  // The page learns that it is read-only only after it has shown the release.
  await page.route(/\/api\/v1\/about/, async (route) => {
    await page.getByRole("heading", { level: 1 }).getByText("cart").waitFor();
    await redrawn(page);
    await route.continue();
  });
  await page.goto(`${own.page}&at=/rollout/prod/cart?do=abort`);
  await page.getByText("This dashboard is read-only.").waitFor();
  await redrawn(page);
  assert.ok(await page.getByText("Abort: not possible here.").isVisible());
});
