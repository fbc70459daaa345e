// `coffer operator site failover`: what it shows, asks and sends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const VIEW = {
  site: "zurich",
  nodes: [
    { node_id: "node4", answers: true, last_term: 3, last_index: 70 },
    { node_id: "node5", answers: false },
  ],
  other_sites_last_heard: "2026-12-24T04:00:00Z",
};

async function failover(line: string, input: string, view: object = VIEW) {
  const handler: FakeHandler = ({ method }) => ({
    json:
      method === "GET"
        ? { data: view }
        : { data: { leader: "node4", copies: [] }, warnings: ["only node4 has the data"] },
  });
  await using vault = await FakeVault.start(handler);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand(`operator site failover ${line}`, { environment, input });
  return { ...run, requests: vault.requests };
}

test("it shows what the site has, when the other was heard, and what nobody can prevent, before it asks", async () => {
  const run = await failover("-lost=node5", "zurich\n");
  assert.equal(run.code, 0, run.stderr);
  assert.match(run.stderr, /node4 has entry 70 of term 3\n {2}node5 is unreachable/);
  assert.match(run.stderr, /last contact with the primary was at 2026-12-24T04:00:00Z/);
  assert.match(run.stderr, /accepts writes until it learns of this failover/);
  assert.match(run.stderr, /only node4 has the data/);
  const sent = run.requests.map(({ method, url, body }) => [method, url, body]);
  assert.deepEqual(sent, [
    ["GET", "/v1/sys/site/take-over", ""],
    ["POST", "/v1/sys/site/take-over", '{"lost":["node5"],"force":false}'],
  ]);
});

test("any reply other than the site's name changes nothing", async () => {
  const run = await failover("", "yes\n");
  assert.equal(run.code, 1);
  assert.match(run.stderr, /does not match: nothing was changed/);
  assert.equal(run.requests.length, 1);
});

const PRIMARY = { site: "geneva", nodes: [{ node_id: "node1", answers: true, leads: true }] };

test("at the primary it fails without asking for confirmation", async () => {
  const run = await failover("", "geneva\n", PRIMARY);
  assert.deepEqual([run.code, run.requests.length], [2, 1]);
  assert.match(run.stderr, /already the primary, led by node1/);
});

test("a retry of a failover that has just completed succeeds, and says so", async () => {
  const run = await failover("", "", { ...PRIMARY, recently_failed_over: true });
  assert.deepEqual([run.code, run.requests.length], [0, 1]);
  assert.match(run.stderr, /an earlier command completed the failover/);
});

async function against(data: object, line: string) {
  await using vault = await FakeVault.start(() => ({ json: { data } }));
  return await runCommand(line, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" } });
}

test("missing-writes shows the operation, the targets and the snapshot", async () => {
  const write = {
    operation: "update",
    path: "auth/token/revoke",
    targets: [{ type: "token_accessor", id: "x" }],
  };
  const list = { time: "t", is_complete: true, writes: [write], snapshot: "/data/replaced.snap" };
  const { stdout } = await against({ take_overs: [list] }, "operator site missing-writes");
  assert.match(stdout, /update +auth\/token\/revoke +token_accessor=x.*\/data\/replaced.snap/s);
});

test("a move and an integrity check that do not complete exit with 2 at their timeout", async () => {
  const move = await against(
    { move: { progress: "waits", waits_for: ["node4"] } },
    "operator site move -timeout=1ms zurich",
  );
  assert.deepEqual([move.code, /timed out.*node4/.test(move.stderr)], [2, true]);
  const check = await against({ status: "ok", waiting_for: ["node3"] }, "operator verify -timeout=1ms");
  assert.deepEqual([check.code, /Timed out waiting for node3/.test(check.stderr)], [2, true]);
});
