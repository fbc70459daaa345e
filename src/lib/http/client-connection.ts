// A request's client address and certificate, from the connection or a trusted proxy's headers.
import type { IncomingMessage } from "node:http";
import type { Http2ServerRequest } from "node:http2";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { plainAddress } from "#lib/address/cidr.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Connection } from "#lib/base/connection.ts";
import { readPem } from "#lib/base/pem.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { ForwardedFor, type ForwardedForRules, type Forwarding } from "./forwarded-for.ts";
import { clientOf } from "./proxy-protocol.ts";
import { percentDecode } from "./request-target.ts";

export interface ConnectionRules {
  forwardedFor: ForwardedForRules | undefined;
  certificateHeader: CertificateHeaderRules | undefined;
}

const NOBODY: ForwardedForRules = {
  authorizedCidrs: [],
  hopSkips: 0,
  rejectsNotAuthorized: true,
  rejectsNotPresent: true,
};

/** Caches each socket's peer: over TLS, the lookup takes as long as a whole read request. */
export class Connections {
  readonly #forwardedFor: ForwardedFor;
  readonly #certificateHeader: CertificateHeaderRules | undefined;
  /** By socket, or by HTTP/2 session. */
  readonly #peers = new WeakMap<object, Connection>();

  constructor(rules: ConnectionRules) {
    this.#forwardedFor = new ForwardedFor(rules.forwardedFor ?? NOBODY);
    this.#certificateHeader = rules.certificateHeader;
  }

  of(incoming: IncomingMessage, forwardedFor: readonly string[]): Connection {
    const peer = this.#peerOf(incoming);
    if (!this.#forwardedFor.isTrusted && !this.#certificateHeader) return peer;
    const {
      address,
      port = peer.remotePort,
      forwarding,
    } = this.#forwardedFor.clientOf(peer.remoteAddress, forwardedFor);
    const header = this.#certificateHeader;
    if (!header || !isTrusted(header, forwarding))
      return { ...peer, remoteAddress: address, remotePort: port };
    // The connection's certificate is the proxy's, not the client's.
    const value = incoming.headers[header.name];
    if (value === undefined || value === "") return { remoteAddress: address, remotePort: port };
    const clientCertificate = decodeCertificate(String(value), header.decoders);
    return { remoteAddress: address, remotePort: port, clientCertificate };
  }

  #peerOf(incoming: IncomingMessage): Connection {
    // The socket of HTTP/2's compatibility layer is a slow proxy object, and a new one each time.
    const session = (incoming as unknown as Http2ServerRequest).stream?.session;
    const key = session ?? incoming.socket;
    const known = this.#peers.get(key);
    if (known) return known;
    const peer = peerOf(session?.socket ?? incoming.socket);
    this.#peers.set(key, peer);
    return peer;
  }
}

/** The peer of a connection, with the certificate that it presented. */
export function peerOf(socket: Socket | TLSSocket): Connection {
  // Avoids `in`: an HTTP/2 socket is a proxy object, which has no member until it is read.
  const certificate = (socket as Partial<TLSSocket>).getPeerX509Certificate?.();
  const { address: remoteAddress, port: remotePort } = clientOf(socket);
  const address = { remoteAddress: plainAddress(remoteAddress), remotePort };
  if (!certificate) return address;
  const clientIntermediates = intermediatesOf(socket as TLSSocket, certificate).slice(0, MAX_INTERMEDIATES);
  return {
    ...address,
    clientCertificate: certificate.raw,
    ...(clientIntermediates.length > 0 && { clientIntermediates }),
  };
}

/** The client's certificate, then all CA certificates that it sent. */
export function sentChainOf(socket: TLSSocket): Uint8Array[] {
  const certificate = socket.getPeerX509Certificate();
  return certificate ? [certificate.raw, ...intermediatesOf(socket, certificate)] : [];
}

/** Of a request, which a certificate login may use. */
const MAX_INTERMEDIATES = 8;
/** OpenSSL's default depth. */
const MAX_SENT_INTERMEDIATES = 100;
type PeerCertificate = NonNullable<ReturnType<TLSSocket["getPeerX509Certificate"]>>;

