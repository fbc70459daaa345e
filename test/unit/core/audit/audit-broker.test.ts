import assert from "node:assert/strict";
import fs from "node:fs";
import { test } from "node:test";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import { NO_AUDIT } from "#core/model/audit-log.ts";
import { Secret } from "#lib/base/secret.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { aSubject } from "./stage/a-subject.ts";
import { auditedCore, brokerOf, declaredFile, saltDeclared } from "./stage/audited-core.ts";
import { auditedHarness, outcomeOf } from "./stage/audited-harness.ts";
import { ManualScheduler } from "./stage/manual-scheduler.ts";
import { MemorySink } from "./stage/memory-sink.ts";
import { RecordingMeter } from "./stage/recording-meter.ts";
import { ScratchDirectory } from "./stage/scratch-directory.ts";

test("with no device nothing is recorded and nobody waits", async () => {
  const { audit, scheduler } = await auditedHarness({});
  assert.equal(audit.isEnabled, false);
  assert.equal(audit.request(aSubject(), {}), undefined);
  scheduler.endTurn();
});

test("a thousand entries of one turn are one write for each device, and nobody goes on before it", async () => {
  using scratch = new ScratchDirectory();
  let writes = 0;
  const writeSync = ((...args: Parameters<typeof fs.writeSync>) => {
    writes++;
    return fs.writeSync(...args);
  }) as typeof fs.writeSync;
  const declared = [declaredFile("a/", scratch.file("a.log")), declaredFile("b/", scratch.file("b.log"))];
  const { audit, scheduler, meter } = await auditedHarness({ declared, files: { writeSync } });
  const waiting = Array.from({ length: 1000 }, (_, at) => audit.request(aSubject({ id: `${at}` }), {}));
  assert.equal(await outcomeOf(waiting[0]), "waiting");
  assert.equal(writes, 0);
  scheduler.endTurn();
  await Promise.all(waiting);
  assert.equal(writes, 2);
  for (const name of ["a.log", "b.log"]) {
    assert.deepEqual(
      scratch.entries(name).map((entry) => entry.request.id),
      Array.from({ length: 1000 }, (_, at) => `${at}`),
    );
  }
  assert.deepEqual(meter.counts, { "request kept": 1000, "a/ took": 1000, "b/ took": 1000 });
});

test("a turn with very much to say is written before its end", async () => {
  using scratch = new ScratchDirectory();
  const { audit, scheduler } = await auditedHarness({
    declared: [declaredFile("a/", scratch.file("a.log"), { log_raw: "1" })],
  });
  const large = aSubject({ parameters: new Map([["x", "x".repeat(5_000_000)]]) });
  await audit.request(large, {});
  scheduler.endTurn();
  assert.equal(scratch.entries("a.log").length, 1);
});

test("files can be moved away and reopened between any two entries, and none is lost", async () => {
  using scratch = new ScratchDirectory();
  const { audit, scheduler } = await auditedHarness({
    declared: [declaredFile("a/", scratch.file("a.log"))],
  });
  const waiting: unknown[] = [];
  for (let at = 0; at < 20; at++) {
    waiting.push(audit.request(aSubject({ id: `${at}` }), {}));
    if (at % 2 === 0) scheduler.endTurn();
    if (at % 5 === 4) {
      if (fs.existsSync(scratch.file("a.log")))
        fs.renameSync(scratch.file("a.log"), scratch.file(`a.log.${at}`));
      audit.reopen();
    }
  }
  scheduler.endTurn();
  await Promise.all(waiting);
  const names = ["a.log.4", "a.log.9", "a.log.14", "a.log.19"].filter((name) =>
    fs.existsSync(scratch.file(name)),
  );
  const all = [...names, "a.log"].flatMap((name) =>
    fs.existsSync(scratch.file(name)) ? scratch.entries(name) : [],
  );
  assert.deepEqual(
    all.map((entry) => entry.request.id),
    Array.from({ length: 20 }, (_, at) => `${at}`),
  );
  assert.ok(names.length >= 3);
});

test("closing the broker writes what waits", async () => {
  using scratch = new ScratchDirectory();
  const { audit } = await auditedHarness({ declared: [declaredFile("a/", scratch.file("a.log"))] });
  const waiting = audit.request(aSubject(), {});
  audit.close();
  await waiting;
  assert.equal(scratch.entries("a.log").length, 1);
});

test("sealing writes what waits and lets go of the salts; unsealed, the same salts are there again", async () => {
  using scratch = new ScratchDirectory();
  const { core, audit, scheduler } = await auditedHarness({
    declared: [declaredFile("a/", scratch.file("a.log"))],
  });
  const record = async (harness: AuditBroker): Promise<void> => {
    const waiting = harness.request(aSubject(), {});
    scheduler.endTurn();
    await waiting;
  };
  await record(audit);
  core.node.seal();
  core.thread.cache.clear();
  assert.throws(() => audit.isEnabled, { code: "sealed" });
  audit.reopen();
  core.node.unseal();
  await record(audit);
  const [before, after] = scratch.entries("a.log");
  assert.equal(before.request.client_token, after.request.client_token);
});

