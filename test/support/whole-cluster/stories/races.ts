// Requests that overlap only while a link or a disk is slow. Each story causes the delay that it needs.
import { storedVersion } from "#storage/state/stored-value.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import type { Story } from "../actor.ts";
import { get, put, text } from "../exchange.ts";
import { REJECTED } from "../models/fact.ts";
import { SERVES } from "../operator.ts";
import { change, createToken, policyOf, READ, recording, use, watch, withSlowDisks } from "./steps.ts";

export const RACES: Readonly<Record<string, Story>> = {
  /** A read must not share the leader's confirmation with one that began before a change. */
  async "overlapping-reads"(actor) {
    const { cluster, random } = actor;
    const [path, { id, fact: access }] = [`kv1/${actor.name}`, await createToken(actor)];
    const secret = watch(actor, get(path));
    for (const [call, fact, value, read] of [
      [put(path, { a: "1" }), secret, true, get(path)],
      [put("auth/token/revoke", { token: id }), access, REJECTED, { ...READ, token: id }],
    ] as const) {
      await actor.must(READ);
      const leader = cluster.leader(random);
      const standby = random.pick(cluster.others(leader) as [typeof leader]);
      const end = cluster.network.delay(leader.machine, standby.machine, 200);
      // Each request thread asks the leader separately.
      const overlap = () => Promise.all([1, 2].map(() => use(actor, fact, read, standby)));
      actor.begin(overlap());
      await actor.pause(20, 30);
      await recording(actor, [[fact, value]], () => actor.send(call, leader))();
      await overlap().then(end);
    }
  },
  /** All requests find the token valid before the first one has committed its use. */
  async "shared-last-use"(actor) {
    const { fact } = await createToken(actor, { num_uses: 1 }, { uses: 1 });
    await withSlowDisks(actor, () => actor.onAllNodes((node) => use(actor, fact, fact.call, node)));
  },
  /**
   * A write arrives while the withdrawal of its access is being committed. Clients can rarely see which
   * commit came first, so this compares the versions of the records, which are indexes of the log.
   */
  async "overtaken-write"(actor) {
    const { cluster, random, name } = actor;
    const [path, policy] = [`kv1/${name}-write`, `sys/policies/acl/${name}`];
    await change(actor, put(policy, policyOf({ [path]: "create" })));
    const token = text(await actor.put("auth/token/create", { policies: [name] }), "auth.client_token");
    const leader = cluster.leader(random);
    const [withdrawn, written] = await withSlowDisks(actor, () =>
      Promise.all([
        actor.send(put(policy, policyOf({ other: "read" })), leader),
        actor.pause(10, 30).then(() => actor.send({ ...put(path, { a: "1" }), token }, leader)),
      ]),
    );
    if (withdrawn.outcome !== "succeeded" || written.outcome !== "succeeded") return;
    await actor.put(`kv1/${name}-last`, { a: "1" });
    await actor.until(SERVES, "a node to store both records", async () =>
      cluster.nodes.some(({ records }) => {
        const [policyAt = 0, writeAt = 0, lastAt] = [name, `${name}-write`, `${name}-last`].map((end) => {
          const [, stored] = records.entries().find(([key]) => key.endsWith(`/${end}`)) ?? [];
          return stored && storedVersion(stored);
        });
        if (lastAt && writeAt > policyAt) throw new Violation("withdrawn access fails", written.summary);
        return lastAt !== undefined;
      }),
    );
  },
};

/** Neither a response nor the log tells the standby that its write was executed, so it must not deny that. */
export const unansweredWrite: Story = async (actor) => {
  const { cluster, random } = actor;
  const path = `kv1/${actor.name}`;
  const [secret, leader] = [watch(actor, get(path)), cluster.leader(random)];
  const standby = random.pick(cluster.others(leader) as [typeof leader]);
  // A write opens the connection that the next one uses.
  await actor.send(put(`${path}-first`, { a: "1" }), standby);
  const heals = cluster.others(standby).map(({ machine }) => cluster.network.cut(machine, standby.machine));
  const write = () => actor.send({ ...put(path, { a: "1" }), timeoutMs: 30_000 }, standby);
  await recording(actor, [[secret, true]], write)();
  for (const heal of heals) heal();
  await use(actor, secret);
};
