// Steps that the stories share. Each change names the facts that it affects, and all nodes must then show them.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Actor, type Story, succeeded } from "../actor.ts";
import { type Call, type Exchange, field, get, put, text } from "../exchange.ts";
import { Fact, type FactOptions, REJECTED } from "../models/fact.ts";
import type { Node } from "../node.ts";

/** Written once, and readable with the policy `user`. */
export const FIXED_SECRET = "kv1/fixed";
export const READ = get(FIXED_SECRET);
/** Needs the policy `user` too. A standby forwards it. */
export const WRITE = put("kv1/scratch", { by: "anyone" });
export const HOUR_SECONDS = 3600;
/** A story waits at most this long for a change of leader. */
const AIM_MS = 3500;

/** Ends a story that cannot know the cluster's state. Its facts are still checked. */
class UnknownOutcome extends Error {}

export async function untilUnknown(actor: Actor, story: Story): Promise<void> {
  try {
    await story(actor);
  } catch (error) {
    if (!(error instanceof UnknownOutcome)) throw error;
    actor.note("ends after an unknown outcome");
  }
}

export type Effect = readonly [Fact, unknown];

export interface Token {
  readonly id: string;
  readonly accessor: string;
  readonly fact: Fact;
}

/** The cluster checks it again after each change of leader, restart and restore. */
export function watch({ cluster, name }: Actor, call: Call, options?: FactOptions): Fact {
  const fact = new Fact(`${call.path} for ${name}`, call, options);
  cluster.facts.add(fact);
  return fact;
}

export function use(actor: Actor, fact: Fact, call = fact.call as Call, node?: Node): Promise<Exchange> {
  return fact.judge(() => actor.send(call, node));
}

/** Asks all nodes at once, which also fills their caches. It waits only briefly for slow ones. */
export async function probe(actor: Actor, ...facts: readonly Fact[]): Promise<void> {
  const visible = facts.filter(({ call }) => call !== undefined);
  const asked = actor.onAllNodes((node) =>
    Promise.all(visible.map((one) => use(actor, one, one.call, node))),
  );
  await Promise.race([asked.catch((error) => actor.cluster.world.fail(error)), actor.pause(150)]);
}

/** Often waits until just before the next change of leader, so that it interrupts the step that follows. */
export async function aim({ cluster, random }: Actor, chance = 0.4): Promise<void> {
  const { world, settings, leaderChangesAtMs } = cluster;
  const atMs = leaderChangesAtMs.find((one) => one > world.nowMs && one < world.nowMs + AIM_MS);
  if (atMs === undefined || !random.chance(chance)) return;
  const requestMs = 6 * settings.latencyMs + 3 * settings.diskMs + 1;
  await world.sleep(atMs - world.nowMs - (requestMs * random.between(-20, 150)) / 100);
}

/** Repeats a request while it has no effect. @throws UnknownOutcome */
export async function answered(actor: Actor, send: () => Promise<Exchange>): Promise<Exchange> {
  return actor.untilAnswered(async () => {
    const exchange = await send();
    if (exchange.outcome === "unknown") throw new UnknownOutcome();
    return exchange;
  });
}

/** For a valid request. @throws Violation, UnknownOutcome */
export async function change(actor: Actor, call: Call, ...effects: readonly Effect[]): Promise<Exchange> {
  const { cluster, random } = actor;
  // Fewer stories then end in their preparation, because they have asked a node that is cut off.
  const target = () => (effects.length === 0 && random.chance(0.5) ? cluster.leader(random) : undefined);
  const send = recording(actor, effects, () => actor.send(call, target()));
  if (effects.length > 0) await aim(actor, 0.15);
  const exchange = succeeded(await answered(actor, send));
  await probe(actor, ...effects.map(([fact]) => fact));
  return exchange;
}

/** Like `change`, but repeats the request after an unknown outcome, as an operator would. */
export async function withdraw(
  actor: Actor,
  call: Call,
  fact: Fact,
  ...dependent: readonly Fact[]
): Promise<void> {
  const send = recording(actor, [[fact, REJECTED]], () => actor.send(call));
  let isKnown = true;
  await probe(actor, ...[fact, ...dependent].filter(({ hasUsesLeft }) => !hasUsesLeft));
  await aim(actor);
  const last = await actor.untilAnswered(async () => {
    const exchange = await send();
    isKnown &&= exchange.outcome !== "unknown";
    return exchange;
  });
  touch(actor, dependent);
  await probe(actor, fact, ...dependent);
  if (!isKnown) throw new UnknownOutcome();
  succeeded(last);
}

