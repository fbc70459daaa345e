// A node that is told to join a cluster which cannot be reached, or not yet.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ClusterJoiner, type ClusterJoinerOptions } from "#cluster/membership/joining/cluster-joiner.ts";
import type { JoinTarget } from "#cluster/membership/joining/join-target.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import { Secret } from "#lib/base/secret.ts";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { freePort } from "#test/server/free-port.ts";

function aDesk(options: Partial<ClusterJoinerOptions> = {}): ClusterJoiner & Disposable {
  const sealManager = {
    isJoining: false,
    pendJoin() {
      this.isJoining = true;
    },
  };
  const desk = new ClusterJoiner({
    sealType: "shamir",
    seal: () => sealManager as unknown as SealManager,
    request: () => ({ incarnation: 1, nodeId: "n", clusterAddr: "", forwardingAddr: "", pins: [] }),
    isInitialized: () => false,
    requireMember: () => {},
    accepted: async () => {},
    rejoin: async () => true,
    findMembers: async () => [],
    maxWaitMs: 200,
    logger: new RecordingLogger(),
    ...options,
  });
  return Object.assign(desk, { [Symbol.dispose]: () => desk.close() });
}

async function target(retries: boolean, leaderApiAddr?: string): Promise<JoinTarget> {
  return {
    leaderApiAddr: leaderApiAddr ?? `http://127.0.0.1:${await freePort()}`,
    autoJoin: undefined,
    caCert: "",
    clientCert: "",
    clientKey: "",
    tlsServerName: "",
    isNonVoter: false,
    retries,
  };
}

/** Serves its status, and leaves the join protocol to `respond`. */
function aMember(
  respond: Parameters<typeof FakeVault.start>[0],
  version = COFFER_VERSION,
): Promise<FakeVault> {
  return FakeVault.start((request, ...rest) =>
    request.url.endsWith("/seal-status") ? { json: { coffer_version: version } } : respond(request, ...rest),
  );
}

test("it does not join a cluster that is too old, and names both ways forward", async () => {
  const data = { challenge: "c", sealed_secret: "AAAA", seal_config: { type: "shamir" } };
  await using leader = await aMember(() => ({ json: { data } }), "0.6.0");
  using desk = aDesk();
  await assert.rejects(desk.join(await target(false, leader.address)), /to 0\.7 first, or stop all nodes/);
});

test("it has not joined while it goes on trying", async () => {
  using desk = aDesk();
  assert.equal(await desk.join(await target(true)), false);
});

test("it refuses where it is to try only once", async () => {
  using desk = aDesk();
  await assert.rejects(desk.join(await target(false)), /failed to join raft cluster/);
});

test("it has joined where it is in a cluster already", async () => {
  using desk = aDesk({ isInitialized: () => true });
  assert.equal(await desk.join(await target(true)), true);
});

test("unseal keys that come too early are answered with the reason, and when the node tries again", async () => {
  using desk = aDesk();
  await desk.join(await target(true));
  await assert.rejects(desk.joinNow(), /has not joined a cluster yet, and retries in \d s: http:.*refused/);
});

test("unseal keys that come right after the first node was unsealed make the node try again at once", async () => {
  let asked = 0;
  const challenge = {
    challenge: "c",
    sealed_secret: "AAAA",
    seal_config: { type: "shamir", secret_shares: 1, secret_threshold: 1 },
  };
  await using leader = await aMember(() =>
    ++asked < 8 ? { status: 503, json: { errors: ["no leader"] } } : { json: { data: challenge } },
  );
  using desk = aDesk({ maxWaitMs: 10_000 });
  await desk.join(await target(true, leader.address));
  const since = performance.now();
  await desk.joinNow();
  // Eight attempts with the rests between them would take a quarter of a minute.
  assert.ok(performance.now() - since < 5000);
  assert.equal(asked, 8);
});

test("a node whose state arrives during a join attempt does not ask to be admitted again", async () => {
  let asked = 0;
  const challenge = { challenge: "c", sealed_secret: "AAAA", seal_config: { type: "static" } };
  await using leader = await aMember(() => {
    asked++;
    return { json: { data: challenge } };
  });
  const seal = {
    isJoining: false,
    openJoinSecret: async () => new Secret(new Uint8Array(32)),
    pendJoin() {},
  };
  using desk = aDesk({ sealType: "static", seal: () => seal, isInitialized: () => asked > 0 });
  await desk.join(await target(false, leader.address));
  assert.equal(asked, 1);
});

test("a load balancer that also lists sealed nodes passes both the challenge and the answer", async () => {
  let asked = 0;
  const challenge = { challenge: "c", sealed_secret: "AAAA", seal_config: { type: "static" } };
  await using balancer = await aMember(() => {
    if (++asked % 3 !== 0) return { status: 503, json: { errors: ["Vault is sealed"] } };
    return asked === 3
      ? { json: { data: challenge } }
      : { status: 400, json: { errors: ["from the leader"] } };
  });
  const seal = {
    isJoining: false,
    openJoinSecret: async () => new Secret(new Uint8Array(32)),
    pendJoin() {},
  };
  using desk = aDesk({ sealType: "static", seal: () => seal });
  await assert.rejects(desk.join(await target(false, balancer.address)), /from the leader/);
});
