// The next ends in a mount, for alarms: of certificates, issuers and revocation lists. An index by time
// answers at once, however many certificates there are.
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { listExpiring } from "./certificates/stored-certificates.ts";
import { certificateOf, type Issuer, parsedIssuers } from "./issuers/stored-issuers.ts";
import { currentContents } from "./revocation/crl-builder.ts";
import { crlConfigOf, durationMs } from "./revocation/crl-config.ts";
import { clockSkewMs } from "./revocation/crl-times.ts";
import { findRevocation } from "./revocation/revoked.ts";

export interface NextExpirations {
  /** Wall time of the next end of a certificate that is not revoked; `undefined`: there is none. */
  readonly certificateMs: number | undefined;
  readonly issuers: readonly IssuerEnds[];
}

interface IssuerEnds {
  /** Its name, or its id where it has none. */
  readonly issuer: string;
  readonly endMs: number;
  /** When clients need a newer revocation list; `undefined`: it signs none. */
  readonly nextUpdateMs: number | undefined;
}

interface MountViews {
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  /** Log time. */
  readonly nowMs: number;
}

const PAGE = 100;
/** With more revoked ones in a row the last of them is named: an alarm that comes too early. */
const MAX_PAGES = 10;

export async function nextExpirations(views: MountViews, wallMs: number): Promise<NextExpirations> {
  return {
    certificateMs: await nextCertificate(views.storage, wallMs),
    issuers: await Promise.all(
      (await parsedIssuers(views.cachedStorage)).map(async (issuer) => ({
        issuer: issuer.name || issuer.id,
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
