// Whoever manages a Vault with Terraform keeps the state file. Terraform's provider (5.9.0) has filled a Vault 2.0.1 with 126 resources of
// nearly every kind. The list beside its snapshot holds what the provider reads before it plans, with that Vault's answers, as far as both
// servers have the same members. So the plan stays empty.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { concatBytes } from "#lib/base/bytes.ts";
import { withLength } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const FILES = join(import.meta.dirname, "testdata/vault-by-terraform");
const { key, token, reads } = JSON.parse(gunzipSync(readFileSync(`${FILES}.json.gz`)).toString());

/** The members that the other value has too, at any depth. */
function commonMembers(value: unknown, other: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(other))
    return value.map((item, at) => commonMembers(item, other[at]));
  if (!value || !other || typeof value !== "object" || typeof other !== "object") return value;
  const members: Record<string, unknown> = { ...value };
  return Object.fromEntries(
    Object.entries(other).map(([name, one]) => [name, commonMembers(members[name], one)]),
  );
}

test("Terraform finds everything as it has left it on the old server", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const body = concatBytes(withLength({ shares: [key] }), readFileSync(`${FILES}.snap`));
  const plan = (await server.root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).json;
  const { data } = plan as { data: { id: string; left_behind: { what: string }[] } };
  const left = data.left_behind.map(({ what }) => what);
  assert.deepEqual(left, ["the secrets engine agent-registry/ (agent_registry)"]);
  (await server.root.put(`/v1/sys/import/${data.id}`, {})).expect(204);
  const terraform = server.as(token);
  for (const [path, expected] of Object.entries(reads)) {
    const { status, json } = await terraform.get(`/v1/${path}`);
    assert.equal(status, 200, path);
    assert.deepEqual(commonMembers((json as { data: unknown }).data, expected), expected, path);
  }
});
