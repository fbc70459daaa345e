// Logins of instances with the identity documents that AWS gives them (`auth_type` ec2).
import { formatDuration } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { settingsAt } from "#sdk/framework/token-settings.ts";
import type { RenewalCall } from "#sdk/logical/engine.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import { accessOf } from "../access.ts";
import { describeInstance, roleOfProfile } from "../aws-api.ts";
import { readIdentityConfig } from "../identity-config.ts";
import { type Instance, instanceIn, requireBounds } from "../instance.ts";
import { type AwsLogin, type Ec2Rules, type Role, readRole } from "../role.ts";
import { type DocumentProof, type IdentityDocument, provenDocument } from "./identity-document.ts";
import { findInstance, requireSameClient, writeInstance } from "./known-instances.ts";
import { readTag, requireSigned } from "./role-tag.ts";
import { areWithin, isDenied } from "./role-tag-paths.ts";

export interface Ec2Login extends DocumentProof {
  readonly role: string;
  /** `undefined`: the server chooses one. "": the instance never logs in again. */
  readonly nonce: string | undefined;
}

const MAX_NONCE_LENGTH = 128;

/** Restrictions on what the role grants. */
interface Limits {
  readonly policies: readonly string[];
  /** 0: only the role's limit applies. */
  readonly maxTtlSeconds: number;
  readonly isOnce: boolean;
}

/** The IAM role that a login found in its instance's profile. */
interface ProfileRole {
  readonly profile: string;
  readonly arn: string;
}

export async function logInInstance(aws: AwsLogin, sent: Ec2Login, call: WriteCall): Promise<AuthGrant> {
  const { storage, nowMs } = call;
  const document = await provenDocument(storage, sent);
  const roleName = (sent.role || document.image).toLowerCase();
  const role =
    readRole(storage, roleName) ?? throwInvalid(`entry for role ${JSON.stringify(roleName)} not found`);
  const { ec2 } = role;
  if (!ec2) throwInvalid(`auth method ec2 not allowed for role ${roleName}`);
  const { instance, profileRole } = await boundInstance(aws, { role, roleName, document }, call);
  const known = findInstance(storage, document.instance);
  const nonce = sent.nonce ?? randomUuid();
  if (known) requireSameClient(known, document, { nonce: sent.nonce ?? "", ...ec2 });
  const limits =
    ec2.roleTag === "" ? wholeRole(role) : limitsOfTag(storage, { role, roleName, ec2, instance });
  const isOnce = ec2.isOnce || limits.isOnce || sent.nonce === "";
  if (nonce.length > MAX_NONCE_LENGTH && !isOnce)
    throwInvalid(`client nonce exceeding the limit of ${MAX_NONCE_LENGTH} characters`);
  writeInstance(storage, document.instance, {
    role: known?.role ?? roleName,
    nonce: isOnce ? "" : (known?.nonce ?? nonce),
    pendingTime: document.pendingTime,
    isOnce,
    createdAtMs: known?.createdAtMs ?? nowMs,
    updatedAtMs: nowMs,
    expiresAtMs: expiryOf(aws, role, limits, nowMs),
  });
  const shown = sent.nonce === undefined && !isOnce ? { nonce } : {};
  return grantOf({ role, roleName, document, limits, shown, profileRole }, call);
}

/** @throws VaultError unless the instance runs, and is one that the role names */
async function boundInstance(
  aws: AwsLogin,
  input: Omit<GrantInput, "limits" | "shown">,
  call: RenewalCall,
): Promise<{ instance: Instance; profileRole: ProfileRole | undefined }> {
  const { role, roleName, document } = input;
  const { instance: id, region, account } = document;
  const regions = role.ec2?.regions ?? [];
  if (regions.length > 0 && !regions.includes(region)) {
    throwInvalid(
      `Region ${JSON.stringify(region)} does not satisfy the constraint on role ${JSON.stringify(roleName)}`,
    );
  }
  const access = accessOf(call);
  const ask = async () => {
    const instance = instanceIn(await describeInstance(aws, access, { id, region, account }), id);
    // The signed document is authoritative for the account, which an imported login may lack.
    const told = { ...instance, account: account || instance.account };
    let { profileRole } = input;
    const roleOf = async (): Promise<string> => {
      const { profile } = instance;
      if (profileRole?.profile !== profile)
        profileRole = { profile, arn: await roleOfProfile(aws, access, profile) };
      return profileRole.arn;
    };
    if (role.instance) await requireBounds(told, role.instance, roleOf);
    return { instance, profileRole };
  };
  return await aws.asked.run(call.request, ask, JSON.stringify([role, access]));
}

function wholeRole({ settings }: Role): Limits {
  return { policies: settings.policies, maxTtlSeconds: 0, isOnce: false };
}

