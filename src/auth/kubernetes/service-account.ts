// The claims of a service account's token. Those from Secrets and projected ones have different claims.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";

/** As the cluster knows it. */
export interface ReviewedAccount {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
}

export interface ServiceAccount extends ReviewedAccount {
  /** "" for a projected token. */
  readonly secretName: string;
  readonly audiences: readonly string[];
}

const OF_SECRETS = "kubernetes.io/serviceaccount/";

/** `undefined`: these are not the claims of a service account. */
export function serviceAccountOf(claims: JsonObject): ServiceAccount | undefined {
  const projected = objectOf(claims["kubernetes.io"]);
  const account = objectOf(projected?.serviceaccount);
  const name = account ? account.name : claims[`${OF_SECRETS}service-account.name`];
  const uid = account ? account.uid : claims[`${OF_SECRETS}service-account.uid`];
  const namespace = projected ? projected.namespace : claims[`${OF_SECRETS}namespace`];
  if (!isName(name) || !isName(uid) || !isName(namespace)) return undefined;
  const secretName = claims[`${OF_SECRETS}secret.name`];
  const audiences = [claims.aud ?? []].flat() as readonly JsonValue[];
  return {
    name,
    namespace,
    uid,
    secretName: isName(secretName) ? secretName : "",
    audiences: audiences.filter((audience) => typeof audience === "string"),
  };
}

export function hasPodClaim(claims: JsonObject): boolean {
  return objectOf(claims["kubernetes.io"])?.pod !== undefined;
}

function objectOf(value: JsonValue | undefined): JsonObject | undefined {
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  return isObject ? (value as JsonObject) : undefined;
}

/** Names of Kubernetes are DNS names (RFC 1123). */
function isName(value: JsonValue | undefined): value is string {
  return typeof value === "string" && /^[a-z0-9][a-z0-9.-]{0,252}$/.test(value);
}
