// new-account, account, key-change (RFC 8555 §7.3).
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { plainJwk, thumbprintOf } from "#lib/crypto/jws.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { MAX_CERTIFICATE_KIB } from "#lib/crypto/x509/submitted-certificates.ts";
import { parsedIssuers } from "../issuers/stored-issuers.ts";
import { revokeCertificate } from "../revocation/revoke-paths.ts";
import { findRevocation } from "../revocation/revoked.ts";
import { type Account, changeKey, findAccountOfKey, writeAccount } from "./accounts.ts";
import { useBinding } from "./external-binding.ts";
import { findOrder, hasProven, issuedTo, listOrders, namesIn, statusOf } from "./orders.ts";
import { AcmeProblem, limitDer } from "./problem.ts";
import {
  type AcmeCall,
  type AcmeResponse,
  accountOf,
  headerOf,
  type JwsValues,
  jsonInBase64url,
  keyOf,
  requireSignature,
} from "./signed-request.ts";

const MAX_CONTACTS = 10;
const MAX_LISTED = 100;

function shown({ directory }: AcmeCall, account: Account, status: number): AcmeResponse {
  const place = `account/${account.id}`;
  const body = {
    status: account.status,
    contact: account.contact,
    termsOfServiceAgreed: account.hasAgreed,
    orders: `${directory.url}/orders`,
  };
  return { status, body, location: place };
}

export async function newAccount(call: AcmeCall): Promise<AcmeResponse> {
  const { storage, directory, signed, nowMs } = call;
  const payload = signed.payload ?? {};
  if (signed.account)
    throw new AcmeProblem("malformed", "the header must contain the new account's key as jwk");
  const known = findAccountOfKey(storage, directory.name, signed.jwk);
  if (known) {
    if (known.status !== "valid") throw new AcmeProblem("unauthorized", `the account is ${known.status}`);
    return shown(call, known, 200);
  }
  if (payload.onlyReturnExisting === true)
    throw new AcmeProblem("accountDoesNotExist", "this directory has no account with this key");
  const contact = contactsOf(payload.contact ?? []);
  const binding = payload.externalAccountBinding;
  if (!binding && directory.config.eab_policy !== "not-required") {
    throw new AcmeProblem(
      "externalAccountRequired",
      "an external account binding is required: see acme/new-eab",
    );
  }
  const eabId = binding ? await useBinding(storage, directory, binding as JsonObject, signed.jwk) : "";
  const account: Account = {
    id: randomUuid(),
    directory: directory.name,
    status: "valid",
    jwk: signed.jwk,
    contact,
    hasAgreed: payload.termsOfServiceAgreed === true,
    eabId,
    createdMs: nowMs,
  };
  writeAccount(storage, account);
  return shown(call, account, 201);
}

function contactsOf(value: JsonValue): readonly string[] {
  const isList = Array.isArray(value) && value.length <= MAX_CONTACTS;
  const isContact = (one: JsonValue) => typeof one === "string" && /^mailto:[^\s,]{1,254}$/.test(one);
  if (isList && value.every(isContact)) return value as readonly string[];
  if (isList && value.some((one) => typeof one === "string" && /^(?!mailto:)[a-z][a-z\d+.-]*:/i.test(one)))
    throw new AcmeProblem("unsupportedContact", "contact must contain addresses like mailto:ann@example.org");
  throw new AcmeProblem(
    "invalidContact",
    `contact must contain at most ${MAX_CONTACTS} addresses like mailto:ann@example.org`,
  );
}

export function changeAccount(call: AcmeCall): AcmeResponse {
  const account = ownAccount(call);
  const { payload } = call.signed;
  if (!payload) return shown(call, account, 200);
  if (payload.status !== undefined && payload.status !== "deactivated")
    throw new AcmeProblem("malformed", "status can only be changed to deactivated");
  const changed: Account = {
    ...account,
    contact: payload.contact === undefined ? account.contact : contactsOf(payload.contact),
    status: payload.status === "deactivated" ? "deactivated" : account.status,
  };
  writeAccount(call.storage, changed);
  return shown(call, changed, 200);
}

