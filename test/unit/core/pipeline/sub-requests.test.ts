import assert from "node:assert/strict";
import { test } from "node:test";
import { kvV1 } from "#engines/kv/v1/kv-v1.ts";
import { Secret } from "#lib/base/secret.ts";
import { type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import type { ClientCredential } from "#sdk/logical/sub-requests.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { CONTROL_GROUP, policyText, ruleText } from "#test/policies/acl-of.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { probeEngine, probePaths } from "./stage/probe-paths.ts";

const DENIED = { code: "permission_denied" };
const POLICY = [
  policyText({ "probe/*": "read update", "kv/*": "read", "kv/hidden": "deny" }),
  ruleText("kv/strict", "update", 'required_parameters = ["a"]\ndenied_parameters = { b = [] }'),
  ruleText("kv/held", "read", CONTROL_GROUP),
].join("\n");

async function aHandler() {
  let work: (call: ReadCall) => unknown;
  const run = reads(async (_engine, call) => ({ data: { result: ((await work(call)) ?? null) as null } }));
  const engine = probeEngine("probe", {
    run: { operations: { read: run, update: run } },
    open: { access: "none", operations: { read: run } },
    creds: { operations: { read: writes(() => ({ data: {} })) } },
  });
  const core = await aSystem(probePaths({ plain: {} }), {
    engines: [engine, kvV1],
    mounts: ["probe", "kv"].map((type) => ({ path: `${type}/`, type })),
    policyTexts: { caller: POLICY },
  });
  for (const name of ["a", "hidden", "held"]) await core.post(`kv/${name}`, { color: "red" });
  const token = await childOf(core, { policies: ["caller"] });
  /** Runs `given` as the handler of a request. @returns its result @throws its error */
  const inHandler = async (given: typeof work, request: Partial<TestRequest> = {}) => {
    work = given;
    const { data, thrown } = await core.request({ method: "GET", path: "probe/run", token, ...request });
    if (thrown) throw thrown;
    return data.result;
  };
  return { core, token, inHandler };
}

const colorAt = (path: string) => async (call: ReadCall) => {
  const response = await call.subRequests().read(path);
  return ((response?.rawData?.parse() ?? response?.data) as { color: string } | undefined)?.color;
};

test("a handler reads what its caller may read, and nothing without a caller or an approval", async () => {
  const { inHandler } = await aHandler();
  assert.equal(await inHandler(colorAt("kv/a")), "red");
  await assert.rejects(inHandler(colorAt("kv/hidden")), DENIED);
  await assert.rejects(inHandler(colorAt("kv/held")), DENIED);
  await assert.rejects(inHandler(colorAt("kv/a"), { path: "probe/open", token: null }), DENIED);
});

test("a reference names only a stored value of a secrets engine, even for root", async () => {
  const { core, inHandler } = await aHandler();
  for (const path of ["sys/plain", "auth/token/lookup-self", "probe/creds"])
    await assert.rejects(inHandler(colorAt(path), { token: core.rootToken }), /nothing can refer to it/);
});

test("a cycle of references ends after four sub-requests", async () => {
  const { inHandler } = await aHandler();
  const depths: unknown[] = [];
  const cycle = (call: ReadCall) => depths.push(call.request.depth) && colorAt("probe/run")(call);
  await assert.rejects(inHandler(cycle), /more than 4 paths refer to one another/);
  assert.deepEqual(depths, [undefined, 1, 2, 3, 4]);
});

test("a check applies parameter constraints only to the parameters that it is given", async () => {
  const { inHandler } = await aHandler();
  const checks = (call: ReadCall) => {
    const others = call.subRequests();
    return [
      [others.may("update", "kv/strict"), others.mayWithApprovals("update", "kv/strict")],
      [others.may("update", "kv/strict", new Map()), others.mayRepeatAt("kv/strict")],
      [
        others.mayRepeatAt("kv/strict", { b: undefined }),
        others.mayRepeatAt("kv/strict", { a: undefined, b: undefined }),
      ],
      [others.mountOf("kv/a")?.type, others.mountOf("unmounted/a") === undefined],
    ];
  };
  const results = await inHandler(checks, { method: "POST", body: { a: 1, b: 1 } });
  assert.deepEqual(results, [
    [true, true],
    [false, false],
    [true, false],
    ["kv", true],
  ]);
});

test("a handler learns that its caller lost access while it waited", async () => {
  const { core, token, inHandler } = await aHandler();
  const after = (change: () => Promise<unknown>, path: string) =>
    inHandler(async (call) => {
      await change();
      call.subRequests().requireStillReadable(path);
    });
  await after(() => core.post("kv/other", { a: 1 }), "kv/a");
  await assert.rejects(
    after(() => core.post("kv/other", { a: 2 }), "kv/hidden"),
    DENIED,
  );
  await assert.rejects(
    after(() => core.post("auth/token/revoke", { token }), "kv/a"),
    DENIED,
  );
});

test("a client with a credential has its policies, until the credential is revoked", async () => {
  const { core, inHandler } = await aHandler();
  const readAs = (isRevoked: boolean, path: string) => {
    const client: ClientCredential = {
      name: "key",
      policies: ["caller"],
      current: () => (isRevoked ? undefined : client),
    };
    const read = async (call: ReadCall) => {
      const others = await call.subRequestsOf(client);
      await core.post("kv/other", { a: 1 });
      return (await others.read(path)) !== undefined;
    };
    return inHandler(read, { path: "probe/open", token: null });
  };
  assert.equal(await readAs(false, "kv/a"), true);
  await assert.rejects(readAs(false, "kv/hidden"), DENIED);
  await assert.rejects(readAs(true, "kv/a"), DENIED);
});

test("an update is authorized as the caller, or as a bearer whose token the handler passes on", async () => {
  const { core, inHandler } = await aHandler();
  const parameters = new Map([["color", "blue"]]);
  await assert.rejects(
    inHandler((call) => call.subRequests().update("kv/a", parameters)),
    DENIED,
  );
  await inHandler((call) => call.subRequests().update("kv/a", parameters), { token: core.rootToken });
  const bearer = { token: Secret.ofText(core.rootToken), address: "127.0.0.1" };
  await inHandler(async (call) => (await call.subRequestsOf(bearer)).update("kv/b", parameters));
  for (const path of ["kv/a", "kv/b"]) assert.equal((await core.get(path)).data.color, "blue");
});

test("in a snapshot, sub-requests read the snapshot, and neither write nor act for a client", async () => {
  const { core, inHandler } = await aHandler();
  const request = { query: { read_snapshot_id: await core.loadSnapshot() }, token: core.rootToken };
  await core.post("kv/a", { color: "blue" });
  assert.equal(await inHandler(colorAt("kv/a"), request), "red");
  await assert.rejects(
    inHandler((call) => call.subRequests().update("kv/a", new Map()), request),
    /read-only/,
  );
  const client = { name: "key", policies: [], current: () => undefined };
  await assert.rejects(
    inHandler((call) => call.subRequestsOf(client), request),
    /not a stored value/,
  );
});

test("in a snapshot, the rules for the current path of a moved mount apply too", async () => {
  const { core, inHandler } = await aHandler();
  const id = await core.loadSnapshot();
  const snapshot = core.thread.snapshots.get(id) ?? assert.fail();
  core.thread.snapshots.set(id, {
    ...snapshot,
    liveEntryOf: (_namespace, old) => (old.type === "kv" ? { ...old, path: "moved/" } : old),
  });
  const checks = (call: ReadCall) =>
    ["kv/a", "probe/creds"].map((path) => call.subRequests().may("read", path));
  assert.deepEqual(await inHandler(checks, { query: { read_snapshot_id: id } }), [false, true]);
});
