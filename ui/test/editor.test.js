// The editor agrees with the terminal, its copies give the same result elsewhere, and it loses no edit.
import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import { after, afterEach, before, test as unlimited } from "node:test";
import { fileURLToPath } from "node:url";
import { barriers, closeTabs, open, redrawn, tab } from "./browser.js";
import { application, inPlace } from "./objects.js";
import { folderOf, until } from "./world.js";

const test = (name, body) => unlimited(name, { timeout: 300_000 }, body);
const demo = (name) => fileURLToPath(new URL(`../../scenarios/demo/${name}`, import.meta.url));
let browser;

before(async () => (browser = await open()));
afterEach(() => closeTabs(browser));
after(() => browser?.close());

function cart(analysis = {}, annotations = undefined) {
  const [deployment, canary] = application("cart", { interval: "1m", ...analysis });
  canary.metadata.annotations = annotations;
  return [deployment, canary];
}
async function visit(address) {
  const page = await tab(browser, { permissions: ["clipboard-read", "clipboard-write"] });
  await page.goto(await address);
  return page;
}
const editor = (page) => page.getByRole("textbox", { name: /Canary as YAML/ });
/** Set the error rate to 0. A view that has just opened takes the focus, and can swallow a key. */
async function makeHealthy(page) {
  const slider = page.getByRole("slider", { name: /Error rate/ });
  await until("the error rate is 0", async () => {
    await slider.press("Home");
    return (await slider.inputValue()) === "0";
  });
}
async function copied(page, name) {
  await page.getByRole("button", { name: `Copy ${name}` }).click();
  await page.getByRole("status").getByText(`${name}: Copied`).waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}
/** Type `text` at the end of the line that has `line`. */
async function append(page, line, text) {
  await editor(page).getByText(line).first().click();
  await page.keyboard.press("End");
  await page.keyboard.type(text);
}
/** The time after which `simulate` promotes the release. */
async function promotedAfter(folder, ...args) {
  const { said } = await folder.verb("simulate", ...args);
  return /Succeeded at (\w+)/.exec(said)?.[1] ?? assert.fail(said);
}
async function showsPromotion(page, time) {
  await page.getByText(/^\s*Promoted /).waitFor();
  await redrawn(page);
  assert.match(await page.locator(".verdict").innerText(), new RegExp(`Promoted ${time} after the start`));
}

test("a release of several hours has the verdict of the terminal", async (t) => {
  const folder = folderOf(t, { "cart.yaml": cart({ interval: "1h" }) });
  const page = await visit(folder.serve("cart.yaml"));
  const { said } = await folder.verb("simulate", "cart.yaml", "--errors", "5%");
  await page
    .locator(".verdict")
    .getByText(`Rolled back ${/Failed at (\w+)/.exec(said)[1]} after the start`)
    .waitFor();
  await makeHealthy(page);
  await showsPromotion(page, await promotedAfter(folder, "cart.yaml"));
});

test("a release that gathers requests takes as long as in the terminal", async (t) => {
  const folder = folderOf(t, {
    "cart.yaml": cart({ stepWeight: 10 }, { "coalmine.dev/judge.request-success-rate": "threshold gather=2000" }),
  });
  const page = await visit(folder.serve("cart.yaml"));
  await makeHealthy(page);
  await showsPromotion(page, await promotedAfter(folder, "cart.yaml"));
  await page.getByText("100 req/s", { exact: true }).waitFor();
});

test("the wait for a release window is said to be left out", async (t) => {
  const folder = folderOf(t, { "cart.yaml": cart({}, { "coalmine.dev/window": "Mon-Fri 09:00-17:00 UTC" }) });
  const page = await visit(folder.serve("cart.yaml"));
  await page.getByText(/Left out: the wait for its release window/).waitFor();
});

