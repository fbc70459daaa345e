// sys/health as probes and load balancers ask for it, of a node in every state.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readFields } from "#core/model/read-fields.ts";
import { healthPaths } from "#core/sealing/health-paths.ts";
import type { LeaderView, NodePort } from "#core/sealing/node-port.ts";
import { sealPaths } from "#core/sealing/seal-paths.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";

const CONFIG = { type: "shamir", shares: 5, threshold: 3, initialisedAtMs: 0 };
const NO_PROGRESS = { entered: 0, nonce: "", isMigrating: false };
const STANDBY: LeaderView = {
  isSelf: false,
  apiAddress: "http://leader:8200",
  clusterAddress: "https://leader:8201",
  isReachable: true,
  heardMsAgo: 12,
  activeSinceMs: 0,
  committedIndex: 7,
  appliedIndex: 7,
};

/** An unsealed standby, but for what is said. */
function aNode(state: Partial<NodePort>): NodePort {
  const node: Partial<NodePort> = {
    facts: { sealType: "shamir", unsealsItself: false } as NodePort["facts"],
    isSealed: () => false,
    sealConfig: () => CONFIG,
    cluster: () => ({ name: "c", id: "i" }),
    leader: () => STANDBY,
    wallMs: () => 0,
    progress: async () => NO_PROGRESS,
    removedFromCluster: () => false,
    isSelfInitPending: () => false,
    isReplaced: () => false,
    whyNotReady: () => undefined,
    tryFirstAudit: async () => {},
    siteRole: () => "alone",
    respondsWithoutLeader: () => false,
    ...state,
  };
  return node as NodePort;
}

async function read(node: NodePort, pattern: string, query = "") {
  const path = [...healthPaths(node, async () => []), ...sealPaths(node)].find(
    (declared) => declared.pattern === pattern,
  );
  const parameters = new Map(new URLSearchParams(query));
  const { values } = readFields({ fields: path?.fields, parameters, captured: new Map() });
  const call = { fields: values, request: {} };
  const response = await path?.operations.read?.run(undefined, call as never as ReadCall & never);
  return response as Response;
}

test("a server with its data in memory is alone, and leads nobody", async () => {
  const leads = async (storageType: string) => {
    const node = aNode({ facts: { storageType } as NodePort["facts"] });
    const leader = () => ({ ...node.leader(), isSelf: true });
    const { data } = await read({ ...node, leader }, "leader");
    return [data?.ha_enabled, data?.is_self];
  };
  assert.deepEqual([await leads("inmem"), await leads("raft")].flat(), [false, false, true, true]);
});

test("a status is whatever a probe wants for a state, if it is one that a response can have", async () => {
  const sealed = aNode({ isSealed: () => true, cluster: () => undefined });
  for (const wanted of [200, 299, 503, 599]) {
    assert.equal((await read(sealed, "health", `sealedcode=${wanted}`)).status, wanted);
  }
  for (const bad of ["", "0", "-5", "99", "100", "101", "199", "600", "1000", "2e2", "ok"]) {
    // Whether or not this node is in that state now.
    for (const name of ["sealedcode", "activecode", "standbycode", "uninitcode", "removedcode"]) {
      await assert.rejects(read(sealed, "health", `${name}=${bad}`), {
        code: "invalid_request",
        message: new RegExp(`"${name}": expected a status of 200 to 599$`),
      });
    }
  }
});

test("a joining node that awaits unseal keys reports initialized and sealed to every caller", async () => {
  const joining = aNode({
    isSealed: () => true,
    sealConfig: () => undefined,
    cluster: () => undefined,
    progress: async () => ({ ...NO_PROGRESS, joining: CONFIG }),
  });
  const health = await read(joining, "health");
  assert.deepEqual([health.status, health.data?.initialized, health.data?.sealed], [503, true, true]);
  assert.deepEqual((await read(joining, "init")).data, { initialized: true });
  const { initialized, sealed, t, n } = (await read(joining, "seal-status")).data ?? {};
  assert.deepEqual({ initialized, sealed, t, n }, { initialized: true, sealed: true, t: 3, n: 5 });
});

test("the seal's health is told with Vault's keys, and since when it is ill", async () => {
  const status = async (failingForMs: number | undefined, hasWrappedAll: boolean) => {
    const backends = [{ name: "shamir", failingForMs, isDisabled: false }];
    const sealCondition = async () => ({ backends, hasWrappedAll });
    const node = aNode({ isSealed: () => true, wallMs: () => 90_000, sealCondition });
    return (await read(node, "seal-backend-status")).data;
  };
  const seal = { name: "shamir", configured: true, disabled: false };
  assert.deepEqual(await status(undefined, true), {
    healthy: true,
    fully_wrapped: true,
    backends: [{ ...seal, healthy: true }],
  });
  const ill = { healthy: false, unhealthy_since: "1970-01-01T00:01:00Z" };
  assert.deepEqual(await status(30_000, false), {
    ...ill,
    fully_wrapped: false,
    backends: [{ ...seal, ...ill }],
  });
});

test("a standby that cannot reach the active node is not well, whatever a probe thinks of standbys", async () => {
  const statusOf = async (view: LeaderView, query: string) =>
    (await read(aNode({ leader: () => view }), "health", query)).status;
  const alone = { ...STANDBY, apiAddress: "" };
  for (const query of ["", "standbyok=true", "standbyok=true&perfstandbyok=true", "standbycode=200"]) {
    assert.equal(await statusOf(alone, query), 474, query);
  }
  assert.equal(await statusOf({ ...STANDBY, isReachable: false }, "standbyok=true"), 474);
  assert.equal(await statusOf(alone, "standbyok=true&haunhealthycode=204"), 204);
  assert.equal(await statusOf(STANDBY, "standbyok=true"), 200);
  assert.equal(await statusOf(STANDBY, "standbyok=true&activecode=299"), 299);
  assert.equal(await statusOf(STANDBY, "standbycode=200"), 200);
});

