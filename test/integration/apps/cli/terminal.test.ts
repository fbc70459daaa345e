// Output at a terminal, which depends on its width, and in a pipe.
import assert from "node:assert/strict";
import { test } from "node:test";
import { table } from "#apps/cli/output/table.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const peers = [
  ["Node", "Address", "State", "Note"],
  ["node1", "127.0.0.1:8201", "leader", "holds all data and serves reads of every client"],
  ["node2", "127.0.0.1:8211", "follower", ""],
];

test("a table that is too wide wraps its widest text between words", () => {
  assert.equal(
    table(peers, { width: 60 }),
    `Node     Address           State       Note
----     -------           -----       ----
node1    127.0.0.1:8201    leader      holds all data and
                                       serves reads of every
                                       client
node2    127.0.0.1:8211    follower    n/a
`,
  );
});

test("where words do not fit beside each other, each row becomes a record without its empty cells", () => {
  assert.equal(
    table(peers, { width: 36 }),
    `Node       node1
Address    127.0.0.1:8201
State      leader
Note       holds all data and serves
           reads of every client

Node       node2
Address    127.0.0.1:8211
State      follower
`,
  );
});

test("a token stays in one piece, so that it can be copied", () => {
  const token = `hvs.${"a".repeat(91)}`;
  const text = table(
    [
      ["Key", "Value"],
      ["token", token],
      ["policies", '["default" "root" "payments"]'],
    ],
    { width: 40 },
  );
  assert.ok(text.includes(`token       ${token}\n`));
  assert.ok(text.includes('policies    ["default" "root"\n            "payments"]\n'));
});

test("no line of any table is longer than the terminal, as long as its words fit", () => {
  for (let width = 30; width <= 120; width++)
    for (const line of table(peers, { width }).split("\n"))
      assert.ok(line.length <= width, `${width}: ${line}`);
});

test("a pipe gets one line a row, whatever the terminal's width", async () => {
  const servers = [{ node_id: "node1", address: "127.0.0.1:8201", leader: true, voter: true }];
  await using vault = await FakeVault.start(() => ({ json: { data: { config: { servers } } } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const piped = await runCommand("operator raft list-peers", { environment });
  assert.equal(piped.stdout.split("\n")[2], "node1    127.0.0.1:8201    leader    true");
  const narrow = await runCommand("operator raft list-peers", { environment, isTty: true, columns: 30 });
  assert.match(narrow.stdout, /^Node {7}node1\nAddress {4}127\.0\.0\.1:8201\n/);
});

test("a wait of more than two seconds is explained on a terminal, and the line is gone in the end", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval", "Date"], now: Date.now() });
  await using vault = await FakeVault.start(() => {
    t.mock.timers.tick(2500);
    return { json: { data: { a: "b" } } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const shown = await runCommand("read a", { environment, isTty: true });
  const lines = shown.stderr.replaceAll("\r\x1b[K", "|");
  assert.match(lines, /^(\|Waiting for the server … 2 s)+\|$/);
  assert.equal((await runCommand("read a", { environment })).stderr, "");
});
