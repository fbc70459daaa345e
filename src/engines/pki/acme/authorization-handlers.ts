// authorization and challenge (RFC 8555 §7.5). Validation runs within the client's polls, so a leader change
// leaves no work behind.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { thumbprintOf } from "#lib/crypto/jws.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { derValue } from "#lib/crypto/x509/der.ts";
import { subjectNamesOf } from "#lib/crypto/x509/general-names.ts";
import { addressBytes, addressText } from "#lib/crypto/x509/ip-address.ts";
import { EgressError, type HostProof } from "#sdk/logical/egress.ts";
import type { Account } from "./accounts.ts";
import {
  type Authorization,
  type Challenge,
  findAuthorization,
  type Identifier,
  writeAuthorization,
} from "./orders.ts";
import { AcmeProblem, type ProblemType } from "./problem.ts";
import { type AcmeCall, type AcmeResponse, accountOf } from "./signed-request.ts";

const MAX_TRIES = 5;
/** Between validation attempts; clients poll more often. */
const PAUSE_MS = 2000;

function ownAuthorization(call: AcmeCall): Authorization {
  const { storage, names, nowMs } = call;
  const found = findAuthorization(storage, accountOf(call).id, names.auth_id ?? "");
  if (found && found.expiresMs >= nowMs) return found;
  throw new AcmeProblem("malformed", "the account has no such authorization, or it has expired", 404);
}

export async function showAuthorization(call: AcmeCall): Promise<AcmeResponse> {
  const before = ownAuthorization(call);
  const { payload } = call.signed;
  if (payload?.status === "deactivated") {
    const ended: Authorization = { ...before, status: "deactivated" };
    writeAuthorization(call.storage, accountOf(call).id, ended);
    return { body: described(call, ended) };
  }
  const after = await advanced(call, before);
  return { body: described(call, after), headers: laterThan(after) };
}

export async function postChallenge(call: AcmeCall): Promise<AcmeResponse> {
  const { signed, names, storage } = call;
  const before = ownAuthorization(call);
  const wanted = before.challenges.find(({ type }) => type === names.challenge_type);
  if (!wanted) throw new AcmeProblem("malformed", "the authorization has no such challenge", 404);
  const begins = signed.payload !== undefined && before.status === "pending" && wanted.status === "pending";
  const started = begins ? withChallenge(before, { ...wanted, status: "processing" }) : before;
  if (begins) writeAuthorization(storage, accountOf(call).id, started);
  const after = await advanced(call, started);
  const challenge = after.challenges.find(({ type }) => type === wanted.type) ?? wanted;
  return {
    body: describeChallenge(call, after, challenge),
    headers: laterThan(after),
    up: `authorization/${after.id}`,
  };
}

/** The Retry-After header (§7.5.1). */
function laterThan({ challenges }: Authorization): Readonly<Record<string, string>> {
  const isProcessing = challenges.some(({ status }) => status === "processing");
  return isProcessing ? { "Retry-After": String(PAUSE_MS / 1000) } : {};
}

function withChallenge(authorization: Authorization, changed: Challenge): Authorization {
  const challenges = authorization.challenges.map((one) => (one.type === changed.type ? changed : one));
  const status =
    changed.status === "valid" || changed.status === "invalid" ? changed.status : authorization.status;
  return { ...authorization, challenges, status };
}

/** Retries the validation of a pending challenge. */
async function advanced(call: AcmeCall, before: Authorization): Promise<Authorization> {
  const { nowMs, storage } = call;
  const waiting = before.challenges.find(({ status }) => status === "processing");
  if (before.status !== "pending" || !waiting || nowMs - waiting.triedMs < PAUSE_MS) return before;
  const account = accountOf(call);
  const problem = await proveName(call, before, waiting, account);
  const tries = waiting.tries + 1;
  const isOver = problem?.type === "rejectedIdentifier" || tries >= MAX_TRIES;
  const after = withChallenge(before, {
    ...waiting,
    tries,
    triedMs: nowMs,
    status: problem === undefined ? "valid" : isOver ? "invalid" : "processing",
    ...(problem && { error: problem.document }),
  });
  writeAuthorization(storage, account.id, after);
  return after;
}

