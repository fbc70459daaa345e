// VaultPKISecret: a certificate with its key, replaced before it expires.
import { type JsonObject, numberOf } from "#lib/client/json-text.ts";
import { RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData } from "../target/target.ts";
import { bytesOf, intervalMs, type SourceCall, type SourceResponse } from "./source.ts";
import { transformed } from "./transformation.ts";

const TLS_TYPE = "kubernetes.io/tls";

/** @throws ApiError, TransportError */
export async function revokeCertificate({ owner, withClient }: SourceCall, serial: string): Promise<void> {
  const request = { method: "PUT", path: `${owner.spec.mount}/revoke`, json: { serial_number: serial } };
  await withClient((client) => client.envelope({ ...request, repeatable: true }));
}

export async function readCertificate(call: SourceCall): Promise<SourceResponse> {
  const { spec, status, metadata } = call.owner;
  const { expiration = 0, lastGeneration, lastRotation = 0, serialNumber: replaced = "" } = status ?? {};
  // A restart of the operator must not replace certificates, which may restart workloads.
  if (lastGeneration === metadata.generation && (await secretExists(call))) {
    const leftMs = dueAtMs(spec.expiryOffset, lastRotation, expiration) - Date.now();
    if (leftMs > 0) return { data: undefined, resyncAfterMs: leftMs };
  }
  const { mount, role, issuerRef } = spec;
  const path = issuerRef ? `${mount}/issuer/${issuerRef}/issue/${role}` : `${mount}/issue/${role}`;
  const response = await call.withClient((client) => client.write(path, parametersOf(spec)));
  const fields = response?.data;
  const ends = numberOf(fields?.expiration);
  if (!fields || ends === undefined)
    throw new Rejection("VaultClientError", `${path} returned no certificate`);
  const nowSeconds = Math.floor(Date.now() / 1000);
  return {
    data: withTlsKeys(call, fields, transformed(call, { fields: withChain(fields), whole: fields })),
    resyncAfterMs: Math.max(dueAtMs(spec.expiryOffset, nowSeconds, ends) - Date.now(), 1000),
    status: {
      serialNumber: fields.serial_number,
      expiration: ends,
      lastRotation: nowSeconds,
      valid: true,
      error: "",
    },
    endReplaced:
      spec.revoke === true && replaced !== "" ? () => revokeCertificate(call, replaced) : undefined,
  };
}

async function secretExists({ cluster, owner }: SourceCall): Promise<boolean> {
  const secret = await cluster.secret(owner.metadata.namespace ?? "", owner.spec.destination.name);
  return Object.keys(secret?.data ?? {}).length > 0;
}

/** `expiryOffset` before the expiration, or after two thirds of a lifetime shorter than that. */
function dueAtMs(offset: string | undefined, madeSeconds: number, endSeconds: number): number {
  const beforeMs = intervalMs(offset, "expiryOffset", undefined);
  if (beforeMs && beforeMs < (endSeconds - madeSeconds) * 1000) return endSeconds * 1000 - beforeMs;
  return (madeSeconds + (endSeconds - madeSeconds) * RENEWAL_FRACTION) * 1000;
}

// biome-ignore lint/suspicious/noExplicitAny: unvalidated user input
function parametersOf(spec: any): JsonObject {
  const list = (values: readonly string[] | undefined) => (values ?? []).join(",");
  const given = {
    common_name: spec.commonName,
    alt_names: list(spec.altNames),
    ip_sans: list(spec.ipSans),
    uri_sans: list(spec.uriSans),
    other_sans: list(spec.otherSans),
    user_ids: list(spec.userIDs),
    ttl: spec.ttl,
    not_after: spec.notAfter,
    format: spec.format,
    private_key_format: spec.privateKeyFormat,
  };
  const named = Object.entries(given).filter(([, value]) => value !== undefined && value !== "");
  return {
    ...Object.fromEntries(named),
    exclude_cn_from_sans: spec.excludeCNFromSans === true,
    remove_roots_from_chain: true,
  };
}

function withChain(fields: JsonObject): JsonObject {
  return Array.isArray(fields.ca_chain) ? { ...fields, ca_chain: fields.ca_chain.join("\n") } : fields;
}

/** Adds the keys that ingresses and servers expect in a Secret of this type. */
function withTlsKeys({ owner }: SourceCall, fields: JsonObject, data: SecretData): SecretData {
  const { type, transformation } = owner.spec.destination;
  const hasTemplates = transformation?.templates || transformation?.transformationRefs;
  if (type !== TLS_TYPE || hasTemplates) return data;
  const chain = [fields.ca_chain ?? []].flat();
  const authorities = chain.length > 0 ? chain : [fields.issuing_ca ?? []].flat();
  return new Map([
    ...data,
    ["tls.crt", bytesOf([fields.certificate ?? "", ...authorities].join("\n"))],
    ["tls.key", bytesOf(fields.private_key ?? "")],
    ...(chain.length === 0 && fields.issuing_ca ? [["ca.crt", bytesOf(fields.issuing_ca)] as const] : []),
  ]);
}
