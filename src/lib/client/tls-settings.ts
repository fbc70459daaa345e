// Certificates that the client trusts and presents. Files are read at the first connection and after changes.
import { type Dirent, readdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import {
  checkServerIdentity as checkByNode,
  createSecureContext,
  getCACertificates,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
} from "node:tls";
import { utf8 } from "#lib/base/bytes.ts";
import { withoutBrackets } from "#lib/base/host-port.ts";
import { cleanPem, pemBlocks, pemFault } from "#lib/base/pem.ts";
import { trustAnchors } from "#lib/base/trust-anchors.ts";

export interface TlsSettings {
  /** A PEM bundle. Precedence: this, `caBytes`, `caDirectory`, then the roots of the system and Node. */
  readonly caFile?: string | undefined;
  readonly caBytes?: Uint8Array | undefined;
  /** A directory tree that holds only PEM files. As in Vault, it can be one file instead. */
  readonly caDirectory?: string | undefined;
  /** The system's roots stay trusted beside the configured CAs. */
  readonly alsoTrustsSystem?: boolean | undefined;
  readonly certificateFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** PEM. Both together replace the files. */
  readonly certificateBytes?: Uint8Array | undefined;
  readonly keyBytes?: Uint8Array | undefined;
  readonly serverName?: string | undefined;
  readonly skipVerify?: boolean | undefined;
  /** Default: TLS 1.2 is accepted too. */
  readonly requiresTls13?: boolean | undefined;
}

/** All files that the settings name, with those of the directory. */
export function tlsFiles({ caFile, caDirectory, certificateFile, keyFile }: TlsSettings): string[] {
  const named = [caFile, certificateFile, keyFile, caDirectory].filter((path) => path !== undefined);
  return caDirectory === undefined ? named : [...named, ...filesIn(caDirectory)];
}

function filesIn(directory: string): string[] {
  try {
    return entriesIn(directory).map(pathOf);
  } catch {
    // Reading the certificates reports the reason.
    return [];
  }
}

/** Includes subdirectories and their entries, but follows no links. */
function entriesIn(directory: string): Dirent[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [entry, ...entriesIn(pathOf(entry))] : [entry],
  );
}

function pathOf({ parentPath, name }: Dirent): string {
  return join(parentPath, name);
}

type SecureOptions = Pick<
  SecureContextOptions,
  "allowPartialTrustChain" | "ca" | "cert" | "key" | "minVersion"
> & {
  rejectUnauthorized: boolean;
  checkServerIdentity: typeof checkServerIdentity;
  servername?: string;
};

/**
 * Pins the current client certificate, for servers that identify a client by the first one it presents. CAs
 * are still reloaded when they change. @throws Error that names the setting and the file
 */
export async function withPresentIdentity(settings: TlsSettings): Promise<TlsSettings> {
  const { cert, key } = clientIdentity(settings);
  if (cert === undefined || key === undefined) return settings;
  const [certificateBytes, keyBytes] = [utf8(cert), utf8(key)];
  return { ...settings, certificateFile: undefined, keyFile: undefined, certificateBytes, keyBytes };
}

/** @throws Error that names the setting and the file */
export async function loadTlsSettings(settings: TlsSettings): Promise<SecureOptions> {
  const ca = settings.skipVerify === true ? undefined : trustedRoots(settings);
  const identity = clientIdentity(settings);
  return {
    minVersion: settings.requiresTls13 === true ? "TLSv1.3" : "TLSv1.2",
    rejectUnauthorized: settings.skipVerify !== true,
    checkServerIdentity,
    // Like Go, also trusts a server whose own certificate is in the list.
    ...(ca === undefined ? {} : { ca, allowPartialTrustChain: true }),
    ...identity,
    ...(settings.serverName === undefined ? {} : expectedName(settings.serverName)),
  };
}

/** SNI cannot carry an IP address. Like Go, this then sends no name, and still verifies the address. */
function expectedName(name: string): Partial<Pick<SecureOptions, "servername" | "checkServerIdentity">> {
  const address = withoutBrackets(name);
  if (isIP(address) === 0) return { servername: name };
  return {
    servername: "",
    checkServerIdentity: (_, certificate) => checkServerIdentity(address, certificate),
  };
}

type ConnectionOptions = Omit<SecureOptions, keyof SecureContextOptions> & { secureContext: SecureContext };

