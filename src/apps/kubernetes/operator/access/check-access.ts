// Checks stores, connections and logins for their status, which deployment tools wait for.
import { VaultClient } from "#lib/client/vault-client.ts";
import { Rejection } from "../rejection.ts";
import type { ResourceCall, SourceResponse } from "../sources/source.ts";
import { storeItself } from "./external-access.ts";
import { type AccessSources, connectionAt, hashicorpAccess } from "./hashicorp-access.ts";
import { OF_EACH_NAMESPACE } from "./store-context.ts";

const AGAIN_MS = 300_000;

function usable(reason: string, message: string): SourceResponse {
  return { data: undefined, resyncAfterMs: AGAIN_MS, outcome: { isSuccess: true, reason, message } };
}

/** Logs in and keeps the login for the store's resources. @throws Rejection, ApiError, TransportError */
export async function checkStore(
  { owner, open }: ResourceCall,
  sources: AccessSources,
): Promise<SourceResponse> {
  try {
    await open((await storeItself(sources, owner)).access);
  } catch (error) {
    if (!(error instanceof Rejection) || error.reason !== OF_EACH_NAMESPACE) throw error;
  }
  return usable("Valid", "store validated");
}

/** @throws Rejection, ApiError, TransportError */
export async function checkConnection({ owner, cluster }: ResourceCall): Promise<SourceResponse> {
  const { key: _key, ...options } = await connectionAt(cluster, owner);
  using client = new VaultClient(options);
  await client.read("sys/seal-status");
  return usable("Accepted", "VaultConnection accepted");
}

/** Service accounts differ by namespace, so only the resource itself is validated. @throws Rejection */
export async function checkAuth({ owner }: ResourceCall, sources: AccessSources): Promise<SourceResponse> {
  await hashicorpAccess(sources, { metadata: owner.metadata, spec: { vaultAuthRef: owner.metadata.name } });
  return usable("Accepted", "VaultAuth accepted");
}
