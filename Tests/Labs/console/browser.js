// What the scenarios of ./run share.
"use strict";

const assert = require("node:assert/strict");
const { execSync } = require("node:child_process");
const axe = require("axe-core");
const { chromium } = require("playwright-core");

const pages = ["", "nodes", "usage", "files", "activity", "stores"];

const sleep = seconds => new Promise(resolve => setTimeout(resolve, 1000 * seconds));

const sh = command => execSync(command, { encoding: "utf8", shell: "/bin/bash" });

const archiver = words => sh(`scoutfs-archiver ${words} --config "$CONFIG"`);

// The objects that a command prints, whatever its exit status.
const archiverJson = words => sh(`scoutfs-archiver ${words} --json --config "$CONFIG" 2>/dev/null || true`)
  .split("\n").filter(line => line).map(line => JSON.parse(line));

// Repeats a check until it neither throws nor returns false.
async function eventually(what, check, seconds = 90) {
  const start = Date.now();
  for (let failure; ; await sleep(0.3)) {
    try {
      if (await check() !== false)
        return (Date.now() - start) / 1000;
    } catch (error) {
      failure = error;
    }

    if (Date.now() - start > 1000 * seconds)
      throw new Error(`Not within ${seconds} s: ${what}`, { cause: failure });
  }
}

class Session {
  static async run(link, scenario) {
    const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", chromiumSandbox: false });
    const session = new Session();
    const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
    const page = session.page = await context.newPage();
    const faults = [];
    page.on("pageerror", error => faults.push(error.message));
    page.on("dialog", dialog => faults.push(`A name has run a script: ${dialog.message()}`));
    page.on("console", message => message.text().includes("Content Security") && faults.push(message.text()));
    page.on("request", request => request.url().startsWith(new URL(link).origin) || faults.push(request.url()));
    await page.goto(link);
    session.root = page.url();
    try {
      await scenario(session);
      assert.deepEqual(faults, []);
    } catch (error) {
      console.error(error, await page.innerText("main"));
      process.exitCode = 1;
    }

    await browser.close();
  }

  async open(address) {
    await this.page.goto(this.root + address);
    await eventually(`${address} has loaded`, async () => await this.page.locator("[data-pending]").count() === 0);
  }

  // It waits for the page's own refresh.
  shows(text, seconds) {
    const has = async () => (await this.page.innerText("main")).includes(text);
    return eventually(`the page shows ${text}`, has, seconds);
  }

  // All figures in a panel, or in one of its rows, must be those of a command's output.
  equals(title, row, readJson) {
    const panel = this.page.locator("section", { has: this.page.locator(`h2:text-is("${title}")`) });
    const scope = row === null ? panel : panel.locator("tr", { has: this.page.getByText(row, { exact: true }) });
    return eventually(`${title} ${row} equals --json`, async () => {
      const json = readJson();
      const figures = await scope.first().locator("data").evaluateAll(
        all => all.map(one => [one.dataset.field, Number(one.value)]));
      assert.notEqual(figures.length, 0);
      assert.deepEqual(figures, figures.map(([field]) => [field, json[field]]));
    });
  }

  // Checks accessibility and width, and takes screenshots.
  async inspect(name) {
    for (const [colorScheme, width] of [["light", 1280], ["dark", 390]]) {
      await this.page.emulateMedia({ colorScheme });
      await this.page.setViewportSize({ width, height: 720 });
      await this.page.evaluate(axe.source);
      const { violations } = await this.page.evaluate(() => axe.run());
      const serious = violations.filter(one => ["serious", "critical"].includes(one.impact));
      assert.deepEqual(serious.map(one => `${one.id}: ${one.nodes[0].html}`), [], `${name}, ${colorScheme}`);
      assert.ok(await this.page.evaluate(() => document.documentElement.scrollWidth) <= width, `${name} is too wide`);
      await this.page.screenshot({ path: `${process.env.WORK}/${name}-${colorScheme}.png`, fullPage: true });
    }
  }

  async inspectAll(state) {
    for (const address of pages) {
      await this.open(address);
      await this.inspect(`${address || "overview"}-${state}`);
    }
  }

  // The median time of five requests, in milliseconds.
  async time(address) {
    const times = [];
    for (let i = 0; i < 5; i++) {
      const start = performance.now();
      assert.equal((await this.page.request.get(this.root + address)).status(), 200);
      times.push(Math.round(performance.now() - start));
    }

    return { first: times[0], median: times.sort((a, b) => a - b)[2] };
  }
}

module.exports = { Session, archiver, archiverJson, eventually, pages, sh, sleep };