const sharedOptions = new WeakMap<TlsSettings, Promise<ConnectionOptions>>();

/**
 * Options for any number of connections. A context with the system's CAs takes over a megabyte, so callers
 * with the same settings object share one, unless it names files, which may change.
 * @throws Error, also if certificate and key do not match, as during a renewal
 */
export function connectionOptionsOf(settings: TlsSettings): Promise<ConnectionOptions> {
  if (tlsFiles(settings).length > 0) return loadConnectionOptions(settings);
  const options = sharedOptions.get(settings) ?? loadConnectionOptions(settings);
  sharedOptions.set(settings, options);
  return options;
}

async function loadConnectionOptions(settings: TlsSettings): Promise<ConnectionOptions> {
  const { ca, cert, key, minVersion, allowPartialTrustChain, ...rest } = await loadTlsSettings(settings);
  // Without a CA list, Node would load its own.
  const secureContext = createSecureContext({ ca: ca ?? [], cert, key, minVersion, allowPartialTrustChain });
  return { ...rest, secureContext };
}

function trustedRoots(settings: TlsSettings): string[] {
  const configured = configuredRoots(settings);
  return configured && !settings.alsoTrustsSystem
    ? configured
    : [...(configured ?? []), ...systemAuthorities()];
}

function configuredRoots(settings: TlsSettings): string[] | undefined {
  if (settings.caFile !== undefined) return trustAnchors(readPem("CA certificate", settings.caFile));
  if (settings.caBytes !== undefined) return trustAnchors(settings.caBytes);
  if (settings.caDirectory !== undefined) return readDirectory(settings.caDirectory);
  return undefined;
}

/** PEM: the roots of the system and of Node. */
export function systemAuthorities(): string[] {
  // Each takes time to load, and most appear in both lists with different line lengths, or twice in one.
  const all = [...getCACertificates("default"), ...getCACertificates("system")];
  return [...new Map(all.map((pem) => [pem.replace(/\s+/g, ""), pem])).values()];
}

function readDirectory(directory: string): string[] {
  const files = caFilesIn(directory);
  if (files.length === 0) throw new Error(`the CA directory ${directory} is empty`);
  return files.sort().flatMap((file) => trustAnchors(readPem("CA certificate", file)));
}

function caFilesIn(directory: string): string[] {
  try {
    return entriesIn(directory).flatMap((entry) => (entry.isDirectory() ? [] : [pathOf(entry)]));
  } catch (error) {
    if (reasonOf(error) === "ENOTDIR") return [directory];
    throw new Error(`cannot read the CA directory ${directory}: ${reasonOf(error)}`, { cause: error });
  }
}

function clientIdentity({ certificateFile, keyFile, certificateBytes, keyBytes }: TlsSettings): {
  cert?: string;
  key?: string;
} {
  if (certificateBytes !== undefined && keyBytes !== undefined) {
    return { cert: cleanPem(certificateBytes), key: cleanPem(keyBytes) };
  }
  if (certificateFile === undefined && keyFile === undefined) return {};
  if (certificateFile === undefined || keyFile === undefined) {
    throw new Error("both client cert and client key must be provided");
  }
  return { cert: readPem("client certificate", certificateFile), key: readPem("client key", keyFile) };
}

/** Synchronous, since loading node:fs/promises takes longer than reading these small files. */
function readPem(what: string, path: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw new Error(`cannot read the ${what} ${path}: ${reasonOf(error)}`, { cause: error });
  }
  if (pemBlocks(bytes).length === 0) throw new Error(`the ${what} ${path} ${pemFault(bytes)}`);
  return cleanPem(bytes);
}

function reasonOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : String(error);
}

/**
 * Extends Node's check, which requires two labels after a wildcard: like Go, it accepts `*.vault-internal`
 * for `vault-0.vault-internal`, which clusters commonly use.
 */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  const fault = checkByNode(host, certificate);
  return fault && isNamedByStar(host, certificate.subjectaltname ?? "") ? undefined : fault;
}

function isNamedByStar(host: string, names: string): boolean {
  const labels = host.toLowerCase().replace(/\.$/, "").split(".");
  // Node quotes names with special characters, and one such name could look like several.
  if (labels.length !== 2 || names.includes('"')) return false;
  return names.toLowerCase().split(", ").includes(`dns:*.${labels[1]}`);
}
