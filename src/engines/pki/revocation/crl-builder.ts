// Builds CRLs and caches them per thread. Entries that can no longer change are kept as DER.
import { concatBytes } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { crlPointsExtension } from "#lib/crypto/x509/extensions.ts";
import { signRevocationList, writeRevokedEntry } from "#lib/crypto/x509/sign-revocation-list.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { serialBytes } from "../certificates/stored-certificates.ts";
import { urlsFor } from "../issuers/authority-urls.ts";
import { catalogueOf, DEFAULT_REFERENCE } from "../issuers/catalog.ts";
import { revocationAuthorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, findIssuer, type Issuer, parsedIssuers } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import type { Entries, RecentPage, Settled } from "./crl-cache.ts";
import { type CrlConfig, crlConfigOf, durationMs, type ListKind, lastRotated } from "./crl-config.ts";
import { clockSkewMs, type ListTimes, listTimes } from "./crl-times.ts";
import {
  caIdOf,
  caIdsOf,
  entryBefore,
  lastTidied,
  latestChange,
  listCas,
  listEntries,
  readEntryName,
} from "./revoked.ts";

/** A revocation may commit after later ones, but only by seconds, since one leader creates them all. */
export const LATE_MS = 60_000;
const PAGE = 5000;
const MAX_CHUNKS = 64;

export interface ListRequest {
  readonly cachedStorage: ReadStorageView;
  readonly storage: ReadStorageView;
  readonly nowMs: number;
  readonly issuer: Issuer;
  readonly kind: ListKind;
}

export interface ListContents extends ListTimes {
  /** Ids of the CAs whose certificates are in them. */
  readonly caIds: readonly string[];
  /** Changes with each revocation. */
  readonly change: string;
}

export async function currentContents(request: Omit<ListRequest, "kind">): Promise<ListContents> {
  const { cachedStorage, storage, nowMs } = request;
  const caIds = await casInList(request);
  const latest = caIds.map((caId) => latestChange(storage, caId));
  const latestMs = Math.max(...latest.map(({ atMs }) => atMs));
  const { rotatedMs, deltaRotatedMs } = lastRotated(storage);
  // Adding or deleting an issuer may change a CRL's content.
  const changedMs = Math.max(rotatedMs, catalogueOf(cachedStorage).changedMs ?? 0);
  return {
    ...listTimes(crlConfigOf(cachedStorage), { nowMs, latestMs, rotatedMs: changedMs, deltaRotatedMs }),
    caIds,
    change: latest.map(({ entry }) => entry).join(),
  };
}

/** The default issuer's CRL also covers removed CAs, which no other CRL does. */
async function casInList({
  cachedStorage,
  storage,
  issuer,
}: Pick<ListRequest, "cachedStorage" | "storage" | "issuer">): Promise<readonly string[]> {
  const own = caIdsOf(certificateOf(issuer));
  const main = findIssuer(cachedStorage, DEFAULT_REFERENCE);
  if (!main || caIdOf(certificateOf(main)) !== own[0]) return own;
  const present = new Set((await parsedIssuers(cachedStorage)).flatMap((one) => caIdsOf(certificateOf(one))));
  return [...own, ...(await listCas(storage)).filter((caId) => !present.has(caId))];
}

/** The CRL as DER; `undefined`: delta CRLs are disabled. @throws VaultError if the issuer cannot sign */
export function currentList(
  mount: PkiMount,
  request: ListRequest,
  contents: ListContents,
): Promise<Uint8Array> | undefined {
  const { cachedStorage, issuer, kind, nowMs } = request;
  const config = crlConfigOf(cachedStorage);
  if (kind === "delta" && contents.deltaMs === undefined) return undefined;
  const shown = config.auto_rebuild ? { ...contents, change: "" } : contents;
  const points = deltaPoints(request);
  const leadMs = clockSkewMs(mount.wallMs(), nowMs);
  const state = JSON.stringify([shown, config, issuer.keyId, issuer.revocationAlgorithm, points, leadMs]);
  const place = `${issuer.id}/${kind}`;
  const known = mount.revocation.lists.get(place);
  if (known?.state === state) return known.der;
  const der = buildCrl(mount, request, contents);
  mount.revocation.lists.set(place, { state, der });
  der.catch(() => mount.revocation.lists.delete(place));
  return der;
}

/** Delta CRL URLs (RFC 5280 §5.2.6). An unfilled template does not block the CRL. */
function deltaPoints({ cachedStorage, issuer, kind }: ListRequest): readonly string[] {
  if (kind === "delta") return [];
  try {
    return urlsFor(cachedStorage, issuer).delta_crl_distribution_points;
  } catch (error) {
    if (error instanceof VaultError) return [];
    throw error;
  }
}

