// Callers whose ACLs are not cached must not block a request thread together.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Acl } from "#core/model/acl.ts";
import { withoutBlocking, withPoliciesLoaded } from "#core/model/policies-loading.ts";
import { CompileBudget } from "#core/policies/compile-budget.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { may } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const USERS = Array.from({ length: 24 }, (_, at) => `user${at}`);
const NAME = "{{identity.entity.name}}";

function harnessWith(paths: number, last: string): PolicyHarness {
  const harness = new PolicyHarness();
  const rule = (at: number) => `path "${at}/${last}" { capabilities = ["read"] }`;
  harness.put("team", Array.from({ length: paths }, (_, at) => rule(at)).join("\n"));
  harness.cache.refresh();
  return harness;
}

/** Requests all users' ACLs at once. @returns the most that one turn finished */
async function mostPerTurn(aclOf: (user: string) => Acl, afterTurn = (): void => {}): Promise<number> {
  let finished = 0;
  const verdicts = Promise.all(
    USERS.map(async (user) => {
      const acl = await withPoliciesLoaded(() => aclOf(user)).finally(() => finished++);
      return [may(acl, "read", `0/${user}`), may(acl, "read", "other")];
    }),
  );
  let most = 0;
  for (let before = 0; before < USERS.length; afterTurn()) {
    await nextTurn();
    most = Math.max(most, finished - before);
    before = finished;
  }
  for (const verdict of await verdicts) assert.deepEqual(verdict, [true, false]);
  return most;
}

const ofEntity = ({ policies }: PolicyHarness, user: string): Acl =>
  policies.aclFor(ROOT_NAMESPACE, ["team"], { valueOf: () => user });

test("entities with many templated paths are compiled over several turns", async () => {
  const harness = harnessWith(2000, NAME);
  assert.ok((await mostPerTurn((user) => ofEntity(harness, user))) <= 8);
});

test("many policy sets are compiled over several turns", async () => {
  const { policies } = harnessWith(2500, "*");
  assert.ok((await mostPerTurn((user) => policies.aclFor(ROOT_NAMESPACE, ["team", user]))) <= 8);
});

test("waiting callers finish over several turns although the cache is emptied in each", async () => {
  const harness = harnessWith(4000, NAME);
  const release = () => harness.cache.charge(2 ** 30);
  assert.ok((await mostPerTurn((user) => ofEntity(harness, user), release)) <= 8);
});

test("hundreds of entities with a few templated paths do not wait", () => {
  const harness = harnessWith(5, NAME);
  for (let at = 0; at < 300; at++) {
    const acl = withoutBlocking(() => ofEntity(harness, `user${at}`));
    assert.equal(may(acl, "read", `0/user${at}`), true);
  }
});

test("a caller that began to wait before the budget was used up is not overtaken", async () => {
  const budget = new CompileBudget();
  const order: string[] = [];
  const compile = async (user: string): Promise<void> => {
    await budget.available();
    budget.spend(2 ** 30);
    order.push(user);
  };
  const first = compile("first");
  budget.spend(2 ** 30);
  await Promise.all([first, ...USERS.map(compile)]);
  assert.deepEqual(order, ["first", ...USERS]);
});

test("a small policy is compiled without waiting", () => {
  const { policies } = harnessWith(1, "a");
  assert.equal(
    may(
      withoutBlocking(() => policies.aclFor(ROOT_NAMESPACE, ["team"])),
      "read",
      "0/a",
    ),
    true,
  );
});
