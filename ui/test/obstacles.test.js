// A group, an invalid spec, an unanswered abort and a cancelled release, in headless Chromium. No
// operator runs; the test writes the statuses.
import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { barriers, closeTabs, open, picture, redrawn, tab } from "./browser.js";
import { application } from "./objects.js";
import { start } from "./world.js";

const annotations = {
  web: { "coalmine.dev/group": "checkout" },
  pay: { "coalmine.dev/group": "checkout" },
  typo: { "coalmine.dev/watch": "10" },
};
const path = (name) => `apis/flagger.app/v1beta1/namespaces/prod/canaries/${name}`;
const limit = {
  timeout: 300_000,
};
let world, browser;

const setPhase = (name, phase) =>
  world.patch(`${path(name)}/status`, {
    status: {
      phase,
      canaryWeight: 20,
      failedChecks: 0,
      iterations: 0,
      lastTransitionTime: new Date().toISOString(),
    },
  });

before(async () => {
  world = await start({ objects: Object.keys(annotations).flatMap((name) => application(name)), operate: false });
  browser = await open();
  for (const name of Object.keys(annotations)) {
    await world.patch(path(name), { metadata: { annotations: annotations[name] } });
    await setPhase(name, "Progressing");
  }
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  await world?.stop();
});

test("an invalid spec is the top row, and its release can be aborted", limit, async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("row").nth(1).getByText("'10' is not a length of time").waitFor();
  await page.getByRole("link", { name: "typo", exact: true }).click();
  await page.getByRole("button", { name: /^Abort/ }).click();
  await page.getByLabel("Reason").fill("a typo");
  await page.keyboard.press("Enter");
  await page.getByText("Abort is waiting: no operator has answered").waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("a member links the others, and Abort names those that it takes back", limit, async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("searchbox").fill("checkout");
  await page.getByRole("link", { name: "typo", exact: true }).waitFor({ state: "detached" });
  await page.getByRole("link", { name: "web", exact: true }).click();
  const takesBack = page.getByRole("button", { name: /^Abort.*also takes back prod\/pay/ });
  await takesBack.waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
  await setPhase("pay", "Succeeded");
  await takesBack.waitFor({ state: "detached" });
  await page.getByRole("link", { name: "prod/pay" }).click();
  await page.getByRole("link", { name: "prod/web" }).waitFor();
});