test("the editor takes the profile and the deviations of the command line", async (t) => {
  const folder = folderOf(t, { "pods.yaml": inPlace("cart"), "cart.yaml": cart() });
  assert.notEqual((await folder.verb("simulate", "pods.yaml", "--profile", "flagger-1.44")).code, 0);
  const refused = await visit(folder.serve("pods.yaml", "--profile", "flagger-1.44"));
  await refused.locator(".verdict").waitFor();
  await redrawn(refused);
  assert.match(await refused.locator(".verdict").innerText(), /profile/);

  const page = await visit(folder.serve("cart.yaml", "--profile", "flagger-1.44", "--deviate", "safe-rollback"));
  assert.match(await copied(page, "scenario"), /^deviate:\n- safe-rollback\nprofile: flagger-1\.44\n/);
});

test("a copied command gives the same result in other folders", async (t) => {
  const objects = cart();
  for (const object of objects) delete object.metadata.namespace;
  objects[0].spec.minReadySeconds = 150;
  const files = { "deployment.yaml": [objects[0]], "cart.yaml": [objects[1]] };
  const stated = { ".coalmine.yaml": "rps: 2\nscrapeInterval: 60s\n" };
  const outcome = async (page) => {
    await page.locator(".chances").waitFor();
    await redrawn(page);
    return page.locator(".release, .verdict, .chances").allInnerTexts();
  };
  const outcomes = [];
  for (const [here, there] of [
    [stated, {}],
    [{}, stated],
  ]) {
    const page = await visit(folderOf(t, { ...files, ...here }).serve(".", "-n", "shop"));
    const link = /^coalmine ui --play '(.*)'$/.exec(await copied(page, "as a command"))[1];
    outcomes.push(await outcome(page));
    assert.deepEqual(await outcome(await visit(folderOf(t, there).serve("--play", link))), outcomes.at(-1));
  }
  assert.notDeepEqual(outcomes[0], outcomes[1], "the configuration matters");
});

test("a scenario is the same after a reload, and no other release is copied in its name", async (t) => {
  const page = await visit(folderOf(t).serve(demo("bad.yaml"), demo("good.yaml")));
  await page.getByRole("link", { name: "Simulate", exact: true }).click();
  await page.getByRole("button", { name: "good.yaml" }).click();
  await until("the address names the file", () => page.url().endsWith("good.yaml"));
  await page.reload();
  await showsPromotion(page, await promotedAfter(folderOf(t), demo("good.yaml")));
  assert.equal(await page.getByRole("button", { name: /Copy (scenario|as a command)/ }).count(), 0);
  await page.getByText("To share this release, send its scenario file.").waitFor();
});

test("a scenario gets no verdict from a guess about its export", async (t) => {
  const metrics = "[{name: request-success-rate, interval: 1m, thresholdRange: {min: 99}}]";
  const folder = folderOf(t, {
    "coarse.csv": "time,value\n0,90\n300,100\n600,100\n900,100\n",
    "replay.yaml": `canary: {provider: istio, analysis: {interval: 1m, threshold: 3, stepWeight: 10, metrics: ${metrics}}}
metrics: {request-success-rate: {csv: coarse.csv}}
`,
  });
  assert.match((await folder.verb("simulate", "replay.yaml")).said, /\? not known/);
  const page = await visit(folder.serve("replay.yaml"));
  await page.getByRole("link", { name: "Simulate", exact: true }).click();
  await page.locator(".verdict").getByText("the rows are too far apart").waitFor();
  await redrawn(page);
  assert.match(await page.locator(".verdict").innerText(), /^\s*Not known: /);
});

test("a reload reads a changed file again, and keeps the sliders", async (t) => {
  const folder = folderOf(t, { "cart.yaml": cart() });
  const page = await visit(folder.serve("cart.yaml"));
  await makeHealthy(page);
  await until("the address has the sliders", () => /[?&]s=/.test(page.url()));
  const earlier = await promotedAfter(folder, "cart.yaml");
  folder.write("cart.yaml", cart({ maxWeight: 100 }));
  const later = await promotedAfter(folder, "cart.yaml");
  assert.notEqual(later, earlier);
  await page.reload();
  await showsPromotion(page, later);

  rmSync(folder.path("cart.yaml"));
  await page.reload();
  await page.getByRole("alert").getByText("The files cannot be read again").waitFor();
  await showsPromotion(page, later);
});