async function buildCrl(
  mount: PkiMount,
  request: ListRequest,
  { caIds, completeMs, deltaMs = completeMs }: ListContents,
): Promise<Uint8Array> {
  const { cachedStorage, storage, nowMs, issuer, kind } = request;
  const config = crlConfigOf(cachedStorage);
  const { name, keyId, signer } = revocationAuthorityOf(mount, cachedStorage, issuer);
  const isDelta = kind === "delta";
  const untilMs = isDelta ? deltaMs : completeMs;
  const entries: Entries[] = [];
  for (const caId of config.disable ? [] : caIds) {
    entries.push(
      isDelta
        ? await entriesBetween(storage, caId, completeMs - LATE_MS, deltaMs)
        : await entriesUntil(mount, storage, caId, {
            nowMs,
            untilMs: config.auto_rebuild ? completeMs : Number.MAX_SAFE_INTEGER / 1000,
          }),
    );
  }
  requireFewer(entries, config);
  const wallMs = mount.wallMs();
  const thisUpdateMs = Math.min(untilMs + clockSkewMs(wallMs, nowMs), wallMs);
  const freshest = crlPointsExtension(deltaPoints(request), "delta");
  return signRevocationList(
    {
      issuer: name,
      issuerKeyId: keyId,
      thisUpdateMs,
      nextUpdateMs: thisUpdateMs + durationMs("expiry", config.expiry),
      entries: concatBytes(...entries.map(({ der }) => der)),
      number: Math.floor(untilMs),
      baseNumber: isDelta ? Math.floor(completeMs) : undefined,
      ...(freshest && { extensions: [freshest] }),
    },
    signer,
  );
}

/** @throws VaultError internal: an operator must tidy or raise the limit */
function requireFewer(entries: readonly Entries[], { max_crl_entries: most }: CrlConfig): void {
  const count = entries.reduce((sum, { length }) => sum + length, 0);
  if (most <= 0 || count <= most) return;
  throw new VaultError(
    "internal",
    `the CRL would have ${count} entries, but config/crl has max_crl_entries = ${most}`,
  );
}

async function entriesBetween(
  storage: ReadStorageView,
  caId: string,
  fromMs: number,
  untilMs: number,
): Promise<Entries> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  const range = { after: entryBefore(fromMs), end: entryBefore(untilMs + 1) };
  for await (const names of entryPages(storage, caId, range)) {
    chunks.push(entriesDer(names));
    length += names.length;
  }
  return { length, der: concatBytes(...chunks) };
}

/** Names of a CA's entries in order, a page at a time. */
async function* entryPages(
  storage: ReadStorageView,
  caId: string,
  { after, end }: { readonly after: string; readonly end: string },
): AsyncGenerator<readonly string[], void> {
  let last = after;
  for (;;) {
    const found = await listEntries(storage, caId, last, PAGE);
    const names = found.filter((name) => name < end);
    yield names;
    if (names.length < PAGE) return;
    last = names.at(-1) ?? last;
    // Yields to other requests.
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/**
 * All entries up to a time. Recent ones are listed on each call, since late commits may insert others, but a
 * cached page with the same bounds and length is reused.
 */
async function entriesUntil(
  { revocation }: PkiMount,
  storage: ReadStorageView,
  caId: string,
  { nowMs, untilMs }: { readonly nowMs: number; readonly untilMs: number },
): Promise<Entries> {
  const end = entryBefore(untilMs + 1);
  const settledEnd = entryBefore(Math.min(nowMs - LATE_MS, untilMs));
  const tidiedMs = lastTidied(storage, caId);
  const kept = revocation.settled.get(caId);
  const isRight = kept?.tidiedMs === tidiedMs && kept.after < end;
  let known: Settled = isRight ? kept : { tidiedMs, after: "", length: 0, chunks: [], recent: [] };
  const recent: RecentPage[] = [];
  for await (const names of entryPages(storage, caId, { after: known.after, end })) {
    const old = names.filter((name) => name < settledEnd);
    if (old.length > 0) {
      const length = known.length + old.length;
      const chunks = joined([...known.chunks, entriesDer(old)]);
      known = { ...known, after: old.at(-1) ?? "", length, chunks };
    }
    const rest = names.slice(old.length);
    if (rest.length > 0) recent.push(pageOf(known.recent, rest));
  }
  revocation.settled.set(caId, { ...known, recent });
  return {
    length: recent.reduce((sum, { length }) => sum + length, known.length),
    der: concatBytes(...known.chunks, ...recent.map(({ der }) => der)),
  };
}

function pageOf(known: readonly RecentPage[], names: readonly string[]): RecentPage {
  const [first = "", last = ""] = [names[0], names.at(-1)];
  const same = known.find((page) => page.first === first && page.last === last);
  return same?.length === names.length ? same : { first, last, length: names.length, der: entriesDer(names) };
}

function joined(chunks: readonly Uint8Array[]): readonly Uint8Array[] {
  return chunks.length > MAX_CHUNKS ? [concatBytes(...chunks)] : chunks;
}

function entriesDer(names: readonly string[]): Uint8Array {
  const entries = names.map((name) => {
    const { serial, revokedAtMs, reason } = readEntryName(name);
    return writeRevokedEntry({ serialNumber: serialBytes(serial), revokedAtMs, reason });
  });
  return concatBytes(...entries);
}
