// Finds the certificate of a `pkiCert` call in the files of an earlier run. Templates with the same call
// share one response, so the decision considers all of them.
import { existsSync, readFileSync, statSync } from "node:fs";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import {
  certificateIn,
  type ExistingCertificate,
  signingRequestOf,
} from "#lib/templates/vault/existing-certificate.ts";
import { hasLeaseMarker } from "../files/lease-marker.ts";

export type CertificateCalls = ReadonlyMap<string, VaultDependency & { kind: "certificate" }>;

/** How one template uses `pkiCert`. */
export interface CertificateUse {
  /** By dependency name. */
  readonly calls: CertificateCalls;
  /** Undefined for an `env_template`. */
  readonly destination: string | undefined;
  /** Paths of `writeToFile`. */
  readonly otherOutputs: readonly string[];
  readonly usesIssuers: boolean;
  /** Names of calls that rendering may reach once the template has its other secrets. */
  readonly laterCalls: readonly string[];
}

export interface ReusedCertificate extends ExistingCertificate {
  /** The templates whose files were searched. Other templates may need issuers that these files lack. */
  readonly destinations: readonly string[];
}

/** @param name of the call. @returns undefined if a new certificate must be issued */
export function reusableCertificate(
  name: string,
  templates: readonly CertificateUse[],
): ReusedCertificate | undefined {
  try {
    return findCertificate(name, templates);
  } catch {
    // A file or argument is malformed. If the argument is, the server rejects it by name.
    return undefined;
  }
}

function findCertificate(name: string, templates: readonly CertificateUse[]): ReusedCertificate | undefined {
  const call = templates.find(({ calls }) => calls.has(name))?.calls.get(name);
  if (call === undefined) return undefined;
  const users = templates.filter(({ calls, laterCalls }) => calls.has(name) || laterCalls.includes(name));
  const destinations = users.flatMap(({ destination }) => destination ?? []);
  // Deleting a file is the way to force a new certificate.
  if (!destinations.every((path) => existsSync(path))) return undefined;
  if (destinations.some(hasLeaseMarker)) return undefined;
  const kept = certificateIn(users.map(outputOf).join("\n"), call);
  if (kept === undefined) return undefined;
  const isUsable = (user: CertificateUse): boolean => {
    const hasIssuers = user.destination !== undefined && kept.response.caChain.length > 0;
    if (user.usesIssuers && !hasIssuers) return false;
    // If it fits several calls of a template, it is unknown which of them issued it.
    const { certificate, privateKey } = kept.response;
    return [...user.calls].every(
      ([otherName, other]) =>
        otherName === name ||
        // Avoids parsing all certificates of the files for each pair of calls.
        certificateIn(certificate + privateKey, other) === undefined ||
        certificateIn(`${outputOf(user)}\n${privateKey}`, other)?.response.certificate !== certificate,
    );
  };
  return users.every(isUsable) ? { ...kept, destinations } : undefined;
}

/**
 * A command may prepare a key and CSR for the next renewal. Signing that CSR would run the command again.
 * @returns the name of each earlier call whose CSR got a new key, with the call that replaces it
 */
export function rekeyedCalls(before: CertificateCalls, after: CertificateCalls): CertificateCalls {
  const replaced = [...before].filter(([name]) => !after.has(name));
  const unmatched = Map.groupBy(replaced, ([, call]) => signingRequestOf(call));
  unmatched.delete(undefined);
  return new Map(
    [...after].flatMap(([name, call]) => {
      const earlier = before.has(name) ? undefined : unmatched.get(signingRequestOf(call))?.shift();
      return earlier ? [[earlier[0], call] as const] : [];
    }),
  );
}

function outputOf({ destination, otherOutputs }: CertificateUse): string {
  return destination === undefined ? "" : [destination, ...otherOutputs].map(textIfReadable).join("\n");
}

function textIfReadable(path: string): string {
  try {
    // Reading a pipe or a device would block.
    return statSync(path).isFile() ? readFileSync(path, "latin1") : "";
  } catch {
    return "";
  }
}
