// Headless Chromium, as far as these tests need it.
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

const executablePath = process.env.PATH.split(delimiter)
  .flatMap((folder) => ["chromium", "chromium-browser"].map((name) => join(folder, name)))
  .find(existsSync);
const quiet = "gpu quic background-networking component-update sync".split(" ").map((what) => `--disable-${what}`);

export const open = () => chromium.launch({ executablePath, args: [...quiet, "--no-first-run"] });

/** A tab that notes what no page may do: ask elsewhere, break its policy, throw. */
export async function tab(browser, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  context.setDefaultTimeout(120_000); // a busy machine is no failure
  const page = await context.newPage();
  page.faults = [];
  page.on("pageerror", (error) => page.faults.push(`throws: ${error.message}`));
  page.on("console", (message) => page.faults.push(`logs: ${message.text()}`));
  page.on("request", (request) => {
    const url = new URL(request.url());
    const home = page.url().startsWith("http") ? new URL(page.url()).origin : url.origin;
    if (url.protocol !== "data:" && url.protocol !== "blob:" && url.origin !== home) page.faults.push(`asks for ${url}`);
  });
  return page;
}

/** An open tab draws itself every second, which slows down every later test. */
export const closeTabs = (browser) => Promise.all(browser.contexts().map((context) => context.close()));

/** Wait until the dashboard has drawn itself again, which it does every second. Timers fire in the order of their times. */
export const redrawn = (page) =>
  page.evaluate(() => new Promise((resolve) => setTimeout(() => requestAnimationFrame(() => setTimeout(resolve)), 1100)));

/** Save the page as NAME.png, if the variable PICTURES names a folder. */
export const picture = (page, name) =>
  process.env.PICTURES && page.screenshot({ path: join(process.env.PICTURES, `${name}.png`), fullPage: true });

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
/** What would keep somebody from using the page: no names, no contrast, no order, or a page wider than its screen. */
export async function barriers(page) {
  await page.evaluate(axe);
  return page.evaluate(async () => {
    const { violations } = await globalThis.axe.run(document, { resultTypes: ["violations"] });
    const found = violations.flatMap((rule) => rule.nodes.map((node) => `${rule.id}: ${node.target} ${node.failureSummary}`));
    const { scrollWidth, clientWidth } = document.documentElement;
    if (scrollWidth > clientWidth) found.push(`is ${scrollWidth} px wide on a screen of ${clientWidth} px`);
    return found;
  });
}
