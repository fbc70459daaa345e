// An import may take hours before its question, and its plan as much space as the data.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault, testFile } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const PLAN = { id: "0123456789abcdef", imported: { secrets: 1 }, left_behind: [], obstacles: [] };
const handler: FakeHandler = ({ url }) =>
  url === "/v1/sys/import" ? { json: { data: PLAN } } : { status: 204 };

async function outcome(responses?: readonly string[], serve = handler) {
  await using vault = await FakeVault.start(serve);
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

/** Replaces the response to one kind of request for the plan. */
function failing(method: string, failure: ReturnType<FakeHandler>): FakeHandler {
  return (request, response) =>
    request.method === method && request.url.endsWith(PLAN.id) ? failure : handler(request, response);
}

for (const failure of ["hang up", { status: 409, json: { errors: ["write outcome unknown"] } }] as const)
  test(`an import with an unknown outcome says so: ${JSON.stringify(failure)}`, async () => {
    const { code, stderr } = await outcome(["yes"], failing("POST", failure));
    assert.match(stderr, /The import may have been applied/);
    assert.equal(code, 2);
  });

test("declining a plan that is already gone is not an error", async () => {
  const gone = { status: 400, json: { errors: ["import not found on this node"] } };
  const { code, stderr } = await outcome(["no"], failing("DELETE", gone));
  assert.equal(code, 0, stderr);
});
