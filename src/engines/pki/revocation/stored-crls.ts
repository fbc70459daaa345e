// Stores the complete CRL of each issuer whose key is in an HSM, so that nodes can serve it while they cannot
// sign. Other CRLs are only built on demand.
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import { allIssuers } from "../issuers/stored-issuers.ts";
import { keyById } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { currentContents, currentList, LATE_MS, type ListContents, type ListRequest } from "./crl-builder.ts";
import { crlConfigOf, durationMs } from "./crl-config.ts";
import { latestChange } from "./revoked.ts";

interface StoredCrl {
  /** Base64. Empty: the CRL exceeds `MAX_BYTES`. */
  readonly der: string;
  readonly revocations: string;
  /** Log time. */
  readonly expiresAtMs: number;
}

const FOLDER = "crl-stored/";
const crlRecord = jsonRecord<StoredCrl>("pki-stored-crl", 1);
/** Fits into a log entry, and holds about 13,000 certificates. */
const MAX_BYTES = 512 * 1024;

/** Stores at most one outdated CRL. @returns its issuer's ID; `undefined`: none is left after `after` */
export async function storeNextCrl(
  mount: PkiMount,
  views: MountViews,
  after: string,
): Promise<string | undefined> {
  const { cachedStorage, storage, nowMs } = views;
  const issuers = allIssuers(cachedStorage)
    .filter(({ usage, keyId }) => usage.includes("crl-signing") && keyById(cachedStorage, keyId)?.managed)
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const id of await storage.list(FOLDER))
    if (!issuers.some((one) => one.id === id)) storage.delete(FOLDER + id);
  for (const issuer of issuers.filter(({ id }) => id > after)) {
    const request: ListRequest = { cachedStorage, storage, nowMs, issuer, kind: "complete" };
    const contents = await currentContents(request);
    const revocations = dueRevocations(request, contents);
    const expiresAtMs = contents.completeMs + durationMs("expiry", crlConfigOf(cachedStorage).expiry);
    const stored = storage.read(crlRecord, FOLDER + issuer.id);
    if (stored?.revocations === revocations && stored.expiresAtMs === expiresAtMs) continue;
    // Requests for the CRL report why it cannot be signed.
    const signed = await currentList(mount, request, contents)?.catch((error: unknown) => {
      if (!(error instanceof VaultError)) throw error;
    });
    if (!signed) continue;
    const der = signed.length > MAX_BYTES ? "" : signed.toBase64();
    storage.write(crlRecord, FOLDER + issuer.id, { der, revocations, expiresAtMs });
    return issuer.id;
  }
  return undefined;
}

/** `undefined`: there is none, it has expired, or it lacks a revocation that is due. */
export function storedCrl(request: ListRequest, contents: ListContents): Uint8Array | undefined {
  const { storage, issuer, kind, nowMs } = request;
  const stored = kind === "complete" ? storage.read(crlRecord, FOLDER + issuer.id) : undefined;
  const isUsable =
    stored?.der && stored.expiresAtMs > nowMs && stored.revocations === dueRevocations(request, contents);
  return isUsable ? Uint8Array.fromBase64(stored.der) : undefined;
}

/** Equal for CRLs that must list the same certificates. */
function dueRevocations(
  { cachedStorage, storage }: ListRequest,
  { caIds, change, completeMs }: ListContents,
): string {
  const { auto_rebuild: isScheduled, disable } = crlConfigOf(cachedStorage);
  const hasLaterOnes =
    isScheduled && caIds.some((id) => latestChange(storage, id).atMs > completeMs - LATE_MS);
  return JSON.stringify([caIds, disable, hasLaterOnes ? completeMs : change]);
}
