// The operator's page behind a real oauth2-proxy (OAUTH2_PROXY), started as docs/operations/ui.md says, before a provider on this machine.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { after, before, test as unlimited } from "node:test";
import { open, tab } from "./browser.js";
import { identity } from "./identity.js";
import { application } from "./objects.js";
import { start, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 120_000 }, body);
const manual = readFileSync(new URL("../../docs/operations/ui.md", import.meta.url), "utf8");
const said = (pattern) => pattern.exec(manual)?.[1] ?? assert.fail(`docs/operations/ui.md has no ${pattern}`);
const userHeader = said(/userHeader: (\S+)/);
const groupsHeader = said(/`groupsHeader` is `(\S+)` by default/);
const freePort = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
let world, provider, proxy, home, browser;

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
  provider = await identity();
  world = await start({
    objects: [...application("shop", { stepWeight: 2 }), ...application("cart")],
    operatorOptions: ["--ui-address=127.0.0.1:0", `--ui-user-header=${userHeader}`, `--ui-groups-header=${groupsHeader}`],
  });
  await allow("ann", ["get", "list", "watch", "patch"]);
  await allow("bob", ["get", "list", "watch"]);
  const port = await freePort();
  const places = {
    "0.0.0.0:4180": `127.0.0.1:${port}`,
    "127.0.0.1:4871": new URL(await world.operatorPage()).host,
    "https://login.example.com": provider.address,
  };
  const args = said(/args: \[(.*)\]/)
    .split(", ")
    .map((arg) => Object.entries(places).reduce((text, [from, to]) => text.replace(from, to), arg.replaceAll('"', "")));
  const env = {
    OAUTH2_PROXY_CLIENT_ID: "coalmine",
    OAUTH2_PROXY_CLIENT_SECRET: "secret",
    OAUTH2_PROXY_COOKIE_SECRET: "c".repeat(32),
  };
  // Browsers come by HTTP here.
  proxy = spawn(process.env.OAUTH2_PROXY, [...args, "--cookie-secure=false"], { env, stdio: "ignore" });
  process.on("exit", () => proxy.kill("SIGKILL"));
  home = `http://127.0.0.1:${port}/`;
  const answers = () =>
    fetch(`${home}ping`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until("oauth2-proxy answers", answers, 20_000);
  const ready = async () => (await world.phase("shop")) === "Initialized" && (await world.phase("cart")) === "Initialized";
  await until("the applications are initialized", ready);
  browser = await open();
});
after(async () => {
  await browser?.close();
  proxy?.kill();
  provider?.close();
  await world?.stop();
});

/** A browser of their own, which the proxy asks to log in and takes to the address that was wanted. */
async function logIn(name, wanted = "") {
  const page = await tab(browser);
  await page.goto(home + wanted);
  await page.getByRole("button", { name: /Sign in/ }).click();
  await page.getByLabel("Name").fill(name);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText(`as ${name}@example.com`).waitFor();
  return page;
}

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