/** Intermediate CAs by the fingerprint of the client's certificate, least recently used first. */
const sentChains = new Map<string, readonly Uint8Array[]>();
const MAX_CHAINS_BYTES = 8 * 1024 * 1024;
let chainsBytes = 0;

/**
 * A session ticket holds the client's certificate, but not the rest of its chain. Only the thread that issued
 * a ticket can resume its session, so that thread remembers the chain.
 */
function intermediatesOf(socket: TLSSocket, certificate: PeerCertificate): readonly Uint8Array[] {
  const key = certificate.fingerprint256;
  const chain = socket.isSessionReused() ? (sentChains.get(key) ?? []) : issuersOf(certificate);
  if (chain.length === 0) return chain;
  forgetChain(key);
  sentChains.set(key, chain);
  for (const der of chain) chainsBytes += der.length;
  for (const oldest of sentChains.keys()) {
    if (chainsBytes <= MAX_CHAINS_BYTES) break;
    forgetChain(oldest);
  }
  return chain;
}

function forgetChain(key: string): void {
  for (const der of sentChains.get(key) ?? []) chainsBytes -= der.length;
  sentChains.delete(key);
}

/** The CA certificates that the client sent with its own. */
function issuersOf(certificate: PeerCertificate): Uint8Array[] {
  const issuers: Uint8Array[] = [];
  let { issuerCertificate: issuer } = certificate;
  // A self-signed certificate may be its own issuer.
  while (issuer && issuers.length < MAX_SENT_INTERMEDIATES && issuer !== issuer.issuerCertificate) {
    issuers.push(issuer.raw);
    issuer = issuer.issuerCertificate;
  }
  return issuers;
}

type CertificateDecoder = "URL" | "PEM" | "BASE64" | "RFC9440";

interface CertificateHeaderRules {
  /** In lower case. */
  name: string;
  /** Applied in this order; the result is DER in base64. */
  decoders: readonly CertificateDecoder[];
  /** Whether to use the header in requests that no trusted proxy forwarded. */
  keptWhenNotForwarded: boolean;
  keptWhenUnauthorized: boolean;
}

const WHAT = "the client certificate header";

/** Whether the header's certificate replaces the connection's. */
function isTrusted(rules: CertificateHeaderRules, forwarding: Forwarding): boolean {
  if (forwarding === "forwarded") return true;
  return forwarding === "direct" ? rules.keptWhenNotForwarded : rules.keptWhenUnauthorized;
}

/** DER. @throws VaultError invalid_request */
function decodeCertificate(header: string, decoders: readonly CertificateDecoder[]): Uint8Array {
  let text = header;
  for (const decoder of decoders) text = DECODERS[decoder](text);
  const der = decodeBase64(text.trim());
  if (!der || der.length === 0) throw malformed();
  return der;
}

const DECODERS: Readonly<Record<CertificateDecoder, (text: string) => string>> = {
  // Form encoding turns the spaces of PEM labels into plus signs. Other plus signs may be unescaped base64.
  URL: (text) => percentDecode(text, WHAT).replace(/(-----(?:BEGIN|END))\+/g, "$1 "),
  // Traefik appends the chain after commas. Repeated headers, which are joined by ", ", do not match.
  BASE64(text) {
    const own = /^:?([A-Za-z0-9+/=]+):?(?:,[A-Za-z0-9+/=,]+)?$/.exec(text.trim())?.[1];
    if (own === undefined) throw malformed();
    return own;
  },
  PEM(text) {
    const [own] = readPem(text);
    if (own?.label !== "CERTIFICATE" || !own.der) throw malformed();
    return encodeBase64(own.der);
  },
  // A byte sequence of structured fields (RFC 9440 §2.2, RFC 8941 §3.3.5).
  RFC9440(text) {
    const inner = /^:([A-Za-z0-9+/=]*):$/.exec(text.trim())?.[1];
    if (inner === undefined) throw malformed();
    return inner;
  },
};

function malformed(): VaultError {
  return new VaultError("invalid_request", `${WHAT} contains no certificate in the configured format`);
}
