// Many guides copy `token_reviewer_jwt` from the server pod's token file. That token ends with the pod.
import { claimsOf } from "#sdk/framework/jwt/key-set.ts";
import { apiAddress } from "#sdk/framework/kubernetes/api-address.ts";
import type { Egress, OwnClusterAccess } from "#sdk/logical/egress.ts";
import { hasPodClaim, serviceAccountOf } from "./service-account.ts";

export const POD_BOUND_REMEDY =
  "token_reviewer_jwt is bound to a pod, and logins fail once that pod is deleted: if the server runs in " +
  "this cluster, omit token_reviewer_jwt and disable_local_ca_jwt; otherwise use a token from a Secret of " +
  "type kubernetes.io/service-account-token";

export function isBoundToPod(token: string): boolean {
  return hasPodClaim(claimsOf(token) ?? {});
}

/** This pod's current token, if there is no reviewer token or it was copied from one of the server's pods. */
export async function localReviewer(
  egress: Egress,
  config: { host: string; caCert: string; reviewerJwt: string; disableLocalCaJwt: boolean },
): Promise<OwnClusterAccess | undefined> {
  const { host, caCert, reviewerJwt, disableLocalCaJwt } = config;
  const copied = isBoundToPod(reviewerJwt) ? identityOf(reviewerJwt) : undefined;
  if (disableLocalCaJwt || (reviewerJwt !== "" && copied === undefined)) return undefined;
  const own = await egress.ownClusterAccess({ url: apiAddress(host) ?? "", caPem: caCert });
  return own && (reviewerJwt === "" || identityOf(own.token) === copied) ? own : undefined;
}

/** Clusters share account names and issuers, so only the account's UID shows that the cluster is the same. */
function identityOf(token: string): string | undefined {
  const account = serviceAccountOf(claimsOf(token) ?? {});
  return account && JSON.stringify([account.namespace, account.name, account.uid, account.audiences]);
}
