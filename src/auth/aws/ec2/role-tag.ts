// Role tags: what an instance may do with a role, signed, as the value of one of its tags in EC2. The form is
// Vault's: v1:NONCE:r=ROLE:d=false:m=false:p=POLICIES:i=INSTANCE:t=SECONDS:HMAC
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";

export interface RoleTag {
  readonly role: string;
  /** Makes each tag unique, so that it can be denied individually. */
  readonly nonce: string;
  /** Empty: the role's policies. */
  readonly policies: readonly string[];
  /** "": any instance. */
  readonly instance: string;
  /** 0: the role's maximum TTL. */
  readonly maxTtlSeconds: number;
  readonly isOnce: boolean;
  readonly allowsMigration: boolean;
}

const VERSION = "v1";
/** EC2's limit. */
const MAX_VALUE_LENGTH = 255;

/** @throws VaultError invalid_request if EC2 would reject the tag */
export function signedTag(tag: RoleTag, secret: string): string {
  const plain = [
    VERSION,
    tag.nonce,
    `r=${tag.role}`,
    `d=${tag.isOnce}`,
    `m=${tag.allowsMigration}`,
    ...(tag.policies.length > 0 ? [`p=${tag.policies.join(",")}`] : []),
    ...(tag.instance === "" ? [] : [`i=${tag.instance}`]),
    ...(tag.maxTtlSeconds > 0 ? [`t=${tag.maxTtlSeconds}`] : []),
  ].join(":");
  const value = `${plain}:${signatureOf(plain, secret)}`;
  if (value.length > MAX_VALUE_LENGTH) {
    throwInvalid(
      `the tag value exceeds the EC2 limit of ${MAX_VALUE_LENGTH} characters: specify fewer policies`,
    );
  }
  return value;
}

/** Parses a tag without verifying its signature. */
export function readTag(value: string): RoleTag {
  const [version, nonce = "", ...items] = value.split(":");
  items.pop();
  if (version !== VERSION || items.length === 0) throwInvalid("invalid role tag");
  const said = new Map(items.map((item) => [item.slice(0, 2), item.slice(2)]));
  const isKnown = [...said.keys()].every((name) => ["r=", "d=", "m=", "p=", "i=", "t="].includes(name));
  const seconds = said.get("t=") ?? "0";
  if (!isKnown || said.size < items.length || !said.get("r=") || !/^\d{1,12}$/.test(seconds))
    throwInvalid("invalid role tag");
  return {
    nonce,
    role: said.get("r=") ?? "",
    policies: said.get("p=")?.split(",") ?? [],
    instance: said.get("i=") ?? "",
    maxTtlSeconds: Number(seconds),
    isOnce: said.get("d=") === "true",
    allowsMigration: said.get("m=") === "true",
  };
}

/** @throws VaultError invalid_request unless the role's secret has signed it */
export function requireSigned(value: string, secret: string): void {
  const end = value.lastIndexOf(":");
  const isSigned = equalSecrets(value.slice(end + 1), signatureOf(value.slice(0, end), secret));
  if (!isSigned) throwInvalid("role tag signature verification failed");
}

function signatureOf(plain: string, secret: string): string {
  return encodeBase64(hmacSha256(utf8(secret), plain));
}
