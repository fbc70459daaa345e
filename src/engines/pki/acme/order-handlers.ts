// new-order, order, finalize, certificate (RFC 8555 §7.4).
import { decodeBase64, encodeBase64, sameBytes } from "#lib/base/bytes.ts";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { pemOf } from "#lib/base/pem.ts";
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { plainJwk, thumbprintOf } from "#lib/crypto/jws.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { addressBytes, addressText } from "#lib/crypto/x509/ip-address.ts";
import { valuesOf } from "#lib/crypto/x509/name.ts";
import { type CertificateRequest, readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { requestsCa } from "../certificates/csr.ts";
import { issueLeaf } from "../certificates/issue-leaf.ts";
import { longestLife } from "../certificates/validity.ts";
import { isSelfIssued } from "../issuers/chains.ts";
import { certificateOf, chainOf, requireIssuer } from "../issuers/stored-issuers.ts";
import { requireAllowedKey } from "../keys/key-shape.ts";
import { isHostName } from "../names/host-names.ts";
import { faultOfName, type NameRules } from "../names/name-rules.ts";
import { requireAddresses } from "../names/special-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import type { Directory } from "./directory.ts";
import {
  type Authorization,
  type ChallengeType,
  findOrder,
  type Identifier,
  namesIn,
  noteIssued,
  type Order,
  statusOf,
  writeAuthorization,
  writeOrder,
} from "./orders.ts";
import { AcmeProblem, limitDer } from "./problem.ts";
import { noteReplaced, replacedBy } from "./renewal.ts";
import { type AcmeCall, type AcmeResponse, accountOf } from "./signed-request.ts";

const DAY_MS = 86_400_000;
const MAX_IDENTIFIERS = 100;
const TOKEN_BYTES = 24;

export function newOrder(call: AcmeCall): AcmeResponse {
  const { storage, nowMs, signed } = call;
  const { id: accountId } = accountOf(call);
  const { identifiers: given, notBefore, notAfter, replaces } = signed.payload ?? {};
  const identifiers = identifiersOf(call, given ?? null);
  const times = timesOf(call, notBefore ?? "", notAfter ?? "");
  const replaced = replaces === undefined ? undefined : replacedBy(call, replaces, identifiers);
  const expiresMs = nowMs + DAY_MS;
  const authorizations = identifiers.map((identifier) => newAuthorization(identifier, expiresMs));
  for (const authorization of authorizations) writeAuthorization(storage, accountId, authorization);
  const order: Order = {
    id: randomUuid(),
    identifiers,
    authorizations: authorizations.map(({ id }) => id),
    ...times,
    ...(replaced && { replaces: replaced.id }),
    expiresMs,
    chain: [],
  };
  writeOrder(storage, accountId, order);
  if (replaced) noteReplaced(storage, replaced, order.id);
  return shown(call, order, 201);
}

function identifiersOf({ directory: { role, roleName } }: AcmeCall, given: JsonValue): readonly Identifier[] {
  if (!Array.isArray(given) || given.length === 0 || given.length > MAX_IDENTIFIERS)
    throw new AcmeProblem("malformed", `identifiers must contain 1 to ${MAX_IDENTIFIERS} names`);
  // Shared, so that the role's domains are converted once and all names have one budget.
  const rules: NameRules = { role, roleName, caller: undefined };
  const identifiers = given.map((one) => identifierOf(rules, one as JsonObject | null));
  return identifiers.filter(
    ({ value }, at) => identifiers.findIndex((other) => other.value === value) === at,
  );
}

function identifierOf(rules: NameRules, given: JsonObject | null): Identifier {
  const { type, value: text } = given ?? {};
  const value = typeof text === "string" ? text.toLowerCase() : "";
  if (type === "ip") {
    const bytes = addressBytes(value);
    const address = bytes && addressText(bytes);
    if (!address) throw new AcmeProblem("malformed", "an identifier of type ip must be an address");
    requireAddress(rules, bytes);
    return { type, value: address };
  }
  if (type !== "dns") throw new AcmeProblem("unsupportedIdentifier", "identifiers must be of type dns or ip");
  const isWildcard = value.startsWith("*.");
  const isName = isHostName(value) && (isWildcard || !value.includes("*")) && !addressBytes(value);
  if (!isName) throw new AcmeProblem("malformed", "an identifier of type dns must be a host name");
  const fault = faultOfName(rules, value);
  if (fault !== undefined)
    throw new AcmeProblem("rejectedIdentifier", `${value} not allowed by role ${rules.roleName}: ${fault}`);
  return { type, value };
}

/** @throws AcmeProblem naming the role's rule */
function requireAddress(rules: NameRules, address: Uint8Array): void {
  try {
    requireAddresses(rules, [address]);
  } catch (error) {
    throw error instanceof VaultError ? new AcmeProblem("rejectedIdentifier", error.message) : error;
  }
}

function newAuthorization({ type, value }: Identifier, expiresMs: number): Authorization {
  const isWildcard = value.startsWith("*.");
  // Only dns-01 can validate a wildcard, and it cannot validate an IP address.
  const types: readonly ChallengeType[] = isWildcard
    ? ["dns-01"]
    : type === "ip"
      ? ["http-01", "tls-alpn-01"]
      : ["http-01", "dns-01", "tls-alpn-01"];
  const token = Buffer.from(secureRandom.bytes(TOKEN_BYTES)).toString("base64url");
  return {
    id: randomUuid(),
    identifier: { type, value: isWildcard ? value.slice(2) : value },
    isWildcard,
    status: "pending",
    expiresMs,
    challenges: types.map((one) => ({ type: one, token, status: "pending", tries: 0, triedMs: 0 })),
  };
}

function ownOrder(call: AcmeCall): Order {
  const order = findOrder(call.storage, accountOf(call).id, call.names.order_id ?? "");
  if (order) return order;
  throw new AcmeProblem("malformed", "the account has no such order", 404);
}

function shown(call: AcmeCall, order: Order, status = 200): AcmeResponse {
  const { storage, directory, nowMs } = call;
  const place = `order/${order.id}`;
  const current = statusOf(storage, accountOf(call).id, order, nowMs);
  const body = {
    status: current,
    expires: formatRfc3339(call.storage.wallOf(order.expiresMs)),
    identifiers: order.identifiers.map(({ type, value }) => ({ type, value })),
    authorizations: order.authorizations.map((id) => `${directory.url}/authorization/${id}`),
    finalize: `${directory.url}/${place}/finalize`,
    ...(order.notBefore && { notBefore: order.notBefore }),
    ...(order.notAfter && { notAfter: order.notAfter }),
    ...(order.replaces && { replaces: order.replaces }),
    ...(current === "valid" && { certificate: `${directory.url}/${place}/cert` }),
  };
  return { status, body, location: place };
}

export function showOrder(call: AcmeCall): AcmeResponse {
  return shown(call, ownOrder(call));
}

export async function finalizeOrder(call: AcmeCall): Promise<AcmeResponse> {
  const { storage, signed, nowMs } = call;
  const order = ownOrder(call);
  const { id: accountId } = accountOf(call);
  const { csr } = signed.payload ?? {};
  const csrText = typeof csr === "string" ? csr : "";
  limitDer("badCSR", "csr", Buffer.from(csrText, "base64url"));
  // A client that lost the first response retries.
  if (isSignedFor(order, csrText)) return shown(call, order);
  const status = statusOf(storage, accountId, order, nowMs);
  if (status !== "ready") throw new AcmeProblem("orderNotReady", `the order is ${status}, not ready`);
  const chain = await signOrder(call, order, csrText);
  const done: Order = { ...order, chain: chain.map(encodeBase64) };
  writeOrder(storage, accountId, done);
  return shown(call, done);
}

export function showCertificate(call: AcmeCall): AcmeResponse {
  const { chain } = ownOrder(call);
  if (chain.length === 0) throw new AcmeProblem("orderNotReady", "the order has no certificate yet");
  const pem = chain.map((text) => pemOf("CERTIFICATE", decodeBase64(text) ?? new Uint8Array()));
  return { pem: `${pem.join("\n")}\n` };
}

// Finalizing signs only the order's names (GHSA-x8fg-h69x-p28f).
const MAX_COMMON_NAME = 64;

/** @returns the DER chain, leaf first. @throws AcmeProblem */
async function signOrder(call: AcmeCall, order: Order, csrText: string): Promise<readonly Uint8Array[]> {
  const { mount, cachedStorage, storage, directory, warn } = call;
  const account = accountOf(call);
  const csr = readCertificateRequest(Buffer.from(csrText, "base64url"), (message) => {
    throw new AcmeProblem("badCSR", message);
  });
  if (!csr?.isSigned)
    throw new AcmeProblem("badCSR", "csr must be a signed certificate request in base64url");
  requireNamesOf(order, csr);
  const key = csr.key.kind.type === "other" ? undefined : plainJwk(csr.key.publicJwk());
  if (key && thumbprintOf(key) === thumbprintOf(account.jwk))
    throw new AcmeProblem("badCSR", "the certificate's key must differ from the account key");
  const { roleName, issuer } = directory;
  // The order's notBefore was checked when it was placed, and has aged since.
  const not_before_bound = directory.role.not_before_bound === "forbid" ? "forbid" : "permit";
  const role = { ...directory.role, max_ttl: longestOrder(mount, directory), not_before_bound };
  const shortest = order.identifiers.find(
    ({ type, value }) => type === "dns" && value.length <= MAX_COMMON_NAME,
  );
  const fields = {
    ...(shortest && { common_name: shortest.value }),
    ...(order.notBefore && { not_before: order.notBefore }),
    ...(order.notAfter && { not_after: order.notAfter }),
  };
  try {
    if (requestsCa(csr)) throw new AcmeProblem("badCSR", "csr asks for a CA");
    requireAllowedKey(role, csr.key);
    requireIssuer(cachedStorage, issuer.id, "issuing-certificates");
    const requestedBy = `acme ${account.contact.join(" ") || account.id}`;
    const leaf = await issueLeaf(
      mount,
      { cachedStorage, storage, fields, caller: undefined, warn },
      { role, roleName, issuer, key: csr.key, csr, requestedBy, endsWithIssuer: true },
    );
    if (!role.no_store) noteIssued(storage, leaf.serial, { accountId: account.id });
    const intermediates = chainOf(cachedStorage, issuer)
      .map(certificateOf)
      .filter((one) => !isSelfIssued(one));
    // Certbot rejects a chain of one certificate, so a root issuer is included.
    const above = intermediates.length > 0 ? intermediates : [certificateOf(issuer)];
    return [leaf.der, ...above.map(({ der }) => der)];
  } catch (error) {
    if (error instanceof VaultError && error.code === "invalid_request")
      throw new AcmeProblem("badCSR", error.message);
    throw error;
  }
}

/** Whether the order has a certificate for this CSR's key. */
function isSignedFor({ chain: [leaf] }: Order, csrText: string): boolean {
  const certificate = leaf === undefined ? undefined : readCertificate(decodeBase64(leaf) ?? "");
  const csr = certificate && readCertificateRequest(Buffer.from(csrText, "base64url"));
  if (!certificate || !csr) return false;
  return sameBytes(sequence(certificate.publicKey), csr.key.publicDer());
}

/** Other attributes of the subject, which tools fill in automatically, are left out of the certificate. */
function requireNamesOf({ identifiers }: Order, csr: CertificateRequest): void {
  const commonNames = valuesOf(csr.subjectAttributes, "common_name");
  const names = [...namesIn(csr), ...commonNames.map((name) => name.toLowerCase())];
  const asked = new Set(names.filter((name) => name !== ""));
  const { emails, uris, others, unknown } = csr.names;
  const hasOthers = emails.length + uris.length + others.length + unknown > 0;
  const isSame = asked.size === identifiers.length && identifiers.every(({ value }) => asked.has(value));
  if (isSame && !hasOthers) return;
  throw new AcmeProblem("badCSR", "csr must contain exactly the names in the order");
}

/** The maximum certificate TTL, in seconds. */
function longestOrder({ limits }: PkiMount, { role, config }: Directory): number {
  return Math.min(longestLife(role, limits), config.max_ttl);
}

/** @throws AcmeProblem if the requested validity exceeds the directory's limits (RFC 8555 §7.4) */
function timesOf(
  { mount, directory }: AcmeCall,
  notBefore: JsonValue,
  notAfter: JsonValue,
): Pick<Order, "notBefore" | "notAfter"> {
  const nowMs = mount.wallMs();
  const { not_before_duration: backdate } = directory.role;
  const begin = timeOf("notBefore", notBefore);
  if (begin.ms !== undefined && begin.ms < nowMs - backdate * 1000)
    throw new AcmeProblem("malformed", `notBefore must not be earlier than ${backdate} s ago`);
  const longest = longestOrder(mount, directory);
  const end = timeOf("notAfter", notAfter);
  if (end.ms !== undefined && end.ms > nowMs + longest * 1000)
    throw new AcmeProblem(
      "malformed",
      `notAfter is too late: certificates of this directory are valid for at most ${longest} s`,
    );
  return { notBefore: begin.text, notAfter: end.text };
}

function timeOf(field: string, value: JsonValue): { readonly text: string; readonly ms: number | undefined } {
  if (value === "") return { text: value, ms: undefined };
  const ms = typeof value === "string" ? parseRfc3339(value) : undefined;
  if (typeof value === "string" && ms !== undefined) return { text: value, ms };
  throw new AcmeProblem("malformed", `${field} must be a time like 2030-12-31T23:59:59Z`);
}
