// Builds certificate chains by signatures. It yields between checks: a mount may have 1,000 issuers.
import { encodeBase64, sameBytes } from "#lib/base/bytes.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { mapInSlices, type Pause, timeSlices } from "#sdk/framework/time-slices.ts";

interface ChainLink {
  readonly id: string;
  readonly certificate: Certificate;
  /** The second ID of the stored chain, which is tried first. */
  readonly parentId: string | undefined;
}

/** The certificates with one subject and key. A signature is verified once for all of them. */
type Ca = readonly [ChainLink, ...ChainLink[]];

/**
 * The ids from each certificate towards the roots. Where a CA has several certificates, such as one that
 * another root has signed, all of them are in the chain: a client uses the one that leads to what it trusts.
 */
export async function chainsOf(links: readonly ChainLink[]): Promise<ReadonlyMap<string, readonly string[]>> {
  const parents = await parentsOf(links);
  const chains = await mapInSlices(links, (link) => {
    const chain = new Set([link]);
    const visited = new Set<readonly ChainLink[]>();
    // The set grows while it is walked, so the nearest come first.
    for (const reached of chain) {
      const next = parents.get(reached);
      if (!next || visited.has(next)) continue;
      visited.add(next);
      for (const parent of next) chain.add(parent);
    }
    return [link.id, [...chain].map(({ id }) => id)] as const;
  });
  return new Map(chains);
}

/**
 * Self-signed parents come first: they complete most searches. A root's parents are its CA's certificates.
 */
async function parentsOf(links: readonly ChainLink[]): Promise<Map<ChainLink, readonly ChainLink[]>> {
  const bySubject = casBySubject(links);
  const roots = new Set(await mapInSlices(links, (link) => isSelfIssued(link.certificate) && link));
  const rootsFirst = new Map(
    [...bySubject.values()]
      .flat()
      .map((ca) => [ca, ca.toSorted((a, b) => Number(roots.has(b)) - Number(roots.has(a)))]),
  );
  const pause = timeSlices();
  const parents = new Map<ChainLink, readonly ChainLink[]>();
  for (const link of links) {
    await pause();
    const named = bySubject.get(encodeBase64(link.certificate.issuer)) ?? [];
    const signer = roots.has(link) ? undefined : await signerOf(link, named, pause);
    const found = signer ? rootsFirst.get(signer) : named.find((ca) => roots.has(link) && ca.includes(link));
    if (found) parents.set(link, found);
  }
  return parents;
}

function casBySubject(links: readonly ChainLink[]): ReadonlyMap<string, readonly Ca[]> {
  const nameOf = ({ certificate }: ChainLink): string => encodeBase64(certificate.subject);
  const cas = Map.groupBy(links, (link) => `${nameOf(link)} ${encodeBase64(link.certificate.publicKey)}`);
  return Map.groupBy([...cas.values()] as unknown as Ca[], ([first]) => nameOf(first));
}

/** Rotated CAs share a name. Hints usually select the right one, but only the signature decides. */
async function signerOf(
  { certificate: child, parentId }: ChainLink,
  named: readonly Ca[],
  pause: Pause,
): Promise<Ca | undefined> {
  const { authorityKeyId } = child;
  const isLikely = (ca: Ca): boolean =>
    ca.some(
      ({ id, certificate }) =>
        id === parentId || (authorityKeyId.length > 0 && sameBytes(certificate.subjectKeyId, authorityKeyId)),
    );
  for (const ca of new Set([...named.filter(isLikely), ...named])) {
    await pause();
    if (child.native.verify(ca[0].certificate.native.publicKey)) return ca;
  }
  return undefined;
}

/** A root, whose chain ends with itself. */
export function isSelfIssued({ native, subject, issuer }: Certificate): boolean {
  return sameBytes(subject, issuer) && native.verify(native.publicKey);
}
