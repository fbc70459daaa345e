import assert from "node:assert/strict";
import { test } from "node:test";
import { SiteOperations } from "#cluster/membership/site-operations.ts";
import { transact } from "../../core/tokens/stage/token-state.ts";
import { aLeader, type Described } from "./stage/a-leader.ts";

const BERN = { site: "bern", isVoter: false };

/** The leader is in Zurich. */
async function aCluster(...others: Described[]) {
  const { core, parts, members } = await aLeader({ site: "zurich" }, ...others);
  const sites = new SiteOperations(parts.cluster.consensus, core);
  return {
    members,
    read: () => transact(core, (transaction) => sites.read(transaction)),
    move: (site?: string) => transact(core, (transaction) => sites.move(transaction, site)),
  };
}

test("each site is listed with its votes, its health and its best node", async () => {
  const { read } = await aCluster(
    { ...BERN, match: 490, roundTripMs: 12.34 },
    { ...BERN, match: 400, isFailoverPending: true },
  );
  const bern = { name: "bern", main: false, nodes: ["coffer-1", "coffer-2"], voters: 0, healthy: false };
  const zurich = { name: "zurich", main: true, nodes: ["coffer-0"], voters: 1, healthy: true };
  assert.deepEqual(await read(), {
    main_site: "zurich",
    move: null,
    sites: [
      { ...bern, failover_pending: ["coffer-2"], behind: 10, round_trip_ms: 12.3 },
      { ...zurich, failover_pending: [], behind: 0, round_trip_ms: 0 },
    ],
  });
});

test("a move is rejected unless every voter has a site, and the target's voters are ready", async () => {
  for (const site of [undefined, "basel"])
    await assert.rejects((await aCluster(BERN, { isVoter: false })).move(site), /which are bern, zurich$/);
  for (const [others, reason] of [
    [[BERN, {}], /: coffer-2 would keep a vote/],
    [[{ ...BERN, wantsVote: false }], /no node of bern may vote/],
    [[BERN, { ...BERN, isSealed: true }], /: coffer-2 is not ready/],
    [[{ ...BERN, isConnected: false }], /: coffer-1 is not ready/],
    [[{ ...BERN, heardMsAgo: 10_000 }], /: coffer-1 is not ready/],
  ] as const)
    await assert.rejects((await aCluster(...others)).move("bern"), reason);
});

test("a move reports its progress, and a move to the primary site only cancels another", async () => {
  const down = { isVoter: false, isConnected: false };
  const { read, move, members } = await aCluster(BERN, { ...BERN, ...down, wantsVote: false }, down);
  await move("zurich");
  assert.equal((await read()).move, null);
  await move("bern");
  assert.deepEqual((await read()).move, {
    to: "bern",
    progress: "promotes the first node of the site to voter",
    waits_for: [],
  });
  Object.assign(members[1] ?? {}, { isSealed: true });
  assert.deepEqual((await read()).move, {
    to: "bern",
    progress: "waits until the nodes of the site are ready",
    waits_for: ["coffer-1"],
  });
  await move("zurich");
  assert.deepEqual((await read()).move, { to: "zurich", progress: "moves the other votes", waits_for: [] });
});