test("edits stay until somebody agrees to discard them", async (t) => {
  const page = await visit(folderOf(t, { "cart.yaml": cart() }).serve("cart.yaml", demo("good.yaml")));
  const simulate = page.getByRole("link", { name: "Simulate", exact: true });
  const hasEdit = async () => {
    await editor(page).waitFor();
    await redrawn(page);
    return (await editor(page).innerText()).includes("# mine");
  };
  await simulate.click();
  await append(page, '"kind": "Canary"', " # mine");
  await page.getByRole("link", { name: "Releases" }).click();
  await page.getByRole("searchbox").waitFor();
  await simulate.click();
  assert.ok(await hasEdit(), "after a visit to another view");
  await until("the address has the edit", () => /[?&]s=/.test(page.url()));
  await page.reload();
  assert.ok(await hasEdit(), "after a reload");
  for (const agrees of [false, true]) {
    page.once("dialog", (dialog) => (agrees ? dialog.accept() : dialog.dismiss()));
    await page.getByRole("button", { name: "cart.yaml" }).click();
    assert.equal(await hasEdit(), !agrees);
  }
});

test("a copy has the newest edit, and the patch names what it leaves out", async (t) => {
  const page = await visit(folderOf(t, { "cart.yaml": cart() }).serve("cart.yaml"));
  const replace = async (line, digit) => {
    await append(page, line, "");
    for (const key of ["ArrowLeft", "Backspace", digit]) await page.keyboard.press(key);
  };
  await replace('"replicas": 1', "4");
  await replace('"threshold": 3', "5");
  await page.getByText("To keep your edits of Deployment cart, copy the YAML.").waitFor();
  // The timers stand still, so each copy comes before the edit is simulated or put into the address.
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 3_600_000);
  await replace('"threshold": 5', "7");
  assert.match(await copied(page, "patch"), /threshold: 7/);
  assert.match(await copied(page, "scenario"), /threshold: 7/);
  const link = /'(.*)'/.exec(await copied(page, "as a command"))[1];
  const other = await visit(folderOf(t).serve(link));
  await editor(other).getByText('"threshold": 7').waitFor();
  await other.locator(".verdict").waitFor();
  assert.deepEqual([...page.faults, ...other.faults, ...(await barriers(other))], []);
});

test("a database is not opened as a Canary, and no flight record is ignored", async (t) => {
  const folder = folderOf(t, { "cart.yaml": cart() });
  await folder.verb("simulate", "cart.yaml", "--db", "copied.db");
  const hint = /hint: 'coalmine report copied\.db -o report\.html'/;
  for (const args of [["copied.db"], ["--record", "copied.db"]]) {
    const { code, said } = await folder.verb("ui", "--port", "0", ...args);
    assert.equal(code, 3, said);
    assert.match(said, hint);
  }
  await folder.launch("--record", "copied.db", "cart.yaml").find(hint);
  await folder.launch("--record", "missing.db", "cart.yaml").find(/warning: --record missing\.db: No such file/);
  assert.equal((await folder.verb("report", "copied.db", "-o", "report.html")).code, 0);
});

test("the odds stand in place of a verdict that chance decides", async (t) => {
  // Almost 1% of the requests exceed the bound on p99, and one failed check rolls the release back.
  const series = {
    apiVersion: "coalmine.dev/v1alpha1",
    kind: "MetricSeries",
    metadata: { name: "cart", namespace: "prod" },
    spec: { requests: 20, latency: { p50: "100ms", p99: "470ms" }, series: [] },
  };
  const folder = folderOf(t, { "cart.yaml": [...cart({ threshold: 1 }), series] });
  assert.match((await folder.verb("simulate", "cart.yaml")).said, /chance decides/);
  const page = await visit(folder.serve("cart.yaml"));
  await makeHealthy(page);
  await page.getByText(/The release below has average requests, and is promoted .* after the start/).waitFor();
});

