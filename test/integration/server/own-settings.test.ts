// The contract about what is read back, for the settings of the server itself: those below sys, identity and auth/token.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { ownPaths } from "#test/security/written-fields.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import type { EngineSubject } from "../../conformance/engine/engine-subject.ts";
import { type Client, readBackFaults } from "../../conformance/engine/read-back-cases.ts";

/** Work that goes on in steps, questions with parameters, what needs a file, and second names of paths. */
const NO_SETTINGS =
  /^(auth|persona|alias|policy|init|lookup|re(key|new)|rotate\/r|generate-root|storage\/raft\/c|internal|wrapping|leases|plugins|site\/)|:path\*$/;

function clientOf({ root }: UnsealedServer): Client {
  return {
    async request({ method, path, body }) {
      const response = await root.send({ method, path: `/v1/${path}`, body });
      const { data, errors = [] } = response.text === "" ? {} : response.json;
      return { status: response.status, data, errors };
    },
  };
}

test("each setting of the server is read as it was written, and a blank removes it", async () => {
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
  };
  const faults: string[] = [];
  for (const [mount, paths] of Object.entries(await ownPaths())) {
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
      prepare: async () => {},
    };
    faults.push(...(await readBackFaults(clientOf(server), subject)));
  }
  assert.deepEqual(faults, []);
});