test("a rollback shows before its phase is written", limit, async () => {
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "web", exact: true }).click();
  await page.getByText("Planned steps").waitFor();
  const at = new Date().toISOString();
  const { uid } = (await world.get(path("web"))).metadata;
  await world.create("api/v1/namespaces/prod/events", {
    apiVersion: "v1",
    kind: "Event",
    metadata: { name: "web.1" },
    involvedObject: { kind: "Canary", namespace: "prod", name: "web", uid },
    type: "Warning",
    reason: "Synced",
    message: "Canary failed! Scaling down web.prod",
    firstTimestamp: at,
    lastTimestamp: at,
  });
  await page.getByRole("heading", { name: /web.*Rolling back/ }).waitFor();
  assert.doesNotMatch(await page.locator("main").innerText(), /Next|Planned steps|remaining|Earliest promotion/);
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("a promotion that waits for its pods has no time", limit, async () => {
  const promote = (waits) => {
    const at = new Date().toISOString().replace(/\.\d+/, "");
    const record = { v: 1, began: at, before: { c: "app:1" }, after: { c: "app:2" }, waits: waits && { for: waits, since: at } };
    const message = `\n${JSON.stringify(record)}`;
    const conditions = [{ type: "Release", status: "True", reason: "Promoting", lastUpdateTime: at, message }];
    return world.patch(`${path("pay")}/status`, { status: { phase: "Promoting", lastTransitionTime: at, conditions } });
  };
  await promote();
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/prod/pay`);
  await page.getByText(/, plus the time for its pods/).waitFor();
  await promote("primary");
  await page.getByText(/It waits for .*primary/).waitFor();
  await redrawn(page);
  assert.equal(await page.getByText("Earliest promotion").count(), 0);
});

test("a cancelled release is not called promoted, and earlier ones need no flight record", limit, async () => {
  const at = "2026-05-01T10:00:00Z";
  const release = (from, to, result) => ({
    began: at,
    before: { c: `shop/app:${from}` },
    after: { c: `shop/app:${to}` },
    result,
  });
  const record = { ...release(2, 4, "Cancelled"), earlier: [release(2, 3, "Failed"), release(1, 2, "Succeeded")] };
  const condition = {
    type: "Release",
    status: "False",
    reason: "Succeeded",
    lastUpdateTime: at,
    message: `\n${JSON.stringify(record)}`,
  };
  await world.patch(`${path("pay")}/status`, {
    status: { phase: "Succeeded", canaryWeight: 0, lastTransitionTime: at, conditions: [condition] },
  });
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("searchbox").fill("app:4");
  await page.getByRole("link", { name: "web", exact: true }).waitFor({ state: "detached" });
  await page.getByRole("link", { name: "pay", exact: true }).click();
  await page.getByText("Its last release was cancelled").waitFor();
  await page.getByRole("row", { name: /app:2 → app:3.*rolled back/ }).waitFor();
  await page.getByRole("row", { name: /app:1 → app:2.*promoted/ }).waitFor();
  // Nothing says that the older version differs only in its image.
  await page.getByText("Without Git, revert with your deploy tool").waitFor();
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("after a rollback, a command is offered only while it restores all that serves", limit, async () => {
  const at = "2026-05-01T11:00:00Z";
  const release = (from, to, result) => ({
    began: at,
    before: { c: `shop/app:${from}` },
    after: { c: `shop/app:${to}` },
    result,
  });
  const record = { ...release(2, 3, "Failed"), earlier: [release(1, 2, "Succeeded")] };
  const condition = {
    type: "Release",
    status: "False",
    reason: "Failed",
    lastUpdateTime: at,
    message: `\n${JSON.stringify(record)}`,
  };
  const deploy = (container) =>
    world.patch("apis/apps/v1/namespaces/prod/deployments/pay", { spec: { template: { spec: { containers: [container] } } } });
  const [primary] = application("pay-primary");
  primary.spec.template.spec.containers = [{ name: "c", image: "shop/app:2" }];
  await world.create("apis/apps/v1/namespaces/prod/deployments", primary);
  await deploy({ name: "c", image: "shop/app:3" });
  await world.patch(`${path("pay")}/status`, {
    status: { phase: "Failed", canaryWeight: 0, lastTransitionTime: at, conditions: [condition] },
  });
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "pay", exact: true }).click();
  await page.getByText(`kubectl ${world.options} -n prod set image deployment/pay c=shop/app:2`).waitFor();
  await page
    .getByRole("banner")
    .getByText(/^context \w/)
    .waitFor();
  assert.equal(await page.getByText("set image").count(), 1);
  await deploy({ name: "c", image: "shop/app:3", env: [{ name: "MODE", value: "b" }] });
  await page.reload();
  await page.getByText(/Revert with your deploy tool.*spec\.containers\[c\]\.env\[MODE\] differs/).waitFor();
  assert.equal(await page.getByText("set image").count(), 0);
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

test("a queued release names the one ahead of it, until that one ends", limit, async () => {
  const at = new Date().toISOString().replace(/\.\d+/, "");
  const setRecord = (name, phase, record) =>
    world.patch(`${path(name)}/status`, {
      status: {
        phase,
        lastTransitionTime: at,
        conditions: [
          {
            type: "Release",
            status: "True",
            reason: phase,
            lastUpdateTime: at,
            message: `\n${JSON.stringify(record)}`,
          },
        ],
      },
    });
  await setRecord("web", "Progressing", { began: at });
  await setRecord("pay", "Waiting", { began: at, waits: { for: "turn", since: at } });
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByText("It waits for its turn, behind prod/web").waitFor();
  await setRecord("web", "Succeeded", { began: at, result: "Succeeded" });
  await page.getByText(/^It waits for its turn\.?$/).waitFor();
  await page.getByRole("link", { name: "pay", exact: true }).click();
  await page.getByText("It starts when a release ahead of it ends or is paused.").waitFor();
});

test("a release whose first Event was dropped lists none of the release before", limit, async () => {
  const now = Date.now();
  const ago = (minutes) => new Date(now - minutes * 60_000).toISOString().replace(/\.\d+/, "");
  const { uid } = (await world.get(path("pay"))).metadata;
  for (const [minutes, message] of [
    [9, "Initialization done! pay.prod"],
    [8, "New revision detected! Scaling up pay.prod"],
    [6, "Promotion completed! Scaling down pay.prod"],
    [1, "Advance pay.prod canary weight 20"],
  ])
    await world.create("api/v1/namespaces/prod/events", {
      apiVersion: "v1",
      kind: "Event",
      metadata: { name: `pay.${minutes}` },
      involvedObject: { kind: "Canary", namespace: "prod", name: "pay", uid },
      type: "Normal",
      reason: "Synced",
      message,
      firstTimestamp: ago(minutes),
      lastTimestamp: ago(minutes),
    });
  const message = `\n${JSON.stringify({ began: ago(3), before: { c: "app:1" }, after: { c: "app:2" } })}`;
  const conditions = [{ type: "Release", status: "True", reason: "Progressing", lastUpdateTime: ago(1), message }];
  await world.patch(`${path("pay")}/status`, { status: { phase: "Progressing", lastTransitionTime: ago(1), conditions } });
  const page = await tab(browser);
  await page.goto(world.page);
  await page.getByRole("link", { name: "pay", exact: true }).click();
  await page.getByText("Advance pay.prod canary weight 20").waitFor();
  await page.locator("details", { hasText: "Promotion completed!" }).getByText("Before this release").waitFor();
  await page.setViewportSize({ width: 390, height: 800 });
  await page.getByRole("button", { name: /^Abort/ }).waitFor();
  assert.equal(await page.getByRole("button", { name: /not available now/ }).count(), 0);
});

test("the list shows the whole new version, however long the image's name is", limit, async () => {
  const at = "2026-05-01T10:00:00Z";
  const record = {
    began: at,
    before: { c: "shop/payment-reconciler:3.0.0" },
    after: { c: "shop/payment-reconciler:3.0.1" },
  };
  const condition = {
    type: "Release",
    status: "True",
    reason: "Steps",
    lastUpdateTime: at,
    message: `\n${JSON.stringify(record)}`,
  };
  await world.patch(`${path("pay")}/status`, {
    status: { phase: "Progressing", lastTransitionTime: at, conditions: [condition] },
  });
  const page = await tab(browser);
  await page.goto(world.page);
  const version = page.getByText("→ 3.0.1", { exact: true });
  const isWhole = (e) =>
    e.scrollWidth <= e.clientWidth && e.getBoundingClientRect().right <= e.closest("th").getBoundingClientRect().right;
  for (const width of [1280, 900, 390]) {
    await page.setViewportSize({ width, height: 850 });
    assert.ok(await version.evaluate(isWhole), `it is cut off at ${width} px`);
  }
});

test("in Finalising, a pause keeps the new version at 100%", limit, async () => {
  await world.patch(`${path("pay")}/status`, { status: { phase: "Finalising", canaryWeight: 0, conditions: null } });
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/prod/pay`);
  await page.getByRole("button", { name: /^Pause the new version keeps all traffic;/ }).waitFor();
  assert.match(await page.locator(".facts").innerText(), /^New version traffic\s+100%\s+the primary runs it now/);
  assert.doesNotMatch(await page.locator(".act").innerText(), /\b0%/);
});

test("the list shows the whole count of checks with metric errors", limit, async () => {
  const state = JSON.stringify({ v: 1, memory: 15 << 16 }); // the upper half counts them
  await world.patch(path("pay"), { metadata: { annotations: { "coalmine.dev/state": state } } });
  await setPhase("pay", "Progressing");
  const page = await tab(browser);
  await page.goto(world.page);
  const count = page.getByText("15 with metric errors");
  const heights = () => page.locator(".row").evaluateAll((rows) => new Set(rows.map((row) => row.offsetHeight)).size);
  for (const width of [1280, 900]) {
    await page.setViewportSize({ width, height: 850 });
    assert.ok(await count.evaluate((e) => e.scrollWidth <= e.clientWidth), `it is cut off at ${width} px`);
    assert.equal(await heights(), 1, "the list scrolls by rows of one height");
    await picture(page, `metric-errors-${width}`);
  }
});
