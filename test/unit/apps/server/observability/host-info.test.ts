import assert from "node:assert/strict";
import { test } from "node:test";
import { hostInfo } from "#apps/server/observability/host-info.ts";

test("the machine is shown with the keys that Vault's clients read", async () => {
  // biome-ignore lint/suspicious/noExplicitAny: a response of JSON
  const info: any = await hostInfo(["/"], Date.UTC(2026, 10, 24));
  assert.deepEqual(Object.keys(info).sort(), ["cpu", "cpu_times", "disk", "host", "memory", "timestamp"]);
  assert.equal(info.timestamp, "2026-11-24T00:00:00Z");
  assert.ok(info.cpu.length > 0 && info.cpu.every(({ cores }: { cores: number }) => cores === 1));
  const [disk] = info.disk;
  assert.equal(disk.path, "/");
  assert.ok(disk.used > 0 && disk.used <= disk.total && disk.usedPercent > 0 && disk.usedPercent <= 100);
  assert.ok(info.memory.total >= info.memory.available && info.memory.available > 0);
  assert.ok(info.host.hostname.length > 0 && info.host.uptime > 0 && info.host.bootTime > 0);
});

test("clients with strict types find all that Vault tells of the host, its disks and its memory, in its spelling", async () => {
  // biome-ignore lint/suspicious/noExplicitAny: a response of JSON
  const { disk, host, memory }: any = await hostInfo(["/"], Date.UTC(2026, 10, 24));
  assert.match(disk[0].fstype, process.platform === "linux" ? /^\w+/ : /^$/);
  for (const name of ["hostid", "virtualizationSystem", "virtualizationRole"]) {
    assert.equal(typeof host[name], "string", name);
  }
  const numbers =
    "wired laundry writeback writebacktmp sreclaimable sunreclaim pagetables commitlimit committedas hightotal " +
    "highfree lowtotal lowfree vmalloctotal vmallocused vmallocchunk hugepagestotal hugepagesfree hugepagesize";
  for (const name of numbers.split(" ")) assert.ok(memory[name] >= 0, name);
  assert.ok(host.procs >= 0);
});
