import assert from "node:assert/strict";
import { test } from "node:test";
import { Leases } from "#core/leases/leases.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { probeEngine } from "./stage/probe-paths.ts";

const record = jsonRecord<number>("count", 1);

function serving(path: Partial<AnyPath<unknown>>, more: CoreOptions = {}) {
  return aCore({
    ...more,
    engines: [probeEngine("probe", { a: path }), cubbyholeEngine],
    mounts: ["probe", "cubbyhole"].map((type) => ({ path: `${type}/`, type })),
    policies: { creates: { "probe/a": ["create"] } },
  });
}

test("a handler with several reads runs once if nothing is written meanwhile", async () => {
  let runs = 0;
  const read = reads(async (_engine, { storage }) => {
    for (const key of ["a", "b"]) storage.read(record, key);
    return { data: { runs: ++runs } };
  });
  const core = await serving({ operations: { read } });
  assert.deepEqual((await core.get("probe/a")).data, { runs: 1 });
});

test("a creation needs no update capability to commit the outcome of its external call", async () => {
  const update = queriesExternal({
    ask: async () => 1,
    commitOutcome: (_engine, count, { storage }) => void storage.write(record, "a", count),
  });
  const core = await serving({ exists: () => false, operations: { update } });
  const token = await childOf(core, { policies: ["creates"] });
  assert.equal((await core.post("probe/a", {}, token)).status, 204);
});

test("the lease of a wrapped response is revoked if the response cannot be audited", async (t) => {
  const secret = { kind: "account", renewable: false, internal: {} };
  const audit = {
    isEnabled: true,
    request: () => {},
    response: () => Promise.reject(new VaultError("audit_failed", "the disk is full")),
  };
  const core = await serving({ operations: { read: writes(() => ({ data: { a: 1 }, secret })) } }, { audit });
  const { mock } = t.mock.method(Leases.prototype, "abandon", async () => {});
  const { thrown } = await core.request({ method: "GET", path: "probe/a", wrapTtlSeconds: 60 });
  assert.match(String(thrown), /the disk is full/);
  assert.match(String(mock.calls[0]?.arguments[1]), /^probe\/a\//);
});
