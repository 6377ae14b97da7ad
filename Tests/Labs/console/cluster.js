// The scenario "cluster" of ./run.
"use strict";

const assert = require("node:assert/strict");
const fs = require("node:fs");
const { Session, archiver, archiverJson, eventually, pages, sh } = require("./browser.js");

const link = process.argv[2];
const top = "/mnt/media/1";
const markup = "<img src=x onerror=alert(1)>";
const nodes = () => JSON.parse(sh("scoutfs status --json 2>/dev/null || true"));
const status = () => archiverJson("status")[0];
const code = (url, options = "") => sh(`curl -s --noproxy '*' -w ' %{http_code}' ${options} '${url}'`);

function fill() {
  sh(`cd ${top} && mkdir -p footage/{2026,2027} projects/{alpha,beta} scans odd many
    for i in 1 2 3; do
      for folder in footage/{2026,2027} projects/alpha; do head -c $((i * 9))M /dev/urandom >$folder/take$i.mov; done
      head -c 4M /dev/urandom | tee scans/page$i.tif >projects/beta/plan$i.pdf
    done
    chown -R nobody projects/alpha && touch many/{1..250} && mkdir '=1+1;=cmd' && echo 1 >'=1+1;=cmd/x'`);
  for (const name of [markup, "line\nend\u001b[31m\u202e"])
    fs.writeFileSync(`${top}/odd/${name}`, "text");
  fs.writeFileSync(Buffer.from(`${top}/odd/latin\xe9`, "latin1"), "text");
  archiver(`archive ${top}`);
  archiver(`release ${top}/footage ${top}/projects/alpha/take3.mov`);
  sh(`cat /mnt/media/2/footage/2027/take1.mov >/dev/null; rm ${top}/scans/page3.tif`);
}

async function checkAccess({ page, root }) {
  const cookie = `-b scoutfs-console=${(await page.context().cookies())[0].value}`;
  assert.match(code(link), /was used.* 401$/s);
  assert.match(code(root, cookie), /Overview.* 200$/s);
  for (const address of [...pages, "usage.csv", "console.js", "files?ino=1"]) {
    for (const url of [root + address, `${new URL(link).origin}/${address}`]) {
      assert.match(code(url), /^You are not signed in[^\n]*\n 401$/);
      assert.match(code(url, `${cookie} -H 'Host: example.org'`), /^That is not a name[^\n]*\n 421$/);
      assert.match(code(url, `${cookie} -X POST`), / 405$/);
    }
  }

  const next = sh("scoutfs-console link").trim();
  assert.deepEqual([code(next).slice(-3), code(next).slice(-3)], ["302", "401"]);
}

async function checkFigures(session) {
  await eventually("all is archived", () => status().open_changes === 0 && archiverJson("usage")[0].current);
  await session.open("");
  await session.shows("Everything is healthy");
  await session.equals("Capacity", null, () => nodes()[0]);
  await session.equals("Backlog", null, status);
  await session.open("nodes");
  await session.equals("Mounts on all hosts", null, () => nodes()[0].cluster);
  for (const [by, name] of [["folder", "/"], ["folder", "/footage"], ["owner", "nobody"], ["state", "released"]]) {
    await session.open(`usage?by=${by}`);
    await session.equals(
      "What uses the space", name, () => archiverJson(`usage --by ${by}`)[0].rows.find(row => row.name === name));
  }

  const csv = await (await session.page.request.get(`${session.root}usage.csv?by=folder`)).text();
  assert.equal(csv.trim().split("\r\n").length, 1 + archiverJson("usage")[0].rows.length);
  assert.match(csv, /^"\/=1\+1;'=cmd",1,2,/m);
  await session.open("activity?by=program");
  await session.equals(
    "Who recalled what", "cat", () => archiverJson("history --by program").find(row => row.name === "cat"));
}