function described(call: AcmeCall, authorization: Authorization): JsonObject {
  const { identifier, isWildcard, status, expiresMs, challenges } = authorization;
  return {
    identifier: { type: identifier.type, value: identifier.value },
    status,
    expires: formatRfc3339(call.storage.wallOf(expiresMs)),
    ...(isWildcard && { wildcard: true }),
    challenges: challenges.map((challenge) => describeChallenge(call, authorization, challenge)),
  };
}

function describeChallenge({ directory }: AcmeCall, { id }: Authorization, challenge: Challenge): JsonObject {
  const { type, token, status, triedMs, error } = challenge;
  return {
    type,
    token,
    status,
    url: `${directory.url}/challenge/${id}/${type}`,
    ...(status === "valid" && { validated: formatRfc3339(triedMs) }),
    ...(error && status !== "valid" && { error: { ...error } }),
  };
}

// Challenge validation (RFC 8555 §8, RFC 8737).
const ALPN = "acme-tls/1";
const ACME_IDENTIFIER = "1.3.6.1.5.5.7.1.31";

/** `undefined`: the challenge is valid. */
async function proveName(
  { mount, directory }: AcmeCall,
  { identifier }: Authorization,
  { type, token }: Challenge,
  { jwk }: Account,
): Promise<AcmeProblem | undefined> {
  const expected = `${token}.${thumbprintOf(jwk)}`;
  const { config } = directory;
  try {
    const found = await mount.egress.readProof(proofFor(type, token, identifier), {
      dnsResolver: config.dns_resolver,
      permittedNetworks: config.challenge_permitted_ip_ranges,
      excludedNetworks: config.challenge_excluded_ip_ranges,
    });
    const isProven = found.some((bytes) => isRight(type, identifier, bytes, expected));
    return isProven
      ? undefined
      : new AcmeProblem("incorrectResponse", `${identifier.value} returned an unexpected value`);
  } catch (error) {
    if (!(error instanceof EgressError)) throw error;
    return new AcmeProblem(problemOf(error, type), error.message);
  }
}

function proofFor(
  type: Challenge["type"],
  token: string,
  { type: kind, value: host }: Identifier,
): HostProof {
  switch (type) {
    case "http-01":
      return { kind: "file", host, path: `/.well-known/acme-challenge/${token}` };
    case "dns-01":
      return { kind: "texts", host: `_acme-challenge.${host}` };
    case "tls-alpn-01":
      return {
        kind: "certificate",
        host,
        serverName: kind === "ip" ? reverseName(host) : host,
        protocol: ALPN,
      };
  }
}

/** SNI cannot hold an IP address, so its reverse DNS name is used (RFC 8738 §6). */
function reverseName(address: string): string {
  const bytes = [...(addressBytes(address) ?? [])].reverse();
  if (bytes.length === 4) return `${bytes.join(".")}.in-addr.arpa`;
  return `${bytes.flatMap((byte) => [byte & 15, byte >> 4].map((half) => half.toString(16))).join(".")}.ip6.arpa`;
}

function isRight(
  type: Challenge["type"],
  identifier: Identifier,
  bytes: Uint8Array,
  expected: string,
): boolean {
  switch (type) {
    case "http-01":
      return utf8Text(bytes).trimEnd() === expected;
    case "dns-01":
      return utf8Text(bytes) === Buffer.from(sha256(utf8(expected))).toString("base64url");
    case "tls-alpn-01":
      return isProvingCertificate(identifier, bytes, expected);
  }
}

function isProvingCertificate({ type, value }: Identifier, der: Uint8Array, expected: string): boolean {
  const { extensions = [] } = readCertificate(der) ?? {};
  const proof = extensions.find(({ oid }) => oid === ACME_IDENTIFIER);
  if (!proof?.isCritical) return false;
  try {
    const { dns, addresses } = subjectNamesOf(extensions);
    const given = type === "dns" ? dns.map((name) => name.toLowerCase()) : addresses.map(addressText);
    const digest = Buffer.from(derValue(proof.value).content);
    return given.length === 1 && given[0] === value && digest.equals(sha256(utf8(expected)));
  } catch {
    return false;
  }
}

function problemOf({ failure }: EgressError, type: Challenge["type"]): ProblemType {
  if (failure === "forbidden") return "rejectedIdentifier";
  if (type === "dns-01") return "dns";
  if (failure === "unusable answer") return type === "tls-alpn-01" ? "tls" : "incorrectResponse";
  return "connection";
}
