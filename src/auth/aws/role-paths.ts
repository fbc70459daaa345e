// auth/<mount>/role: which users, roles and instances of AWS get which tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import {
  describeTokens,
  OLD_TOKEN_FIELDS,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, onlyWith } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { ReadCall, WriteCall } from "#sdk/logical/path.ts";
import { accessOf } from "./access.ts";
import { lookUp } from "./aws-api.ts";
import type { InstanceBounds } from "./instance.ts";
import { canonicalArn, principalOf } from "./principal.ts";
import { type AwsLogin, type Ec2Rules, NEW_ROLE, ROLES, type Role, readRole, roleRecord } from "./role.ts";

const instanceFields = {
  auth_type: choice(
    ["iam", "ec2"],
    'How clients log in: "iam" (requests that are signed with AWS credentials) or "ec2" (identity documents of instances).',
  ),
  inferred_entity_type: text(
    'With iam, "ec2_instance": only instances can log in. The session name of their role is their ID.',
  ),
  inferred_aws_region: text("Region of these instances."),
  bound_account_id: narrowing(textList("Allowed accounts of instances.")),
  bound_ami_id: narrowing(textList("Allowed image IDs.")),
  bound_ec2_instance_id: narrowing(textList("Allowed instance IDs.")),
  bound_subnet_id: narrowing(textList("Allowed subnet IDs.")),
  bound_vpc_id: narrowing(textList("Allowed VPC IDs.")),
  bound_iam_instance_profile_arn: narrowing(
    textList('Allowed instance profiles. A trailing "*" is a wildcard.'),
  ),
  bound_iam_role_arn: narrowing(
    textList('Allowed instance profile roles, including their paths. A trailing "*" is a wildcard.'),
  ),
  bound_region: onlyWith("ec2", narrowing(textList("allowed regions."))),
  role_tag: onlyWith(
    "ec2",
    text("key of the tag that instances must have. role/:role/tag creates its value."),
  ),
  allow_instance_migration: onlyWith(
    "ec2",
    boolean("instances can log in without their nonce after they were stopped and started."),
  ),
  disallow_reauthentication: onlyWith("ec2", narrowing(boolean("each instance can log in only once."))),
};
type Given = FieldValues<typeof instanceFields>;

const BOUNDS = {
  bound_account_id: "accounts",
  bound_ami_id: "images",
  bound_ec2_instance_id: "instances",
  bound_subnet_id: "subnets",
  bound_vpc_id: "networks",
  bound_iam_instance_profile_arn: "profiles",
  bound_iam_role_arn: "roles",
} as const;
const BOUND_NAMES = Object.keys(BOUNDS) as (keyof typeof BOUNDS)[];
/** EC2's limit. */
const MAX_TAG_KEY_LENGTH = 127;

const roleFields = {
  role: text("Name of the role. Case-insensitive."),
  bound_iam_principal_arn: narrowing(
    textList(
      'ARNs of users and roles that can log in, without their paths. ARNs that end with "*" are compared with the full path.',
    ),
  ),
  resolve_aws_unique_ids: boolean(
    "Bind to the unique IDs of the users and roles, so that later ones of the same name cannot log in.",
  ),
  ...instanceFields,
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};
type RoleFields = typeof roleFields;

export const rolePaths = defineRoles<AwsLogin>()({
  pattern: "role/:role",
  keepsOmitted: true,
  listedAt: ["role", "roles"],
  caseless: ["role"],
  fields: roleFields,
  summary: "Manage a role, which maps AWS users, roles and instances to tokens.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  defaults: { resolve_aws_unique_ids: true },
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: describeRole,
  update: queriesExternal<AwsLogin, RoleFields, readonly string[]>(
    { ask: resolveIds, commitOutcome: saveRole },
    { summary: "Create or update a role. Omitted settings are kept." },
  ),
});