async function checkFiles(session) {
  const { page } = session;
  await session.open("files?path=/odd");
  for (const name of [markup, "line\\x0aend\\x1b[31m\\xe2\\x80\\xae", "latin\\xe9"])
    await session.shows(name);
  await page.getByText(markup).click();
  await session.shows("sha256");
  await session.open("files?path=/many");
  const names = [];
  for (let more = true; more;) {
    await eventually("the page has loaded", async () => await page.locator("[data-pending]").count() === 0);
    names.push(...await page.locator("tbody th").allInnerTexts());
    more = await page.locator("[rel=next]").count() > 0;
    if (more)
      await page.goto(session.root + await page.getAttribute("[rel=next]", "href"));
  }

  assert.deepEqual(names, Array.from({ length: 250 }, (_, i) => `${i + 1}`));
  await session.open("files?path=/scans&deleted=1");
  await session.equals("Deleted from this folder", "page3.tif", () => archiverJson(`versions --deleted ${top}`)[0]);
  await session.page.getByText("page3.tif", { exact: true }).click();
  await session.shows(`scoutfs-archiver restore ${top}/scans/page3.tif --config`);
  await session.open("?volume=other");
  await session.shows("has no volume other");
  await session.open("files?deleted=1");
  await session.shows("The archive has none.");

  // Only with the keyboard.
  const released = `${top}/footage/2026/take2.mov`;
  await page.getByLabel("Path", { exact: true }).first().focus();
  await page.keyboard.press("Control+A");
  await page.keyboard.type(`${released}\n`);
  await session.shows(archiverJson(`versions ${released}`)[0].version);
  await session.shows(archiverJson(`explain ${released}`)[0].facts.find(fact => fact.name === "sha256").text);
  await session.inspect("file");
  assert.equal(archiverJson(`state ${released}`)[0].state, "offline");
  assert.equal(await page.locator("tbody .badge").first().innerText(), "offline");
}

async function breakStore(session) {
  await session.open("");
  sh("mv /mnt/media.archive/store /mnt/media.archive/away");
  await eventually("status fails", () => !status()?.healthy);
  console.log(`A failed store appears after ${await session.shows("attention", 15)} s.`);
  await session.page.locator(".copy").first().click();
  assert.match(await session.page.evaluate(() => navigator.clipboard.readText()), /^scoutfs-archiver status --config/);
  await session.inspectAll("broken");
  await session.open("");
  sh("mv /mnt/media.archive/away /mnt/media.archive/store");
  await session.shows("Everything is healthy");
}

async function killLeader(session) {
  await session.open("nodes");
  const old = nodes().find(node => node.cluster.is_leading);
  process.kill(old.process_id, "SIGKILL");
  const find = () => nodes().find(node => node.cluster?.is_leading && node.cluster.term > old.cluster.term);
  await eventually("there is a new leader", () => find() !== undefined);
  const text = `in term ${find().cluster.term}.`;
  console.log(`A new leader appears after ${await session.shows(text, 15)} s.`);
  await eventually("the node is back", () => nodes().filter(node => node.state === "mounted").length === 3);
}

// A stopped daemon makes every access to its mount hang.
async function stopNode(session) {
  await session.open("");
  await session.shows("Everything is healthy");
  const node = nodes()[0];
  process.kill(node.process_id, "SIGSTOP");
  console.log(`A hanging node appears after ${await session.shows("attention", 30)} s.`);
  for (const address of pages)
    assert.ok((await session.time(address)).median < 1000, `${address} waits for the node`);
  await session.inspect("overview-hanging");
  await session.page.goto(`${session.root}nodes`);
  await session.inspect("nodes-hanging");
  try {
    process.kill(node.process_id, "SIGKILL");
  } catch (error) {
    // On a busy host, the leader has fenced it by now.
    assert.equal(error.code, "ESRCH");
  }
  await eventually("the node is back", () => nodes().filter(one => one.state === "mounted").length === 3);
}

Session.run(link, async session => {
  fill();
  await checkAccess(session);
  await checkFigures(session);
  await checkFiles(session);
  await session.inspectAll("healthy");
  await breakStore(session);
  await killLeader(session);
  await stopNode(session);
});
