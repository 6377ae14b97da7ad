// The scenario "large" of ./run.
"use strict";

const assert = require("node:assert/strict");
const fs = require("node:fs");
const { Session, pages, sh } = require("./browser.js");

const files = Number(process.argv[3]);
const last = files - 50;
const usage = () => JSON.parse(sh('scoutfs-archiver usage --json --config "$CONFIG"'));

// Returns the pages that took more than 300 ms.
async function slowPages(session) {
  const slow = [];
  for (const address of [...pages, "files?path=/many", `files?path=/many&from=${last}`, `files?path=/many/${last}`]) {
    const { first, median } = await session.time(address);
    console.log(`/${address}: first ${first} ms, median ${median} ms`);
    if (Math.max(first, median) > 300) slow.push(address);
  }
  return slow;
}

Session.run(process.argv[2], async session => {
  console.log("While the archiver copies the files:");
  const slow = await slowPages(session);
  while (!usage().current) await new Promise(resolve => setTimeout(resolve, 10_000));
  console.log("After it has finished:");
  slow.push(...await slowPages(session));

  const times = Array.from({ length: 5 }, () => {
    const start = Date.now();
    assert.equal(usage().rows.find(row => row.name.includes("many")).files, files);
    return Date.now() - start;
  }).sort((a, b) => a - b);
  console.log(`usage: median ${times[2]} ms`);

  await session.open(`files?path=/many&from=${last}`);
  await session.shows(`${last + 40}`);
  const status = fs.readFileSync(`/proc/${sh("pgrep -x scoutfs-console").trim()}/status`, "utf8");
  const peak = status.match(/VmHWM:\s*(\d+)/)[1] / 1024;
  console.log(`Peak memory: ${Math.round(peak)} MiB`);
  assert.ok(peak <= 200);
  assert.ok(times[2] <= 1000);
  assert.deepEqual(slow, []);
});
