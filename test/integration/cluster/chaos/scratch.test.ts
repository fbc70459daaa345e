// What `coffer chaos` may touch in a cluster: the policy that it prints, and what its cleanup deletes.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Requester } from "#apps/chaos/requester.ts";
import { Scratch } from "#apps/chaos/scratch/scratch.ts";
import {
  AUTH_METHODS,
  createEntry,
  listOwned,
  MOUNTS,
  NAMESPACES,
} from "#apps/chaos/scratch/scratch-kind.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { type Bug, type ProxiedResponse, startFaultyProxy } from "#test/chaos/faulty-proxy.ts";
import { type CommandOptions, runCommand } from "#test/run-command.ts";
import { startServer, type TestServer } from "#test/server-for-tests.ts";

const CRASHED = "coffer-chaos-00000000000000aa";
const LOOKALIKE = "coffer-chaos-00000000000000bb";

let server: TestServer;
let client: VaultClient;
before(async () => {
  server = await startServer();
  client = new VaultClient({ address: server.address, token: Secret.ofText(server.rootToken) });
});
after(async () => {
  client.close();
  await server[Symbol.asyncDispose]();
});

async function cli(line: string, token = server.rootToken, options: CommandOptions = {}): Promise<string> {
  const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: token };
  const { code, stdout, stderr } = await runCommand(line, { environment, ...options });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** @returns a token in a new namespace that has only the printed policy */
async function operatorIn(namespace: string, flags: string): Promise<string> {
  await cli(`namespace create ${namespace}`);
  const input = await cli(`chaos -namespace=${namespace} ${flags} -output-policy`, "");
  await cli(`policy write -namespace=${namespace} chaos -`, server.rootToken, { input });
  return await cli(`token create -namespace=${namespace} -policy=chaos -no-default-policy -field=token`);
}

async function requesterIn(namespace: string): Promise<Requester> {
  await cli(`namespace create ${namespace}`);
  return new Requester({ endpoints: [{ name: "node", client }], namespace, isCoffer: true, perSecond: 2000 });
}

for (const kind of ["namespace", "mount"] as const) {
  const tables = kind === "namespace" ? [NAMESPACES] : [MOUNTS, AUTH_METHODS];
  const scratchOf = (requester: Requester): Scratch =>
    new Scratch({ requester, kind, heartbeatMs: 150, say: () => {} });

  describe(`with a scratch ${kind}`, { concurrency: true }, () => {
    test("the printed policy is enough for a run on a healthy node, which passes and leaves nothing", async () => {
      const [namespace, flags] = [`enough-${kind}`, `-scratch=${kind}`];
      const token = await operatorIn(namespace, flags);
      const line = `chaos -namespace=${namespace} ${flags} -duration=2s -rate=300 -format=json`;
      const { verdict, requests } = JSON.parse(await cli(line, token));
      assert.deepEqual([verdict, requests.unexpected], ["passed", 0]);
      const left = await cli(`secrets list -namespace=${namespace}`).then(async (mounts) => {
        return mounts + (await cli(`auth list -namespace=${namespace}`));
      });
      assert.doesNotMatch(left, /coffer-chaos/);
    });

    test("the space counts as lost once its KV mount is disabled", async () => {
      const requester = await requesterIn(`lost-${kind}`);
      const scratch = scratchOf(requester);
      const { mount, namespace } = scratch.space;
      try {
        await scratch.create();
        await requester.require({ method: "DELETE", path: `sys/mounts/${mount}`, namespace });
        assert.equal(await scratch.exists(), false);
      } finally {
        await scratch.remove();
      }
    });

    test("cleanup deletes a crashed run's space, but neither a running run's nor a user's", async () => {
      const requester = await requesterIn(`cleanup-${kind}`);
      const { namespace } = requester;
      for (const table of tables) {
        await createEntry(requester, table, { name: CRASHED, namespace });
        const json = table.settings(`copied from ${CRASHED}`);
        await requester.require({ method: "POST", path: `${table.path}/${LOOKALIKE}`, json });
      }
      const [running, next] = [scratchOf(requester), scratchOf(requester)];
      await running.create();
      await next.create();
      await next.removeAbandoned(new AbortController().signal);
      await next.remove();
      try {
        for (const table of tables) {
          assert.deepEqual(await listOwned(requester, table), [running.name]);
          const all = await requester.require({ method: "GET", path: table.path, query: table.query });
          assert.match(JSON.stringify(all.body), new RegExp(LOOKALIKE));
        }
      } finally {
        await running.remove();
      }
    });
  });
}

