// Writes outside a request's own transaction are named in the list of lost writes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type HostedMountsInput, hostedServices } from "#apps/server/request/plugins/hosted-services.ts";
import { StoredLocks } from "#core/lockout/stored-locks.ts";
import { writeOriginOf } from "#core/pipeline/attempt.ts";
import type { RoutedRequest } from "#core/pipeline/routed-request.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { Transactor } from "#core/state/transactor.ts";
import { REQUEST_NOTE } from "#core/state/write-note.ts";
import { ObjectStore } from "#engines/kmip/objects/object-store.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { aCore } from "#test/core-harness/a-core.ts";

/** A thread of a cluster with a DR secondary, which collects notes instead of committing. */
async function noting() {
  const core = await aCore();
  const { store, thread, node } = core;
  const { barrier, cache, mounts } = thread;
  const notes: unknown[] = [];
  const run: Transactor["run"] = async (work, writtenBy = {}) => {
    const transaction = new Transaction({ store, barrier, nowMs: 0, writtenBy });
    const result = await work(transaction);
    const { request } = transaction.proposal(node.nextId());
    notes.push(request && JSON.parse(utf8Text(barrier.decrypt(REQUEST_NOTE, request))));
    return { result, version: 1 };
  };
  const transactor = { run } as Transactor;
  return { core, notes, mounts, thread: { store, barrier, cache, transactor, logTimeMs: () => 0 } };
}

test("a plugin's write names its mount and storage key", async () => {
  const { core, notes, mounts, thread } = await noting();
  const entry = mounts.at("root", "auth/token/") ?? assert.fail("no mount");
  const services = hostedServices({ thread, parts: { mounts } } as unknown as HostedMountsInput, () => entry);
  const { storage } = services({ ...entry, namespace: "root" } as unknown as Parameters<typeof services>[0]);
  await core.node.turns.during(Promise.resolve(storage.put("role/admin", utf8("a secret value"))));
  const targets = [{ type: "storage_key", id: "role/admin" }];
  assert.deepEqual(notes, [{ path: "auth/token/", accessor: "", operation: "plugin-write", targets }]);
});

test("a lockout names its auth method, and not the user", async () => {
  const { core, notes, thread } = await noting();
  const locks = new StoredLocks({ ...thread, hashText: () => "hash" });
  await core.node.turns.during(locks.add({ mount: "auth_userpass_1", name: "ada" }, 1000));
  const targets = [{ type: "mount_accessor", id: "auth_userpass_1" }];
  assert.deepEqual(notes, [{ path: "sys/locked-users", accessor: "", operation: "lock", targets }]);
});

test("a node's internal request counts as background work, but a KMIP request does not", () => {
  const notedPath = (path: string) =>
    writeOriginOf({ request: { path, isFromNode: true } } as unknown as RoutedRequest).request?.path;
  assert.equal(notedPath("sys/internal/site-root-key"), undefined);
  assert.equal(notedPath("kmip/message/create"), "kmip/message/create");
});

test("a KMIP write names the objects that it changed", async () => {
  const { notes, thread } = await noting();
  const request = { path: "kmip/message/7/revoke", operation: "update" };
  await thread.transactor.run(
    async (transaction) => {
      const { storage } = viewsOfMount(transaction, { namespace: "root", uuid: "kmip" });
      const objects = new ObjectStore(storage, { logMs: 0, wallMs: 0 });
      objects.put({ id: "volume-key", attributes: [], body: undefined });
      await objects.save(storage);
    },
    { request },
  );
  const targets = [{ type: "unique_identifier", id: "volume-key" }];
  assert.deepEqual(notes, [{ ...request, accessor: "", targets }]);
});
