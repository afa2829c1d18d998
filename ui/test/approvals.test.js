// An approval opens only what the person saw, however long their dialog or their link has waited.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, afterEach, before, test as unlimited } from "node:test";
import { barriers, closeTabs, open, picture, tab } from "./browser.js";
import { application, gate } from "./objects.js";
import { start, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 400_000 }, body);
let world, browser, chat;
let chatHeard = "";

before(async () => {
  chat = createServer(async (request, response) => {
    chatHeard += Buffer.concat(await request.toArray());
    response.end("ok");
  });
  await new Promise((resolve) => chat.listen(0, "127.0.0.1", resolve));
  const manual = (name, analysis) => {
    const objects = application(name, { stepWeight: undefined, maxWeight: undefined, stepWeights: [10, 50], ...analysis });
    objects[1].metadata.annotations = { "coalmine.dev/step-lengths": "10=manual, 50=manual" };
    return objects;
  };
  world = await start({
    objects: [
      ...manual("gated", { webhooks: [gate("start", "confirm-rollout")] }),
      ...manual("steps"),
      ...manual("replaced"),
      ...application("scripted", { webhooks: [gate("start", "confirm-rollout")] }),
    ],
    operatorOptions: [
      "--slack-url",
      `http://127.0.0.1:${chat.address().port}/`,
      "--slack-channel",
      "releases",
      "--ui-url",
      "https://ui",
    ],
  });
  browser = await open();
  for (const name of ["gated", "steps", "replaced"]) {
    await reaches(name, "Initialized");
    await world.release(name, "2");
  }
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  await world?.stop();
  chat?.close();
});

const reaches = (name, phase) => until(`${name} is ${phase}`, async () => (await world.phase(name)) === phase);
async function view(name, query = "") {
  const page = await tab(browser);
  await page.goto(`${world.page}&at=/rollout/prod/${name}${query}`);
  return page;
}
/** Open the dialog of a button, and give a reason. */
async function begin(name, button) {
  const page = await view(name);
  await page.getByRole("button", { name: button }).click();
  await page.getByLabel("Reason").fill("tested");
  return page;
}
/** Send the open dialog, and return the server's status. */
async function submit(page) {
  const answer = page.waitForResponse((response) => response.request().method() === "POST");
  await page.getByLabel("Reason").press("Enter");
  return (await answer).status();
}
const notice = (page, words) => page.getByRole("dialog").getByRole("alert").getByText(words).waitFor();

test("a script opens a gate before its deploy, and may repeat that", async () => {
  await reaches("scripted", "Initialized");
  const { version } = await world.api("rollouts/prod/scripted");
  const ask = (once) => world.api("rollouts/prod/scripted/open", { reason: "tested", version, gate: "start", once });
  const next = { said: "done; the gate is open for the next release" };
  assert.deepEqual([await ask(true), await ask(true)], [next, next]);
  assert.deepEqual(await ask("next"), { error: "the next release is approved already" });
  assert.ok((await ask("this")).error);
  const all = { said: "done; the gate is open for every release" };
  assert.deepEqual([await ask(false), await ask(false)], [all, all]);
});

test("a second approval of a start does not approve the next release", async () => {
  await reaches("gated", "Waiting");
  const [first, second] = [await begin("gated", "Open gate start"), await begin("gated", "Open gate start")];
  const { version } = await world.api("rollouts/prod/gated");
  assert.equal((await world.verb("pause", "prod/gated", "--wait")).code, 0); // it stays at the gate
  assert.equal(await submit(first), 202);
  assert.equal(await submit(second), 409);
  await notice(second, "This release is approved already.");
  assert.equal((await world.verb("resume", "prod/gated", "--wait")).code, 0);
  await notice(second, "This release is approved already, and has started.");
  await picture(second, "approved-already");
  assert.equal(await submit(second), 409);
  assert.deepEqual(await barriers(second), []);
  const answer = await world.api("rollouts/prod/gated/open", { gate: "start", once: true, version });
  assert.deepEqual(answer, { error: "this release is approved already, and has started" });
  await first.getByRole("button", { name: /Open gate start.*it is closed/ }).waitFor();
});

