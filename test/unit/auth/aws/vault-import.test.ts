// An aws login method of a Vault 2.0.1, with a role for instances.
import assert from "node:assert/strict";
import { test } from "node:test";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { imported } from "#test/imported-mount.ts";

const TAG = "v1:FlQDyfeKYxg=:r=web:d=false:m=false:p=dev:w2e0go6ti/G8Fz/FWB5anWUPf1xlgRYFr+DtUhgWlWw=";
const records = {
  [`blacklist/roletag/${Buffer.from(TAG).toString("base64")}`]: {
    creation_time: "2026-12-23T06:45:18.92847407Z",
    expiration_time: "2027-01-24T06:45:18.92847407Z",
  },
  "config/identity": {
    iam_alias: "role_id",
    iam_auth_metadata_handler: { auth_metadata: null },
    ec2_alias: "instance_id",
    ec2_auth_metadata_handler: { auth_metadata: ["region"] },
  },
  "config/tidy/identity-whitelist": { safety_buffer: 3600, disable_periodic_tidy: false },
  "role/web": {
    token_policies: ["dev", "ops"],
    role_id: "34d30f90-22de-b38f-f13b-378911e7ab36",
    auth_type: "ec2",
    bound_ami_id_list: ["ami-1"],
    bound_iam_role_arn_list: ["arn:aws:iam::123456789012:role/x*"],
    bound_region_list: ["eu-central-1"],
    resolve_aws_unique_ids: true,
    role_tag: "VaultRole",
    hmac_key: "7f9b0d3f-278f-7f13-f3e3-c16ad791f0fd",
    version: 3,
  },
  "whitelist/identity/i-0123456789abcdef0": {
    role: "web",
    client_nonce: "kept",
    creation_time: "2026-12-23T05:26:09.508113163Z",
    disallow_reauthentication: false,
    pending_time: "2026-11-19T16:32:11Z",
    expiration_time: "2027-01-24T05:26:09.508113163Z",
    last_updated_time: "2026-12-23T05:26:09.508113163Z",
  },
};

test("roles for instances come with what signs their tags, and known instances with their nonces", async () => {
  const { core, left } = await imported(awsLoginEngine, records);
  assert.deepEqual(left, []);
  const role = (await core.get("auth/old/role/web")).data;
  assert.deepEqual([role.auth_type, role.role_id], ["ec2", records["role/web"].role_id]);
  assert.deepEqual(
    [role.bound_ami_id, role.bound_region, role.token_policies],
    [["ami-1"], ["eu-central-1"], ["dev", "ops"]],
  );
  assert.equal(
    (await core.get("auth/old/identity-accesslist/i-0123456789abcdef0")).data.client_nonce,
    "kept",
  );
  assert.equal((await core.get("auth/old/config/identity")).data.ec2_alias, "instance_id");
  assert.equal((await core.get("auth/old/config/tidy/identity-accesslist")).data.safety_buffer, 3600);
  // Only a tag that the role has signed is taken.
  assert.deepEqual((await core.list("auth/old/roletag-denylist")).data.keys, [TAG]);
});

test("ARNs that match no principal on Vault are skipped", async () => {
  const arn = (name: string) => `arn:aws:iam::123456789012:role/${name}`;
  const role = (...names: string[]) => ({ auth_type: "iam", bound_iam_principal_arn_list: names.map(arn) });
  const { core, left } = await imported(awsLoginEngine, {
    "role/some": role("a-*-b*", "team/app", "team/*", "web"),
    "role/none": { ...role("a-*-b*"), inferred_entity_type: "ec2_instance", bound_vpc_id_list: ["vpc-1"] },
  });
  assert.equal(left.length, 3);
  const { data } = await core.get("auth/old/role/some");
  assert.deepEqual(data.bound_iam_principal_arn, ["team/*", "web"].map(arn));
  assert.equal((await core.get("auth/old/role/none")).status, 404);
});
