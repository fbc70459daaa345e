// ACME paths (RFC 8555) below each of the four directories. Requests are signed and need no token. Nonces are
// single-use, so a standby may resend a request after losing the leader: if it already ran, the client gets
// badNonce and retries automatically.
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { PkiMount } from "../pki-mount.ts";
import {
  changeAccount,
  changeAccountKey,
  listOwnOrders,
  newAccount,
  revokeByClient,
} from "./account-handlers.ts";
import { postChallenge, showAuthorization } from "./authorization-handlers.ts";
import { type Directory, directoryFields, directoryOf, PREFIXES } from "./directory.ts";
import { newNonce } from "./nonces.ts";
import { finalizeOrder, newOrder, showCertificate, showOrder } from "./order-handlers.ts";
import { AcmeProblem, problemResponse } from "./problem.ts";
import { renewalInfo } from "./renewal.ts";
import { type AcmeHandler, type AcmeResponse, jwsFields, verifiedRequest } from "./signed-request.ts";

const HANDLERS: readonly (readonly [path: string, summary: string, handler: AcmeHandler])[] = [
  ["new-account", "Register an ACME account.", newAccount],
  ["account/:kid", "An account.", changeAccount],
  ["key-change", "Change the key of an account.", changeAccountKey],
  ["orders", "The account's orders.", listOwnOrders],
  ["new-order", "Order a certificate.", newOrder],
  ["order/:order_id", "An order.", showOrder],
  ["order/:order_id/finalize", "Finalize an order with a CSR.", finalizeOrder],
  ["order/:order_id/cert", "The certificate of an order.", showCertificate],
  ["authorization/:auth_id", "An authorization of an order.", showAuthorization],
  ["challenge/:auth_id/:challenge_type", "Ask the server to validate a challenge.", postChallenge],
  ["revoke-cert", "Revoke a certificate.", revokeByClient],
];

const ownFields = {
  ...jwsFields,
  kid: text("Account ID."),
  order_id: text("Order ID."),
  auth_id: text("Authorization ID."),
  challenge_type: text("http-01, dns-01 or tls-alpn-01."),
};
const renewalField = { cert_id: text("Key ID of the issuer and serial number, in base64url.") };
type DirectoryFields = ReturnType<typeof directoryFields>;
type RequestFields = DirectoryFields & typeof ownFields;

function fieldsOf<F extends Fields>(prefix: string, others: F): DirectoryFields & F {
  return { ...directoryFields(prefix), ...others };
}

const HEADERS = ["Replay-Nonce", "Location", "Link", "Retry-After", "Cache-Control"];

/** Readable with or without a signature (RFC 8555 §6.3). */
const OPEN_HANDLERS: readonly (readonly [path: string, summary: string, handler: OpenHandler])[] = [
  ["directory", "The ACME directory.", showDirectory],
  // RFC 8555 §7.2.
  ["new-nonce", "A nonce for the next request.", (_directory, isHead) => ({ status: isHead ? 200 : 204 })],
];
type OpenHandler = (directory: Directory, isHead: boolean) => AcmeResponse;

/** A rejected request needs no credential and still stores its nonce, so it could fill the disk. */
const REVOKES = {
  freesSpace: (_fields: unknown, response: Response | undefined) => response?.status === 200,
};

export const acmePaths = PREFIXES.flatMap((prefix) => [
  ...OPEN_HANDLERS.map(([path, summary, handler]) =>
    definePath<PkiMount>()(fieldsOf(prefix, jwsFields), {
      pattern: `${prefix}/${path}`,
      access: "none",
      isRepeatable: true,
      supportsHead: true,
      responseHeaders: HEADERS,
      summary,
      operations: {
        read: reads((_mount, call) =>
          responded(call, (directory) => handler(directory, call.request.isHead === true)),
        ),
        update: writes((mount, call) =>
          handleSigned(mount, call, ({ directory }) => handler(directory, false)),
        ),
      },
    }),
  ),
  definePath<PkiMount>()(fieldsOf(prefix, renewalField), {
    pattern: `${prefix}/renewal-info/:cert_id*`,
    access: "none",
    isRepeatable: true,
    responseHeaders: HEADERS,
    summary: "When to renew a certificate.",
    operations: {
      read: reads((_mount, call) =>
        responded(call, () => renewalInfo(call.storage, call.fields.cert_id ?? "")),
      ),
    },
  }),
  ...HANDLERS.map(([path, summary, handler]) =>
    definePath<PkiMount>()(fieldsOf(prefix, ownFields), {
      pattern: `${prefix}/${path}`,
      access: "none",
      isRepeatable: true,
      responseHeaders: HEADERS,
      writeEffect: path === "revoke-cert" ? "destroys" : "ordinary",
      summary,
      operations: {
        update: writes(
          (mount, call) => handleSigned(mount, call, handler),
          path === "revoke-cert" ? REVOKES : {},
        ),
      },
    }),
  ),
]);

function showDirectory({ url, config }: Directory): AcmeResponse {
  return {
    body: {
      newNonce: `${url}/new-nonce`,
      newAccount: `${url}/new-account`,
      newOrder: `${url}/new-order`,
      revokeCert: `${url}/revoke-cert`,
      keyChange: `${url}/key-change`,
      renewalInfo: `${url}/renewal-info`,
      meta: { externalAccountRequired: config.eab_policy !== "not-required" },
    },
  };
}

type AnyCall = ReadCall<DirectoryFields>;

async function responded(
  call: AnyCall,
  respond: (directory: Directory) => AcmeResponse | Promise<AcmeResponse>,
): Promise<Response> {
  const nonce = newNonce(call.cachedStorage, call.nowMs);
  let headers: Readonly<Record<string, string>> = {
    "Cache-Control": "no-store",
    ...(nonce !== "" && { "Replay-Nonce": nonce }),
  };
  try {
    const directory = directoryOf(call.cachedStorage, call.fields);
    headers = { ...headers, Link: `<${directory.url}/directory>;rel="index"` };
    return responseOf(directory, await respond(directory), headers);
  } catch (error) {
    if (error instanceof AcmeProblem) return problemResponse(error, headers);
    throw error;
  }
}

function responseOf(
  { url }: Directory,
  { status = 200, body, pem, location, up, headers = {} }: AcmeResponse,
  common: Readonly<Record<string, string>>,
): Response {
  const all = {
    ...common,
    ...headers,
    ...(up !== undefined && { Link: `${common.Link}, <${url}/${up}>;rel="up"` }),
    ...(location !== undefined && { Location: `${url}/${location}` }),
  };
  const contentType = pem === undefined ? "application/json" : "application/pem-certificate-chain";
  const text = pem ?? (body === undefined ? "" : JSON.stringify(body satisfies JsonObject));
  return { status, headers: all, raw: { contentType, body: utf8(text) } };
}

function handleSigned(
  mount: PkiMount,
  call: WriteCall<RequestFields>,
  handler: AcmeHandler,
): Promise<Response> {
  const { cachedStorage, storage, nowMs, fields, request, warn } = call;
  return responded(call, async (directory) => {
    const relative = request.path.slice(
      request.path.indexOf(`${directory.name}/`) + directory.name.length + 1,
    );
    const url = `${directory.url}/${relative}`;
    const signed = await verifiedRequest({ cachedStorage, storage, nowMs, directory, url }, fields);
    return handler({ mount, cachedStorage, storage, nowMs, warn, directory, signed, names: fields });
  });
}
