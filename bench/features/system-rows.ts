// The rows of `sys/` and `identity/`. Snapshots are in the `bulk` benchmark.
import assert from "node:assert/strict";
import { repeat } from "../load/single-requests.ts";
import { BYTES, counts, type Row, sized, times } from "./row.ts";
import type { Session } from "./session.ts";

const RULES = counts(3, 500, "rules");

function policyOf(s: Session, rules: number): string {
  return times(rules, () => `path "v2/data/${s.text(12)}/*" {\n  capabilities = ["read", "list"]\n}\n`).join(
    "",
  );
}

function mountRow(kind: "mounts" | "auth", type: string): Row {
  const command = kind === "auth" ? "auth" : "secrets";
  return async (s) => async () => {
    const name = s.text(8);
    await s.write(`sys/${kind}/${name}`, { type }, { cli: [command, "enable", `-path=${name}`, type] });
    await s.call("DELETE", `sys/${kind}/${name}`, undefined, { cli: [command, "disable", name] });
  };
}

export const SYSTEM_ROWS: Record<string, Row> = {
  status: async (s) => async () =>
    assert.equal((await s.read("sys/seal-status", { cli: ["status"] })).sealed, false),
  "mount enable and disable": mountRow("mounts", "kv"),
  "auth enable and disable": mountRow("auth", "approle"),
  "mount tune": async (s) => () => s.write("sys/mounts/v1/tune", { description: s.text(16) }),

  ...sized("policy write", RULES, async (s, rules) => () => {
    const policy = policyOf(s, rules);
    return s.write(
      "sys/policies/acl/written",
      { policy },
      { cli: ["policy", "write", "written", "-"], input: policy },
    );
  }),
  ...sized("policy read", RULES, async (s, rules) => {
    const [path, policy] = [`sys/policies/acl/${s.text(8)}`, policyOf(s, rules)];
    await s.prepare(path, { policy });
    return async () => assert.equal((await s.read(path)).data.policy, policy);
  }),
  ...sized("capabilities", RULES, async (s, rules) => {
    const [name, policy] = [s.text(8), policyOf(s, rules)];
    await s.prepare(`sys/policies/acl/${name}`, { policy });
    const token = (await s.prepare("auth/token/create", { policies: [name] })).auth.client_token;
    const body = { token, path: policy.split('"')[1] };
    return async () =>
      assert.deepEqual((await s.write("sys/capabilities", body)).data.capabilities, ["list", "read"]);
  }),
  "password generate": async (s) => {
    const policy = 'length = 32\nrule "charset" { charset = "abcdefghijklmnopqrstuvwxyz0123456789" }';
    await s.prepare("sys/policies/password/app", { policy });
    return async () =>
      assert.equal((await s.read("sys/policies/password/app/generate")).data.password.length, 32);
  },

  ...sized("unwrap", BYTES, async (s, size) => async () => {
    const body = { value: s.text(size) };
    const headers = { "X-Vault-Wrap-TTL": "60" };
    const wrapped = await s.root.send({ method: "PUT", path: "/v1/sys/wrapping/wrap", body, headers });
    const { token } = wrapped.expect(200).json.wrap_info;
    assert.deepEqual(
      (await s.write("sys/wrapping/unwrap", { token }, { cli: ["unwrap", token] })).data,
      body,
    );
  }),
  ...sized("hash", BYTES, async (s, size) => async () => {
    assert.equal((await s.write("sys/tools/hash", { input: s.text(size, "base64") })).data.sum.length, 64);
  }),
  "random bytes": async (s) => async () =>
    assert.equal((await s.write("sys/tools/random", { format: "hex" })).data.random_bytes.length, 64),
  "quota write": async (s) => () => s.write("sys/quotas/rate-limit/app", { path: "v1/", rate: 1e6 }),

  "entity write": async (s) => async () =>
    assert.ok((await s.write("identity/entity", { name: s.text(16) })).data.id),
  ...sized("group write", counts(1, 200, "members"), async (s, count) => {
    const create = async (): Promise<string> =>
      (await s.prepare("identity/entity", { name: s.text(16) })).data.id;
    const member_entity_ids = await Promise.all(times(count, create));
    return async () =>
      assert.ok((await s.write("identity/group", { name: s.text(16), member_entity_ids })).data.id);
  }),
  // Last, because the peers rewrite their whole mount table with each change.
  ...sized("mount list", counts(0, 100, "mounts"), async (s, count) => {
    const mount = (at: number) => s.prepare(`sys/mounts/team-${at}`, { type: "kv" });
    await repeat(4, (at) => at < count, mount);
    return async () => {
      const listed = await s.read("sys/mounts", { cli: ["secrets", "list"] });
      assert.ok(Object.keys(listed.data ?? listed).length > count);
    };
  }),
};
