// alicloud/role/:name
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { orNull, type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { wholeTexts } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { multiline } from "#sdk/logical/fields/form.ts";
import { json, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import type { AliCloudMount } from "./alicloud-mount.ts";

interface ManagedPolicy extends JsonObject {
  readonly name: string;
  /** `System` or `Custom`. */
  readonly type: string;
}

const fields = {
  name: text("Name of the role. Case-insensitive."),
  role_arn: setting(
    "roleArn",
    text("ARN of the RAM role to assume. Without it, users with the policies of this role are created."),
  ),
  inline_policies: multiline(
    setting("inlinePolicies", json("Policy documents in JSON: a list or a single one."), {
      first: [],
      take: (sent) => documentsIn(sent.parse()),
      show: (documents) => orNull(documents.map(described)),
    }),
  ),
  remote_policies: setting(
    "managedPolicies",
    wholeTexts('Policies to attach, for example "name:AliyunOSSReadOnlyAccess,type:System".'),
    { first: [], take: (sent) => sent.map(policyIn), show: orNull },
  ),
  ttl: setting("ttlSeconds", seconds("Lifetime of a user, unless the lease is renewed.")),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum lifetime."))),
};
type RoleFields = typeof fields;
export type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(fields);
export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "alicloud-role");

export const rolePaths = defineRoles<AliCloudMount>()({
  pattern: "role/:name",
  keepsOmitted: true,
  caseless: ["name"],
  fields,
  summary: "Manage a role, which defines the permissions of its credentials.",
  afterDeletion: "Its users are kept until their leases expire.",
  stored: storedRoles,
  describe: roleSettings.describe,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function saveRole(_mount: AliCloudMount, { cachedStorage, fields: sent }: WriteCall<RoleFields>): undefined {
  const { name = "" } = sent;
  const role = roleSettings.after(storedRoles.find(cachedStorage, name) ?? roleSettings.first, sent);
  const { roleArn, inlinePolicies, managedPolicies, ttlSeconds, maxTtlSeconds } = role;
  if (roleArn && !/^acs:ram::\d+:role\/.+$/.test(roleArn))
    throwInvalid("role_arn: expected acs:ram::ACCOUNT:role/NAME");
  if (roleArn && inlinePolicies.length > 0)
    throwInvalid("inline_policies must be blank when an arn is present");
  if (roleArn && managedPolicies.length > 0)
    throwInvalid("remote_policies must be blank when an arn is present");
  if (!roleArn && inlinePolicies.length + managedPolicies.length === 0)
    throwInvalid("must include an arn, or at least one of inline_policies or remote_policies");
  if (maxTtlSeconds > 0 && ttlSeconds > maxTtlSeconds) throwInvalid("ttl exceeds max_ttl");
  storedRoles.write(cachedStorage, name, role);
}

function documentsIn(sent: unknown): JsonObject[] {
  let documents = sent;
  if (typeof sent === "string") {
    try {
      documents = sent === "" ? [] : JSON.parse(sent);
    } catch {
      throwInvalid("inline_policies: expected JSON");
    }
  }
  const isObject = (one: unknown) => typeof one === "object" && one !== null && !Array.isArray(one);
  if (Array.isArray(documents) && documents.every(isObject)) return JSON.parse(JSON.stringify(documents));
  return throwInvalid("inline_policies: expected a list of policy documents");
}

/** Terraform identifies a document by its hash. */
function described(policy_document: JsonObject): JsonObject {
  const hash = sha256(utf8(JSON.stringify(policy_document)));
  return { hash: hash.toHex().slice(0, 32), policy_document };
}

function policyIn(text: string): ManagedPolicy {
  const words = Object.fromEntries(
    text.split(",").map((word) => word.split(/:(.*)/s).map((side) => side.trim())),
  );
  if (!words.name)
    throwInvalid("remote_policies: policy name is required, as in name:AliyunOSSReadOnlyAccess,type:System");
  if (!words.type)
    throwInvalid("remote_policies: policy type is required, as in name:AliyunOSSReadOnlyAccess,type:System");
  return { name: words.name, type: words.type };
}
