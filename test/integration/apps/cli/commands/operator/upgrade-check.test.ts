import assert from "node:assert/strict";
import { test } from "node:test";
import { type RunningMember, upgradePlan } from "#apps/cli/commands/operator/upgrade-plan.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const OLD = { version: "0.7.0+old", featureLevel: 4 };
const NEW = { version: "0.7.0+new", featureLevel: 5 };

function plan(
  program: typeof OLD,
  running: readonly Partial<RunningMember>[],
  failureTolerance = 1,
): string[] {
  const members = running.map((one, at) => {
    const role = at === 0 ? ("leader" as const) : ("voter" as const);
    return { name: `n${at + 1}`, role, isHealthy: true, ...OLD, ...one };
  });
  return upgradePlan(program, { members, failureTolerance }).map(
    ({ name, status, message }) => `${status} ${name}: ${message}`,
  );
}

test("a newer program replaces one member after the other, the leader last", () => {
  assert.deepEqual(plan(NEW, [OLD, OLD, NEW]), [
    "ok n1 (leader): 0.7.0+old, reads formats up to 4 of 5",
    "ok n2 (voter): 0.7.0+old, reads formats up to 4 of 5",
    "ok n3 (voter): 0.7.0+new, reads formats up to 5 of 5",
    "ok this version: 0.7.0+new can join the cluster and replace any member",
    "ok restarts: the cluster stays available while one member restarts",
    "ok order: take a snapshot, then upgrade n2, then n1",
  ]);
});

test("an older program is warned of members that may write what it cannot read", () => {
  assert.equal(
    plan(OLD, [OLD, NEW]).at(-1),
    "warn this version: 0.7.0+old is older than n2, and exits at the first record it cannot read",
  );
});

test("nothing begins while a member is missing", () => {
  const lines = plan(NEW, [{}, { isHealthy: false }, {}], 0);
  assert.equal(lines[1], "fail n2 (voter): 0.7.0+old, reads formats up to 4 of 5, not healthy");
  assert.ok(lines.includes("fail restarts: the cluster cannot currently tolerate the loss of a voter"));
});

test("the command fails beside a member that is too old, and names both ways forward", async () => {
  const server = { name: "n1", status: "leader", version: "0.6.0+30824c2d1f0a", healthy: true };
  const data = { servers: { n1: server }, failure_tolerance: 0 };
  await using vault = await FakeVault.start(() => ({ json: { data } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const { code, stdout } = await runCommand("operator upgrade-check", { environment });
  assert.match(stdout, /upgrade the cluster to 0\.7 first, or stop all nodes and upgrade them together/);
  assert.equal(code, 1);
});

test("a single member can be upgraded, with a warning", () => {
  assert.ok(plan(NEW, [OLD], 0).includes("warn restarts: clients wait while the only member restarts"));
});

test("the command names the roles that change in every namespace, and what it cannot read", async () => {
  const responses: Record<string, object> = {
    "sys/storage/raft/autopilot/state": {
      servers: { n1: { name: "n1", version: "0.7.0+old", healthy: true } },
    },
    "sys/namespaces": { keys: ["team/"] },
    "team/sys/auth": { "sso/": { type: "oidc" } },
    "team/auth/sso/role": { keys: ["staff"] },
    "team/auth/sso/role/staff": { groups_claim: "groups" },
  };
  await using vault = await FakeVault.start(({ url }) => {
    const data = responses[url.replace(/^\/v1\/|\/?\?.*/g, "")];
    return data ? { json: { data } } : { status: 403, json: { errors: ["permission denied"] } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const { stdout } = await runCommand("operator upgrade-check", { environment });
  assert.match(stdout, /team\/auth\/sso\/role\/staff: after the upgrade, a token without the groups claim/);
  assert.match(stdout, /sys\/mounts: cannot read it/);
});
