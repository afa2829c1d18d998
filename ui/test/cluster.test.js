// The dashboard with the RBAC and the service proxy of a real API server. tests/cluster/drives/dashboard.sh sets them up,
// with the Canary shop waiting at its gate.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, afterEach, before, test as unlimited } from "node:test";
import { closeTabs, open, redrawn } from "./browser.js";
import { startProxy } from "./proxy.js";

const test = (name, body) => unlimited(name, { timeout: 400_000 }, body);
const { NAMESPACE, DASHBOARD } = process.env;
const kubectl = (namespace, words) => execFileSync("kubectl", ["-n", namespace, ...words.split(" ")], { encoding: "utf8" });
const allowToSee = (who) => kubectl(NAMESPACE, `create rolebinding ${who} --role viewer --user ${who}@example.com`);
const shop = `#/rollout/${NAMESPACE}/shop`;
let proxy, browser;

before(async () => {
  kubectl(NAMESPACE, "create role viewer --verb list --resource canaries.flagger.app");
  kubectl("localhost", "create role approver --verb create --resource services/proxy");
  kubectl("localhost", "create rolebinding approvers --role approver --group approvers");
  for (const who of ["ann", "bob"]) allowToSee(who);
  proxy = await startProxy(DASHBOARD, { ann: ["approvers"] });
  browser = await open();
});
afterEach(() => closeTabs(browser));
after(async () => {
  await browser?.close();
  proxy?.close();
});

test("an open list follows a RoleBinding that is created and deleted", async () => {
  const page = await proxy.logIn(browser, "eve");
  const nothing = page.getByText("There is no Canary yet that you may see.");
  await nothing.waitFor();
  allowToSee("eve");
  await page.getByRole("link", { name: "shop", exact: true }).waitFor();
  kubectl(NAMESPACE, "delete rolebinding eve");
  await nothing.waitFor();
});

test("a user who may only list has no buttons, and the API refuses their request", async () => {
  const page = await proxy.logIn(browser, "bob", shop);
  await page.getByText("You do not have permission to change it.").waitFor();
  await redrawn(page);
  assert.equal(await page.locator(".act > button").count(), 0);
  const answer = await page.request.post(`${proxy.home}api/v1/rollouts/${NAMESPACE}/shop/open`, {
    headers: { "Coalmine-Key": await page.locator('meta[name="coalmine-key"]').getAttribute("content") },
    data: { gate: "start", reason: "mine" },
  });
  assert.deepEqual([answer.status(), await answer.json()], [403, { error: "you do not have permission to do this" }]);
  assert.equal(kubectl(NAMESPACE, "get canary shop -o jsonpath={.status.phase}"), "Waiting");
});

test("a member of a group opens the gate, and the release goes on", async () => {
  const page = await proxy.logIn(browser, "ann", shop);
  await page.getByRole("button", { name: /Open gate start.*it is closed/ }).click();
  assert.equal(await page.getByRole("button", { name: /^Abort/ }).count(), 0, "she may not patch the Canary");
  await page.getByLabel("Reason").fill("tested in staging");
  await redrawn(page);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: /shop.*Succeeded/ }).waitFor();
  assert.match(
    kubectl(NAMESPACE, "get events"),
    /open gate start for one release asked for by ann@example\.com: tested in staging/,
  );
});