function describeRole(role: Role): JsonObject {
  return {
    role_id: role.id,
    bound_iam_principal_arn: role.arns,
    bound_iam_principal_id: role.uniqueIds,
    resolve_aws_unique_ids: role.resolvesIds,
    ...describeInstances(role),
    ...describeTokens(role),
  };
}

type Bounds = Pick<Role, "arns" | "resolvesIds" | "instance" | "ec2">;

function boundsAfter({ storage, fields }: ReadCall<RoleFields>): Bounds {
  const before = readRole(storage, fields.role ?? "") ?? NEW_ROLE;
  const isEc2 = isForEc2(before, fields.auth_type);
  const arns = fields.bound_iam_principal_arn ?? before.arns;
  if (isEc2 && arns.length > 0)
    throwInvalid("specified bound_iam_principal_arn but not specifying iam auth_type");
  if (!arns.every((arn) => /^arn:[\w-]+:iam::\d{12}:\S*\*$/.test(arn) || principalOf(arn)?.session === ""))
    throwInvalid("bound_iam_principal_arn: expected ARNs such as arn:aws:iam::123456789012:role/web");
  const instance = instanceAfter(before, fields, isEc2);
  const ec2 = ec2After(before, fields, isEc2);
  if (arns.length === 0 && !ec2?.regions.length && !(instance && isBounded(instance)))
    throwInvalid("at least one bound parameter should be specified on the role");
  const resolvesIds = fields.resolve_aws_unique_ids ?? before.resolvesIds;
  if (before.resolvesIds && !resolvesIds && before.id !== "")
    throwInvalid("changing resolve_aws_unique_ids from true to false is not allowed");
  return { arns, resolvesIds, ...(instance && { instance }), ...(ec2 && { ec2 }) };
}

function isForEc2({ id, ec2 }: Role, given: string | undefined): boolean {
  const type = given ?? (ec2 ? "ec2" : "iam");
  if (type !== "ec2" && type !== "iam") throwInvalid('auth_type: expected "iam" or "ec2"');
  const isEc2 = type === "ec2";
  if (id !== "" && isEc2 !== (ec2 !== undefined)) throwInvalid("changing auth_type on a role is not allowed");
  return isEc2;
}

async function resolveIds(aws: AwsLogin, call: ReadCall<RoleFields>): Promise<readonly string[]> {
  const { arns, resolvesIds } = boundsAfter(call);
  if (!resolvesIds) return [];
  const before = readRole(call.storage, call.fields.role ?? "");
  // Resolving again would admit a principal that was recreated under the same name.
  if (before?.resolvesIds && call.fields.bound_iam_principal_arn === undefined) return before.uniqueIds;
  const access = accessOf(call);
  const ids: string[] = [];
  for (const arn of arns) {
    const principal = principalOf(arn);
    if (arn.endsWith("*") || !principal) continue;
    const found = await lookUp(aws, access, principal);
    const same = principalOf(found.arn);
    // IAM only knows the account of the calling key.
    if (!same || canonicalArn(same) !== canonicalArn(principal)) {
      throwInvalid(
        "bound_iam_principal_arn: belongs to a different account than the access_key of config/client: " +
          "add a role for that account at config/sts, or set resolve_aws_unique_ids=false",
      );
    }
    ids.push(found.uniqueId);
  }
  return ids;
}

function saveRole(_aws: AwsLogin, uniqueIds: readonly string[], call: WriteCall<RoleFields>): undefined {
  const { storage, fields } = call;
  const { role: name = "" } = fields;
  const before = readRole(storage, name) ?? NEW_ROLE;
  const { arns, ...bounds } = boundsAfter(call);
  // Session ARNs do not include the role's path.
  const plain = arns.map((arn) => {
    const principal = arn.endsWith("*") ? undefined : principalOf(arn);
    return principal ? canonicalArn(principal) : arn;
  });
  storage.write(roleRecord, ROLES + name, {
    id: before.id || randomUuid(),
    arns: plain,
    uniqueIds,
    ...bounds,
    ...tokensAfter(before, fields),
  });
}

