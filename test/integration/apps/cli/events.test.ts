// `events subscribe` at nodes that answer as the test says.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

/** Asked with cursor n it tells of event n + 1. */
function tells(nodes: () => readonly string[], most: number): FakeHandler {
  return ({ url }) => {
    const cursor = Number(new URL(url, "http://node").searchParams.get("cursor"));
    if (cursor >= most) return "hang up";
    return { json: { data: { cursor: String(cursor + 1), events: [{ id: cursor + 1 }], nodes: nodes() } } };
  };
}

test("events: when a node is lost, the next one is asked with the last cursor, until Ctrl-C", async () => {
  const interruption = new AbortController();
  const others: string[] = [];
  await using second = await FakeVault.start((request, response) => {
    if (request.url.includes("cursor=4")) {
      interruption.abort();
      return undefined;
    }
    return tells(() => others, 9)(request, response);
  });
  await using first = await FakeVault.start(tells(() => others, 2));
  others.push("https://127.0.0.1:1", first.address, second.address);
  const environment = { VAULT_ADDR: first.address, VAULT_TOKEN: "s.t" };
  const options = { environment, interrupted: interruption.signal };
  const run = await runCommand("events subscribe -format=json kv*", options);
  assert.equal(run.stdout, [1, 2, 3, 4].map((id) => `{"id":${id}}\n`).join(""));
  assert.equal(
    run.stderr,
    `WARNING! lost the connection to ${first.address}, trying the other nodes\nWARNING! continuing on ${second.address}\n`,
  );
  assert.equal(run.code, 0);
  assert.equal(second.requests[0]?.headers["x-vault-token"], "s.t");
});

test("events: a node that never responded is an error, and so is a rejection", async () => {
  await using broken = await FakeVault.start(() => "hang up");
  const run = await runCommand("events subscribe kv*", { environment: { VAULT_ADDR: broken.address } });
  assert.equal(run.code, 2);
  assert.match(run.stderr, /^Error subscribing to events: /);
  await using rejecting = await FakeVault.start(() => ({
    status: 403,
    json: { errors: ["permission denied"] },
  }));
  const environment = { VAULT_ADDR: rejecting.address, VAULT_TOKEN: "s.t" };
  const rejected = await runCommand("events subscribe kv*", { environment });
  assert.deepEqual([rejected.code, rejecting.requests.length], [2, 1]);
  assert.match(rejected.stderr, /permission denied/);
});
