import assert from "node:assert/strict";
import { test } from "node:test";
import type { Proposal } from "#storage/consensus.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import { MAX_KEY_BYTES } from "#storage/kv-store.ts";
import { ProposalBatch, readProposals } from "#storage/proposal-codec.ts";

const LIMIT_BYTES = 1000;

function proposal(sequence: number, key: string, bytes = 10): Proposal {
  return {
    id: { origin: 7, sequence, sentAtMs: 1000 + sequence },
    epoch: 3,
    checks: [{ key, version: sequence }],
    writes: [
      { key, value: new Uint8Array(bytes).fill(sequence) },
      { key: `${key}/old`, value: undefined },
    ],
  };
}

test("a turn's proposals arrive as they were, without those that were refused among them", () => {
  const batch = new ProposalBatch();
  const taken = [proposal(1, "a"), proposal(2, "ключ"), proposal(3, "c")];
  const [first, second, third] = taken as [Proposal, Proposal, Proposal];
  assert.ok(batch.isEmpty);
  assert.ok(batch.add(1, first, LIMIT_BYTES) < LIMIT_BYTES);
  assert.ok(batch.add(90, proposal(90, "large", LIMIT_BYTES), LIMIT_BYTES) > LIMIT_BYTES);
  batch.add(2, second, LIMIT_BYTES);
  assert.throws(
    () => batch.add(91, proposal(91, "k".repeat(MAX_KEY_BYTES + 1)), LIMIT_BYTES),
    /key is too large/,
  );
  batch.add(3, third, LIMIT_BYTES);
  assert.throws(() => batch.add(92, proposal(92, "k".repeat(MAX_KEY_BYTES + 1)), LIMIT_BYTES), RangeError);

  const received = readProposals(batch.take());
  assert.deepEqual(
    received.map(({ call, epoch, checks, payload }) => ({ call, epoch, checks, ...decodePayload(payload) })),
    taken.map(({ id, epoch, checks, writes }, at) => ({
      call: at + 1,
      epoch,
      checks,
      id,
      writes,
      logTimeMs: 0,
    })),
  );
  assert.ok(batch.isEmpty);
});

test("a batch of refused proposals alone is empty", () => {
  const batch = new ProposalBatch();
  batch.add(1, proposal(1, "large", LIMIT_BYTES), LIMIT_BYTES);
  assert.ok(batch.isEmpty);
  assert.equal(batch.take().length, 0);
});

test("a proposal may depend on more records than it may write", () => {
  const batch = new ProposalBatch();
  const checks = Array.from({ length: 70_000 }, (_, at) => ({ key: String(at), version: at }));
  batch.add(1, { ...proposal(1, "a"), checks }, LIMIT_BYTES);
  assert.deepEqual(
    readProposals(batch.take()).map(({ call, checks: read }) => [call, read.length]),
    [[1, checks.length]],
  );
});

test("a proposal of exactly the size limit is sent, with or without a receipt", () => {
  const bytes = new ProposalBatch().add(1, proposal(1, "a"), LIMIT_BYTES);
  for (const receipt of [undefined, new Uint8Array(20)]) {
    for (const limit of [bytes - 1, bytes]) {
      const batch = new ProposalBatch();
      assert.equal(batch.add(1, { ...proposal(1, "a"), receipt }, limit), bytes);
      assert.equal(batch.isEmpty, limit < bytes);
    }
  }
});
