// Steps that the stories about access share.
import type { Actor } from "../actor.ts";
import { type Call, type Exchange, field, text } from "../exchange.ts";
import { Access, type AccessOptions } from "../models/access.ts";
import type { Node } from "../node.ts";

/** Written once, and readable with the policy `user`. */
export const FIXED_SECRET = "kv1/fixed";
export const READ: Call = { method: "GET", path: FIXED_SECRET };
/** Issues one-time SSH passwords, whose leases need no external system. */
export const LEASED_SECRET = "ssh/creds/otp";
export const LEASE_SECONDS = 5;

export interface Token {
  readonly id: string;
  readonly accessor: string;
  readonly access: Access;
}

/** @param created the response of a login or of a token's creation */
export function tokenOf({ cluster, name }: Actor, created: Exchange, options?: AccessOptions): Token {
  const accessor = text(created, "auth.accessor");
  const access = new Access(`the token of ${name}`, options);
  const ttlSeconds = Number(field(created, "auth.lease_duration"));
  access.expiresAfter(ttlSeconds, created);
  if (ttlSeconds < 60 && accessor !== "") cluster.expiring.set(accessor, () => access.latestEndMs);
  return { id: text(created, "auth.client_token"), accessor, access };
}

export async function createToken(actor: Actor, body: object = {}, options?: AccessOptions): Promise<Token> {
  return tokenOf(actor, await actor.put("auth/token/create", { policies: ["user"], ...body }), options);
}

export function use(actor: Actor, { id, access }: Token, call: Call, node?: Node): Promise<Exchange> {
  return access.use(() => actor.send({ ...call, token: id }, node));
}

/** Reads on all nodes at once, which also fills their caches. It waits only briefly for slow ones. */
export async function probe(actor: Actor, token: Token): Promise<void> {
  const reads = actor.onAllNodes((node) => use(actor, token, READ, node));
  await Promise.race([reads.catch((error) => actor.cluster.world.fail(error)), actor.pause(150)]);
}

/** Probes the tokens before and right after `change`, later again, and once more when all faults have ended. */
export async function probeAround(actor: Actor, tokens: readonly Token[], change: () => Promise<unknown>) {
  const probeAll = () => Promise.all(tokens.map((token) => probe(actor, token)));
  for (const token of tokens) recheckToken(actor, token);
  await probeAll();
  await actor.pause(0, 1500);
  await change();
  await probeAll();
  await actor.pause(100, 3000);
  await probeAll();
}

export function recheckToken(actor: Actor, { id, access }: Token): void {
  actor.recheck(async (node, state) => {
    access.judge(await actor.untilAnswered(() => actor.send({ ...READ, token: id }, node)), state);
  });
}

/** Sends more concurrent requests than a credential has uses, and then one more. */
export async function race(actor: Actor, access: Access, call: Call, count: number): Promise<Exchange[]> {
  const attempt = () => access.use(() => actor.send(call));
  const racing = await Promise.all(Array.from({ length: count }, () => actor.pause(0, 3).then(attempt)));
  await actor.pause(0, 3000);
  return [...racing, await attempt()].filter(({ outcome }) => outcome === "succeeded");
}

/** An earlier attempt with an unknown outcome may have created the mount. */
export async function mount(actor: Actor, path: string, body: object): Promise<void> {
  await actor.untilAnswered(() => actor.send({ method: "PUT", path, body }));
}
