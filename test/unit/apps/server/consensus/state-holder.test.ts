import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { StateHolder } from "#apps/server/consensus/state-holder.ts";
import { StateDamageError } from "#storage/storage-errors.ts";

test("after damage was found, checksums alone vouch for no state until it was verified", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const opened = async (work: (holder: StateHolder) => void): Promise<boolean> => {
    const holder = await StateHolder.open({ dataDirectory, isCopy: false, notifyThreads: async () => {} });
    work(holder);
    await holder.close();
    return holder.tables !== undefined;
  };
  assert.equal(await opened((holder) => holder.explain(new Error("another failure"))), true);
  assert.equal(await opened((holder) => holder.explain(new StateDamageError("a record is missing"))), true);
  assert.equal(await opened(() => {}), false);
  assert.equal(await opened((holder) => holder.verified()), false);
  assert.equal(await opened(() => {}), true);
});

test("who has only a copy of the state is told to restart, not to copy a directory", async (t) => {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-state-holder-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const holder = await StateHolder.open({ dataDirectory, isCopy: true, notifyThreads: async () => {} });
  const { message } = holder.explain(new StateDamageError("a record is missing")) as Error;
  await holder.close();
  assert.match(
    message,
    /a record is missing; restart this node, and it reads the state from the shared storage again$/,
  );
});