test("a dialog, a link and the CLI approve one step once", async () => {
  const link = await until("the chat has a link", () => /steps(\?do=approve[^|]*)\|/.exec(chatHeard)?.[1]);
  const query = JSON.parse(`"${link}"`).replaceAll("&amp;", "&");
  const late = await begin("steps", /^Approve.*goes on to 50%/);
  const offered = async () => /coalmine (approve .*)/.exec((await world.verb("status", "prod/steps")).said)?.[1].split(" ");
  const command = await until("status offers a command", offered);
  const linked = await view("steps", query);
  await linked.getByLabel("Reason").fill("tested");
  assert.equal(await submit(linked), 202);
  await linked.getByRole("button", { name: /^Approve.*goes on to the promotion/ }).waitFor();

  await notice(late, "Its step at 10% is approved already.");
  assert.equal(await submit(late), 409);
  const again = await view("steps", query);
  await again.getByText("Approve: its step at 10% is approved already.").waitFor();
  assert.ok(!(await again.getByRole("dialog").isVisible()));
  assert.deepEqual(await world.verb(...command), {
    code: 1,
    said: "coalmine: prod/steps: there is nothing to approve: its step at 10% is approved already\n",
  });

  const next = await until("status offers the next command", offered);
  assert.equal((await world.verb("pause", "prod/steps", "--wait")).code, 0); // it stays at its step
  const approved = await world.verb(...next, "--wait");
  assert.equal(approved.code, 0, approved.said);
  assert.deepEqual(await world.verb("approve", "prod/steps"), {
    code: 1,
    said: "coalmine: prod/steps: there is nothing to approve: this step is approved already\n",
  });
});

test("nothing that was meant for a replaced release reaches the new one", async () => {
  const approving = await begin("replaced", /^Approve.*goes on to 50%/);
  const aborting = await begin("replaced", /^Abort/);
  const { version } = await world.api("rollouts/prod/replaced");
  await world.release("replaced", "3");
  await until("the new version waits at the same step", async () => {
    const now = await world.api("rollouts/prod/replaced");
    return now.version !== version && now.actions.some(({ action }) => action === "approve");
  });
  for (const page of [approving, aborting]) {
    await notice(page, /^Another release has begun .* cancel this dialog, and open it again\.$/);
    assert.equal(await page.getByRole("dialog").locator(".change").innerText(), "example/app:1 → example/app:2");
    assert.equal(await submit(page), 409);
  }
  await picture(aborting, "replaced");
  const linked = await view("replaced", `?do=approve&revision=${version}&step=10`);
  await linked.getByText("Approve: another release has begun since you looked at it.").waitFor();
  const refused = await world.verb("approve", "prod/replaced", "--revision", version);
  assert.equal(refused.code, 1);
  assert.match(refused.said, /another release has begun/);

  await aborting.getByRole("button", { name: "Cancel" }).click();
  await aborting.getByRole("button", { name: /^Abort/ }).click();
  await aborting.getByRole("dialog").getByText("example/app:1 → example/app:3").waitFor();
  await aborting.getByLabel("Reason").fill("this one too");
  assert.equal(await submit(aborting), 202);
  await reaches("replaced", "Failed");
});

test("a second approval says if no operator has answered the first", async () => {
  await until("it waits at its step", async () => (await world.verb("status", "prod/gated")).said.includes("coalmine approve"));
  await world.withoutOperator(async () => {
    assert.equal((await world.verb("approve", "prod/gated", "--wait", "--timeout", "1s")).code, 4);
    assert.match((await world.verb("approve", "prod/gated")).said, /is sent already, but no operator has carried it out yet/);
  });
});
