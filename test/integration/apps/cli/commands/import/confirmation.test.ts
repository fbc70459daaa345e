// An import may take hours before its question, and its plan as much space as the data.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault, testFile } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const PLAN = { id: "0123456789abcdef", imported: { secrets: 1 }, left_behind: [], obstacles: [] };
const handler: FakeHandler = ({ url }) =>
  url === "/v1/sys/import" ? { json: { data: PLAN } } : { status: 204 };

async function outcome(responses?: readonly string[]) {
  await using vault = await FakeVault.start(handler);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" };
  const words = ["import", "-share=key", testFile("test-ca.pem")];
  const { code, stderr } = await runCommand(words, { environment, ...(responses && { responses }) });
  // Those for the progress may come or not.
  const sent = vault.requests.filter(({ method }) => method !== "GET");
  return { code, stderr, sent: sent.map(({ method, url }) => `${method} ${url.slice(4)}`) };
}

test("where nobody can confirm, nothing is sent", async () => {
  const { code, stderr, sent } = await outcome();
  assert.match(stderr, /^cannot ask for confirmation: use -yes/);
  assert.deepEqual([code, sent], [1, []]);
});

test("a plan that is left with Ctrl-C is deleted", async () => {
  const { code, sent } = await outcome([]);
  assert.deepEqual([code, sent], [1, ["POST sys/import", `DELETE sys/import/${PLAN.id}`]]);
});
