// Reads a backup's JSON. Absent fields read as empty, wrong types are rejected, and integers keep all digits.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { EcNumbers } from "#lib/crypto/ecdsa/ec-numbers.ts";
import type { RsaNumbers, RsaPublicNumbers } from "#lib/crypto/rsa/rsa-numbers.ts";

/** @throws VaultError invalid_request when `bytes` are not a JSON object */
export function parseBackup(bytes: Uint8Array): BackupNode {
  try {
    const value: unknown = JSON.parse(utf8Text(bytes), keepDigits);
    if (typeof value === "object" && value !== null) return new BackupNode(value);
  } catch {
    // Rejected below, without echoing any content.
  }
  return rejectForm();
}

function keepDigits(_name: string, value: unknown, context?: { source?: string }): unknown {
  if (typeof value !== "number" || Number.isSafeInteger(value)) return value;
  const source = context?.source ?? "";
  return /^\d+$/.test(source) ? BigInt(source) : rejectForm();
}

export class BackupNode {
  readonly #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  at(name: string): BackupNode {
    const value = this.#value ?? {};
    if (typeof value !== "object" || Array.isArray(value)) return rejectForm();
    return new BackupNode(Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined);
  }

  members(): [string, BackupNode][] {
    const value = this.#value ?? {};
    if (typeof value !== "object" || Array.isArray(value)) return rejectForm();
    return Object.entries(value).map(([name, member]) => [name, new BackupNode(member)]);
  }

  items(): BackupNode[] {
    const value = this.#value ?? [];
    return Array.isArray(value) ? value.map((item) => new BackupNode(item)) : rejectForm();
  }

  text(): string {
    const value = this.#value ?? "";
    return typeof value === "string" ? value : rejectForm();
  }

  boolean(): boolean {
    const value = this.#value ?? false;
    return typeof value === "boolean" ? value : rejectForm();
  }

  /** From 0 to 2^53. One member uses -1 to refer to another. */
  integer(): number {
    const value = this.#value ?? 0;
    return typeof value === "number" && Number.isInteger(value) && value >= -1 ? value : rejectForm();
  }

  /** `undefined` when empty. */
  big(): bigint | undefined {
    const value = this.#value ?? undefined;
    if (value === undefined || typeof value === "bigint") return value;
    return BigInt(this.integer());
  }

  /** Decoded from base64; `undefined` when empty. */
  bytes(): Uint8Array | undefined {
    const value = this.text();
    return value === "" ? undefined : (decodeBase64(value) ?? rejectForm());
  }
}

function rejectForm(): never {
  throwInvalid("failed to restore the backup: it is not a valid backup");
}

/** Key material in Vault's backups: bytes for symmetric keys and Ed25519, plain numbers for others. */
export interface BackupMaterial {
  /** The key itself; for Ed25519 its seed and public key; for ML-DSA its seed. */
  key?: Uint8Array;
  ec?: EcNumbers;
  rsa?: Pick<RsaNumbers, "n" | "e" | "d" | "p" | "q"> & Partial<RsaNumbers>;
  rsaPublic?: RsaPublicNumbers;
  /** PEM; for Ed25519 and ML-DSA the bytes in base64. */
  publicKey?: string;
}
