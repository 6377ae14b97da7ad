// The scenario "large" of ./run.
"use strict";

const assert = require("node:assert/strict");
const fs = require("node:fs");
const { Session, pages, sh } = require("./browser.js");

Session.run(process.argv[2], async session => {
  const last = Number(process.argv[3]) - 50;
  for (const address of [...pages, "files?path=/many", `files?path=/many&from=${last}`, `files?path=/many/${last}`]) {
    const { first, median } = await session.time(address);
    console.log(`/${address}: first ${first} ms, median ${median} ms`);
    assert.ok(first <= 300 && median <= 300);
  }

  await session.open(`files?path=/many&from=${last}`);
  await session.shows(`${last + 40}`);
  const status = fs.readFileSync(`/proc/${sh("pgrep -x scoutfs-console").trim()}/status`, "utf8");
  const peak = status.match(/VmHWM:\s*(\d+)/)[1] / 1024;
  console.log(`Peak memory: ${Math.round(peak)} MiB`);
  assert.ok(peak <= 200);
});
