// `recover` restores the stored object exactly, or it rejects the path and changes nothing.
import assert from "node:assert/strict";
import { utf8Text } from "#lib/base/bytes.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { type Declared, declaredBy, keysOf, stage } from "./engine-stage.ts";
import type { EngineCase, EngineSubject } from "./engine-subject.ts";
import { INEXACT } from "./recover-exceptions.ts";

/**
 * Deleting a KMIP role revokes its client certificates, and deleting a broker service its approvals. Recovery
 * must not undo a revocation.
 */
const REVOKED_ON_DELETE: Readonly<Record<string, RegExp>> = {
  kmip: /\/(credential|issued|revoked)[\w-]*\//,
  broker: /\/approval\//,
};

export function recoverCases(subject: EngineSubject): EngineCase[] {
  const check = async (): Promise<void> => {
    const rejected: string[] = [];
    for (const update of declaredBy(subject).filter(isStoredObject))
      if (await isRejected(subject, update)) rejected.push(update.path.pattern);
    assert.deepEqual(
      rejected.sort(),
      INEXACT[subject.engine.kind === "auth" ? `auth: ${subject.name}` : subject.name] ?? [],
      "see recover-exceptions.ts",
    );
  };
  return [{ name: "recover restores the stored records, or rejects the path", check }];
}

function isStoredObject({ operation, path, isOpen, writes }: Declared): boolean {
  return operation === "update" && writes && !isOpen && path.operations.read?.writes === false;
}

async function isRejected(subject: EngineSubject, { request, path }: Declared): Promise<boolean> {
  const core = await stage(subject);
  await core.request(request);
  const before = await core.get(request.path);
  if (before.status !== 200) return false;
  const stored = recordsOf(core, subject);
  const snapshotId = await core.loadSnapshot();
  if (path.operations.delete) await core.delete(request.path);
  const deleted = recordsOf(core, subject);
  const query = { recover_snapshot_id: snapshotId };
  const { status, errors } = await core.request({ method: "RECOVER", path: request.path, query });
  if (status >= 400) {
    assert.equal(status, 400, `${request.path}: ${errors}`);
    assert.deepEqual(recordsOf(core, subject), deleted, `${request.path} was rejected, but changed`);
    return true;
  }
  // KV version 2 keeps the deleted version, and adds the recovered value as the next one.
  if (subject.mount.options?.version === "2" && path.recover)
    assert.deepEqual((await core.get(request.path)).data.data, before.data.data);
  else assert.deepEqual(recordsOf(core, subject), stored, request.path);
  return false;
}

/** Decrypted, with JSON content parsed so that the order of members does not matter. */
function recordsOf(core: TestCore, subject: EngineSubject): Record<string, unknown> {
  return Object.fromEntries(
    keysOf(core, subject)
      .filter((key) => !REVOKED_ON_DELETE[subject.engine.type]?.test(key))
      .map((key) => {
        const bytes = core.thread.barrier.decrypt(key, core.store.get(key)?.value ?? new Uint8Array());
        const content = bytes.subarray(bytes.indexOf(0x0a) + 1);
        const isJson = content[0] === 0x7b && content.at(-1) === 0x7d;
        return [key, isJson ? JSON.parse(utf8Text(content)) : Buffer.from(bytes).toString("hex")];
      }),
  );
}
