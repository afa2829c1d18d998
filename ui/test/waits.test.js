// Every wait says what ends it: in `status`, in the dashboard, and in the operator's dashboard without a login.
import assert from "node:assert/strict";
import { after, afterEach, before, test as unlimited } from "node:test";
import { barriers, closeTabs, open, picture, redrawn, tab } from "./browser.js";
import { application, gate } from "./objects.js";
import { eventually, start, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 400_000 }, body);
const PASSWORD = "planted-password";
const UNSERVED = "the load tester does not serve this namespace; add it to the value cmd.namespaceRegexp";
const load = { name: "load test", url: `http://loadtester.prod/?key=${PASSWORD}`, metadata: { cmd: `echo ${PASSWORD}` } };
const template = {
  apiVersion: "flagger.app/v1beta1",
  kind: "MetricTemplate",
  metadata: { name: "errors", namespace: "ops" },
  spec: { provider: { type: "prometheus", address: `http://bot:${PASSWORD}@metrics.ops` }, query: "vector(1)" },
};
const unshared = [{ name: "errors", templateRef: template.metadata, thresholdRange: { max: 5 } }];
const down = { name: "freeze", type: "confirm-rollout", url: `http://bot:${PASSWORD}@down.prod/${PASSWORD}` };
const deployments = "apis/apps/v1/namespaces/prod/deployments";
let world, browser;

before(async () => {
  world = await start({
    objects: [
      ...application("loaded", { stepWeight: 60, webhooks: [load] }, "team"),
      ...application("gated", { webhooks: [gate("start", "confirm-rollout")] }, "team"),
      ...application("unshared", { metrics: unshared }),
      ...application("down", { webhooks: [down] }),
      ...application("opened", { webhooks: [gate("start", "confirm-rollout")] }),
      ...application("frozen", { threshold: 50 }, "ice"),
      ...application("deleted"),
      application("lost")[1],
      template,
    ],
    operatorOptions: ["--ui-address=127.0.0.1:0"],
  });
  world.values.down = `maintenance, log in with ${PASSWORD}`;
  await world.startLoadTester("--namespace-regexp", "^prod$");
  browser = await open();
  for (const id of ["team/loaded", "team/gated", "prod/down", "prod/opened", "ice/frozen"]) {
    const [namespace, name] = id.split("/");
    await reaches(id, "Initialized");
    if (name !== "frozen") await world.release(name, "2", namespace);
  }
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  await world?.stop();
});

const reaches = (id, phase) => until(`${id} is ${phase}`, async () => (await world.phase(...id.split("/").reverse())) === phase);
const status = async (id) => (await world.verb("status", id)).said.replace(/\s+/g, " ");
const headline = (page) => page.locator(".why").innerText();
const row = (page, name) => page.getByRole("row").filter({ has: page.getByRole("link", { name, exact: true }) });
async function view(id) {
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/${id}`);
  return page;
}
async function viewWithoutLogin(place) {
  const page = await tab(browser);
  await page.goto(`${await world.operatorPage()}#/${place}`);
  return page;
}
/** Check that `status` and both dashboards say this, and that the one without a login gives no password away. */
async function everywhere(id, words) {
  const [own, anonymous] = [await view(id), await viewWithoutLogin(`rollout/${id}`)];
  await eventually(async () => {
    for (const said of [await headline(own), await headline(anonymous), await status(id)]) assert.match(said, words);
  });
  await hidesPasswords(anonymous, id);
  return { own, anonymous };
}
async function hidesPasswords(page, id) {
  const answers = await page.evaluate(async (id) => {
    const headers = { "Coalmine-Key": document.querySelector('meta[name="coalmine-key"]').content };
    const ask = (path) => fetch(`api/v1/${path}`, { headers });
    const stream = (await ask("events")).body.pipeThrough(new TextDecoderStream()).getReader();
    let list = "";
    while (!list.includes("]}\n\n")) list += (await stream.read()).value;
    return [list, await (await ask("rollouts")).text(), await (await ask(`rollouts/${id}`)).text()];
  }, id);
  for (const text of [...answers, await page.content()]) {
    assert.ok(text.includes(id.split("/")[1]));
    assert.ok(!text.includes(PASSWORD), text);
  }
}

test("a denied webhook is named with its setting, and the wait has no deadline", async () => {
  const words = `waits for a permission: webhook load test: ${UNSERVED}.*no deadline, and the new version keeps its traffic`;
  const { anonymous } = await everywhere("team/loaded", new RegExp(words));
  await picture(anonymous, "denied-webhook");
  assert.doesNotMatch(await anonymous.locator("main").innerText(), /hidden|Next step|Earliest promotion/);
  assert.deepEqual([...anonymous.faults, ...(await barriers(anonymous))], []);
});

