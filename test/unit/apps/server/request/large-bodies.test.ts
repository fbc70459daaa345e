import assert from "node:assert/strict";
import { test } from "node:test";
import { LargeBodies, type LargeBodiesOptions, sizeOf } from "#apps/server/request/large-bodies.ts";
import type { AclQuestion } from "#core/model/acl.ts";
import type { Route } from "#core/model/route.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import { QueueHost } from "#lib/queues/queue-host.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const denied = new VaultError("permission_denied", "permission denied");
const routeOf = (path: object) => ({
  mount: { entry: {} },
  match: { path: { operations: {}, ...path }, captured: new Map() },
});
const OPEN = routeOf({ access: "none" }) as unknown as Route;
const STORING = routeOf({ storesBody: true }) as unknown as Route;
const KIB = 1024;

/** A leader that knows the token "writer", which may write, and "reader", which may not. */
function aLeader(options: Partial<LargeBodiesOptions> = {}) {
  const rejected: [Request, VaultError][] = [];
  const allows = ({ operation, isWithoutBody }: AclQuestion) =>
    operation === "update" && isWithoutBody === true;
  const tokens = new Map([
    ["writer", { allows }],
    ["reader", { allows: () => false }],
  ]);
  const bodies = new LargeBodies({
    host: new QueueHost(),
    bytes: { bodies: 48 << 20, anonymousBodies: 16 << 20, forwardedBodies: 128 << 20 },
    memory: {
      bodies: BodyBudget.memory(),
      anonymousBodies: BodyBudget.memory(),
      forwardedBodies: BodyBudget.memory(),
    },
    maxEntryBytes: 1024 * KIB,
    findRoute: () => undefined,
    isSealed: () => false,
    readGate: () => true,
    leaderAdmits: async () => undefined,
    place: (request) => request,
    identify({ token }) {
      const acl = token && tokens.get(Buffer.from(token.reveal()).toString());
      if (!acl) throw denied;
      return { acl } as unknown as ReturnType<LargeBodiesOptions["identify"]>;
    },
    async reject(request, rejection) {
      rejected.push([request, rejection]);
      throw rejection;
    },
    ...options,
  });
  const { isFromNode: _, ...request } = aRequest();
  const as = (token?: string): Request => ({
    ...request,
    token: token === undefined ? undefined : Secret.ofText(token),
  });
  return { as, bodies, rejected, tokens, ask: async (token?: string) => bodies.admit(as(token)) };
}

test("an unauthorized or unknown caller is denied and audited before the body is read", async () => {
  const { ask, rejected, bodies } = aLeader();
  for (const token of [undefined, "guessed", "reader"]) {
    await assert.rejects(ask(token), { code: "permission_denied" });
  }
  assert.equal(rejected.length, 3);
  const { limit, budget } = await ask("writer");
  assert.deepEqual([limit, budget === bodies.budget], [undefined, true]);
  assert.equal(rejected.length, 3);
});

test("a path that stores the body takes no more than an entry may have, others what the listener allows", async () => {
  const { limit } = await aLeader({ findRoute: () => STORING }).ask("writer");
  assert.equal(limit?.bytes, (1024 + 64) * KIB);
  assert.match(limit?.reason ?? "", /max_entry_size is 1048576/);
  await assert.rejects(aLeader({ findRoute: () => STORING }).ask("reader"), { code: "permission_denied" });
});

test("unauthenticated requests may use one MiB, and none of the budget of authenticated ones", async () => {
  const { ask, bodies } = aLeader({ findRoute: () => OPEN });
  const { limit, budget } = await ask();
  assert.deepEqual(limit, { bytes: 1024 * KIB });
  budget.takeNow(100 * 1024 * KIB);
  assert.ok(bodies.budget.takeNow(48 * 1024 * KIB));
});

test("a node that cannot prove that it leads may not know a token yet, and a sealed one knows none", async () => {
  assert.equal((await aLeader({ readGate: async () => false }).ask("new")).limit, undefined);
  await assert.rejects(aLeader({ isSealed: () => true }).ask("writer"), { code: "sealed" });
});

test("a standby asks the leader about whom it does not know, and believes it", async () => {
  const standby = (says: boolean | undefined) =>
    aLeader({ readGate: () => false, leaderAdmits: async () => says });
  await assert.rejects(standby(false).ask("new"), { code: "permission_denied" });
  assert.deepEqual(standby(false).rejected, [], "the leader has recorded it");
  for (const says of [true, undefined]) {
    const { ask, bodies } = standby(says);
    assert.equal((await ask("new")).budget === bodies.budget, says === true);
  }
});

test("a token that became known while leadership was proved is good", async () => {
  const leader = aLeader({
    readGate: async () => {
      leader.tokens.set("new", { allows: () => true });
      return true;
    },
  });
  await leader.ask("new");
});

test("a forwarded body is served in its turn, if its sender may write", async () => {
  const { as, bodies } = aLeader({ findRoute: () => STORING });
  const large = (token: string, bytes: number): Request => ({
    ...as(token),
    parameters: new Map([["a", new RawJson(new Uint8Array(bytes))]]),
  });
  const held = bodies.budget.takeNow(48 * KIB * KIB);
  let isServed = false;
  const serving = bodies.serveForwarded(large("writer", 100 * KIB), () => {
    isServed = true;
  });
  await assert.rejects(async () => bodies.serveForwarded(large("reader", 100 * KIB), () => {}), {
    code: "permission_denied",
  });
  await assert.rejects(async () => bodies.serveForwarded(large("writer", 2000 * KIB), () => {}), {
    code: "too_large",
  });
  assert.equal(isServed, false);
  held?.();
  await serving;
  assert.equal(isServed, true);
  assert.equal(sizeOf(large("writer", 100 * KIB)), 100 * KIB);
});
