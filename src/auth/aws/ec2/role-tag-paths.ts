// auth/<mount>/role/<name>/tag creates role tags; roletag-denylist revokes them.
import {
  decodeBase64,
  decodeBase64Url,
  encodeBase64,
  encodeBase64Url,
  utf8,
  utf8Text,
} from "#lib/base/bytes.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { policyNames } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type AwsLogin, readRole } from "../role.ts";
import { readTag, requireSigned, signedTag } from "./role-tag.ts";

interface DeniedTag {
  createdAtMs: number;
  /** When the last token issued with it expires. */
  expiresAtMs: number;
}

export const deniedRecord = jsonRecord<DeniedTag>("aws-login-denied-tag", 1);
export const DENIED = "denied-tag/";

export function isDenied(storage: ReadStorageView, value: string): boolean {
  return storage.has(keyOf(value));
}

function keyOf(value: string): string {
  return DENIED + encodeBase64Url(utf8(value));
}

const NONCE_BYTES = 8;
const tagFields = {
  role: text("Name of the role."),
  instance_id: text("ID of the only instance that may use the tag."),
  policies: policyNames("Policies of its tokens, a subset of those of the role. Default: all of them."),
  max_ttl: narrowing(seconds("Maximum lifetime of its tokens.")),
  allow_instance_migration: boolean(
    "The instance can log in without its nonce after it was stopped and started.",
  ),
  disallow_reauthentication: narrowing(boolean("The instance can log in only once.")),
};

export const roleTagPath = definePath<AwsLogin>()(tagFields, {
  pattern: "role/:role/tag",
  takesBounds: true,
  caseless: ["role"],
  summary: "A role tag, which restricts what the role grants to an instance.",
  operations: { update: writes(makeTag, { summary: "Create the key and the value of a tag." }) },
});

function makeTag({ context }: AwsLogin, call: WriteCall<typeof tagFields>): Response {
  const { storage, fields: sent, warn } = call;
  const name = sent.role ?? "";
  const role = readRole(storage, name) ?? throwInvalid(`entry not found for role ${name}`);
  if (!role.ec2?.roleTag) throwInvalid("tag creation is not enabled for this role");
  const { disallow_reauthentication: isOnce = false, allow_instance_migration: allowsMigration = false } =
    sent;
  if (isOnce && allowsMigration)
    throwInvalid("cannot set both disallow_reauthentication and allow_instance_migration");
  const { max_ttl: maxTtlSeconds = 0 } = sent;
  if (maxTtlSeconds < 0) throwInvalid("max_ttl cannot be negative");
  // An empty list means only the default policy.
  const policies = sent.policies?.length === 0 ? ["default"] : (sent.policies ?? []);
  if (!areWithin(role.settings.policies, policies)) {
    warn(
      "Policies on the tag are not a subset of the policies set on the role: no instance can log in " +
        "with it until they are.",
    );
  }
  if (allowsMigration && !role.ec2.allowsMigration)
    warn("The role does not allow instance migration: the tag cannot allow it either.");
  const longest = Math.min(
    context.limits.maxTtlSeconds,
    role.settings.maxTtlSeconds || Number.POSITIVE_INFINITY,
  );
  if (maxTtlSeconds > longest)
    warn(`max_ttl exceeds the role's or mount's limit of ${longest} seconds, which applies instead.`);
  const tag = {
    role: name,
    nonce: encodeBase64(randomBytes(NONCE_BYTES)),
    policies,
    maxTtlSeconds,
    isOnce,
    allowsMigration,
  };
  const value = signedTag({ ...tag, instance: sent.instance_id?.toLowerCase() ?? "" }, role.ec2.tagSecret);
  return { data: { tag_key: role.ec2.roleTag, tag_value: value } };
}

/** `default` is always allowed. */
export function areWithin(allowed: readonly string[], policies: readonly string[]): boolean {
  return policies.every((policy) => policy === "default" || allowed.includes(policy));
}

const deniedFields = { role_tag: text("Value of the tag, or its base64 encoding.") };
type DeniedCall = ReadCall<typeof deniedFields>;

/** The second name is the legacy one. */
export const deniedTagPaths: AnyPath<AwsLogin>[] = ["roletag-denylist", "roletag-blacklist"].flatMap(
  (list) => [
    namesPath<AwsLogin>({
      pattern: list,
      summary: "Role tags that are denied.",
      list: async ({ storage, fields: page }) => {
        const after = page.after && encodeBase64Url(utf8(page.after));
        const names = await storage.list(DENIED, { ...page, after });
        return names.map((name) => utf8Text(decodeBase64Url(name) ?? new Uint8Array()));
      },
    }),
    definePath<AwsLogin>()(deniedFields, {
      pattern: `${list}/:role_tag*`,
      changesAccess: true,
      restIsBase64: true,
      summary: "A denied role tag: no instance can log in with it.",
      operations: {
        read: reads(showDenied),
        update: writes(denyTag, { summary: "Deny the role tag.", freesSpace: true }),
        delete: writes((_aws, { storage, fields }) => void storage.delete(keyOf(valueIn(fields))), {
          summary: "Allow the role tag again.",
        }),
      },
    }),
  ],
);

function valueIn({ role_tag: given = "" }: DeniedCall["fields"]): string {
  if (given === "") throwInvalid("missing role_tag");
  const bytes = given.includes(":") ? undefined : decodeBase64(given);
  if (!bytes) return given;
  try {
    return utf8Text(bytes);
  } catch {
    return throwInvalid("invalid role tag");
  }
}

function showDenied(_aws: AwsLogin, { storage, fields }: DeniedCall): Response | undefined {
  const denied = storage.read(deniedRecord, keyOf(valueIn(fields)));
  if (!denied) return undefined;
  const { createdAtMs, expiresAtMs } = denied;
  return { data: { creation_time: formatRfc3339(createdAtMs), expiration_time: formatRfc3339(expiresAtMs) } };
}

function denyTag(
  { context }: AwsLogin,
  { storage, fields, nowMs }: WriteCall<typeof deniedFields>,
): undefined {
  const value = valueIn(fields);
  const tag = readTag(value);
  const role = readRole(storage, tag.role);
  if (!role?.ec2) throwInvalid(`entry not found for role ${tag.role}`);
  requireSigned(value, role.ec2.tagSecret);
  const longest = Math.max(tag.maxTtlSeconds, role.settings.maxTtlSeconds, context.limits.maxTtlSeconds);
  const createdAtMs = storage.read(deniedRecord, keyOf(value))?.createdAtMs ?? nowMs;
  storage.write(deniedRecord, keyOf(value), { createdAtMs, expiresAtMs: nowMs + longest * 1000 });
}
