import assert from "node:assert/strict";
import { test } from "node:test";
import { overlapping } from "#test/core-harness/overlapping.ts";
import { aClient, aKey, aKmipCore, ask, derOf, done, ROLE } from "#test/kmip/kmip-stage.ts";

const SCOPE = "kmip/scope/storage";

for (const deleted of [ROLE, SCOPE])
  test(`deleting ${deleted} revokes a certificate that is being issued`, async () => {
    const core = await aKmipCore();
    const [{ data }] = await overlapping(
      core,
      () => core.post(`${ROLE}/credential/generate`),
      () => core.delete(deleted),
    );
    await done(core.post(SCOPE));
    await done(core.post(ROLE, { operation_all: true }));
    await assert.rejects(
      ask({ core, certificate: derOf(data.certificate) }, "locate", []),
      /unknown or revoked/,
    );
  });

test("deleting a scope deletes a role that is being created", async () => {
  const core = await aKmipCore();
  await overlapping(
    core,
    () => core.post(`${SCOPE}/role/new`, { operation_all: true }),
    () => core.delete(SCOPE),
  );
  assert.equal((await core.get(`${SCOPE}/role/new`)).status, 404);
});

test("deleting a scope requires force while its first key is created", async () => {
  const client = await aClient();
  const [, deleted] = await overlapping(
    client.core,
    () => aKey(client),
    () => client.core.delete(SCOPE),
  );
  assert.match(deleted.errors.join(), /the scope has objects/);
});

test("concurrent requests for one role each get their own private key", async () => {
  const core = await aKmipCore();
  const issued = await Promise.all([1, 2, 3].map(() => done(core.post(`${ROLE}/credential/generate`))));
  assert.equal(new Set(issued.map(({ private_key: key }) => key)).size, 3);
});

test("a role can be recovered into a scope that was created again", async () => {
  const core = await aKmipCore();
  const id = await core.loadSnapshot();
  await done(core.delete(SCOPE));
  await done(core.post(SCOPE));
  await done(core.request({ method: "RECOVER", path: ROLE, query: { recover_snapshot_id: id } }));
  assert.equal((await core.get(ROLE)).data.operation_all, true);
});
