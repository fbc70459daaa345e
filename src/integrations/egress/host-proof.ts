// Fetches ACME challenge responses (RFC 8555 §8, RFC 8737). The client chooses the host, so its addresses are
// checked first and the connection goes to a checked one: a second lookup could differ.
import { lookup, Resolver } from "node:dns/promises";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { isIP } from "node:net";
import { connect } from "node:tls";
import { addressList } from "#lib/address/cidr.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { EgressError, type HostProof, type ProofRules } from "#sdk/logical/egress.ts";
import { isInternalAddress } from "./named-by-responses.ts";

export interface ProofPorts {
  readonly http: number;
  readonly https: number;
}

const PORTS: ProofPorts = { http: 80, https: 443 };
const TIMEOUT_MS = 5000;
const MAX_BYTES = 8192;
const MAX_REDIRECTS = 5;
const MAX_ADDRESSES = 2;

/** @throws EgressError */
export async function readProof(
  proof: HostProof,
  rules: ProofRules,
  ports: ProofPorts = PORTS,
): Promise<readonly Uint8Array[]> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    switch (proof.kind) {
      case "texts":
        return (await resolverFor(rules).resolveTxt(proof.host)).map((parts) => utf8(parts.join("")));
      case "file":
        return [
          await readFile(new URL(`http://${inUrl(proof.host)}${proof.path}`), { rules, ports, signal }),
        ];
      case "certificate":
        return [await readCertificate(proof, { rules, ports, signal })];
    }
  } catch (error) {
    if (error instanceof EgressError) throw error;
    if (signal.aborted)
      throw new EgressError("timed out", `${proof.host} did not respond within ${TIMEOUT_MS / 1000} s`);
    throw new EgressError("unreachable", `${proof.host}: ${(error as Error).message}`, { cause: error });
  }
}

interface Reading {
  readonly rules: ProofRules;
  readonly ports: ProofPorts;
  readonly signal: AbortSignal;
}

function inUrl(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}

function resolverFor({ dnsResolver }: ProofRules): Resolver {
  const resolver = new Resolver({ timeout: TIMEOUT_MS / 2, tries: 2 });
  if (dnsResolver !== "") resolver.setServers([dnsResolver]);
  return resolver;
}

/** The host's addresses. @throws EgressError if any of them is forbidden */
async function addressesOf(host: string, rules: ProofRules): Promise<readonly string[]> {
  const addresses = isIP(host) === 0 ? await resolve(host, rules) : [host];
  if (addresses.some(isIn(rules.excludedNetworks))) {
    throw new EgressError("forbidden", `${host} is in a network that the configuration excludes`);
  }
  const isPermitted = isIn(rules.permittedNetworks);
  if (addresses.some((address) => isInternalAddress(address) && !isPermitted(address))) {
    throw new EgressError(
      "forbidden",
      `${host} is a loopback, link-local or metadata service address, which is blocked unless the configuration permits it`,
    );
  }
  return addresses.slice(0, MAX_ADDRESSES);
}

function isIn(networks: readonly string[]): (address: string) => boolean {
  const list = addressList(networks);
  return (address) => list.check(address, isIP(address) === 6 ? "ipv6" : "ipv4");
}

async function resolve(host: string, rules: ProofRules): Promise<readonly string[]> {
  if (rules.dnsResolver === "") return (await lookup(host, { all: true })).map(({ address }) => address);
  const resolver = resolverFor(rules);
  const found = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
  const addresses = found.flatMap((response) => (response.status === "fulfilled" ? response.value : []));
  if (addresses.length > 0) return addresses;
  throw new EgressError("unreachable", `${host} has no address`);
}

/** The first address that responds. */
async function firstOf<T>(addresses: readonly string[], read: (address: string) => Promise<T>): Promise<T> {
  let failure: unknown;
  for (const address of addresses) {
    try {
      return await read(address);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** Redirects may lead to any host, which is checked too, but to no other port (RFC 8555 §8.3). */
async function readFile(first: URL, reading: Reading): Promise<Uint8Array> {
  let url = first;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const host = url.hostname.replace(/^\[|\]$/g, "");
    const addresses = await addressesOf(host, reading.rules);
    const response = await firstOf(addresses, (address) => get(url, address, reading));
    const { location } = response.headers;
    if (response.statusCode === 200) return readBytes(response);
    response.destroy();
    const isRedirect = (response.statusCode ?? 0) >= 300 && (response.statusCode ?? 0) < 400;
    if (!isRedirect || !location || !URL.canParse(location, url)) {
      throw new EgressError("unusable answer", `${url.href} responded with status ${response.statusCode}`);
    }
    url = new URL(location, url);
    if (!/^https?:$/.test(url.protocol) || url.port !== "") {
      throw new EgressError("redirected", `${first.href} redirects to a port other than 80 and 443`);
    }
  }
  throw new EgressError("redirected", `${first.href} redirects too many times`);
}

function get(url: URL, address: string, { ports, signal }: Reading): Promise<IncomingMessage> {
  const isTls = url.protocol === "https:";
  const options = {
    host: address,
    port: isTls ? ports.https : ports.http,
    path: url.pathname + url.search,
    headers: { Host: url.host, "User-Agent": "coffer-acme" },
    agent: false,
    signal,
  };
  return new Promise((resolve, reject) => {
    // The host may have no certificate yet, so that of a redirect's target is not verified.
    const tls = { rejectUnauthorized: false, ...(isIP(url.hostname) === 0 && { servername: url.hostname }) };
    const sent = isTls ? httpsRequest({ ...options, ...tls }) : httpRequest(options);
    sent.once("response", resolve).once("error", reject).end();
  });
}

async function readBytes(response: IncomingMessage): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of response) {
    length += chunk.length;
    if (length > MAX_BYTES)
      throw new EgressError("unusable answer", `a challenge response can be at most ${MAX_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function readCertificate(
  proof: Extract<HostProof, { kind: "certificate" }>,
  { rules, ports, signal }: Reading,
): Promise<Uint8Array> {
  const addresses = await addressesOf(proof.host, rules);
  return firstOf(addresses, (host) => {
    const options = {
      host,
      port: ports.https,
      servername: proof.serverName,
      ALPNProtocols: [proof.protocol],
    };
    // The certificate's content proves the name, so its signer is not verified.
    const socket = connect({ ...options, rejectUnauthorized: false });
    const abort = () => socket.destroy(new Error("timed out"));
    signal.addEventListener("abort", abort, { once: true });
    const read = new Promise<Uint8Array>((resolve, reject) => {
      socket.once("error", reject);
      socket.once("secureConnect", () => {
        if (socket.alpnProtocol === proof.protocol) resolve(new Uint8Array(socket.getPeerCertificate().raw));
        else reject(new EgressError("unusable answer", `${proof.host} does not support ${proof.protocol}`));
      });
    });
    return read.finally(() => {
      signal.removeEventListener("abort", abort);
      socket.destroy();
    });
  });
}
