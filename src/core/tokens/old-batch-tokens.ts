// Batch tokens of a Vault whose data was imported. They were never stored: the id is the token itself,
// encrypted by the old server's barrier. Its keys are kept until the last of these tokens has expired.
import { decodeBase64, decodeBase64Url, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { Message } from "#sdk/vault-format/message.ts";
import { VaultBarrier } from "#sdk/vault-format/vault-barrier.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { TokenEntry } from "../state/token-entry.ts";

interface OldBatchKeys {
  /** In base64, by key term. */
  readonly keys: Readonly<Record<string, string>>;
  /** Tokens created later are rejected, since the old server cannot have issued them. */
  readonly importedAtMs: number;
  readonly endsAtMs: number;
  /**
   * Policies that only this cluster had, by namespace. An old token with such a name means a deleted policy.
   */
  readonly ownPolicies?: Readonly<Record<string, readonly string[]>>;
}

export const oldBatchRecord = jsonRecord<OldBatchKeys>("old-batch-keys", 1);
export const OLD_BATCH_KEY = clusterKey("core", "old-batch-keys");

/** OpenBao appends the namespace ID. */
const FORM = /^(?:hvb|b)\.([\w-]+)(?:\.(\w+))?$/;
const NANOSECONDS = 1e9;
/** Clocks of the two clusters may differ. */
const LEEWAY_MS = 60_000;
const barriers = new WeakMap<OldBatchKeys, VaultBarrier>();

export function oldBatchKeysOf(
  keys: ReadonlyMap<number, Uint8Array>,
  { nowMs, longestSeconds }: { nowMs: number; longestSeconds: number },
): OldBatchKeys {
  return {
    keys: Object.fromEntries([...keys].map(([term, key]) => [String(term), encodeBase64(key)])),
    importedAtMs: nowMs,
    endsAtMs: nowMs + longestSeconds * 1000,
  };
}

interface OldBatchContext {
  readonly nowMs: number;
  /** The stored name of a token's id. */
  readonly nameOf: (id: Uint8Array) => string;
}

/** @returns `undefined` when it was not issued by the imported server */
export function decodeOldBatchToken(
  stored: OldBatchKeys | undefined,
  id: string,
  { nowMs, nameOf }: OldBatchContext,
): TokenEntry | undefined {
  const [, text, namespace = ROOT_NAMESPACE] = FORM.exec(id) ?? [];
  if (!stored || nowMs >= stored.endsAtMs || text === undefined) return undefined;
  const sealed = decodeBase64Url(text);
  const content = sealed && barrierOf(stored).open("", sealed);
  const entry = content && entryOf(new Message(content), nameOf);
  if (entry?.namespace !== namespace) return undefined;
  const isGood =
    entry.createdAtMs <= stored.importedAtMs + LEEWAY_MS && !entry.policies.includes(ROOT_POLICY);
  const own = stored.ownPolicies?.[namespace] ?? [];
  return isGood ? { ...entry, policies: entry.policies.filter((name) => !own.includes(name)) } : undefined;
}

function barrierOf(stored: OldBatchKeys): VaultBarrier {
  const known = barriers.get(stored);
  if (known) return known;
  const keys = Object.entries(stored.keys).map(
    ([term, key]) => [Number(term), decodeBase64(key) ?? new Uint8Array(0)] as const,
  );
  const made = VaultBarrier.ofKeys(new Map(keys));
  barriers.set(stored, made);
  return made;
}

/** The fields of Vault's message TokenEntry. `undefined`: the token is not accepted. */
function entryOf(message: Message, nameOf: OldBatchContext["nameOf"]): TokenEntry | undefined {
  const ttlSeconds = Math.round(message.number(10) / NANOSECONDS);
  // Without its inline_policy (20) and no_identity_policies (21), an OIDC access token would get the user's
  // policies.
  if (ttlSeconds <= 0 || message.text(20) !== "" || message.isSet(21)) return undefined;
  const createdAtMs = message.number(9) * 1000;
  const parent = message.text(3);
  const role = message.text(12);
  return {
    name: "",
    accessor: "",
    policies: message.texts(4),
    path: message.text(5),
    metadata: message.has(6) ? message.textMap(6) : null,
    displayName: message.text(7),
    usesLeft: 0,
    createdAtMs,
    creationTtlSeconds: ttlSeconds,
    expiresAtMs: createdAtMs + ttlSeconds * 1000,
    lastRenewalAtMs: 0,
    explicitMaxTtlSeconds: 0,
    periodSeconds: 0,
    renewable: false,
    ...(role !== "" && { role }),
    boundCidrs: message.texts(15),
    entityId: message.text(14),
    cubbyholeId: "",
    namespace: message.text(16) || ROOT_NAMESPACE,
    type: "batch",
    ...(parent !== "" && { parent: nameOf(utf8(parent)) }),
  };
}
