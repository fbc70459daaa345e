import assert from "node:assert/strict";
import { test } from "node:test";
import type { StaleService } from "#apps/server/request/forwarding/confirmed-state.ts";
import { admitLocally } from "#apps/server/request/forwarding/local-requests.ts";
import type { NodePort } from "#core/sealing/node-port.ts";
import { sealPaths } from "#core/sealing/seal-paths.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const SEAL = sealPaths({} as NodePort).find(({ seals }) => seals) ?? assert.fail();
const { isFromNode, ...request } = aRequest();
const thread = {
  status: { get: () => 1, openLeaderTerm: undefined },
  consensus: { readGate: () => false, followerGate: () => false },
};

const admit = async (withoutLeader: StaleService | undefined, path = SEAL) =>
  admitLocally({ thread, confirmed: { withoutLeader } }, request, path);

test("a node without a leader can be sealed if it serves stale reads, or is about to", async () => {
  assert.equal((await admit({ phase: "serving", ageMs: 6000 })).staleSeconds, 6);
  assert.equal((await admit({ phase: "waiting", ageMs: 2000 })).staleSeconds, 2);
  await assert.rejects(admit(undefined), { code: "no_leader" });
});

test("stale reads open no other node-local path", async () => {
  const { withoutLeader, ...other } = SEAL;
  await assert.rejects(admit({ phase: "serving", ageMs: 6000 }, other), { code: "no_leader" });
});
