// Each DR site's copy of the root key, wrapped by that site's seals. The leader may lack those seals, so each
// site maintains its own copy, and a lost KMS keeps only that site sealed. After a root key change, the
// upgrade records lead from an outdated copy to the new key.
import { openUpgrade, ROOT_KEY_UPGRADE_KEY, upgradesOf } from "#core/barrier/root-key-upgrade.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Seal, UnwrapOutcome } from "#seals/seal.ts";
import { copiesIn, encodeCopies, mayOpen } from "#seals/sealed-copies.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { KvReader, StoredValue } from "#storage/kv-store.ts";
import { systemPath, systemWrites } from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { opensStoredKeyring } from "./private-barrier.ts";
import { ROOT_KEY_KEY } from "./seal-records.ts";

/** The key prefix of all sites' copies. */
export const SITE_ROOT_KEYS = clusterKey("site", "root-key/");
const MAX_SITES = 1000;

/** The wrapped root keys that a node can try: its site's copy, then the last leader's. */
export function wrappedRootKeys(store: Pick<KvReader, "get">, site: string | undefined): StoredValue[] {
  const own = site === undefined ? undefined : store.get(SITE_ROOT_KEYS + site);
  return [own, store.get(ROOT_KEY_KEY)].filter((copy) => copy !== undefined);
}

/** The sites that have stored a copy. */
export async function sitesWithRootKey(store: Pick<KvReader, "keys">): Promise<string[]> {
  const keys = await store.keys({ prefix: SITE_ROOT_KEYS, limit: MAX_SITES });
  return keys.map((key) => key.slice(SITE_ROOT_KEYS.length));
}

/**
 * As `wrappedRootKeys`, followed by the other sites' copies. A new or rebuilt site joins with the current
 * primary's seal, and the cluster's copy may still belong to a former primary.
 */
export async function rootKeysForUnseal(store: KvReader, site: string | undefined): Promise<StoredValue[]> {
  const others = site === undefined ? [] : (await sitesWithRootKey(store)).filter((other) => other !== site);
  return [
    ...wrappedRootKeys(store, site),
    ...others.flatMap((other) => store.get(SITE_ROOT_KEYS + other) ?? []),
  ];
}

/**
 * The wrapped root key for a snapshot, which the seal of each of `sites` can open. The cluster's own copy may
 * need the KMS of a lost site. `undefined`: there is nothing to add to that copy.
 */
export async function rootKeyForSites(
  read: (key: string) => Promise<StoredValue | undefined>,
  sites: readonly (string | undefined)[],
): Promise<Uint8Array | undefined> {
  const names = new Set(sites.filter((site) => site !== undefined));
  const cluster = await read(ROOT_KEY_KEY);
  // A Shamir seal reads only a single copy. A seal migration can leave newer site copies behind.
  if (!cluster || copiesIn(cluster.value).some(({ type }) => type === SHAMIR.type)) return undefined;
  const stored = await Promise.all([...names].map((site) => read(SITE_ROOT_KEYS + site)));
  // An older copy may hold a former root key.
  const added = stored.flatMap((copy) =>
    copy && copy.version > cluster.version ? copiesIn(copy.value) : [],
  );
  return added.length > 0 ? encodeCopies([...added, ...copiesIn(cluster.value)]) : undefined;
}

/** Whether a seal of these types has wrapped one of the copies. */
export function mayOpenAny(seal: Seal, copies: readonly StoredValue[]): boolean {
  return copies.some(({ value }) => mayOpen(seal, value));
}

/** @returns the current root key, from any of the copies; otherwise the first failure */
export async function openRootKey(
  seal: Seal,
  store: KvReader,
  copies: readonly StoredValue[],
): Promise<UnwrapOutcome> {
  let failure: UnwrapOutcome | undefined;
  for (const { value } of copies) {
    const outcome = await seal.unwrap(value, "root-key");
    const current = outcome.kind === "unwrapped" && followingRootKey(store, outcome.secret);
    if (current) return { ...outcome, secret: current };
    if (outcome.kind === "unwrapped") outcome.secret.wipe();
    failure ??=
      outcome.kind === "unwrapped"
        ? { kind: "wrong-key", reason: "the copy is of a former root key" }
        : outcome;
  }
  return failure ?? { kind: "wrong-key", reason: "the stored root key is missing" };
}

/** The root key that opens the keyring now: `rootKey`, or one that followed it. Others are wiped. */
function followingRootKey(store: KvReader, rootKey: Secret): Secret | undefined {
  if (opensStoredKeyring(store, rootKey)) return rootKey;
  let current = rootKey;
  for (const upgrade of upgradesOf(store.get(ROOT_KEY_UPGRADE_KEY)?.value)) {
    const next = openUpgrade(current.reveal(), upgrade);
    if (!next) continue;
    if (current !== rootKey) current.wipe();
    current = new Secret(next);
  }
  if (current === rootKey) return undefined;
  if (opensStoredKeyring(store, current)) {
    rootKey.wipe();
    return current;
  }
  current.wipe();
  return undefined;
}

/** A copy for the leader to store. */
export interface SiteRootKey {
  readonly site: string;
  readonly copy: Uint8Array;
  /** Version of the cluster's own copy. If that changes, the root key may have changed too. */
  readonly version: number;
}

const FIELDS = {
  site: text("The site."),
  copy: secretText("The wrapped root key, base64."),
  version: integer("Version of the cluster's own copy."),
};
const MAX_COPY_BYTES = 65_536;

/** The path at which a standby sends the copy of its site to the leader. */
export const SITE_ROOT_KEY = "internal/site-root-key";

export function siteRootKeyBody({ site, copy, version }: SiteRootKey) {
  return { site, copy: encodeBase64(copy), version: String(version) };
}

export function siteRootKeyPath(store: Pick<KvReader, "get">): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: SITE_ROOT_KEY,
    access: "node",
    writeEffect: "destroys",
    summary: "For cluster members: store the root key as the seal of their site has wrapped it.",
    operations: {
      update: systemWrites(({ transaction, fields }) => {
        const copy = decodeBase64(fields.copy ?? "");
        const isCopy = copy && copy.length <= MAX_COPY_BYTES && copiesIn(copy).length > 0;
        if (!fields.site || !isCopy) throwInvalid("site and copy: expected a site and its wrapped root key");
        writeSiteRootKey(transaction, store, { site: fields.site, copy, version: fields.version ?? 0 });
        return { data: {} };
      }),
    },
  });
}

/** @throws VaultError when the root key was changed in the meantime */
export function writeSiteRootKey(
  transaction: Transaction,
  store: Pick<KvReader, "get">,
  { site, copy, version }: SiteRootKey,
): void {
  if (store.get(ROOT_KEY_KEY)?.version !== version) throwInvalid("the root key was changed in the meantime");
  transaction.require(ROOT_KEY_KEY, version);
  transaction.putPlain(SITE_ROOT_KEYS + site, copy);
}
