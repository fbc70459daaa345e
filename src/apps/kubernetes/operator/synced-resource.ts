// How each kind of resource reads its secret, or is checked, and cleans up on the server when it is deleted.
import { checkAuth, checkConnection, checkStore } from "./access/check-access.ts";
import type { AccessSources } from "./access/hashicorp-access.ts";
import { hashicorpAccess } from "./access/hashicorp-access.ts";
import type { WorkedKind } from "./cluster/kinds.ts";
import { legacyAccess } from "./legacy/legacy-access.ts";
import { readLegacySecret } from "./legacy/legacy-secret.ts";
import { endPushSecret, pushSecret } from "./push/push-secret.ts";
import { Rejection } from "./rejection.ts";
import { readDynamicSecret } from "./sources/dynamic-secret.ts";
import { readExternalSecret } from "./sources/external-secret.ts";
import { readCertificate } from "./sources/pki-secret.ts";
import type { ResourceCall, SourceCall, SourceResponse } from "./sources/source.ts";
import { readStaticSecret } from "./sources/static-secret.ts";
import { revokeCreated } from "./target/finalize.ts";
import { SYNCED } from "./target/resource-status.ts";

export interface SyncedResource {
  readonly read: (call: ResourceCall) => Promise<SourceResponse>;
  /** Revokes or deletes what the resource has created on the server. */
  readonly end?: (call: ResourceCall) => Promise<void>;
}

export function syncedResource(kind: WorkedKind, sources: AccessSources): SyncedResource {
  const hashicorp = (read: (call: SourceCall) => Promise<SourceResponse>): SyncedResource => {
    const open = async (call: ResourceCall): Promise<SourceCall> => ({
      ...call,
      ...(await call.open(await call.lastly("login", () => hashicorpAccess(sources, call.owner)))),
    });
    return {
      read: async (call) => read(await open(call)),
      end: async (call) => {
        if (call.owner.spec.revoke === true) await revokeCreated(await open(call));
      },
    };
  };
  switch (kind) {
    case "VaultStaticSecret":
      return hashicorp(readStaticSecret);
    case "VaultDynamicSecret":
      return hashicorp(readDynamicSecret);
    case "VaultPKISecret":
      return hashicorp(readCertificate);
    case "LegacyExternalSecret":
      return {
        read: async (call) =>
          readLegacySecret({ ...call, ...(await call.open(await legacyAccess(sources, call.owner))) }),
      };
    case "ClusterExternalSecret":
      return { read: notSupported };
    case "GeneratorState":
      return { read: async () => ({ data: undefined, resyncAfterMs: undefined }) };
    case "VaultConnection":
      return { read: checkConnection };
    case "VaultAuth":
      return { read: (call) => checkAuth(call, sources) };
    case "SecretStore":
    case "ClusterSecretStore":
      return { read: (call) => checkStore(call, sources) };
    case "PushSecret":
      return {
        read: (call) => pushSecret(call, sources),
        end: (call) => endPushSecret(call, sources),
      };
    case "ExternalSecret":
      return {
        read: async (call) => {
          const response = await readExternalSecret(call, sources);
          const isOnlyChecked = call.owner.spec.target?.creationPolicy === "None";
          return isOnlyChecked ? { ...response, data: undefined, outcome: SYNCED } : response;
        },
      };
  }
}

async function notSupported({ owner: { kind } }: ResourceCall): Promise<never> {
  throw new Rejection("NotSupported", `${kind} is not supported: create an ExternalSecret in each namespace`);
}