test("a node that was never initialized says so", async () => {
  const fresh = aNode({ isSealed: () => true, sealConfig: () => undefined, cluster: () => undefined });
  assert.equal((await read(fresh, "health")).status, 501);
  assert.deepEqual((await read(fresh, "init")).data, { initialized: false });
});

test("a standby says how it stands with the active node; others have nothing to say of that", async () => {
  const contactOf = async (state: Partial<NodePort>) => {
    const { status, data = {} } = await read(aNode(state), "health");
    return [status, data.ha_connection_healthy, data.last_request_forwarding_heartbeat_ms];
  };
  assert.deepEqual(await contactOf({}), [429, true, 12]);
  const alone = { ...STANDBY, apiAddress: "", heardMsAgo: undefined };
  assert.deepEqual(await contactOf({ leader: () => alone }), [474, false, undefined]);
  assert.deepEqual(await contactOf({ leader: () => ({ ...alone, isSelf: true }) }), [
    200,
    undefined,
    undefined,
  ]);
  assert.deepEqual(await contactOf({ isSealed: () => true }), [503, undefined, undefined]);
});

test("a node of a site that follows passes the probes of a standby, and tells the sites apart to others", async () => {
  const node = aNode({ siteRole: () => "following" });
  const statusOf = async (query: string) => (await read(node, "health", query)).status;
  const asked = {
    "": 472,
    "standbyok=true": 200,
    "perfstandbyok=true": 200,
    "standbycode=299": 299,
    "standbyok=true&perfstandbyok=true&drsecondarycode=299": 299,
  };
  for (const [query, expected] of Object.entries(asked)) assert.equal(await statusOf(query), expected, query);
  const { data = {} } = await read(node, "health");
  assert.equal(data.replication_dr_mode, "secondary");
  assert.equal(data.replication_primary_canary_age_ms, STANDBY.heardMsAgo);
  assert.equal(data.last_wal, STANDBY.appliedIndex);
  const cut = { siteRole: () => "following" as const, leader: () => ({ ...STANDBY, isReachable: false }) };
  assert.equal((await read(aNode(cut), "health", "standbyok=true")).status, 474);
  const responding = aNode({ ...cut, respondsWithoutLeader: () => true });
  assert.equal((await read(responding, "health", "standbyok=true")).status, 200);
});

test("a node that is removed, replaced or not ready says so in its status and body", async () => {
  const healthOf = async (state: Partial<NodePort>) => {
    const { status, data = {} } = await read(aNode(state), "health", "standbyok=true");
    return [status, data.removed_from_cluster, data.replication_dr_mode, data.not_ready];
  };
  assert.deepEqual(await healthOf({}), [200, undefined, "disabled", undefined]);
  const removed = { removedFromCluster: () => true, isSealed: () => true };
  assert.deepEqual(await healthOf(removed), [530, true, "unknown", undefined]);
  assert.deepEqual(await healthOf({ isReplaced: () => true }), [472, undefined, "secondary", undefined]);
  assert.deepEqual(await healthOf({ whyNotReady: () => "audit" }), [474, undefined, "disabled", "audit"]);
});

test("the health of the active node has Vault's fields, after a first try of the audit devices", async (t) => {
  const tryFirstAudit = t.mock.fn(async () => {});
  const leader = () => ({ ...STANDBY, isSelf: true });
  const node = aNode({ facts: { vaultVersion: "1.2.3" } as NodePort["facts"], leader, tryFirstAudit });
  const data = {
    ...{ initialized: true, sealed: false, standby: false, performance_standby: false, enterprise: false },
    ...{ replication_performance_mode: "disabled", replication_dr_mode: "disabled", version: "1.2.3" },
    ...{ cluster_name: "c", cluster_id: "i", server_time_utc: 0, echo_duration_ms: 0, clock_skew_ms: 0 },
    replication_primary_canary_age_ms: 0,
  };
  assert.deepEqual(await read(node, "health"), { status: 200, bare: true, data });
  assert.equal(tryFirstAudit.mock.callCount(), 1);
  for (const state of [{ isSealed: () => true }, { sealConfig: () => undefined }]) {
    const { data: body = {} } = await read({ ...node, ...state, siteRole: () => "main" }, "health");
    const shown = [body.sealed, body.standby, body.replication_performance_mode, body.last_wal];
    assert.deepEqual(shown, [true, true, "unknown", undefined]);
  }
});

test("only an unsealed node names the leader, and only the leader has an active time", async () => {
  await assert.rejects(read(aNode({ isSealed: () => true }), "leader"), { code: "sealed" });
  const { data = {}, bare } = await read(aNode({}), "leader");
  assert.deepEqual([data.active_time, data.performance_standby, bare], ["0001-01-01T00:00:00Z", false, true]);
  const leader = () => ({ ...STANDBY, isSelf: true });
  assert.equal((await read(aNode({ leader }), "leader")).data?.active_time, "1970-01-01T00:00:00Z");
});

test("a disabled seal that fails does not make the node unhealthy", async () => {
  const backends = [{ name: "old", failingForMs: 5, isDisabled: true }];
  const node = aNode({ sealCondition: async () => ({ backends, hasWrappedAll: true }) });
  const { data, bare } = await read(node, "seal-backend-status");
  assert.deepEqual([data?.healthy, bare], [true, true]);
});

test("the health of an unsealed standby says that it is one", async () => {
  const { status, data } = await read(aNode({}), "health");
  assert.deepEqual([status, data?.sealed, data?.standby], [429, false, true]);
});