/** @returns `send`, which now puts each attempt on the timelines of the facts */
export function recording(actor: Actor, effects: readonly Effect[], send: () => Promise<Exchange>) {
  return (): Promise<Exchange> => {
    const exchange = Promise.withResolvers<Exchange>();
    const begunAt = actor.cluster.clients.next();
    touch(
      actor,
      effects.map(([fact]) => fact),
    );
    const recorded = effects.map(([{ values }, value]) =>
      values.change(value, begunAt, () => exchange.promise),
    );
    exchange.resolve(send());
    return Promise.all(recorded).then(() => exchange.promise);
  };
}

function touch({ cluster: { facts } }: Actor, changed: readonly Fact[]): void {
  for (const fact of changed) if (facts.delete(fact)) facts.add(fact);
}

/** Requests that `work` sends overlap, because each commit takes long. */
export function withSlowDisks<T>({ cluster }: Actor, work: () => Promise<T>): Promise<T> {
  for (const { machine } of cluster.nodes) machine.diskMs += 80;
  return work().finally(() => {
    for (const { machine } of cluster.nodes) machine.diskMs -= 80;
  });
}

/** For requests that nothing allows. @throws Violation */
export async function refuse(actor: Actor, ...calls: readonly Call[]): Promise<void> {
  for (const { outcome, summary } of await Promise.all(calls.map((call) => actor.send(call)))) {
    if (outcome === "succeeded") throw new Violation("forbidden requests fail", summary);
    if (outcome === "unknown") throw new UnknownOutcome();
  }
}

/** Sends concurrent requests with a credential of limited uses, and later one more. @returns the successes */
export async function race(actor: Actor, fact: Fact, count: number): Promise<Exchange[]> {
  await aim(actor, 0.6);
  const attempts = Array.from({ length: count }, () => actor.pause(0, 3).then(() => use(actor, fact)));
  touch(actor, [fact]);
  const racing = await Promise.all(attempts);
  await actor.pause(0, 1500);
  return [...racing, await use(actor, fact)].filter(({ outcome }) => outcome === "succeeded");
}

/** @param created the response of a login or of a token's creation @param ttlSeconds as configured */
export function tokenOf(actor: Actor, created: Exchange, ttlSeconds: number, options?: FactOptions): Token {
  const [id, accessor] = [text(created, "auth.client_token"), text(created, "auth.accessor")];
  const call = { ...actor.random.pick([READ, READ, WRITE]), token: id };
  const fact = watch(actor, call, { isStored: accessor !== "", ...options }).begins(created, ttlSeconds);
  requireReportedTtl(fact, created);
  if (ttlSeconds < HOUR_SECONDS && accessor !== "") actor.cluster.expiring.set(accessor, fact);
  return { id, accessor, fact };
}

/** Clients plan their renewals by it. @throws Violation */
export function requireReportedTtl({ earliestEndMs, latestEndMs }: Fact, response: Exchange): void {
  const ms = 1000 * Number(field(response, "auth.lease_duration"));
  if (!(response.endedMs + ms >= earliestEndMs && response.begunMs + ms <= latestEndMs))
    throw new Violation("TTLs follow the configuration", `${ms / 1000} s in ${response.summary}`);
}

export async function createToken(
  actor: Actor,
  body: { readonly ttl?: number; readonly [name: string]: unknown } = {},
  options?: FactOptions,
): Promise<Token> {
  const { ttl = HOUR_SECONDS } = body;
  return tokenOf(
    actor,
    await actor.put("auth/token/create", { policies: ["user"], ttl, ...body }),
    ttl,
    options,
  );
}

/** Background work must make this request fail by the end of the run. */
export function expectDeletion(actor: Actor, call: Call): void {
  const what = `${call.path} ${JSON.stringify(call.body ?? "")}`;
  actor.cluster.leftovers.set(what, async () => (await actor.send(call)).outcome === "rejected");
}

/** A story tries each variant, and may end early. */
export function shuffled<T>({ random }: Actor, items: readonly T[]): T[] {
  const drawn = items.map((item) => ({ item, order: random.next() }));
  return drawn.sort((a, b) => a.order - b.order).map(({ item }) => item);
}

export function policyOf(rules: Readonly<Record<string, string>>): { policy: string } {
  const blocks = Object.entries(rules).map(
    ([path, capabilities]) => `path "${path}" { capabilities = ${JSON.stringify(capabilities.split(" "))} }`,
  );
  return { policy: blocks.join("\n") };
}
