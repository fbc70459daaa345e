// sys/capabilities agrees with requests on the paths that a deny rule covers only in Coffer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const GRANTED = ["list", "read", "update"];
const RULES = {
  "*": GRANTED,
  "ssh/config/ca": ["deny"],
  "team/ssh/config/ca": ["deny"],
  "kv/metadata/hr/*": ["deny"],
  "transit/*": ["read"],
  "transit/keys/*": ["deny"],
  "transit/derive-key/*": ["update"],
  "pki/*": ["update"],
  "pki/roles/*": ["deny"],
};
const EXPECTED = {
  "ssh/issuers/import": ["read"],
  "/ssh/issuers/import": ["read"],
  "team/ssh/issuers/import": ["read"],
  "ssh/roles/web": GRANTED,
  "kv/detailed-metadata/hr/": ["read", "update"],
  "kv/detailed-metadata/hr": ["read", "update"],
  "kv/detailed-metadata/it/": GRANTED,
  "transit/derive-key/prod": ["update"],
  "pki/cel/roles/web": ["deny"],
  "unmounted/path": GRANTED,
};

test("capabilities omit what a deny rule on Vault's equivalent path denies", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  await root.put("/v1/sys/namespaces/team", {});
  for (const type of ["ssh", "transit", "pki"]) await root.put(`/v1/sys/mounts/${type}`, { type });
  await root.put("/v1/sys/mounts/kv", { type: "kv-v2" });
  await root.put("/v1/team/sys/mounts/ssh", { type: "ssh" });
  const policy = Object.entries(RULES)
    .map(([path, capabilities]) => `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`)
    .join("\n");
  await root.put("/v1/sys/policies/acl/ops", { policy });
  const { json } = await root.put("/v1/auth/token/create", { policies: ["ops"] });
  const token = (json as { auth: { client_token: string } }).auth.client_token;
  const user = server.as(token);
  const paths = Object.keys(EXPECTED);

  assert.deepEqual((await user.put("/v1/sys/capabilities-self", { paths })).data, EXPECTED);
  assert.deepEqual((await root.put("/v1/sys/capabilities", { paths, token })).data, EXPECTED);
  (await user.put("/v1/team/ssh/issuers/import", {})).expect(403);
  (await user.get("/v1/kv/detailed-metadata/hr?list=true")).expect(403);
  const { data } = await root.put("/v1/sys/capabilities-self", { paths: ["ssh/issuers/import"] });
  assert.deepEqual(data.capabilities, ["root"]);
});
