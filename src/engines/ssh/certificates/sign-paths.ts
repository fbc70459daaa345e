// <mount>/sign/:role signs the client's key; <mount>/issue/:role also generates it.
import { encodeBase64, encodeHex } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { itemsIn, nameList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { keyOf, requireIssuer } from "../issuers/stored-issuers.ts";
import { formatPrivateKey, newKeyKind, sign } from "../keys/private-key.ts";
import { parsePublicKey, publicBlob, type SshPublicKey } from "../keys/public-key.ts";
import { type CaRole, optionMap, requireAllowedKey, requireRole, withinOptionLimit } from "../roles/role.ts";
import type { SshMount } from "../ssh-mount.ts";
import { type CertificateType, certificateLine, type Options, unsignedCertificate } from "./certificate.ts";
import { filledSetting, principalsFor, requireOneLine } from "./requested-names.ts";

const certificateFields = {
  role: text("Name of the role."),
  valid_principals: nameList("Users or hosts that the certificate is for; default: the role's default_user."),
  cert_type: choice(["user", "host"], '"user" (default) or "host".'),
  key_id: text("Key ID, which sshd logs. The role must allow setting it."),
  critical_options: optionMap("Critical options, such as force-command."),
  extensions: optionMap("Extensions, such as permit-pty."),
  ttl: seconds("TTL of the certificate; default: the role's."),
};

type Values = FieldValues<typeof certificateFields>;
type Call = ReadCall<typeof certificateFields>;

interface SignRequest {
  role: CaRole;
  key: SshPublicKey;
}

const signFields = {
  ...certificateFields,
  public_key: text("The SSH public key to sign: the line of its .pub file."),
};
const issueFields = {
  ...certificateFields,
  key_type: choice(["rsa", "ec", "ed25519"], "Type of the new key: rsa (default), ec or ed25519."),
  key_bits: integer(
    "Size of the new key: 2048 to 8192 for rsa (default 4096); 256 (default), 384, 521 for ec.",
  ),
};

const signPath = definePath<SshMount>()(signFields, {
  pattern: "sign/:role",
  takesBounds: true,
  summary: "Sign an SSH key.",
  operations: {
    update: reads(signClientKey, { summary: "Sign a public key and return its certificate." }),
  },
});

const issuePath = definePath<SshMount>()(issueFields, {
  pattern: "issue/:role",
  takesBounds: true,
  summary: "Issue an SSH key with its certificate.",
  operations: {
    update: reads(issueKey, { summary: "Create a key pair and sign it. The private key is not stored." }),
  },
});

export const signPaths = [signPath, issuePath];

async function signClientKey(mount: SshMount, call: ReadCall<typeof signFields>): Promise<Response> {
  const role = requireRole(call.cachedStorage, call.fields.role ?? "", "ca");
  const key = parsePublicKey("public_key", call.fields.public_key ?? "");
  requireAllowedKey(role.allowed_user_key_lengths, key);
  return { data: await signKey(mount, call, { role, key }) };
}

async function issueKey(mount: SshMount, call: ReadCall<typeof issueFields>): Promise<Response> {
  const { fields, cachedStorage, request } = call;
  const role = requireRole(cachedStorage, fields.role ?? "", "ca");
  const type = fields.key_type || "rsa";
  const bits = fields.key_bits ?? 0;
  const kind = newKeyKind(type, bits);
  const { secret } = await mount.work.make((rsa) => generateKeyBytes(kind, rsa), request);
  const made = AsymmetricKey.ofSecret(secret);
  const key = parsePublicKey("public_key", encodeBase64(publicBlob(made)));
  requireAllowedKey(role.allowed_user_key_lengths, key, bits === 0);
  const signed = await signKey(mount, call, { role, key });
  return { data: { ...signed, private_key: formatPrivateKey(made, mount.random), private_key_type: type } };
}

/** @throws VaultError invalid_request for what the role does not allow */
async function signKey(mount: SshMount, call: Call, { role, key }: SignRequest): Promise<JsonObject> {
  const { fields, cachedStorage, caller, warn } = call;
  const type = typeFor(role, fields);
  const ttlSeconds = ttlFor(mount, role, fields);
  const nowSeconds = Math.floor(mount.wallMs() / 1000);
  const issuer = await requireIssuer(cachedStorage, role.issuer_ref);
  const issuerKey = keyOf(issuer);
  const serial = mount.random.bytes(8);
  const unsigned = unsignedCertificate({
    key,
    type,
    keyId: keyIdFor(role, call, key),
    principals: principalsFor(role, { type, names: fields.valid_principals ?? [], caller, warn }),
    validFromSeconds: Math.max(0, nowSeconds - role.not_before_duration),
    validUntilSeconds: nowSeconds + ttlSeconds,
    criticalOptions: criticalOptionsFor(role, fields.critical_options),
    extensions: extensionsFor(role, fields.extensions ?? {}, call),
    serial,
    nonce: mount.random.bytes(32),
    issuerBlob: publicBlob(issuerKey),
  });
  const algorithm = role.algorithm_signer === "default" ? "rsa-sha2-256" : role.algorithm_signer;
  const signature = await sign(issuerKey, unsigned, { algorithm, work: mount.work });
  return {
    serial_number: encodeHex(serial).replace(/^0+(?=.)/, ""),
    signed_key: certificateLine(key, unsigned, signature),
    issuer_id: issuer.id,
  };
}

function typeFor(role: CaRole, { cert_type: type = "user" }: Values): CertificateType {
  if (type !== "user" && type !== "host") throwInvalid("cert_type must be either 'user' or 'host'");
  if (role[`allow_${type}_certificates`]) return type;
  return throwInvalid(`cert_type '${type}' is not allowed by role: allow_${type}_certificates = false`);
}

function ttlFor({ limits }: SshMount, role: CaRole, { ttl: requested = 0 }: Values): number {
  const { maxTtlSeconds, ownMaxTtlSeconds = Number.POSITIVE_INFINITY } = limits;
  const most = role.max_ttl > 0 ? Math.min(role.max_ttl, ownMaxTtlSeconds) : maxTtlSeconds;
  if (requested > most) {
    const rule = most === role.max_ttl ? "the role's max_ttl" : "the mount's max_lease_ttl";
    throwInvalid(`ttl is larger than maximum allowed ${most}, ${rule}`);
  }
  return requested || Math.min(role.ttl || limits.defaultTtlSeconds, most);
}

function keyIdFor(role: CaRole, { fields, caller }: Call, key: SshPublicKey): string {
  const { key_id: requested = "" } = fields;
  if (requested !== "") {
    if (!role.allow_user_key_ids)
      throwInvalid("setting key_id is not allowed by role: allow_user_key_ids = false");
    return requireOneLine("key_id", requested);
  }
  const values: Readonly<Record<string, string>> = {
    token_display_name: caller?.displayName ?? "",
    role_name: fields.role ?? "",
    public_key_hash: encodeHex(sha256(key.blob)),
  };
  const usual = values.token_display_name
    ? "vault-{{token_display_name}}-{{public_key_hash}}"
    : "vault-{{public_key_hash}}";
  // In one pass: a value is never read as a template.
  const format = role.key_id_format || usual;
  return format.replace(/\{\{(\w+)\}\}/g, (template, name) => values[name] ?? template);
}

/**
 * Critical options restrict, so a request replaces only the defaults that the role names for it.
 * @throws VaultError invalid_request, naming the role's rule
 */
function criticalOptionsFor(role: CaRole, requested: Options = {}): Options {
  const defaults = withinOptionLimit("default_critical_options", role.default_critical_options);
  if (Object.keys(requested).length === 0) return defaults;
  const fixed = unlisted(defaults, role.allowed_critical_options);
  for (const [name, value] of fixed) requireUnchanged(requested, name, value, "critical_options");
  const added = Object.keys(requested).filter((name) => !Object.hasOwn(defaults, name));
  if (role.allowed_critical_options !== "")
    requireAllowed(added, "critical_options", "allowed_critical_options", role);
  return { ...namedOnly("critical_options", requested), ...Object.fromEntries(fixed) };
}

type Asked = Pick<ReadCall, "caller" | "warn">;

/** @throws VaultError invalid_request, naming the role's rule */
function extensionsFor(role: CaRole, requested: Options, call: Asked): Options {
  if (Object.keys(requested).length === 0) return defaultExtensions(role, call);
  if (role.allowed_extensions.trim() !== "*")
    requireAllowed(Object.keys(requested), "extensions", "allowed_extensions", role);
  // A value can name the user, as in login@github.com, so "*" does not let a request change it.
  for (const [name, text] of unlisted(role.default_extensions, role.allowed_extensions)) {
    if (text === "" || !Object.hasOwn(requested, name)) continue;
    const isTemplate = role.default_extensions_template;
    const value = isTemplate ? filledSetting(role, "default_extensions", text, call.caller) : text;
    requireUnchanged(requested, name, value, "extensions");
  }
  return namedOnly("extensions", requested);
}

function unlisted(defaults: Options, allowed: string): [name: string, value: string][] {
  const names = new Set(itemsIn(allowed));
  return Object.entries(defaults).filter(([name]) => !names.has(name));
}

function requireUnchanged(requested: Options, name: string, value: string | undefined, field: string): void {
  if (Object.hasOwn(requested, name) && requested[name] !== value)
    throwInvalid(`${field}: the role sets ${name}, and allowed_${field} does not name it`);
}

function defaultExtensions(role: CaRole, { caller, warn }: Asked): Options {
  withinOptionLimit("default_extensions", role.default_extensions);
  if (!role.default_extensions_template) return role.default_extensions;
  const extensions: Record<string, string> = {};
  for (const [name, text] of Object.entries(role.default_extensions)) {
    const value = filledSetting(role, "default_extensions", text, caller);
    if (value === undefined)
      warn(`the certificate lacks the extension ${name}: your identity has no value for it`);
    else extensions[name] = value;
  }
  return extensions;
}

type Rule = "allowed_critical_options" | "allowed_extensions";

function requireAllowed(names: readonly string[], field: string, rule: Rule, role: CaRole): void {
  const allowed = itemsIn(role[rule]);
  if (new Set(names).isSubsetOf(new Set(allowed))) return;
  throwInvalid(`${field} contains an entry that the role does not allow: ${rule} = [${allowed.join(", ")}]`);
}

function namedOnly(field: string, options: Options): Options {
  withinOptionLimit(field, options);
  for (const name of Object.keys(options)) {
    if (requireOneLine(field, name) === "") throwInvalid(`${field} contains a value without a name`);
  }
  return options;
}
