import type { ListenerSpec } from "#engines/kmip/listeners/wanted-listeners.ts";
import { decimalSerial } from "#engines/kmip/scopes/credentials.ts";
import { type KmipRequest, readRequest, writeRejection } from "#integrations/kmip/message/messages.ts";
import { KmipRejection } from "#integrations/kmip/message/rejection.ts";
import { onlyReads, operationName } from "#integrations/kmip/message/vocabulary.ts";
import { KmipListener, type KmipListenerOptions } from "#integrations/kmip/server/kmip-listener.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Connection } from "#lib/base/connection.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { trustAnchors } from "#lib/base/trust-anchors.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { NodeRequester } from "../node-requester.ts";
import { clientCheck } from "./client-check.ts";

const TLS = { tls12: "TLSv1.2", tls13: "TLSv1.3" } as const;

export async function kmipListener(
  wanted: ListenerSpec,
  from: ResponseOptions,
  options: Omit<KmipListenerOptions, "tls" | "verify" | "respond">,
): Promise<KmipListener> {
  return new KmipListener({
    ...options,
    tls: tlsOf(wanted),
    verify: wanted.hasImports ? await clientCheck(wanted.clientAuthorities, from.wallMs) : undefined,
    respond: (message, client) => respondToMessage(from, message, client),
  });
}

export function tlsOf({ identity, clientAuthorities, minVersion, maxVersion, ciphers }: ListenerSpec) {
  return {
    cert: identity.certificate,
    key: identity.key,
    ca: trustAnchors(clientAuthorities.join("\n")),
    minVersion: TLS[minVersion],
    maxVersion: TLS[maxVersion],
    ...(ciphers !== undefined && { ciphers }),
  };
}

interface ResponseOptions {
  readonly ask: NodeRequester;
  /** Of the mount, as the root namespace sees it, with a trailing slash. */
  readonly mountPath: string;
  readonly wallMs: () => number;
}

/**
 * Passes a KMIP message to the core. This node serves read-only messages; the leader serves all others.
 * @returns the response; `undefined`: it is not known whether the message was executed
 */
export async function respondToMessage(
  { ask, mountPath, wallMs }: ResponseOptions,
  message: Uint8Array,
  client: Connection,
): Promise<Uint8Array | undefined> {
  const seconds = Math.floor(wallMs() / 1000);
  let request: KmipRequest | undefined;
  try {
    request = readRequest(message);
    const { operations } = request;
    const { message: response } = await ask({
      operation: onlyReads(operations) ? "read" : "update",
      path: `${mountPath}message/${serialOf(client)}/${namesOf(operations)}`,
      parameters: { message: encodeBase64(message) },
      connection: client,
    });
    return decodeBase64(String(response));
  } catch (error) {
    if (error instanceof VaultError && error.code === "outcome_unknown") return undefined;
    const { message: response } = ((error instanceof VaultError && error.data) || {}) as JsonObject;
    if (typeof response === "string") return decodeBase64(response);
    const rejection =
      error instanceof KmipRejection ? error : new KmipRejection("generalFailure", reasonOf(error));
    return writeRejection(rejection, seconds, request);
  }
}

function serialOf({ clientCertificate }: Connection): string {
  const certificate = clientCertificate && readCertificate(clientCertificate);
  return certificate ? decimalSerial(certificate) : "none";
}

/** Each operation once. */
function namesOf(operations: KmipRequest["operations"]): string {
  return [...new Set(operations.map(({ number }) => operationName(number) ?? "unknown"))].join("-");
}

function reasonOf(error: unknown): string {
  return error instanceof VaultError && error.code !== "internal" ? error.message : "internal server error";
}
