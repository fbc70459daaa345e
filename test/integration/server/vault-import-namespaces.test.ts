// The namespaces of an OpenBao 2.6.2: a team with people, secrets and a namespace of its own below, and what became of them later.
// What it has handed out is good for a hundred years.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { concatBytes } from "#lib/base/bytes.ts";
import { withLength } from "#test/old-vault.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const FILES = join(import.meta.dirname, "testdata/openbao-namespaces");
const KEY = "YdKTsvUw3VYFJedxKbBbV/g42DZ2OfWwHDoFM1t5cXM=";
const TOKEN = "s.8SJstEW2N8Vd3UvutV6KwxTL.o5r0sz";
const LEASE = "ssh/creds/box/GWESDVd2P1ZUOrlpzkvDUQYM.o5r0sz";
const UNLOCK_KEY = "MFmns3MWUj8b8FHADhhWNZRr";

interface Plan {
  readonly id: string;
  readonly imported: Record<string, number>;
  readonly removed?: Record<string, number>;
  readonly left_behind: readonly { what: string; reason: string }[];
}

async function bring({ root }: UnsealedServer, snapshot: string, keys = {}): Promise<Plan> {
  const body = concatBytes(withLength({ shares: [KEY], ...keys }), readFileSync(`${FILES}${snapshot}.snap`));
  const { json } = (await root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200);
  const { data } = json as { data: Plan };
  (await root.put(`/v1/sys/import/${data.id}`, {})).expect(204);
  return data;
}

const passwordIn = (json: unknown) => (json as { data: { data: { password: string } } }).data.data.password;

test("teams find their namespaces as they were", async (t) => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const plan = await bring(server, "");
  const left = plan.left_behind.map(({ what }) => what);
  assert.deepEqual(left, ["unused one-time passwords: 1 in ssh/ in the namespace team-a/"]);
  assert.equal(plan.imported.namespaces, 2);

  await t.test("with the token from before", async () => {
    const member = server.as(TOKEN);
    const response = (await member.get("/v1/team-a/kv/data/db")).expect(200);
    assert.equal(passwordIn(response.json), "one");
    (await member.get("/v1/team-a/sub/kv/x")).expect(403);
    (await member.get("/v1/sys/policies/acl")).expect(403);
  });
  await t.test("with the password from before", async () => {
    (await root.put("/v1/team-a/auth/userpass/login/ann", { password: "ann-1234" })).expect(200);
    (await root.put("/v1/auth/userpass/login/ann", { password: "ann-1234" })).expect(404);
  });
  await t.test("with the lease from before", async () => {
    (await root.put("/v1/team-a/sys/leases/revoke", { lease_id: LEASE })).expect(204);
    (await root.put("/v1/team-a/sys/leases/lookup", { lease_id: LEASE })).expect(400);
  });
  await t.test("with their rate limit", async () => {
    const { json } = (await root.get("/v1/sys/quotas/rate-limit/q")).expect(200);
    assert.equal((json as { data: { path: string } }).data.path, "team-a/kv/");
  });
  await t.test("with names and notes of people", async () => {
    const { json } = (await root.get("/v1/sys/namespaces/team-a")).expect(200);
    const { id, custom_metadata: notes } = (json as { data: Record<string, unknown> }).data;
    assert.deepEqual({ id, notes }, { id: "o5r0sz", notes: { owner: "ann" } });
  });
});

test("with -since, namespaces change as on the old server", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  await bring(server, "");
  const plan = await bring(server, "-later", { since: true });
  assert.deepEqual([plan.imported.namespaces, plan.removed?.namespaces], [1, 1]);
  const response = (await server.as(TOKEN).get("/v1/team-a/kv/data/db")).expect(200);
  assert.equal(passwordIn(response.json), "two");
  (await root.get("/v1/team-a/sub/kv/x")).expect(404);
  // It was locked there.
  (await root.get("/v1/team-b/sys/mounts")).expect(503);
  (await root.put("/v1/sys/namespaces/api-lock/unlock/team-b", { unlock_key: UNLOCK_KEY })).expect(204);
  (await root.get("/v1/team-b/sys/mounts")).expect(200);
});

test("a namespace whose path is taken stays behind", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  (await root.put("/v1/sys/mounts/team-a", { type: "kv" })).expect(204);
  const { left_behind: left } = await bring(server, "");
  assert.match(left.map(({ what }) => what).join(), /^the namespace team-a\/,the namespace team-a\/sub\//);
  (await root.get("/v1/sys/mounts/team-a")).expect(200);
});
