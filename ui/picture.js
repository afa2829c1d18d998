// Makes docs/pictures/page.png: a release that goes wrong, as `coalmine ui` shows it. Node and Chromium: scripts/deps.sh ui web
import { fileURLToPath } from "node:url";
import { open, tab } from "./test/browser.js";
import { application, gate } from "./test/objects.js";
import { start, until } from "./test/world.js";

const world = await start({
  uiOptions: ["--who", "me"],
  objects: [
    ...application("cart", { threshold: 5, stepWeight: 10, maxWeight: 50 }),
    ...application("checkout", { webhooks: [gate("release-gate")] }),
  ],
});
await until("cart is initialized", async () => (await world.phase("cart")) === "Initialized");
await world.release("cart", "2");
const browser = await open();
const page = await tab(browser, { viewport: { width: 1320, height: 990 }, deviceScaleFactor: 1.5 });
await page.goto(world.page);
await page.getByRole("link", { name: "cart" }).click();
await page.getByText("Advance cart.prod canary weight 30").waitFor();
world.values.cart = 96.5;
await page.getByText("2 (threshold 5)").waitFor();
// It ends below the chart, because the README shows it on its first screen.
const chart = await page.locator(".chart").boundingBox();
const clip = { x: 0, y: 0, width: page.viewportSize().width, height: chart.y + chart.height + 12 };
await page.screenshot({ path: fileURLToPath(new URL("../docs/pictures/page.png", import.meta.url)), clip });
await browser.close();
await world.stop();