/** @throws VaultError invalid_request unless the instance has a tag of the role */
function limitsOfTag(
  storage: WriteCall["storage"],
  { role, roleName, ec2, instance }: { role: Role; roleName: string; ec2: Ec2Rules; instance: Instance },
): Limits {
  const value = instance.tags.get(ec2.roleTag);
  if (!value) throwInvalid(`missing tag with key ${JSON.stringify(ec2.roleTag)} on the instance`);
  const tag = readTag(value);
  if (tag.role !== roleName) throwInvalid("role on the tag is not matching the role supplied");
  requireSigned(value, ec2.tagSecret);
  if (tag.instance !== "" && tag.instance !== instance.id)
    throwInvalid("role tag is being used by an unauthorized instance");
  if (isDenied(storage, value)) throwInvalid("role tag is deny listed");
  const { policies } = role.settings;
  if (!areWithin(policies, tag.policies))
    throwInvalid("policies on the role tag must be subset of policies on the role");
  return { ...tag, policies: tag.policies.length > 0 ? tag.policies : policies };
}

/** The record outlasts the instance's tokens, so that its document cannot be reused meanwhile. */
function expiryOf({ context }: AwsLogin, { settings }: Role, limits: Limits, nowMs: number): number {
  return nowMs + Math.max(context.limits.maxTtlSeconds, settings.maxTtlSeconds, limits.maxTtlSeconds) * 1000;
}

interface GrantInput {
  readonly role: Role;
  readonly roleName: string;
  readonly document: IdentityDocument;
  readonly limits: Limits;
  readonly shown: Readonly<Record<string, string>>;
  /** Absent if the login checked no IAM role, and in imported and older tokens. */
  readonly profileRole?: ProfileRole | undefined;
}

function grantOf(input: GrantInput, { storage, request }: Pick<WriteCall, "storage" | "request">): AuthGrant {
  const { role, roleName, document, limits, shown, profileRole } = input;
  const { ec2Alias, ec2Metadata } = readIdentityConfig(storage);
  const names = { role_id: role.id, instance_id: document.instance, image_id: document.image };
  const known: Readonly<Record<string, string>> = {
    account_id: document.account,
    ami_id: document.image,
    auth_type: "ec2",
    instance_id: document.instance,
    region: document.region,
  };
  const metadata = Object.fromEntries(ec2Metadata.map((name) => [name, known[name] ?? ""]));
  const { maxTtlSeconds: ofRole } = role.settings;
  const ofTag = limits.maxTtlSeconds || ofRole;
  const settings = {
    ...role.settings,
    policies: limits.policies,
    maxTtlSeconds: ofRole === 0 ? ofTag : Math.min(ofRole, ofTag),
  };
  return {
    settings: settingsAt(settings, request.connection.remoteAddress),
    displayName: "",
    metadata: {
      ...metadata,
      role: roleName,
      role_tag_max_ttl: formatDuration(limits.maxTtlSeconds * 1000),
      ...shown,
    },
    alias: { name: names[ec2Alias], metadata },
    renewable: true,
    internal: {
      ec2: { roleName, roleId: role.id, document, limits, shown, profileRole },
    } as unknown as JsonObject,
  };
}

export interface StoredEc2Login extends Omit<GrantInput, "role"> {
  /** Empty for an imported login, of which Vault stored only the role's name. */
  readonly roleId: string;
}

/**
 * IAM is called only if the instance has another profile, so that its outages and rate limit end no token.
 * @throws VaultError invalid_request unless the instance runs, is known, and its role still admits it
 */
export async function renewInstance(
  aws: AwsLogin,
  login: StoredEc2Login,
  call: RenewalCall,
): Promise<AuthGrant> {
  const { roleName, roleId, document, limits, profileRole } = login;
  const { storage, nowMs } = call;
  const role = readRole(storage, roleName);
  if (!role?.ec2 || (roleId !== "" && role.id !== roleId))
    throwInvalid("the role of the login no longer exists, not renewing");
  const known = findInstance(storage, document.instance);
  if (!known) throwInvalid("the instance is no longer in identity-accesslist, so the token is not renewed");
  const checked =
    profileRole || !role.instance ? role : { ...role, instance: { ...role.instance, roles: [] } };
  const { instance } = await boundInstance(aws, { ...login, role: checked }, call);
  if (role.ec2.roleTag !== "") limitsOfTag(storage, { role, roleName, ec2: role.ec2, instance });
  const expiresAtMs = expiryOf(aws, role, limits, nowMs);
  writeInstance(storage, document.instance, { ...known, updatedAtMs: nowMs, expiresAtMs });
  return grantOf({ ...login, role }, call);
}
