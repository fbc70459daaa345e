import { decodeBase64, EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import { identityOfVault } from "#sdk/framework/identity-token-fields.ts";
import { tokenParameters } from "#sdk/framework/token-settings.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { writeInstance } from "./ec2/known-instances.ts";
import { readTag } from "./ec2/role-tag.ts";
import { importedLogin } from "./imported-login.ts";
import { ROLES, readRole, roleRecord } from "./role.ts";

const CLIENT_SETTINGS = [
  "access_key",
  "secret_key",
  "endpoint",
  "iam_endpoint",
  "sts_endpoint",
  "sts_region",
  "use_sts_region_from_client",
  "iam_server_id_header_value",
  "allowed_sts_header_values",
];

export const vaultImport: VaultImport = {
  login: importedLogin,
  async fill(mount) {
    const client = mount.data.json("config/client");
    if (client) {
      const given = CLIENT_SETTINGS.filter((name) => client[name]).map((name) => [name, client[name]]);
      const identity = identityOfVault(client);
      const role = identity.identity_token_audience && { role_arn: client.role_arn };
      await mount.write("config/client", { ...Object.fromEntries(given), ...identity, ...role });
    }
    for await (const [account, { sts_role, external_id = "" }] of mount.data.records("config/sts/"))
      await mount.write(`config/sts/${account}`, { sts_role, external_id });
    const identity = mount.data.json("config/identity");
    if (identity) {
      await mount.write("config/identity", {
        iam_alias: identity.iam_alias || "role_id",
        iam_metadata: metadataOf(identity.iam_auth_metadata_handler),
        ec2_alias: identity.ec2_alias || "role_id",
        ec2_metadata: metadataOf(identity.ec2_auth_metadata_handler),
      });
    }
    for await (const [name, { aws_public_cert, type }] of mount.data.records("config/certificate/"))
      await mount.write(`config/certificate/${name}`, { aws_public_cert, type: type || "pkcs7" });
    for (const name of ["identity-whitelist", "roletag-blacklist"]) {
      const tidy = mount.data.json(`config/tidy/${name}`);
      if (tidy) await mount.write(`config/tidy/${name}`, tidy);
    }
    for await (const [name, role] of mount.data.records("role/")) await fillRole(mount, name, role);
    for await (const [id, instance] of mount.data.records("whitelist/identity/"))
      await fillInstance(mount, id, instance);
    // Their names are base64, which may hold slashes.
    for await (const [tag] of mount.data.records("blacklist/roletag/")) {
      const { role } = readTag(tag.includes(":") ? tag : utf8Text(decodeBase64(tag) ?? EMPTY_BYTES));
      if (await mount.change(({ storage }) => readRole(storage, role)))
        await mount.write(`roletag-denylist/${tag}`, {});
      else mount.skipped("a denied role tag", "its role no longer exists, so it cannot be used to log in");
    }
  },
};

/** An empty list means none. */
function metadataOf(handler: VaultRecord): readonly string[] {
  return handler?.auth_metadata ?? ["default"];
}

/** Without this record, a copy of the instance's document would allow a login. */
async function fillInstance(mount: ImportedMount, id: string, instance: VaultRecord): Promise<void> {
  await mount.change(({ storage }) =>
    writeInstance(storage, id, {
      role: String(instance.role),
      nonce: String(instance.client_nonce ?? ""),
      pendingTime: String(instance.pending_time),
      isOnce: instance.disallow_reauthentication === true,
      createdAtMs: timeMsOf(instance.creation_time),
      updatedAtMs: timeMsOf(instance.last_updated_time),
      expiresAtMs: timeMsOf(instance.expiration_time),
    }),
  );
  mount.imported("known EC2 instances");
}

async function fillRole(mount: ImportedMount, name: string, role: VaultRecord): Promise<void> {
  const isEc2 = role.auth_type === "ec2";
  const stored = listOf(role.bound_iam_principal_arn_list);
  const arns = stored.filter((arn) => canMatch(arn, role.resolve_aws_unique_ids === true));
  for (const arn of stored.filter((one) => !arns.includes(one)))
    mount.skipped(
      arns.length > 0 ? `${arn} of the role ${name}` : `the role ${name}`,
      "Vault matches no principal to an ARN with an inner *, or with a path but no wildcard or unique ID",
    );
  if (stored.length > 0 && arns.length === 0) return;
  await mount.write(`role/${name}`, {
    bound_iam_principal_arn: arns,
    // The IDs are known, so no AWS lookup is needed.
    resolve_aws_unique_ids: false,
    ...(isEc2 && ec2Parameters(role)),
    ...instanceParameters(role),
    ...tokenParameters(role),
  });
  await mount.change(({ storage }) => {
    const written = readRole(storage, name);
    if (!written) return;
    storage.write(roleRecord, ROLES + name.toLowerCase(), {
      ...written,
      // Entity aliases use this ID as their name.
      id: role.role_id || written.id,
      uniqueIds: listOf(role.bound_iam_principal_id_list),
      resolvesIds: role.resolve_aws_unique_ids === true,
      // Existing role tags are signed with this key.
      ...(written.ec2 && { ec2: { ...written.ec2, tagSecret: role.hmac_key || written.ec2.tagSecret } }),
    });
    mount.imported("AWS auth roles");
  });
}

/** Coffer would expand an inner `*` and remove a path. Vault compares both literally. */
function canMatch(arn: string, resolvesIds: boolean): boolean {
  if (arn.endsWith("*")) return !arn.slice(0, -1).includes("*");
  return resolvesIds || arn.split("/").length <= 2;
}

function ec2Parameters(role: VaultRecord) {
  return {
    auth_type: "ec2",
    bound_region: listOf(role.bound_region_list),
    role_tag: role.role_tag ?? "",
    allow_instance_migration: role.allow_instance_migration === true,
    disallow_reauthentication: role.disallow_reauthentication === true,
  };
}

function instanceParameters(role: VaultRecord) {
  if (role.auth_type !== "ec2" && !role.inferred_entity_type) return {};
  return {
    inferred_entity_type: role.inferred_entity_type || "",
    inferred_aws_region: role.inferred_aws_region || "",
    bound_account_id: listOf(role.bound_account_id_list),
    bound_ami_id: listOf(role.bound_ami_id_list),
    bound_ec2_instance_id: listOf(role.bound_ec2_instance_id_list),
    bound_subnet_id: listOf(role.bound_subnet_id_list),
    bound_vpc_id: listOf(role.bound_vpc_id_list),
    bound_iam_instance_profile_arn: listOf(role.bound_iam_instance_profile_arn_list),
    bound_iam_role_arn: listOf(role.bound_iam_role_arn_list),
  };
}
