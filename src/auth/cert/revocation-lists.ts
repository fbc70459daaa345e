// CRLs: uploaded ones, and those that are fetched periodically from their issuers.

import { sameBytes, utf8Text } from "#lib/base/bytes.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import type { RevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { isSignedAllowingSha1 } from "#lib/crypto/x509/signer.ts";
import { earlierRevocationLists } from "#migrations/records/revocation-list.ts";
import { mapInSlices, type Pause, timeSlices } from "#sdk/framework/time-slices.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { ImportedMount, VaultRecord } from "#sdk/logical/vault-import.ts";
import type { Cert } from "./cert.ts";
import { readFetchedCrls } from "./fetched-crls.ts";
import {
  hasSerial,
  type SerialParts,
  type SplitSerials,
  serialsIn,
  splitSerials,
  storeParts,
} from "./revoked-serials.ts";
import { certificatesOf, ROLES, readRole } from "./role.ts";

export interface StoredList {
  /** A set of hexadecimal numbers in versions 1 and 2 of the record. */
  readonly serials: SerialParts | ReadonlySet<string>;
  /** Absent: it was uploaded. */
  readonly source?: ListSource;
}

export interface ListSource {
  readonly url: string;
  /** The CRL's nextUpdate. 0: it has none. */
  readonly validUntilMs: number;
  /** Log time. */
  readonly fetchedAtMs: number;
}

export const listRecord = bytesCodec<StoredList>(
  "cert-revocation-list",
  3,
  {
    encode: (out, list) => out.text(JSON.stringify(list)),
    decode: (content) => JSON.parse(utf8Text(content)) as StoredList,
  },
  earlierRevocationLists,
);
export const LISTS = "revoked/";
const partsOf = (name: string): string => `${LISTS}${name}/`;

/** The largest CRLs of public CAs have tens of megabytes. */
const LARGE = { maxResponseBytes: 128 * 1024 * 1024, timeoutMs: 50_000 };

/** The refresh interval, even if a CRL's nextUpdate is much later. */
const REFRESH_MS = 3_600_000;

export async function revocationsIn({
  storage,
  cachedStorage,
}: Views): Promise<(certificate: Certificate) => boolean> {
  const names = await cachedStorage.list(LISTS);
  return ({ serialNumber }) => {
    const serial = Uint8Array.fromHex(
      serialNumber.padStart(serialNumber.length + (serialNumber.length % 2), "0"),
    );
    return names.some((name) => {
      const { serials } = cachedStorage.read(listRecord, LISTS + name) ?? {};
      if (!serials) return false;
      if (!("parts" in serials)) return serials.has(serialNumber);
      return hasSerial(storage, partsOf(name), { serial, table: serials });
    });
  };
}

interface Views {
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
}

export async function saveList(
  { commitPart }: Pick<Cert, "commitPart">,
  views: MountViews,
  name: string,
  { source, split }: FetchedList,
): Promise<void> {
  const kind = views.cachedStorage.has(LISTS + name) ? undefined : "new data";
  await storeParts((work) => commitPart(work, kind), views, partsOf(name), split);
  const { width, parts } = split;
  views.cachedStorage.write(listRecord, LISTS + name, {
    serials: { width, parts },
    ...(source && { source }),
  });
}

/** Vault stores the serial numbers of a CRL in decimal. One with a URL is due for a refresh afterward. */
export async function importList(mount: ImportedMount, name: string, record: VaultRecord): Promise<void> {
  const serials = Object.keys(record.serials ?? record.Serials ?? {}).map((decimal) => {
    const hex = BigInt(decimal).toString(16);
    return Uint8Array.fromHex(hex.length % 2 === 0 ? hex : `0${hex}`);
  });
  const { url = record.cdp?.Url ?? record.CDP?.Url } = record.cdp ?? {};
  const list = {
    split: await splitSerials([{ serials: () => serials.values() }]),
    ...(url && { source: { url, validUntilMs: 0, fetchedAtMs: 0 } }),
  };
  await mount.change((views) =>
    saveList({ commitPart: (work) => mount.change(work) }, views, name.toLowerCase(), list),
  );
  mount.imported("CRLs");
}

export async function deleteList({ storage, cachedStorage }: MountViews, name: string): Promise<void> {
  for (const part of await storage.list(partsOf(name))) storage.delete(partsOf(name) + part);
  cachedStorage.delete(LISTS + name);
}

