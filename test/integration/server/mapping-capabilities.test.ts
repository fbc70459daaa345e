import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

test("as in Vault, a new GitHub or RADIUS mapping needs create", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  for (const type of ["github", "radius"]) (await root.put(`/v1/sys/auth/${type}`, { type })).expect(204);
  const policy = 'path "auth/*" { capabilities = ["update"] }';
  (await root.put("/v1/sys/policies/acl/editor", { policy })).expect(204);
  const made = await root.put("/v1/auth/token/create", { policies: ["editor"] });
  const editor = root.with({
    token: (made.expect(200).json as { auth: { client_token: string } }).auth.client_token,
  });
  for (const folder of ["github/map/teams", "github/map/users", "radius/users"]) {
    (await editor.put(`/v1/auth/${folder}/Ann`, {})).expect(403);
    (await root.put(`/v1/auth/${folder}/ann`, {})).expect(204);
    (await editor.put(`/v1/auth/${folder}/Ann`, {})).expect(204);
  }
});
