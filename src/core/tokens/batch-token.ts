// Batch tokens are not stored: the id is the token's own entry, encrypted by the barrier. It is valid until
// it expires, its parent is gone, or the barrier key that encrypted it is removed.
//
// Secret scanners such as gitleaks recognize ids of 138 to 300 characters, so the entry has a compact
// encoding: common strings as an index, UUIDs as 16 bytes.
import type { Barrier } from "#core/barrier/barrier.ts";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { decodeBase64Url, decodeHex, encodeBase64Url, encodeHex, utf8, utf8Text } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { TokenEntry } from "../state/token-entry.ts";

const BATCH_PREFIX = "hvb.";
/** Prefix of batch tokens of OpenBao, and of imported Vaults before 1.10. */
const OLD_PREFIX = "b.";

export function isBatchId(id: string): boolean {
  return id.startsWith(BATCH_PREFIX) || id.startsWith(OLD_PREFIX);
}

/** Used as associated data in place of a storage path, so that no stored record is accepted as a token. */
const PURPOSE = "token/batch/2";
/** Ids of earlier releases contain JSON. They stay valid. */
const EARLIER_PURPOSE = "token/batch";
const earlierRecord = jsonRecord<TokenEntry>("batch-token", 1);
/** Shorter entries are padded, so that ids have at least 172 characters after the prefix. */
const LEAST_BYTES = 96;

/** @param rewoundMs the total by which restores have set log time back (docs/decisions/time.md) */
export function encodeBatchToken(
  barrier: Pick<Barrier, "encrypt">,
  entry: TokenEntry,
  rewoundMs = 0,
): string {
  return BATCH_PREFIX + encodeBase64Url(barrier.encrypt(PURPOSE, entryBytes(entry, rewoundMs)));
}

/** @returns undefined when it is not a batch token of this cluster. @throws VaultError sealed */
export function decodeBatchToken(
  barrier: Pick<Barrier, "tryDecrypt">,
  id: string,
  rewoundMs = 0,
): TokenEntry | undefined {
  const bytes = decodeBase64Url(id.slice(BATCH_PREFIX.length));
  if (!bytes) return undefined;
  const content = barrier.tryDecrypt(PURPOSE, bytes);
  if (content) return entryOf(content, rewoundMs);
  const earlier = barrier.tryDecrypt(EARLIER_PURPOSE, bytes);
  return earlier && earlierRecord.decode(earlier);
}

/** Omits fields that are the same for all batch tokens, or only needed for renewals. */
function entryBytes(entry: TokenEntry, rewoundMs: number): Uint8Array {
  const out = new ByteWriter();
  writeNumber(out, entry.createdAtMs / 1000);
  writeNumber(out, entry.creationTtlSeconds);
  writeTexts(out, entry.policies);
  writeText(out, entry.path);
  writeText(out, entry.displayName);
  writeText(out, entry.entityId);
  writeText(out, entry.namespace);
  writeText(out, entry.role ?? "");
  writeTexts(out, entry.boundCidrs);
  writeTexts(out, entry.metadata ? Object.entries(entry.metadata).flat() : []);
  out.u8(entry.metadata ? 1 : 0);
  const parent = entry.parent === undefined ? undefined : decodeBase64Url(entry.parent);
  out.u8(parent?.length ?? 0).raw(parent ?? new Uint8Array(0));
  writeText(out, entry.parentAccessor ?? "");
  // Older tokens have padding in place of each of the following fields, or nothing.
  writeNumber(out, entry.revocationStamp === undefined ? 0 : entry.revocationStamp + 1);
  writeTexts(out, entry.origin?.flatMap(({ accessor, entityId }) => [accessor, entityId]) ?? []);
  writeNumber(out, Math.ceil(rewoundMs / 1000) + 1);
  writeLoginAlias(out, entry);
  if (out.length < LEAST_BYTES) out.raw(new Uint8Array(LEAST_BYTES - out.length));
  return out.finish();
}

function entryOf(bytes: Uint8Array, rewoundMs: number): TokenEntry {
  const content = new ByteReader(bytes);
  const issuedAtMs = readNumber(content) * 1000;
  const creationTtlSeconds = readNumber(content);
  const policies = readTexts(content);
  const path = readText(content);
  const displayName = readText(content);
  const entityId = readText(content);
  const namespace = readText(content);
  const role = readText(content);
  const boundCidrs = readTexts(content);
  const metadata = pairsOf(readTexts(content));
  const hasMetadata = content.u8() === 1;
  const parent = content.raw(content.u8());
  const parentAccessor = readText(content);
  const lineage = lineageIn(content);
  const createdAtMs = issuedAtMs - rewoundSince(content, rewoundMs);
  return {
    name: "",
    accessor: "",
    policies,
    path,
    metadata: hasMetadata ? metadata : null,
    displayName,
    usesLeft: 0,
    createdAtMs,
    creationTtlSeconds,
    expiresAtMs: creationTtlSeconds === 0 ? 0 : createdAtMs + creationTtlSeconds * 1000,
    lastRenewalAtMs: 0,
    explicitMaxTtlSeconds: 0,
    periodSeconds: 0,
    renewable: false,
    ...(role !== "" && { role }),
    boundCidrs,
    entityId,
    cubbyholeId: "",
    namespace,
    type: "batch",
    ...(parent.length > 0 && { parent: encodeBase64Url(parent), parentAccessor }),
    ...lineage,
    ...loginAliasIn(content, metadata),
  };
}