test("the policy for scratch mounts cannot assign policies or enable other engines", async () => {
  const token = await operatorIn("narrow", "-scratch=mount");
  const operator = client.with({ token: Secret.ofText(token), namespace: "narrow" });
  await operator.post(`sys/auth/${CRASHED}`, { type: "approle" });
  const denied = { status: 403 };
  await assert.rejects(operator.post(`auth/${CRASHED}/role/any`, { token_policies: "admin" }), denied);
  await assert.rejects(operator.post(`sys/auth/${LOOKALIKE}`, { type: "userpass" }), denied);
  await assert.rejects(operator.post(`sys/mounts/${LOOKALIKE}`, { type: "database" }), denied);
});

test("a default policy without lookup-self skips the revocation check instead of failing the run", async () => {
  const token = await operatorIn("hardened", "-scratch=mount");
  const input = 'path "auth/token/renew-self" { capabilities = ["update"] }';
  await cli("policy write -namespace=hardened default -", server.rootToken, { input });
  const line = "chaos -namespace=hardened -scratch=mount -duration=1s -rate=300 -format=json";
  const checks: { name: string; status: string }[] = JSON.parse(await cli(line, token)).checks;
  assert.equal(checks.find(({ name }) => name === "revocation")?.status, "skipped");
});

for (const [status, expected] of [
  [503, "passed"],
  [429, "not exercised"],
] as const) {
  test(`after a write is rejected with ${status}, the not-executed check is ${expected}`, async () => {
    await cli(`namespace create rejected-${status}`);
    await using proxy = await startFaultyProxy(server.address, async ({ line }) =>
      line.endsWith("/data/probes/0/0") ? { status, body: '{"errors":["try again"]}' } : undefined,
    );
    const line = `chaos -namespace=rejected-${status} -address=${proxy.address} -duration=1s -rate=300 -format=json`;
    const checks: { name: string; status: string }[] = JSON.parse(await cli(line)).checks;
    assert.equal(checks.find(({ name }) => name === "not-executed")?.status, expected);
  });
}

/** Runs against the node and a proxy in front of it. @returns the error output */
async function rejectionOf(namespace: string, behavior: Bug): Promise<string> {
  await using proxy = await startFaultyProxy(server.address, behavior);
  const line = `chaos -namespace=${namespace} -addresses=${server.address},${proxy.address} -duration=1s`;
  const { code, stderr } = await runCommand(line, { environment: { VAULT_TOKEN: server.rootToken } });
  assert.equal(code, 2, stderr);
  assert.doesNotMatch(stderr, /load started/);
  return stderr;
}

for (const policy of ["default", "chaos"]) {
  test(`a proxy that forces a token with the ${policy} policy is rejected before the load can revoke it`, async () => {
    const namespace = `forced-${policy}`;
    const operator = await operatorIn(namespace, "");
    const token = policy === "chaos" ? operator : await cli("token create -policy=default -field=token");
    const stderr = await rejectionOf(namespace, (_, forward) => forward({ "x-vault-token": token }));
    assert.match(stderr, /replaces the token of each request/);
  });
}

for (const replicas of [1, 8]) {
  test(`a proxy that caches logins is rejected, with ${replicas} round-robin replicas`, async () => {
    await cli(`namespace create cached-${replicas}`);
    const caches: Promise<ProxiedResponse>[] = [];
    let turn = 0;
    const stderr = await rejectionOf(`cached-${replicas}`, async ({ line }, forward) => {
      if (!line.endsWith("/login")) return undefined;
      const replica = turn++ % replicas;
      caches[replica] ??= forward();
      return await caches[replica];
    });
    assert.match(stderr, /caches logins/);
  });
}

test("the printed policy does not name the root namespace in its paths", async () => {
  const policyIn = (namespace: string): Promise<string> =>
    cli(`chaos -namespace=${namespace} -fault=step-down -output-policy`);
  assert.equal(await policyIn("root"), await policyIn("/"));
  assert.equal(await policyIn("root/team"), await policyIn("team"));
  assert.match(await policyIn("rooted"), /path "rooted\/sys/);
});

test("a token without the policy gets the missing path and a hint", async () => {
  const token = await cli("token create -policy=default -field=token");
  const { code, stderr } = await runCommand("chaos", {
    environment: { VAULT_ADDR: server.address, VAULT_TOKEN: token },
  });
  assert.equal(code, 2);
  assert.match(stderr, /GET sys\/namespaces: 403 .*-output-policy/);
});
