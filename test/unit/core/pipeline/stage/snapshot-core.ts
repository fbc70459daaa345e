// A core with stored objects of several kinds, and a loaded snapshot of them.
import assert from "node:assert/strict";
import type { DataSource } from "#core/model/route.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { childOf } from "../../tokens/stage/child-of.ts";
import { probeEngine, probePaths, SERVED } from "./probe-paths.ts";

const record = jsonRecord<JsonObject>("probe", 1);

/** A read omits the password, and returns the other members in reverse order. */
const STORED: Partial<AnyPath<unknown>> = {
  fields: { name: text("Name."), color: text("Color."), size: text("Size."), password: text("Password.") },
  operations: {
    read: reads((_engine, { storage, fields }) => {
      const found = storage.read(record, String(fields.name));
      return (
        found && { data: { size: found.size, color: found.color, name: "other", computed: 1 } as JsonObject }
      );
    }),
    update: writes((_engine, { storage, fields }) => {
      const key = String(fields.name);
      if (key !== "fixed" || !storage.read(record, key)) storage.write(record, key, fields as JsonObject);
    }),
    delete: writes((_engine, { storage, fields }) => void storage.delete(String(fields.name))),
  },
};

const ENGINE = probeEngine("probe", {
  "roles/:name": STORED,
  "versions/:name": { ...STORED, recoversAsNewVersion: true },
  computed: { operations: { read: SERVED } },
  creds: { operations: { read: writes(() => ({ data: {} })) } },
  signature: { operations: { read: { ...SERVED, usesKey: true } } },
});
const SYSTEM = probePaths({
  "mounts/:path*": { enablesMount: "secret", fields: { path: text("Path."), type: text("Type.") } },
  "auth/:path*": { enablesMount: "auth", fields: { path: text("Path."), type: text("Type.") } },
  "policy/stored": {},
  "policy/sudo": { access: "sudo" },
  "policy/own": { access: "self" },
  leases: {},
});

/** @param stored written before the snapshot, by path @param policy of `token` */
export async function aCoreWithSnapshot(stored: Record<string, JsonObject> = {}, policy = "") {
  const core = await aSystem(SYSTEM, {
    engines: [ENGINE, kvEngine, cubbyholeEngine],
    mounts: [
      ...["probe", "kv", "cubbyhole"].map((type) => ({ path: `${type}/`, type })),
      { path: "moved/", type: "kv" },
      { path: "kv2/", type: "kv", options: { version: "2" } },
    ],
    policyTexts: { caller: policy },
  });
  for (const [path, body] of Object.entries(stored))
    assert.deepEqual((await core.post(path, body)).errors, []);
  const token = await childOf(core, { policies: ["caller"] });
  const id = await core.loadSnapshot();
  const snapshot = core.thread.snapshots.get(id) ?? assert.fail();
  const alter = (changes: Partial<DataSource>) => core.thread.snapshots.set(id, { ...snapshot, ...changes });
  return {
    core,
    token,
    alter,
    /** Pretends that the snapshot's mounts have changed since. */
    changeMounts: (changes: Partial<MountEntry>) =>
      alter({ liveEntryOf: (_namespace, old) => ({ ...old, ...changes }) }),
    read: (path: string, more: Partial<TestRequest> = {}) =>
      core.request({ method: "GET", path, query: { read_snapshot_id: id }, ...more }),
    recover: (path: string, from?: string, caller?: string) =>
      core.request({
        method: "RECOVER",
        path,
        token: caller,
        query: { recover_snapshot_id: id, ...(from && { recover_source_path: from }) },
      }),
  };
}
