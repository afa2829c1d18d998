// The operator's page behind a real oauth2-proxy (OAUTH2_PROXY), started as docs/operations/ui.md says, before a provider on this machine.
import { after, before, test as unlimited } from "node:test";
import { open } from "./browser.js";
import { application } from "./objects.js";
import { groupsHeader, startProxy, userHeader } from "./proxy.js";
import { start, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 120_000 }, body);
let world, proxy, home, browser;

/** In a simulated cluster users have rights of their own, and groups have none. */
async function allow(who, verbs) {
  const rbac = "apis/rbac.authorization.k8s.io/v1";
  await world.create(`${rbac}/clusterroles`, {
    metadata: { name: who },
    rules: [{ apiGroups: ["flagger.app"], resources: ["canaries"], verbs }],
  });
  await world.create(`${rbac}/clusterrolebindings`, {
    metadata: { name: who },
    subjects: [{ kind: "User", name: `${who}@example.com` }],
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: who },
  });
}

before(async () => {
  world = await start({
    objects: [...application("shop", { stepWeight: 2 }), ...application("cart")],
    operatorOptions: ["--ui-address=127.0.0.1:0", `--ui-user-header=${userHeader}`, `--ui-groups-header=${groupsHeader}`],
  });
  await allow("ann", ["get", "list", "watch", "patch"]);
  await allow("bob", ["get", "list", "watch"]);
  proxy = await startProxy(new URL(await world.operatorPage()).host);
  home = proxy.home;
  const ready = async () => (await world.phase("shop")) === "Initialized" && (await world.phase("cart")) === "Initialized";
  await until("the applications are initialized", ready);
  browser = await open();
});
after(async () => {
  await browser?.close();
  proxy?.close();
  await world?.stop();
});

const logIn = (name, wanted) => proxy.logIn(browser, name, wanted);

test("who has the right acts under their own name, until they log out", async () => {
  const page = await logIn("ann", "#/rollout/prod/shop");
  await page.getByRole("heading", { name: /shop.*Initialized/ }).waitFor();
  await world.release("shop", "2");
  await page.getByRole("heading", { name: /shop.*Progressing/ }).waitFor();
  await page.getByRole("button", { name: /^Pause/ }).click();
  await page.getByRole("textbox", { name: /Reason/ }).fill("lunch");
  await page.keyboard.press("Enter");
  await page.getByText("Paused by ann@example.com: lunch").waitFor();

  // A rollout asks again by itself, at any moment. The list asks only when it is told to.
  await page.getByRole("banner").getByRole("link", { name: "Releases" }).click();
  const [unseen, other] = [await page.context().newPage(), await page.context().newPage()];
  await unseen.goto(home);
  await unseen.getByRole("link", { name: "cart", exact: true }).waitFor();
  await other.goto(`${home}oauth2/sign_out`);
  await other.getByRole("button", { name: /Sign in/ }).waitFor();

  const streamEnded = page.waitForEvent("requestfailed", (request) => request.url().endsWith("/events"));
  await page.getByRole("link", { name: "cart", exact: true }).click();
  await page.getByText("Your session has expired: reload the page.", { exact: true }).waitFor();
  await streamEnded;
  // A tab that nobody sees holds no connection, and opens one when it is seen again.
  for (const hidden of [true, false])
    await unseen.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, hidden);
  await unseen.getByRole("heading", { name: "You are not logged in" }).waitFor();
  await page.getByRole("button", { name: "Reload the page" }).click();
  await page.getByRole("button", { name: /Sign in/ }).waitFor();
});

test("others see what they may", async () => {
  const bob = await logIn("bob", "#/rollout/prod/shop");
  await bob.getByText("You do not have permission to change it.").waitFor();
  const eve = await logIn("eve");
  await eve.getByText("There is no Canary yet that you may see.").waitFor();
});

test("the proxy passes on no name or group that a browser sends", async () => {
  const eve = await logIn("eve");
  for (const headers of [{ [userHeader]: "ann@example.com" }, { [groupsHeader]: "system:masters" }]) {
    await eve.setExtraHTTPHeaders(headers);
    await eve.reload();
    await eve.getByText("as eve@example.com").waitFor();
    await eve.getByText("There is no Canary yet that you may see.").waitFor();
  }
});
