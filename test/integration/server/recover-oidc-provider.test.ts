import assert from "node:assert/strict";
import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

test("recover restores OIDC providers with and without an issuer", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const pathOf = (name: string) => `/v1/identity/oidc/provider/${name}`;
  await root.put(pathOf("own"), { issuer: "https://example.com", allowed_client_ids: ["a"] });
  await root.put(pathOf("plain"), { allowed_client_ids: ["b"] });
  const { bytes: body } = (await root.get("/v1/sys/storage/raft/snapshot")).expect(200);
  const loaded = await root.send({ method: "POST", path: "/v1/sys/storage/raft/snapshot-load", body });
  for (const path of ["own", "plain"].map(pathOf)) {
    const before = (await root.get(path)).expect(200).data;
    (await root.send({ method: "DELETE", path })).expect(204);
    await root.put(`${path}?recover_snapshot_id=${loaded.data.snapshot_id}`, {});
    assert.deepEqual((await root.get(path)).expect(200).data, before);
  }
});
