// A request's reads see one state, also while other writes are applied.
import assert from "node:assert/strict";
import { test } from "node:test";
import { VaultError } from "#lib/base/vault-error.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

for (const firstRead of ["get", "list"])
  test(`a ${firstRead} and a later read see one state while a batch is being applied`, async () => {
    const [hasRead, wasWritten] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const pair = definePath<null>()({
      pattern: "pair",
      summary: "Two records that are written together.",
      operations: {
        update: writes((_mount, { storage }) => {
          for (const key of ["a", "b"]) storage.put(key, Uint8Array.of(1));
        }),
        read: reads(async (_mount, { storage }) => {
          const a = firstRead === "get" ? storage.has("a") : (await storage.list("")).includes("a");
          hasRead.resolve();
          await wasWritten.promise;
          return { data: { a, b: storage.has("b") } };
        }),
      },
    });
    const engine = defineEngine<null>({ type: "pair", kind: "secret", open: () => null, paths: [pair] });
    const core = await aCore({ engines: [engine], mounts: [{ path: "p/", type: "pair" }] });
    const { status } = core.node;
    const before = status.get("appliedIndex");
    const reading = core.get("p/pair");
    await hasRead.promise;
    await core.post("p/pair");
    status.set("appliedIndex", before);
    status.set("applying", 1);
    wasWritten.resolve();
    assert.deepEqual((await reading).data, { a: true, b: true });
  });

for (const [what, isRetry] of [
  ["a request that writes", false],
  ["a retry that writes nothing", true],
] as const)
  test(`${what} lists and reads one state`, async () => {
    let runs = 0;
    const put = definePath<null>()({
      pattern: "put",
      summary: "Adds a record.",
      operations: { update: writes((_mount, { storage }) => void storage.put(`${runs}`, Uint8Array.of(1))) },
    });
    const racingRun = isRetry ? 2 : 1;
    const search = definePath<null>()({
      pattern: "search",
      summary: "Lists and then reads, with another write in between.",
      operations: {
        update: writes(async (_mount, { storage }) => {
          const run = ++runs;
          if (!isRetry) storage.requireConsistentLists();
          // Causes a conflict.
          if (run < racingRun) storage.has("1");
          const isListed = (await storage.list("")).includes(`${racingRun}`);
          if (run <= racingRun) await core.post("p/put");
          if (run === 1) storage.put("own", Uint8Array.of(1));
          return { data: { isListed, exists: storage.has(`${racingRun}`) } };
        }),
      },
    });
    const engine = defineEngine<null>({
      type: "race",
      kind: "secret",
      open: () => null,
      paths: [put, search],
    });
    const core: TestCore = await aCore({ engines: [engine], mounts: [{ path: "p/", type: "race" }] });
    assert.deepEqual((await core.post("p/search")).data, { isListed: true, exists: true });
  });

test("an unrelated write does not repeat a failed external call", async () => {
  let calls = 0;
  const path = definePath<null>()({
    pattern: "call",
    summary: "Fails after two reads and another request's write.",
    operations: {
      update: writes((_mount, { storage }) => void storage.put("other", Uint8Array.of(1))),
      read: reads(async (_mount, { storage }) => {
        for (const key of ["a", "b"]) storage.has(key);
        calls++;
        await core.post("p/call");
        throw new VaultError("upstream_failed", "timed out");
      }),
    },
  });
  const engine = defineEngine<null>({ type: "call", kind: "secret", open: () => null, paths: [path] });
  const core: TestCore = await aCore({ engines: [engine], mounts: [{ path: "p/", type: "call" }] });
  assert.deepEqual([(await core.get("p/call")).status, calls], [502, 1]);
});

for (const ending of ["returns", "throws"])
  test(`background work that ${ending} after reads that span a write runs again`, async () => {
    const { transactor } = (await aCore()).thread;
    const keys = ["guard/a", "guard/b"] as const;
    const { result } = await transactor.run(async (transaction) => {
      const a = transaction.has(keys[0]);
      await transactor.run((other) => {
        for (const key of keys) other.put(key, a ? undefined : Uint8Array.of(1));
      });
      const b = transaction.has(keys[1]);
      if (ending === "throws") assert.equal(a, b);
      return { a, b };
    });
    assert.deepEqual(result, { a: true, b: true });
  });
