// Builds a volume's files from the requested secrets.
import { concatBytes, decodeBase64, decodeHex, utf8 } from "#lib/base/bytes.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, numberOf, ownMember, stringifyJson } from "#lib/client/json-text.ts";
import type { CachedSecret } from "#lib/client/secret-cache.ts";
import type { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import { type MountRequest, UnfitRequest, type WantedFile } from "./mount-request.ts";
import type { PodLogin } from "./pod-logins.ts";

export interface VolumeFile {
  /** Relative to the volume. */
  readonly path: string;
  readonly mode: number;
  readonly contents: Uint8Array;
  /** Changes with the content, without revealing it. */
  readonly version: string;
  /** How long the content stays valid, unless an event arrives or its lease is due. 0 if unknown. */
  readonly stableMs?: number;
}

/** @throws ApiError, TransportError, UnfitRequest */
export function readFiles(
  { files }: MountRequest,
  { secrets }: PodLogin,
  versionKey: HmacSha256Key,
): Promise<readonly VolumeFile[]> {
  const read = async (wanted: WantedFile): Promise<VolumeFile> => {
    const { path, mode } = wanted;
    const secret = await secrets.read(wanted.question);
    const contents = contentOf(wanted, secret.envelope);
    // Files with equal content get different versions, to hide that two secrets are equal.
    const version = versionKey.hex(concatBytes(utf8(JSON.stringify(wanted)), contents));
    return { path, mode, contents, version, stableMs: stableMs(secret) };
  };
  return Promise.all(files.map(read));
}

function stableMs({ dueAtMs, envelope: { mountType, data = {} } }: CachedSecret): number {
  if (dueAtMs !== undefined || mountType === "kv") return Number.POSITIVE_INFINITY;
  return "last_vault_rotation" in data ? (numberOf(data.ttl) ?? 0) * 1000 : 0;
}

/** @throws UnfitRequest naming path and field, never a value */
function contentOf(
  { field, encoding, question }: Pick<WantedFile, "field" | "encoding" | "question">,
  envelope: Envelope,
): Uint8Array {
  if (field === "") return utf8(stringifyJson(responseOf(envelope)));
  const { data = {} } = envelope;
  // Engines of kv version 2 have the secret one level deeper.
  const fields = isJsonObject(data.data) ? data.data : data;
  const value = ownMember(fields, field);
  if (value === undefined) {
    const names = Object.keys(fields).join(", ");
    throw new UnfitRequest(`${question.path} has no field "${field}", only ${names}: see secretKey`);
  }
  const text = typeof value === "string" ? value : stringifyJson(value);
  const bytes = decoded(text, encoding);
  if (bytes) return bytes;
  throw new UnfitRequest(`the field "${field}" of ${question.path} is not valid ${encoding}: see encoding`);
}

function decoded(text: string, encoding: WantedFile["encoding"]): Uint8Array | undefined {
  if (encoding === "base64") return decodeBase64(text);
  return encoding === "hex" ? decodeHex(text) : utf8(text);
}

/** Has the fields that Vault's clients write. The request ID is empty, so that the file is stable. */
function responseOf({ leaseId, leaseDurationSeconds, renewable, data, warnings }: Envelope) {
  return {
    request_id: "",
    lease_id: leaseId,
    lease_duration: leaseDurationSeconds,
    renewable,
    data: data ?? null,
    warnings: warnings ?? null,
  };
}
