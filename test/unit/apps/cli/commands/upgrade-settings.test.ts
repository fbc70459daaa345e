import assert from "node:assert/strict";
import { test } from "node:test";
import { settingChecks } from "#apps/cli/commands/operator/upgrade-settings.ts";
import { policyText } from "#test/policies/acl-of.ts";

const SCHEDULES = "sys/storage/raft/snapshot-auto/config";
const DATA: Readonly<Record<string, object>> = {
  [SCHEDULES]: { keys: ["own", "keyed"] },
  [`${SCHEDULES}/own`]: { aws_s3_endpoint: "minio.test" },
  [`${SCHEDULES}/keyed`]: { aws_s3_endpoint: "minio.test", aws_access_key_id: "id" },
  "sys/policies/acl": { keys: ["editor", "issuer", "root"] },
  "sys/policies/acl/editor": { policy: policyText({ "+/ca/roles/web*": "update" }) },
  "sys/policies/acl/issuer": {
    policy: policyText({ "team/ca/issue/*": "update", "team/*": "create update" }),
  },
  "sys/namespaces": { keys: ["team/"] },
  "team/sys/mounts": { "ca/": { type: "pki" } },
};

test("upgrade-check names the schedules and policies that an upgrade from each version affects", async () => {
  const read = async (path: string) => ({ data: DATA[path] });
  const named = async (version: string) =>
    (await settingChecks({ read, list: read } as never, [version])).map(({ name }) => name);
  assert.deepEqual(await named("0.1.0"), [`${SCHEDULES}/own`, "sys/policies/acl/editor"]);
  assert.deepEqual(await named("0.2.0"), ["sys/policies/acl/editor"]);
  assert.deepEqual(await named("0.3.0"), []);
});

test("upgrade-check names the JWT roles that accept a missing groups claim", async () => {
  const data: typeof DATA = {
    "sys/auth": { "sso/": { type: "oidc" } },
    "auth/sso/role": { keys: ["open", "strict", "plain"] },
    "auth/sso/role/open": { groups_claim: "groups" },
    "auth/sso/role/strict": { groups_claim: "groups", require_groups_claim: true },
  };
  const read = async (path: string) => ({ data: data[path] });
  const checks = await settingChecks({ read, list: read } as never, ["0.2.0"]);
  assert.deepEqual(
    checks.map(({ name }) => name),
    ["auth/sso/role/open"],
  );
});