// ---- what the editor does not know, or cannot simulate ----

const verdictOf = async (page, text) => {
  await page.locator(".verdict").getByText(text).waitFor();
  return (await page.locator(".verdict").innerText()).trim();
};
/** A Canary whose metric `errors` has a template with this provider and query. */
function withTemplate(provider, query) {
  const metadata = { name: "errors", namespace: "prod" };
  return [
    ...cart({ metrics: [{ name: "errors", templateRef: { name: "errors" }, thresholdRange: { max: 1 }, interval: "1m" }] }),
    { apiVersion: "flagger.app/v1beta1", kind: "MetricTemplate", metadata, spec: { provider, query } },
  ];
}

test("a metric that is not evaluated gives no promotion, here or in the copied scenario", async (t) => {
  const datadog = { type: "datadog", secretRef: { name: "datadog" } };
  const folder = folderOf(t, { "cart.yaml": withTemplate(datadog, "sum:trace.http.request.errors{env:prod}.as_count()") });
  const { said } = await folder.verb("simulate", "cart.yaml", "--errors", "5%");
  const [, reason] = /not known: (.*)/.exec(said);
  const page = await visit(folder.serve("cart.yaml"));
  const verdict = await verdictOf(page, "In this simulation");
  assert.ok(verdict.startsWith(`Not known: ${reason}\n`), verdict);
  assert.ok(verdict.includes(`promoted ${/Succeeded at (\w+)/.exec(said)[1]} after the start`), verdict);
  assert.equal(await page.locator(".verdict.good, .outcome circle.good").count(), 0, "nothing is shown as a pass");

  folder.write("copy.yaml", await copied(page, "scenario"));
  const copy = await folder.verb("simulate", "copy.yaml");
  assert.equal(copy.code, 0, copy.said);
  assert.ok(copy.said.includes(`? prod/cart: not known: ${reason}`), copy.said);
  assert.doesNotMatch(copy.said, /✓/);
});

test("a scenario whose export ends early gives no promotion", async (t) => {
  const folder = folderOf(t, {
    "cart.yaml": cart(),
    "short.csv": "time,value\n0,100\n60,100\n120,100\n",
    "replay.yaml": "canary: cart.yaml\nmetrics: {request-success-rate: {csv: short.csv}}\n",
  });
  const page = await visit(folder.serve("replay.yaml"));
  await page.getByRole("link", { name: "Simulate", exact: true }).click();
  assert.match(await verdictOf(page, "In this simulation"), /^Not known: short\.csv ends before the verdict/);
  await page.getByText("request-duration has no data, so its values are assumed").waitFor();
});

test("a copied scenario has the address of its template, but no secret", async (t) => {
  const pods = 'namespace="{{ namespace }}", pod=~"{{ target }}-[0-9a-z]+-[0-9a-z]+"';
  const rate = (more) => `sum(rate(http_requests_total{${pods}${more}}[1m]))`;
  const provider = {
    type: "prometheus",
    address: "http://ann:planted@prometheus.test:9090/metrics?token=planted",
    headers: { Authorization: ["planted"] },
  };
  const folder = folderOf(t, {
    "cart.yaml": withTemplate(provider, `100 * (${rate(', code=~"5.."')} or vector(0)) / ${rate("")}`),
  });
  const page = await visit(folder.serve("cart.yaml"));
  const scenario = await copied(page, "scenario");
  assert.match(scenario, /address: http:\/\/prometheus\.test:9090\/metrics\n/);
  assert.doesNotMatch(scenario, /planted/);
  folder.write("copy.yaml", `expect: {phase: Failed}\n${scenario}`);
  for (const command of ["simulate", "test"]) {
    const { code, said } = await folder.verb(command, "copy.yaml");
    assert.equal(code, 0, said);
  }
});

