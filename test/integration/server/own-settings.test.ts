// The contract about what is read back, for the settings of the server itself: those below sys, identity and auth/token.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { ownPaths } from "#test/security/written-fields.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import type { EngineSubject } from "../../conformance/engine/engine-subject.ts";
import { oneFieldFaults, resendingFaults, unchangedFaults } from "../../conformance/engine/form-cases.ts";
import { type FormClient, formFaults } from "../../conformance/engine/form-driver.ts";
import { storageFaults } from "../../conformance/engine/form-storage-cases.ts";
import { type Client, readBackFaults } from "../../conformance/engine/read-back-cases.ts";

/** Work that goes on in steps, questions with parameters, what needs a file, and second names of paths. */
const NO_SETTINGS =
  /^(auth|persona|alias|policy|init|lookup|re(key|new)|rotate\/r|generate-root|storage\/raft\/c|internal|wrapping|leases|plugins|site\/)|:path\*$/;

function clientOf({ root }: UnsealedServer): Client & FormClient {
  return {
    async request({ method, path, query, body }) {
      const search = query ? `?${new URLSearchParams(query as Record<string, string>)}` : "";
      const response = await root.send({ method, path: `/v1/${path}${search}`, body });
      const { data, secrets_set, errors = [] } = response.text === "" ? {} : response.json;
      return { status: response.status, data, errors, body: { data, secrets_set } };
    },
  };
}

async function faultsOf(check: (client: Client & FormClient, subject: EngineSubject) => Promise<string[]>) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-forms-"));
  await using server = await UnsealedServer.start({ tls: false });
  const made = async (path: string, body: object) =>
    (await server.root.put(`/v1/${path}`, body)).expect(200, 204);
  await made("sys/mounts/sample", { type: "kv" });
  await made("sys/auth/sample", { type: "approle" });
  const person = (await made("identity/entity/name/sample", {})).data.id;
  const { method_id } = (await made("identity/mfa/method/totp", { issuer: "sample" })).data;
  await made("identity/oidc/key/sample", {});
  const samples = {
    path: "sample",
    key: "sample",
    mfa_method_ids: [method_id],
    identity_entity_ids: [person],
    method_id,
    // Names of managed keys have no capitals.
    allowed_managed_keys: ["sample"],
  };
  const settings = {
    "policies/acl/:name*": { policy: 'path "a" { capabilities = ["read"] }' },
    "policies/password/:name*": { policy: 'length = 20\nrule "charset" { charset = "abcdefgh" }' },
    "quotas/rate-limit/:name": { rate: 1000 },
    "quotas/lease-count/:name": { max_leases: 100_000 },
  };
  const accessor = (await server.root.get("/v1/sys/auth/sample")).data.accessor;
  const group = (await made("identity/group", { name: "outside", type: "external" })).data.id;
  const byId = async (kind: string, body: object) => {
    const { id } = (await made(`identity/${kind}`, body)).data;
    return [`${kind}/id/:id`, { path: `identity/${kind}/id/${id}`, body }] as const;
  };
  const service = async (type: string, body: object) => {
    const id = (await made(`identity/mfa/method/${type}`, body)).data.method_id;
    return [`mfa/method/${type}/:method_id`, { path: `identity/mfa/method/${type}/${id}`, body }] as const;
  };
  const pingid =
    "use_base64_key=c2VjcmV0\nuse_signature=true\ntoken=t\nidp_url=https://a.example\norg_alias=o";
  const forms = Object.fromEntries([
    await byId("entity", { name: "by-id" }),
    await byId("group", { name: "by-id" }),
    await byId("entity-alias", { name: "alias", mount_accessor: accessor, canonical_id: person }),
    await byId("group-alias", { name: "alias", mount_accessor: accessor, canonical_id: group }),
    await service("duo", { secret_key: "s", integration_key: "i", api_hostname: "duo.example" }),
    await service("okta", { org_name: "o", api_token: "t" }),
    await service("pingid", { settings_file_base64: btoa(pingid) }),
    [
      "managed-keys/:type/:name",
      {
        path: "sys/managed-keys/pkcs11/sample",
        body: { library: "hsm", token_label: "t", pin: "1234", key_label: "k", mechanism: "0x1041" },
      },
    ],
    ["config/ui/headers/:header", { body: { values: ["a, b", "c"] } }],
    [
      "storage/raft/snapshot-auto/config/:name",
      { body: { storage_type: "local", interval: "24h", path_prefix: folder.path, local_max_space: 1e9 } },
    ],
  ]);
  await made("identity/oidc/scope/profile", {});
  await made("identity/oidc/key/unchanged", {});
  const variants = [
    { key: "unchanged", ttl: 60 },
    { key: "unchanged", id_token_ttl: 60 },
    { member_group_ids: [group], member_entity_ids: [person] },
    { auth_method_accessors: [accessor], identity_group_ids: [group] },
    { scopes_supported: ["profile"] },
    { options: { version: "1" } },
    { path: "auth/sample/", role: "web" },
  ];
  const faults: string[] = [];
  const { sys = [], ...others } = await ownPaths();
  for (const [mount, paths] of Object.entries({
    ...others,
    sys: [...sys, ...schedulePaths("", undefined as never)],
  })) {
    const engine = {
      type: mount.replace("auth/", ""),
      kind: mount.startsWith("auth/") ? "auth" : "secret",
      paths: paths.filter(({ pattern }) => !NO_SETTINGS.test(pattern)),
    } as unknown as AnyEngine;
    const subject: EngineSubject = {
      name: mount,
      engine,
      mount: { path: `${mount}/`, type: engine.type },
      samples,
      settings,
      forms,
      variants,
      prepare: async () => {},
    };
    faults.push(...(await check(clientOf(server), subject)));
  }
  return faults;
}

test("each setting of the server is read as it was written, and a blank removes it", async () => {
  assert.deepEqual(await faultsOf(readBackFaults), []);
});

for (const [name, check] of [
  ["saving an unchanged form of the web UI changes nothing", unchangedFaults],
  ["changing one field in a form of the web UI changes only that field", oneFieldFaults],
  ["a form of the web UI resends only what its path needs", resendingFaults],
  ["a form of the web UI stores what the same API request stores", storageFaults],
] as const) {
  test(name, async () => {
    assert.deepEqual(await faultsOf((client, subject) => formFaults(async () => client, subject, check)), []);
  });
}

test("a snapshot schedule keeps its secret on request, but only for the same bucket", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const path = "/v1/sys/storage/raft/snapshot-auto/config/bucket";
  const settings = {
    storage_type: "aws-s3",
    interval: "24h",
    aws_s3_bucket: "snapshots",
    aws_s3_region: "us-east-1",
    aws_s3_endpoint: server.process.address,
    aws_access_key_id: "id",
  };
  const keeping = { ...settings, aws_secret_access_key_set: true };
  (await server.root.put(path, { ...settings, aws_secret_access_key: "stored" })).expect(204);
  (await server.root.put(path, { ...keeping, retain: 2 })).expect(204);
  assert.deepEqual((await server.root.get(path)).json.secrets_set, ["aws_secret_access_key"]);
  for (const moved of [
    { aws_s3_endpoint: `${server.process.address}/other` },
    { aws_s3_bucket: "other" },
    { aws_s3_region: "us-west-2" },
  ])
    assert.match((await server.root.put(path, { ...keeping, ...moved })).text, /kept only for the same/);
});