/** Earlier releases ignore this. A value that the token's own metadata has is not repeated. */
function writeLoginAlias(out: ByteWriter, { loginAlias, metadata }: TokenEntry): void {
  writeText(out, loginAlias?.mountAccessor ?? "");
  if (!loginAlias) return;
  const { shared = [], own = [] } = Object.groupBy(Object.entries(loginAlias.metadata), ([name, value]) =>
    metadata?.[name] === value ? "shared" : "own",
  );
  writeTexts(
    out,
    shared.map(([name]) => name),
  );
  writeTexts(out, own.flat());
  writeTexts(out, Object.entries(loginAlias.customMetadata ?? {}).flat());
}

function loginAliasIn(content: ByteReader, ofToken: Record<string, string>): Pick<TokenEntry, "loginAlias"> {
  const mountAccessor = content.remaining > 0 ? readText(content) : "";
  if (mountAccessor === "") return {};
  const shared = readTexts(content).flatMap((name) => [name, ofToken[name] ?? ""]);
  const metadata = pairsOf([...shared, ...readTexts(content)]);
  const custom = readTexts(content);
  return {
    loginAlias: { mountAccessor, metadata, ...(custom.length > 0 && { customMetadata: pairsOf(custom) }) },
  };
}

/** A batch token survives a restore. Its times must go back with log time, or it would outlive its TTL. */
function rewoundSince(content: ByteReader, rewoundMs: number): number {
  const mark = content.remaining > 0 ? readNumber(content) : 0;
  return mark === 0 ? 0 : Math.max(0, Math.ceil(rewoundMs / 1000) - (mark - 1)) * 1000;
}

function lineageIn(content: ByteReader): Pick<TokenEntry, "revocationStamp" | "origin"> {
  const stamp = content.remaining > 0 ? readNumber(content) : 0;
  const texts = content.remaining > 0 ? readTexts(content) : [];
  const origin = texts.flatMap((accessor, at) => (at % 2 ? [] : { accessor, entityId: texts[at + 1] ?? "" }));
  return { ...(stamp > 0 && { revocationStamp: stamp - 1 }), ...(origin.length > 0 && { origin }) };
}

function pairsOf(texts: readonly string[]): Record<string, string> {
  const pairs = texts.flatMap((name, at) => (at % 2 === 0 ? [[name, texts[at + 1] ?? ""] as const] : []));
  return Object.fromEntries(pairs);
}

/** A string begins with one byte: its length, or one of these marks. */
const LONG = 0xc0;
const UUID = 0xc1;
const FIRST_WORD = 0xc2;

/** Encoded as their index; at most 62. Existing tokens refer to them: only append, never change any. */
const WORDS = [
  ROOT_NAMESPACE,
  "default",
  "token",
  "auth/token/create",
  "auth/token/create-orphan",
  "auth/kubernetes/login",
  "auth/approle/login",
  "auth/jwt/login",
  "auth/cert/login",
  "role",
  "role_name",
  "username",
  "service_account_name",
  "service_account_namespace",
  "service_account_secret_name",
  "service_account_uid",
  "approle",
  "common_name",
  "serial_number",
  "subject_key_id",
  "authority_key_id",
  "cert_name",
];

const MARKS = new Map(WORDS.map((word, at) => [word, FIRST_WORD + at]));
const UUID_FORM = /^([0-9a-f]{8})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{12})$/;

function writeText(out: ByteWriter, text: string): void {
  const mark = MARKS.get(text);
  if (mark !== undefined) {
    out.u8(mark);
    return;
  }
  const uuid = UUID_FORM.exec(text) && decodeHex(text.replaceAll("-", ""));
  if (uuid) {
    out.u8(UUID).raw(uuid);
    return;
  }
  const bytes = utf8(text);
  if (bytes.length < LONG) out.u8(bytes.length);
  else out.u8(LONG).u32(bytes.length);
  out.raw(bytes);
}

function readText(content: ByteReader): string {
  const mark = content.u8();
  if (mark >= FIRST_WORD) return wordAt(mark - FIRST_WORD);
  if (mark === UUID) return encodeHex(content.raw(16)).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
  return utf8Text(content.raw(mark === LONG ? content.u32() : mark));
}

function wordAt(at: number): string {
  const word = WORDS[at];
  if (word === undefined) throw new RangeError("the batch token was issued by a later release");
  return word;
}

function writeTexts(out: ByteWriter, texts: readonly string[]): void {
  writeNumber(out, texts.length);
  for (const text of texts) writeText(out, text);
}

function readTexts(content: ByteReader): string[] {
  return Array.from({ length: readNumber(content) }, () => readText(content));
}

/** A varint: seven bits per byte, lowest first. The highest bit is set if more bytes follow. */
function writeNumber(out: ByteWriter, value: number): void {
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) out.u8((rest % 0x80) | 0x80);
  out.u8(rest);
}

function readNumber(content: ByteReader): number {
  let value = 0;
  for (let unit = 1; ; unit *= 0x80) {
    const byte = content.u8();
    value += (byte & 0x7f) * unit;
    if (byte < 0x80) return value;
  }
}
