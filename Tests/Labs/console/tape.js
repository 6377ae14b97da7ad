// The scenario "tape" of ./run.
"use strict";

const { spawn } = require("node:child_process");
const { Session, archiver, archiverJson, eventually, sh } = require("./browser.js");

Session.run(process.argv[2], async session => {
  sh("head -c 5M /dev/urandom >/mnt/media/interview.mov");
  archiver("archive /mnt/media");
  archiver("tape flush --evict");
  archiver("release /mnt/media");
  await session.open("stores");
  await session.equals("Cartridges", "TAPE01L8", () => archiverJson("tape list")[0]);
  await session.shows("ready");
  await session.inspect("tape-healthy");

  archiver("tape export TAPE01L8");
  sh("virtual-library take /mnt/tapes 1");
  const reader = spawn("cat", ["/mnt/media/interview.mov"], { stdio: "ignore" });
  await eventually("status asks for it", () => archiverJson("status")[0].stores[0].tape.wanted.length > 0);
  console.log(`A needed cartridge appears after ${await session.shows("tape import --config", 15)} s.`);
  await session.inspect("tape-needed");
  await session.open("activity");
  await session.shows("TAPE01L8");
  await session.inspect("activity-waiting");
  reader.kill();
});