function instanceAfter(before: Role, given: Given, isEc2: boolean): InstanceBounds | undefined {
  const type = given.inferred_entity_type ?? (before.instance && !isEc2 ? "ec2_instance" : "");
  const region = given.inferred_aws_region ?? before.instance?.region ?? "";
  if (type !== "" && isEc2) throwInvalid("specified inferred_entity_type but didn't allow iam auth_type");
  if (type !== "" && type !== "ec2_instance") throwInvalid('inferred_entity_type: expected "ec2_instance"');
  if (type !== "" && region === "")
    throwInvalid("specified inferred_entity_type but not inferred_aws_region");
  if (type === "" && region !== "")
    throwInvalid("specified inferred_aws_region but not inferred_entity_type");
  if (!/^[a-z0-9-]{0,64}$/.test(region)) throwInvalid("inferred_aws_region: expected the name of a region");
  const entries = BOUND_NAMES.map((name) => [
    BOUNDS[name],
    given[name] ?? before.instance?.[BOUNDS[name]] ?? [],
  ]);
  if (isEc2 || type !== "") return { region, ...Object.fromEntries(entries) };
  // Includes stored bounds: dropping them silently would admit more logins.
  const unusable = BOUND_NAMES.find((name) => (given[name] ?? before.instance?.[BOUNDS[name]])?.length);
  if (unusable)
    throwInvalid(`specified ${unusable} but not specifying ec2 auth_type or inferring ec2_instance`);
  return undefined;
}

function isBounded({ region: _, ...bounds }: InstanceBounds): boolean {
  return Object.values(bounds).some(({ length }) => length > 0);
}

function ec2After({ ec2: before }: Role, given: Given, isEc2: boolean): Ec2Rules | undefined {
  if (!isEc2) {
    if (given.bound_region?.length) throwInvalid("specified bound_region but not specifying ec2 auth_type");
    if (given.role_tag) throwInvalid("tried to enable role_tag when not using ec2 auth method");
    for (const name of ["disallow_reauthentication", "allow_instance_migration"] as const) {
      if (given[name]) throwInvalid(`specified ${name} when not using ec2 auth type`);
    }
    return undefined;
  }
  const rules: Ec2Rules = {
    regions: given.bound_region ?? before?.regions ?? [],
    roleTag: given.role_tag ?? before?.roleTag ?? "",
    tagSecret: before?.tagSecret ?? randomUuid(),
    allowsMigration: given.allow_instance_migration ?? before?.allowsMigration ?? false,
    isOnce: given.disallow_reauthentication ?? before?.isOnce ?? false,
  };
  if (rules.allowsMigration && rules.isOnce)
    throwInvalid("cannot specify both disallow_reauthentication=true and allow_instance_migration=true");
  if (rules.roleTag.length > MAX_TAG_KEY_LENGTH)
    throwInvalid(`length of role tag exceeds the EC2 key limit of ${MAX_TAG_KEY_LENGTH} characters`);
  return rules;
}

function describeInstances({ instance, ec2 }: Role): JsonObject {
  const bounds = BOUND_NAMES.map((name) => [name, instance?.[BOUNDS[name]] ?? []]);
  return {
    auth_type: ec2 ? "ec2" : "iam",
    inferred_entity_type: instance && !ec2 ? "ec2_instance" : "",
    inferred_aws_region: instance?.region ?? "",
    ...Object.fromEntries(bounds),
    // As in Vault.
    bound_ec2_instance_id: instance?.instances.length ? instance.instances : null,
    bound_region: ec2?.regions ?? [],
    role_tag: ec2?.roleTag ?? "",
    allow_instance_migration: ec2?.allowsMigration ?? false,
    disallow_reauthentication: ec2?.isOnce ?? false,
  };
}