test("a denied gate names the setting, and so does the attempt to open it", async () => {
  const { own } = await everywhere("team/gated", new RegExp(`permission: webhook start: ${UNSERVED}.*no deadline(?!,)`));
  assert.doesNotMatch(await status("team/gated"), /repair/);
  assert.equal(await own.getByText("Earliest promotion").count(), 0);
  await own.getByRole("button", { name: "Open gate start" }).click();
  await own.getByLabel("Reason").fill("tested");
  await own.keyboard.press("Enter");
  await own.getByRole("dialog").getByRole("alert").getByText(UNSERVED).waitFor();
  await picture(own, "denied-gate");
  assert.doesNotMatch(await own.getByRole("dialog").innerText(), /upgrade|Forbidden/i);
});

test("the setting that is named ends both waits", async () => {
  await world.startLoadTester("--namespace-regexp", "^(prod|team)$");
  await everywhere("team/gated", /gate "start" has not approved the release yet/i);
  await reaches("team/loaded", "Succeeded");
});

test("an unshared template is named with its setting", () =>
  everywhere("prod/unshared", /metric template errors.ops: its credentials are not shared; add ops to the chart's value shared/));

test("a server's own text stays hidden, and the page says where to read it", async () => {
  const { anonymous } = await everywhere("prod/down", /gate "freeze" does not answer.*repair the gate/i);
  assert.match(await headline(anonymous), /\(hidden\).* Run coalmine status prod\/down to see the hidden part\.$/);
  assert.match(await status("prod/down"), /maintenance/);
});

test("a Canary without its Deployment needs action, until that is there", async () => {
  await reaches("prod/deleted", "Initialized");
  await world.remove(`${deployments}/deleted`);
  const list = await viewWithoutLogin("?show=person");
  for (const name of ["lost", "deleted"]) {
    await everywhere(`prod/${name}`, new RegExp(`its target, Deployment ${name}, does not exist.*create the target`, "i"));
    await row(list, name).getByText(`Its target, Deployment ${name}, does not exist.`).waitFor();
  }
  await picture(list, "needs-action");
  for (const name of ["lost", "deleted"]) await world.create(deployments, application(name)[0]);
  for (const name of ["lost", "deleted"]) await row(list, name).waitFor({ state: "detached" });
});

test("a gate that was just opened is no longer advised to be opened", async () => {
  const page = await view("prod/opened");
  await page.getByText('Gate "start" has not approved the release yet.').waitFor();
  await world.withoutOperator(async () => {
    await page.getByRole("button", { name: "Open gate start" }).click();
    await page.getByLabel("Reason").fill("tested");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Close gate start" }).waitFor();
    assert.equal((await headline(page)).trim(), 'Gate "start" is open; the release starts within one interval.');
    assert.match(
      await status("prod/opened"),
      /Held gate "start" is open; the release starts within one interval (?!Next|the gate)/,
    );
    await picture(page, "opened-gate");
  });
  await reaches("prod/opened", "Progressing");
});

test("an abort keeps a freeze, as its dialog says, and the count of failed checks", async () => {
  world.values.frozen = 50;
  await world.release("frozen", "2", "ice");
  await until("a check has failed", async () => (await world.api("rollouts/ice/frozen")).failedChecks > 0);
  const page = await view("ice/frozen");
  assert.equal((await world.verb("pause", "ice/frozen", "--wait")).code, 0);
  await page.getByRole("button", { name: /^Abort.*; it ends the pause$/ }).waitFor();
  assert.equal((await world.verb("resume", "ice/frozen", "--wait")).code, 0);
  assert.equal((await world.verb("pause", "--all", "-n", "ice", "--wait")).code, 0);
  const { failedChecks } = await world.api("rollouts/ice/frozen");
  await page.getByRole("button", { name: /^Promote now.*; it ends the freeze for this Canary$/ }).waitFor();
  await page.getByRole("button", { name: /^Abort/ }).click();
  await page.getByRole("dialog").getByText("the freeze stays, so no new release begins until it is resumed").waitFor();
  await page.getByLabel("Reason").fill("broken");
  await page.keyboard.press("Enter");
  await reaches("ice/frozen", "Failed");

  world.values.frozen = 100;
  await world.release("frozen", "3", "ice");
  await page.getByText(/a new version waits until you run coalmine resume/).waitFor();
  await page.getByRole("heading", { name: /frozen.*Failed, paused/ }).waitFor();
  await picture(page, "frozen");
  await page.getByRole("main").getByRole("link", { name: "Releases" }).click();
  await redrawn(page);
  assert.equal(await row(page, "frozen").locator(".c-failed").innerText(), `${failedChecks}/50`);
  assert.equal((await world.verb("resume", "--all", "-n", "ice", "--wait")).code, 0);
  await reaches("ice/frozen", "Progressing");
});
