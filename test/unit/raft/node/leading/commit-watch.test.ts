// When a leader gives up its place because nothing it sends is acknowledged, and when it does not.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { MemberStatus, Status } from "#raft/core/status.ts";
import { CommitWatch } from "#raft/node/leading/leader-health.ts";
import { LoneNode } from "#test/raft-node/lone-node.ts";

const ELECTION_MS = 500;
const MIB = 1024 * 1024;

const status = LoneNode.leading().raft.status();
const member = (id: number, match: number): MemberStatus => ({
  ...(status.members[0] as MemberStatus),
  id,
  match,
  recentlyActive: true,
  state: "replicate",
});

/** Node 1 leads; entry 2 waits for one of the others. */
function waiting(changes: Partial<Status> = {}): Status {
  return {
    ...status,
    committed: 1,
    lastIndex: 2,
    members: [member(1, 2), member(2, 1), member(3, 1)],
    ...changes,
  };
}

/** After how long it steps down, if it does within a minute. */
function stepsDownAfterMs(watch: CommitWatch, statusAt: (ms: number) => Status): number | undefined {
  for (let ms = 0; ms < 60_000; ms += 250) {
    if (watch.check(statusAt(ms), ELECTION_MS, ms) !== undefined) return ms;
  }
  return undefined;
}

const aWatch = (options: { fit?: readonly number[]; nextBytes?: number } = {}): CommitWatch =>
  new CommitWatch({
    isEligible: (peer) => (options.fit ?? [2, 3]).includes(peer),
    nextBytes: () => options.nextBytes ?? 100,
  });

describe("a leader steps down", () => {
  test("when for six election timeouts nobody acknowledges what waits", () => {
    assert.equal(
      stepsDownAfterMs(aWatch(), () => waiting()),
      3250,
    );
  });

  test("though more and more writes come in", () => {
    const growing = (ms: number): Status => {
      const lastIndex = 2 + ms;
      return waiting({ lastIndex, members: [member(1, lastIndex), member(2, 1), member(3, 1)] });
    };
    assert.equal(stepsDownAfterMs(aWatch(), growing), 3250);
  });
});

describe("a leader stays", () => {
  test("when nothing waits", () => {
    assert.equal(
      stepsDownAfterMs(aWatch(), () => waiting({ committed: 2 })),
      undefined,
    );
  });

  test("while a large entry may still be on a slow way", () => {
    const tookMs = stepsDownAfterMs(aWatch({ nextBytes: 8 * MIB }), () => waiting()) ?? 0;
    assert.ok(tookMs > 30_000, `${tookMs} ms`);
  });

  test("while one member catches up, however slowly", () => {
    const moving = (ms: number): Status =>
      waiting({ lastIndex: 100, members: [member(1, 100), member(2, Math.floor(ms / 3000)), member(3, 0)] });
    assert.equal(stepsDownAfterMs(aWatch(), moving), undefined);
  });

  test("when the others say that their own disks stall", () => {
    assert.equal(
      stepsDownAfterMs(aWatch({ fit: [3] }), () => waiting()),
      undefined,
    );
  });

  test("when the others could elect nobody without it", () => {
    const silent = { ...member(3, 1), recentlyActive: false };
    const members = [member(1, 2), member(2, 1), silent];
    assert.equal(
      stepsDownAfterMs(aWatch(), () => waiting({ members })),
      undefined,
    );
  });
});

test("each time in vain it waits twice as long", () => {
  const watch = aWatch();
  const first = stepsDownAfterMs(watch, () => waiting()) ?? 0;
  watch.reset();
  const second = stepsDownAfterMs(watch, () => waiting()) ?? 0;
  assert.ok(second >= 2 * first - 250, `${first}, then ${second} ms`);
});