test("an unreadable Deployment is among the findings", async (t) => {
  const app = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: cart, namespace: prod}\nspec:\n  replicas: [4\n";
  const page = await visit(folderOf(t, { "cart.yaml": [cart()[1]], "app.yaml": app }).serve("."));
  const findings = page.getByRole("list", { name: "Findings" });
  await findings.getByText(/app\.yaml:5, info This file is left out, because it cannot be read/).waitFor();
});

test("durations are as exact as in the terminal", async (t) => {
  for (const [interval, time] of [
    ["105s", "10m30s"],
    ["10h1m", "60h6m"],
  ]) {
    const folder = folderOf(t, { "cart.yaml": [cart({ interval })[1]] });
    assert.equal(await promotedAfter(folder, "cart.yaml"), time);
    const page = await visit(folder.serve("cart.yaml"));
    await makeHealthy(page);
    await showsPromotion(page, time);
  }
});

test("the healthy and the bad release lie on either side of the bound", async (t) => {
  for (const [min, healthy, bad] of [
    [90, "5%", "20%"],
    [99, "0.1%", "5%"],
    [99.95, "0.01%", "5%"],
  ]) {
    const metrics = [{ name: "request-success-rate", thresholdRange: { min }, interval: "1m" }];
    const page = await visit(folderOf(t, { "cart.yaml": cart({ metrics }) }).serve("cart.yaml"));
    await page.locator(".chances").waitFor();
    const errors = [...(await page.locator(".chances").innerText()).matchAll(/With (\S+) errors/g)].map(([, share]) => share);
    assert.deepEqual(errors, [healthy, bad]);
  }
});

test("files of one name have different buttons, and each Canary of a file can be chosen", async (t) => {
  const folder = folderOf(t);
  for (const name of ["eu", "us"]) mkdirSync(folder.path(name));
  folder.write("eu/canary.yaml", cart());
  folder.write("us/canary.yaml", [...application("search", { interval: "1m" }), ...application("login", { interval: "5m" })]);
  const page = await visit(folder.serve("."));
  await page.getByRole("button", { name: "eu/canary.yaml", exact: true }).waitFor();
  await page.getByRole("button", { name: "us/canary.yaml", exact: true }).click();
  await page.getByLabel("Simulated Canary").selectOption("prod/login");
  await makeHealthy(page);
  const time = await promotedAfter(folder, "us", "--name", "login");
  await verdictOf(page, `Promoted ${time} after`);
  assert.match(await copied(page, "scenario"), /name: login/);
  const other = await visit(folderOf(t).serve(/'(.*)'/.exec(await copied(page, "as a command"))[1]));
  await verdictOf(other, `Promoted ${time} after`);
  assert.deepEqual([...page.faults, ...(await barriers(page))], []);
});

const typed = `apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: search, namespace: prod}
spec:
  targetRef: {apiVersion: apps/v1, kind: Deployment, name: search}
  service: {port: 80}
  analysis:
    interval: 1m
    threshold: 3
    stepWeight: 20
`;

test("a misspelt field marks only its own line", async (t) => {
  const page = await visit(folderOf(t, { "search.yaml": typed.replace("threshold", "treshold") }).serve("search.yaml"));
  const errors = page.getByRole("list", { name: "Findings" }).locator(".error b");
  await errors.first().waitFor();
  assert.deepEqual([...new Set(await errors.allInnerTexts())], ["Line 9, error"]);
});

test("a file with a syntax error has a verdict line, and not that of another file", async (t) => {
  const folder = folderOf(t, { "cart.yaml": cart(), "search.yaml": typed.replace("threshold: 3", "threshold: [3") });
  const page = await visit(folder.serve("."));
  await verdictOf(page, "Rolled back");
  await page.getByRole("button", { name: "search.yaml" }).click();
  await verdictOf(page, "Fix its errors to simulate it.");
  await until("the address names the file", () => page.url().endsWith("search.yaml"));
  await page.reload();
  await verdictOf(page, "Fix its errors to simulate it.");
});