test("a declared device without a salt takes nothing, and alone it stops everything", async () => {
  using scratch = new ScratchDirectory();
  const core = await aCore();
  const scheduler = new ManualScheduler();
  const declared = [declaredFile("a/", scratch.file("a.log"))];
  const audit = brokerOf(
    core,
    { declared, scheduler },
    { meter: new RecordingMeter(), stdout: new MemorySink() },
  );
  const lost = audit.request(aSubject(), {});
  scheduler.endTurn();
  assert.match(await outcomeOf(lost), /failed to audit request/);
  assert.match(JSON.stringify(core.logger.lines), /its salt is not stored yet/);
  await saltDeclared(core, declared);
  core.thread.cache.refresh();
  const kept = audit.request(aSubject(), {});
  scheduler.endTurn();
  assert.equal(await outcomeOf(kept), "kept");
});

test("a configuration that is read again adds and takes away devices; those that stay keep their files", async () => {
  using scratch = new ScratchDirectory();
  let opened = 0;
  const openSync = ((...args: Parameters<typeof fs.openSync>) => {
    opened++;
    return fs.openSync(...args);
  }) as typeof fs.openSync;
  const [a, b] = [declaredFile("a/", scratch.file("a.log")), declaredFile("b/", scratch.file("b.log"))];
  const { core, audit, scheduler } = await auditedHarness({ declared: [a], files: { openSync } });
  const record = async (): Promise<void> => {
    const waiting = audit.request(aSubject(), {});
    scheduler.endTurn();
    await waiting;
  };
  await record();
  await saltDeclared(core, [a, b]);
  core.thread.cache.refresh();
  audit.declare([a, b]);
  await record();
  audit.declare([b]);
  await record();
  assert.equal(scratch.entries("a.log").length, 2);
  assert.equal(scratch.entries("b.log").length, 2);
  assert.equal(opened, 2);
  audit.declare([]);
  assert.equal(audit.isEnabled, true);
});

test("log_raw is for its own device only: the other's values stay hashed, then and later (CVE-2024-0831)", async () => {
  using scratch = new ScratchDirectory();
  const raw = declaredFile("raw/", scratch.file("raw.log"), { log_raw: "true" });
  const hashed = declaredFile("hashed/", scratch.file("hashed.log"));
  const { audit, scheduler } = await auditedHarness({ declared: [raw, hashed] });
  const record = async (): Promise<void> => {
    const waiting = audit.request(aSubject({ parameters: new Map([["v", "CANARY-value"]]) }), {});
    scheduler.endTurn();
    await waiting;
  };
  await record();
  audit.declare([hashed]);
  await record();
  audit.declare([hashed, raw]);
  await record();
  assert.equal(scratch.entries("raw.log")[0].request.data.v, "CANARY-value");
  assert.equal(scratch.entries("hashed.log").length, 3);
  assert.doesNotMatch(scratch.text("hashed.log"), /CANARY/);
});

test("two devices have two salts", async () => {
  using scratch = new ScratchDirectory();
  const declared = [declaredFile("a/", scratch.file("a.log")), declaredFile("b/", scratch.file("b.log"))];
  const { audit, scheduler } = await auditedHarness({ declared });
  const waiting = audit.request(
    { ...aSubject(), request: { ...aSubject().request, token: Secret.ofText("t") } },
    {},
  );
  scheduler.endTurn();
  await waiting;
  assert.notEqual(
    scratch.entries("a.log")[0].request.client_token,
    scratch.entries("b.log")[0].request.client_token,
  );
});

test("a node lacks the leader's devices exactly while its configuration omits one that the leader stored", async () => {
  using scratch = new ScratchDirectory();
  const main = declaredFile("main/", scratch.file("main.log"));
  const { core } = await auditedCore({ declared: [main] });
  core.thread.cache.refresh();
  const standby = brokerOf(core, {}, { meter: new RecordingMeter(), stdout: new MemorySink() });
  assert.equal(standby.lacksLeaderDevices, true);
  assert.deepEqual(standby.mismatch, { missing: ["main/"], extra: [] });
  standby.declare([main]);
  assert.deepEqual([standby.lacksLeaderDevices, standby.mismatch], [false, undefined]);
  await saltDeclared(core, [declaredFile("other/", scratch.file("other.log"))]);
  core.thread.cache.refresh();
  assert.deepEqual(standby.mismatch, { missing: ["other/"], extra: ["main/"] });
});

test("a standby that lacks a device of the leader forwards reads", async () => {
  const audit = { ...NO_AUDIT, lacksLeaderDevices: false };
  const core = await aCore({ audit });
  const read = () =>
    core.thread.pipeline.readAsFollower(
      asRequest({ method: "GET", path: "auth/token/lookup-self" }, core.rootToken),
    );
  assert.ok(await read());
  audit.lacksLeaderDevices = true;
  assert.equal(await read(), undefined);
});

test("a declared device follows symbolic links, also after its target is rotated", async () => {
  using scratch = new ScratchDirectory();
  fs.symlinkSync("volume/a.log", scratch.file("inner"));
  fs.symlinkSync(scratch.file("inner"), scratch.file("link"));
  fs.symlinkSync("loop", scratch.file("loop"));
  const declared = [declaredFile("a/", scratch.file("link")), declaredFile("b/", scratch.file("loop"))];
  const { audit, scheduler } = await auditedHarness({ declared });
  for (const rotated of ["volume/a.log.2", "volume/a.log.1"]) {
    const waiting = audit.request(aSubject(), {});
    scheduler.endTurn();
    assert.equal(await outcomeOf(waiting), "kept");
    assert.equal(audit.logs[0]?.file, scratch.file("volume/a.log"));
    fs.renameSync(scratch.file("volume/a.log"), scratch.file(rotated));
    assert.equal(scratch.entries(rotated).length, 1);
    audit.reopen();
  }
});
