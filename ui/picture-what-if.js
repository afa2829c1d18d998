// Makes a picture of `coalmine ui CANARY` for a version with 5 % errors: picture-what-if.js COALMINE CANARY PICTURE
import { spawn } from "node:child_process";
import { once } from "node:events";
import { open, tab } from "./test/browser.js";

const [coalmine, canary, path] = process.argv.slice(2);
const server = spawn(coalmine, ["ui", canary, "--port", "0"]);
process.on("exit", () => server.kill());
const [address] = String(await once(server.stdout, "data")).match(/http:\S+/);
const browser = await open();
const page = await tab(browser, { viewport: { width: 1280, height: 905 } });
await page.goto(address);
await page.getByText("Bad releases missed").waitFor();
await page.locator(".chart svg").waitFor();
await page.screenshot({ path });
await browser.close();
server.kill();
