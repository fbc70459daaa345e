// auth/<mount>/config/identity: how entity aliases are named.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { withChoices } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin } from "./role.ts";

const ALIASES = ["role_id", "unique_id", "full_arn", "canonical_arn"] as const;
const EC2_ALIASES = ["role_id", "instance_id", "image_id"] as const;
const DEFAULT_METADATA = ["account_id", "auth_type"];
const METADATA: readonly string[] = [
  ...DEFAULT_METADATA,
  "canonical_arn",
  "client_arn",
  "client_user_id",
  "inferred_aws_region",
  "inferred_entity_id",
  "inferred_entity_type",
];
const EC2_METADATA: readonly string[] = [...DEFAULT_METADATA, "ami_id", "instance_id", "region"];

const aliasHelp = (what: string, names: readonly string[]) =>
  text(`What the alias of ${what} is named after: ${names.join(", ")}.`);
const metadataHelp = (names: readonly string[]) =>
  withChoices(
    ["default", ...names],
    textList(`Metadata of the token: "default", or some of ${names.join(", ")}.`),
  );
const fields = {
  iam_alias: setting("alias", aliasHelp("users and roles", ALIASES), {
    first: "role_id",
    take: (given) => oneOf("iam_alias", ALIASES, given),
  }),
  iam_metadata: setting("metadata", metadataHelp(METADATA), {
    first: DEFAULT_METADATA,
    take: (given) => someOf("iam_metadata", METADATA, given),
  }),
  ec2_alias: setting("ec2Alias", aliasHelp("instances", EC2_ALIASES), {
    first: "role_id",
    take: (given) => oneOf("ec2_alias", EC2_ALIASES, given),
  }),
  ec2_metadata: setting("ec2Metadata", metadataHelp(EC2_METADATA), {
    first: DEFAULT_METADATA,
    take: (given) => someOf("ec2_metadata", EC2_METADATA, given),
  }),
};
type IdentityConfig = SettingsOf<typeof fields>;

const identity = settingsOf(fields);
const identityRecord = shared(
  jsonRecord<IdentityConfig>("aws-login-identity", 1, { defaults: identity.first }),
);
const IDENTITY = "config/identity";

export function readIdentityConfig(storage: ReadStorageView): IdentityConfig {
  return storage.read(identityRecord, IDENTITY) ?? identity.first;
}

export const identityPath = definePath<AwsLogin>()(fields, {
  pattern: "config/identity",
  keepsOmitted: true,
  changesAccess: true,
  takesBounds: true,
  summary: "Entity alias and metadata settings for logins.",
  exists: (_aws, { storage }) => storage.has(IDENTITY),
  createsWithUpdate: true,
  operations: {
    read: reads((_aws, { storage }) => ({ data: identity.describe(readIdentityConfig(storage)) }), {
      summary: "Read it.",
    }),
    update: writes(
      (_aws, { storage, fields: sent }) =>
        void storage.write(identityRecord, IDENTITY, identity.after(readIdentityConfig(storage), sent)),
      { summary: "Update the configuration. Omitted settings are kept." },
    ),
  },
});

function oneOf<Name extends string>(field: string, names: readonly Name[], given: string): Name {
  return (
    names.find((name) => name === given) ?? throwInvalid(`${field}: expected one of ${names.join(", ")}`)
  );
}

function someOf(field: string, names: readonly string[], given: readonly string[]): readonly string[] {
  const chosen = given.flatMap((name) => (name === "default" ? DEFAULT_METADATA : [name]));
  if (chosen.every((name) => names.includes(name))) return [...new Set(chosen)].sort();
  throwInvalid(`${field} contains an unavailable field, please select from: default, ${names.join(", ")}`);
}
