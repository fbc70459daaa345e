// The next expiration of a mount's certificates, issuers and CRLs, for alerts. A time index keeps this cheap.
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { listExpiring } from "./certificates/stored-certificates.ts";
import { certificateOf, type Issuer, parsedIssuers } from "./issuers/stored-issuers.ts";
import { currentContents } from "./revocation/crl-builder.ts";
import { crlConfigOf, durationMs } from "./revocation/crl-config.ts";
import { clockSkewMs } from "./revocation/crl-times.ts";
import { findRevocation } from "./revocation/revoked.ts";

export interface NextExpirations {
  /** Wall time at which the next unrevoked certificate expires; `undefined`: none. */
  readonly certificateMs: number | undefined;
  readonly issuers: readonly IssuerEnds[];
}

interface IssuerEnds {
  /** Its name, or its id where it has none. */
  readonly issuer: string;
  readonly startMs: number;
  readonly endMs: number;
  /** The CRL's nextUpdate; `undefined`: it signs none. */
  readonly nextUpdateMs: number | undefined;
}

interface MountViews {
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  /** Log time. */
  readonly nowMs: number;
}

const PAGE = 100;
/** After this many pages of revoked certificates the last is reported, so an alert may fire early. */
const MAX_PAGES = 10;

export async function nextExpirations(views: MountViews, wallMs: number): Promise<NextExpirations> {
  return {
    certificateMs: await nextCertificate(views.storage, wallMs),
    issuers: await Promise.all(
      (await parsedIssuers(views.cachedStorage)).map(async (issuer) => ({
        issuer: issuer.name || issuer.id,
        startMs: certificateOf(issuer).notBeforeMs,
        endMs: certificateOf(issuer).notAfterMs,
        nextUpdateMs: await nextUpdate(views, issuer, wallMs),
      })),
    ),
  };
}

async function nextCertificate(storage: ReadStorageView, wallMs: number): Promise<number | undefined> {
  let fromMs = wallMs;
  let afterSerial: string | undefined;
  for (let page = 0; page < MAX_PAGES; page++) {
    const ending = await listExpiring(storage, {
      fromMs,
      untilMs: Number.POSITIVE_INFINITY,
      limit: PAGE,
      ...(afterSerial !== undefined && { afterSerial }),
    });
    const next = ending.find(({ serial }) => findRevocation(storage, serial) === undefined);
    if (next || ending.length < PAGE) return next?.notAfterMs;
    const last = ending.at(-1);
    fromMs = last?.notAfterMs ?? fromMs;
    afterSerial = last?.serial;
  }
  return fromMs;
}

async function nextUpdate(views: MountViews, issuer: Issuer, wallMs: number): Promise<number | undefined> {
  if (issuer.keyId === "" || !issuer.usage.includes("crl-signing")) return undefined;
  const { completeMs } = await currentContents({ ...views, issuer });
  return (
    completeMs +
    clockSkewMs(wallMs, views.nowMs) +
    durationMs("expiry", crlConfigOf(views.cachedStorage).expiry)
  );
}
