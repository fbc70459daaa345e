// aws/roles/:name: what the credentials of a role may do.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { orNull, type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList, textMap } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { AwsMount } from "../aws-mount.ts";

const CREDENTIAL_TYPES = ["iam_user", "assumed_role", "federation_token", "session_token"] as const;
export type CredentialType = (typeof CREDENTIAL_TYPES)[number];

export const fields = {
  name: text("Name of the role."),
  // Legacy roles have two: `iam_user` for `creds/` and `federation_token` for `sts/`.
  credential_type: setting("types", text("iam_user, assumed_role, federation_token or session_token."), {
    first: [],
    take: typesIn,
    show: (types) => types.join(","),
  }),
  policy_arns: setting(
    "policyArns",
    textList("ARNs of policies. They are attached to users, and limit sessions."),
    { show: orNull },
  ),
  policy_document: setting(
    "policyDocument",
    text("A policy in JSON. It is added to users, and limits sessions."),
    { take: compact },
  ),
  iam_groups: setting(
    "groups",
    textList("Groups that users are added to. The policies of the groups limit sessions."),
    { show: orNull },
  ),
  iam_tags: setting("tags", textMap("Tags of users."), { show: orNull }),
  permissions_boundary_arn: setting("boundaryArn", text("ARN of the permissions boundary of users.")),
  user_path: setting("userPath", text('Path of users, such as "/teams/web/".')),
  role_arns: setting("roleArns", textList("ARNs of the roles that can be assumed."), { show: orNull }),
  external_id: setting("externalId", text("External ID that the assumed role requires.")),
  session_tags: setting("sessionTags", textMap("Session tags of assumed roles."), { show: orNull }),
  mfa_serial_number: setting("mfaSerial", text("ARN of the MFA device, for session_token.")),
  default_sts_ttl: setting("defaultTtlSeconds", seconds("Default lifetime of sessions. Default: one hour.")),
  max_sts_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum lifetime of sessions."))),
  arn: apiOnly(text("Deprecated: use policy_arns or role_arns.")),
  policy: apiOnly(text("Deprecated: use policy_document.")),
};
const roleSettings = settingsOf(fields);

export interface RoleRecord extends SettingsOf<typeof fields> {
  /** Created with `arn` or `policy`: `creds/` issues only users, `sts/` only sessions. */
  isOld: boolean;
}

export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "aws-role");

const NEW_ROLE: RoleRecord = { ...roleSettings.first, isOld: false };

const ARN = /^arn:[^:]+:[^:]+:[^:]*:[^:]*:.+$/;
const USER_PATH = /^\/([\x21-\x7e]{0,510}\/)?$/;

function requireConsistent(role: RoleRecord): void {
  const { types } = role;
  const is = (...wanted: readonly CredentialType[]) => types.some((type) => wanted.includes(type));
  const only = (isGiven: unknown, name: string, type: CredentialType) => {
    if (isGiven && !is(type)) throwInvalid(`cannot supply ${name} when credential_type isn't ${type}`);
  };
  if (types.length === 0) throwInvalid("did not supply credential_type");
  only(role.roleArns.length, "role_arns", "assumed_role");
  only(role.externalId, "external_id", "assumed_role");
  only(Object.keys(role.sessionTags).length, "session_tags", "assumed_role");
  only(role.boundaryArn, "permissions_boundary_arn", "iam_user");
  if (role.userPath && !is("iam_user"))
    throwInvalid("user_path parameter only valid for iam_user credential type");
  if (role.userPath && !USER_PATH.test(role.userPath))
    throwInvalid(
      "user_path must begin and end with a slash, such as /teams/web/, and have 512 characters at most",
    );
  if (role.boundaryArn && !ARN.test(role.boundaryArn))
    throwInvalid("invalid permissions_boundary_arn parameter: no ARN");
  if (is("session_token") && (role.policyArns.length > 0 || role.policyDocument))
    throwInvalid("cannot supply a policy or role when using credential_type session_token");
  const times = { default_sts_ttl: role.defaultTtlSeconds, max_sts_ttl: role.maxTtlSeconds };
  for (const [name, seconds] of Object.entries(times)) {
    if (seconds > 0 && !is("assumed_role", "federation_token", "session_token")) {
      throwInvalid(
        `${name} parameter only valid for assumed_role, federation_token, and session_token credential types`,
      );
    }
  }
  if (role.maxTtlSeconds > 0 && role.defaultTtlSeconds > role.maxTtlSeconds)
    throwInvalid('"default_sts_ttl" value must be less than or equal to "max_sts_ttl" value');
}

function typesIn(given: string): readonly CredentialType[] {
  const type = CREDENTIAL_TYPES.find((one) => one === given);
  return [type ?? throwInvalid(`unrecognized credential type: not one of ${CREDENTIAL_TYPES.join(", ")}`)];
}

/** Whitespace counts toward the policy size limit. */
function compact(document: string): string {
  if (document === "") return "";
  let value: unknown;
  try {
    value = JSON.parse(document);
  } catch {
    // Rejected below.
  }
  if (typeof value !== "object" || value === null)
    throwInvalid("cannot parse policy document: expected a JSON object");
  return JSON.stringify(value);
}

type RoleFields = typeof fields;

export const rolePaths = defineRoles<AwsMount>()({
  pattern: "roles/:name",
  createsWithUpdate: true,
  keepsOmitted: true,
  fields,
  summary: "Manage a role, which defines the permissions of its credentials.",
  afterDeletion: "Its users are kept until their leases expire.",
  stored: storedRoles,
  describe: roleSettings.describe,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function saveRole(
  _mount: AwsMount,
  { cachedStorage, fields: sent, warn }: WriteCall<RoleFields>,
): Response | undefined {
  const { name = "" } = sent;
  const isOld = Boolean(sent.arn || sent.policy);
  const role = isOld
    ? oldRole(sent)
    : { ...roleSettings.after(storedRoles.find(cachedStorage, name) ?? NEW_ROLE, sent), isOld };
  requireConsistent(role);
  storedRoles.write(cachedStorage, name, role);
  if (!isOld) return undefined;
  warn("Detected use of legacy role or policy parameter. Please upgrade to use the new parameters.");
  return {};
}

function oldRole({ name: _, arn = "", policy = "", ...others }: FieldValues<RoleFields>): RoleRecord {
  const [other] = Object.keys(others);
  if (other === "credential_type")
    throwInvalid("cannot supply deprecated role or policy parameters with an explicit credential_type");
  if (other) throwInvalid(`cannot supply deprecated role or policy parameters with ${other}`);
  if (arn && policy) throwInvalid("only one of policy or arn should be provided");
  const role = { ...NEW_ROLE, isOld: true };
  if (policy) return { ...role, types: ["iam_user", "federation_token"], policyDocument: compact(policy) };
  if (/^arn:[^:]+:iam:[^:]*:[^:]*:role\//.test(arn))
    return { ...role, types: ["assumed_role"], roleArns: [arn] };
  if (/^arn:[^:]+:iam:[^:]*:[^:]*:policy\//.test(arn))
    return { ...role, types: ["iam_user"], policyArns: [arn] };
  return throwInvalid("arn: expected the ARN of a policy or a role");
}
