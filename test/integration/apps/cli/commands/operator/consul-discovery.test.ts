// `operator init -consul-auto` finds servers in Consul. Consul and the servers are fakes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

function startServer(initialized: boolean) {
  return FakeVault.start(({ url }) => {
    if (url.endsWith("seal-status")) return { json: { recovery_seal: false } };
    return { json: { initialized, keys: ["aa"], keys_base64: ["qg=="], root_token: "s.root" } };
  });
}

/** The second form of an entry is that of a service without an address of its own. */
async function initBy(servers: readonly FakeVault[], line = "operator init -consul-auto") {
  await using consul = await FakeVault.start(({ url, headers }) => {
    assert.deepEqual([url, headers["x-consul-token"]], ["/v1/catalog/service/vault?stale", "of Consul"]);
    const places = servers.map(({ port }, at) =>
      at === 0
        ? { ServiceAddress: "127.0.0.1", Address: "192.0.2.1", ServicePort: port }
        : { ServiceAddress: "", Address: "127.0.0.1", ServicePort: port },
    );
    return { json: places };
  });
  const environment = {
    VAULT_ADDR: "http://127.0.0.1:1",
    CONSUL_HTTP_ADDR: consul.address,
    CONSUL_HTTP_TOKEN: "of Consul",
  };
  return await runCommand(line, { environment });
}

test("the only server that is registered in Consul gets initialized", async () => {
  await using server = await startServer(false);
  const run = await initBy([server], "operator init -consul-auto -format=json");
  assert.equal(run.code, 0, run.stderr);
  assert.equal(JSON.parse(run.stdout).root_token, "s.root");
  assert.equal(run.stderr, `Initializing ${server.address}, which is registered in Consul as vault.\n`);
  assert.deepEqual(
    server.requests.map(({ method }) => method),
    ["GET", "GET", "POST"],
  );
});

test("of several servers the user chooses; one that is initialized is named alone", async () => {
  await using first = await startServer(false);
  await using second = await startServer(false);
  await using initialized = await startServer(true);
  const choice = await initBy([first, second]);
  assert.equal(choice.code, 0, choice.stderr);
  assert.match(choice.stdout, /^2 servers are registered in Consul as vault, and none is initialized\./);
  const exports = [first, second].map(({ address }) => `    $ export VAULT_ADDR="${address}"\n`);
  assert.ok(choice.stdout.endsWith(exports.join("")));
  const found = await initBy([first, initialized, second]);
  assert.equal(found.code, 0, found.stderr);
  assert.ok(found.stdout.endsWith(`\n\n    $ export VAULT_ADDR="${initialized.address}"\n`));
  const sent = [first, second, initialized].flatMap(({ requests }) => requests);
  assert.ok(sent.every(({ method }) => method === "GET"));
});

test("an empty catalog, and a Consul that cannot be asked, are errors", async () => {
  const none = await initBy([]);
  assert.deepEqual([none.code, none.stderr], [2, 'No Vault nodes registered as "vault" in Consul\n']);
  const environment = { VAULT_ADDR: "http://127.0.0.1:1", CONSUL_HTTP_ADDR: "127.0.0.1:1" };
  const absent = await runCommand("operator init -consul-auto", { environment });
  assert.equal(absent.code, 2);
  assert.match(absent.stderr, /^Error querying Consul for vault: .*connection refused/);
});
