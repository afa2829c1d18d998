// A real oauth2-proxy (OAUTH2_PROXY), started as docs/operations/ui.md says, with a provider on this machine.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { tab } from "./browser.js";
import { identity } from "./identity.js";
import { until } from "./world.js";

const manual = readFileSync(new URL("../../docs/operations/ui.md", import.meta.url), "utf8");
const said = (pattern) => pattern.exec(manual)?.[1] ?? assert.fail(`docs/operations/ui.md has no ${pattern}`);
export const userHeader = said(/userHeader: (\S+)/);
export const groupsHeader = said(/`groupsHeader` is `(\S+)` by default/);
const freePort = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });

/** Put the proxy before the dashboard at `upstream`, a host with its port. `groups` are those of each name. */
export async function startProxy(upstream, groups = {}) {
  const provider = await identity(groups);
  const port = await freePort();
  const places = {
    "0.0.0.0:4180": `127.0.0.1:${port}`,
    "127.0.0.1:4871": upstream,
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
  const proxy = spawn(process.env.OAUTH2_PROXY, [...args, "--cookie-secure=false"], { env, stdio: "ignore" });
  process.on("exit", () => proxy.kill("SIGKILL"));
  const home = `http://127.0.0.1:${port}/`;
  const answers = () =>
    fetch(`${home}ping`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until("oauth2-proxy answers", answers, 20_000);

  /** A browser of their own, which the proxy asks to log in and takes to the address that was wanted. */
  async function logIn(browser, name, wanted = "") {
    const page = await tab(browser);
    await page.goto(home + wanted);
    await page.getByRole("button", { name: /Sign in/ }).click();
    await page.getByLabel("Name").fill(name);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByText(`as ${name}@example.com`).waitFor();
    return page;
  }

  const close = () => {
    proxy.kill();
    provider.close();
  };
  return { home, logIn, close };
}