function ownAccount(call: AcmeCall): Account {
  const account = accountOf(call);
  if (account.id === call.names.kid) return account;
  throw new AcmeProblem("unauthorized", "the request is signed by a different account");
}

export async function listOwnOrders(call: AcmeCall): Promise<AcmeResponse> {
  const { storage, nowMs } = call;
  const account = accountOf(call).id;
  const ids = (await listOrders(storage, account, MAX_LISTED)).filter((id) => {
    const order = findOrder(storage, account, id);
    return order && statusOf(storage, account, order, nowMs) !== "invalid";
  });
  return { body: { orders: ids.map((id) => `${call.directory.url}/order/${id}`) } };
}

/** Key rollover, signed by the new key (RFC 8555 §7.3.5). */
export async function changeAccountKey(call: AcmeCall): Promise<AcmeResponse> {
  const { storage, directory, signed } = call;
  const account = accountOf(call);
  const inner = (signed.payload ?? {}) as JwsValues;
  const header = headerOf(inner);
  const jwk = keyOf(header);
  await requireSignature(jwk, header, inner);
  const takeover = jsonInBase64url(inner.payload ?? "") ?? {};
  const isRight =
    header.url === `${directory.url}/key-change` &&
    takeover.account === `${directory.url}/account/${account.id}` &&
    thumbprintOf(keyOf({ jwk: takeover.oldKey })) === thumbprintOf(account.jwk);
  if (!isRight)
    throw new AcmeProblem("malformed", "the inner request must name this url, the account and its old key");
  const other = findAccountOfKey(storage, directory.name, jwk);
  if (other) throw new AcmeProblem("malformed", "another account has the new key", 409);
  return shown(call, changeKey(storage, account, jwk), 200);
}

// revoke-cert (RFC 8555 §7.6).
const REASONS: readonly unknown[] = [undefined, 0, 1, 3, 4, 5, 9];

/** Allowed for the ordering account, one authorized for all its names, or the holder of its key. */
export async function revokeByClient(call: AcmeCall): Promise<AcmeResponse> {
  const { signed, mount, storage, nowMs } = call;
  const { certificate: text, reason } = signed.payload ?? {};
  if (!REASONS.includes(reason))
    throw new AcmeProblem("badRevocationReason", "reason must be 0, 1, 3, 4, 5 or 9");
  const der = Buffer.from(typeof text === "string" ? text : "", "base64url");
  if (der.length > MAX_CERTIFICATE_KIB * 1024)
    throw new AcmeProblem("malformed", `certificate is larger than ${MAX_CERTIFICATE_KIB} KiB`);
  limitDer("malformed", "certificate", der);
  const certificate = readCertificate(der);
  if (!certificate) throw new AcmeProblem("malformed", "certificate must be a base64url-encoded certificate");
  const { account, jwk } = signed;
  const names = namesIn(certificate);
  const isOwn = account
    ? issuedTo(storage, certificate.serialNumber)?.accountId === account.id ||
      (await hasProven(storage, account.id, { names, nowMs }))
    : hasKey(certificate, jwk);
  if (!isOwn)
    throw new AcmeProblem("unauthorized", "neither the account nor the key belongs to the certificate");
  if (findRevocation(storage, certificate.serialNumber))
    throw new AcmeProblem("alreadyRevoked", "the certificate is already revoked");
  await parsedIssuers(call.cachedStorage);
  try {
    await revokeCertificate(mount, call, { certificate, reason: Number(reason ?? 0) });
  } catch (error) {
    if (error instanceof VaultError) throw new AcmeProblem("malformed", error.message);
    throw error;
  }
  return { status: 200 };
}

function hasKey({ native }: Certificate, jwk: Readonly<Record<string, string>>): boolean {
  const key = AsymmetricKey.ofSubmittedCertificate(native);
  const own = !key || key.kind.type === "other" ? undefined : plainJwk(key.publicJwk());
  return own !== undefined && thumbprintOf(own) === thumbprintOf(jwk);
}