/** In hexadecimal. */
export function serialNumbersOf(
  storage: ReadStorageView,
  name: string,
  { serials }: StoredList,
): Iterable<string> {
  return "parts" in serials
    ? serialsIn(storage, partsOf(name), serials).map((serial) => serial.toHex())
    : serials;
}

export interface FetchedList {
  readonly split: SplitSerials;
  readonly source?: ListSource;
}

/** @throws VaultError invalid_request when there is no list, or a CA of a role has not signed it */
export async function fetchList(
  { egress, logger }: Cert,
  { cachedStorage, nowMs }: { cachedStorage: ReadStorageView; nowMs: number },
  url: string,
): Promise<FetchedList> {
  const failed = (reason: string): never => {
    logger.warn("a CRL cannot be fetched", { url, reason });
    throwInvalid("the CRL at url cannot be fetched; see the server's log for the reason");
  };
  const response = await egress
    .exchange({ method: "GET", url, ...LARGE })
    .catch((error: unknown) => failed((error as Error).message));
  if (response.status !== 200) failed(`the server responded with ${response.status}`);
  const lists = await readFetchedCrls(response.bytes);
  const split = await splitLists(lists);
  if (!split) return failed("this is not a CRL");
  const authorities = await authoritiesIn(cachedStorage);
  const pause = timeSlices();
  for (const list of lists)
    if (!(await isAcceptable(list, authorities, pause)))
      failed("it is not signed by its issuer, a CA of a role");
  const ends = lists.flatMap(({ nextUpdateMs }) => nextUpdateMs ?? []);
  const validUntilMs = ends.length === 0 ? 0 : Math.min(...ends);
  return { split, source: { url, validUntilMs, fetchedAtMs: nowMs } };
}

/** Whether one of the CAs has signed it. A CRL of an unknown issuer is trusted because of its URL. */
async function isAcceptable(
  { issuer, signature }: RevocationList,
  authorities: readonly Certificate[],
  pause: Pause,
): Promise<boolean> {
  await pause();
  const issuers = authorities.filter(({ subject }) => sameBytes(subject, issuer));
  // Each check hashes the whole CRL, and many roles can trust the same key.
  for (const { native } of new Map(issuers.map((one) => [one.publicKey.toBase64(), one])).values()) {
    await pause();
    const key = AsymmetricKey.ofSubmittedCertificate(native);
    if (key && isSignedAllowingSha1(signature, key)) return true;
  }
  return issuers.length === 0;
}

/** All revoked serial numbers. `undefined`: there is no CRL, or one has a corrupt entry. */
export async function splitLists(lists: readonly RevocationList[]): Promise<SplitSerials | undefined> {
  if (lists.length === 0) return undefined;
  return await splitSerials(lists).catch((error: unknown) => {
    if (error instanceof VaultError) throw error;
    return undefined;
  });
}

async function authoritiesIn(cachedStorage: ReadStorageView): Promise<Certificate[]> {
  const names = await cachedStorage.list(ROLES);
  const ofRoles = await mapInSlices(names, (name) => {
    const role = readRole(cachedStorage, name);
    return role ? certificatesOf(role) : [];
  });
  return ofRoles.flat();
}

/** Refreshes one due CRL, and keeps the old one on failure. @param after name of the previous CRL */
export async function refreshLists(
  cert: Cert,
  views: MountViews,
  after: string | undefined,
): Promise<string | undefined> {
  const { cachedStorage, nowMs } = views;
  const [name] = await cachedStorage.list(LISTS, { limit: 1, after });
  if (name === undefined) return undefined;
  const { source } = cachedStorage.read(listRecord, LISTS + name) ?? {};
  if (source && isDue(source, nowMs, cert.wallMs())) {
    try {
      await saveList(cert, views, name, await fetchList(cert, views, source.url));
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      const since = formatRfc3339(source.fetchedAtMs);
      cert.logger.warn("logins are being checked against an outdated CRL", {
        name,
        since,
        reason: error.message,
      });
    }
  }
  return name;
}

function isDue({ validUntilMs, fetchedAtMs }: ListSource, nowMs: number, wallMs: number): boolean {
  const isOver = validUntilMs > 0 && validUntilMs <= wallMs;
  return isOver || nowMs - fetchedAtMs >= REFRESH_MS;
}
