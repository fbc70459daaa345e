// kubernetes/config and check, and the API client.

import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { pemFault } from "#lib/base/pem.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { apiAddress } from "#sdk/framework/kubernetes/api-address.ts";
import { type ApiCall, callApi } from "#sdk/framework/server-api.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { kept } from "#sdk/framework/stored-secret.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { EgressError, type OwnClusterAccess } from "#sdk/logical/egress.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface KubernetesMount {
  readonly context: MountContext;
}

/** Egress queue name. */
export const KUBERNETES = "kubernetes";

const fields = {
  kubernetes_host: setting(
    "host",
    text("Kubernetes API address. Default: the cluster that this server runs in."),
  ),
  kubernetes_ca_cert: setting(
    "caCert",
    holdingPem(text("PEM CA certificate of the Kubernetes API. Default: the local pod's.")),
  ),
  service_account_jwt: setting(
    "token",
    secretText(
      "Token that Coffer uses to call the API. Default in the root namespace: the local pod's, for its own cluster. Never returned.",
    ),
    { show: () => undefined },
  ),
  disable_local_ca_jwt: setting(
    "isElsewhere",
    boolean("Do not use the CA and token of the server's own pod."),
  ),
};
const configSettings = settingsOf(fields);
type ConfigRecord = SettingsOf<typeof fields>;

const configRecord = jsonRecord<ConfigRecord>("kubernetes-secrets-config", 1, {
  defaults: configSettings.first,
});
const CONFIG = "config";
/** The in-cluster API address. */
const OWN_CLUSTER = "https://kubernetes.default.svc";
const NO_TOKEN =
  "config has no service_account_jwt: the server's own token is used only in a pod, by mounts of the root " +
  "namespace, and for the API server of that pod";

function readConfig(cachedStorage: ReadStorageView): ConfigRecord {
  return cachedStorage.read(configRecord, CONFIG) ?? configSettings.first;
}

function addressOf({ host }: ConfigRecord): string {
  return apiAddress(host || OWN_CLUSTER) ?? OWN_CLUSTER;
}

/** A role can issue tokens for any account that the pod's token reaches, including the server's own. */
async function ownAccess(context: MountContext, config: ConfigRecord): Promise<OwnClusterAccess | undefined> {
  if (config.isElsewhere || context.namespace !== ROOT_NAMESPACE) return undefined;
  return await context.egress.ownClusterAccess({ url: addressOf(config), caPem: config.caCert });
}

/** @returns the response's JSON. @throws VaultError invalid_request, RejectedCallError, EgressError */
export async function callCluster(
  { context }: KubernetesMount,
  call: ApiCall,
  { cachedStorage, signal }: Pick<ExternalCall, "cachedStorage" | "signal">,
): Promise<Record<string, unknown>> {
  const { egress } = context;
  const config = readConfig(cachedStorage);
  const { token, trust } = config.token
    ? {
        token: config.token,
        trust: { caPem: config.caCert || (config.isElsewhere ? undefined : await egress.readPodCa()) },
      }
    : ((await ownAccess(context, config)) ?? throwInvalid(NO_TOKEN));
  const headers = { Authorization: `Bearer ${token}` };
  const server = { product: "Kubernetes", url: addressOf(config), headers, ...trust };
  return ((await callApi(egress, server, call, { signal })) ?? {}) as Record<string, unknown>;
}

type ConfigFields = typeof fields;

export const configPath = definePath<KubernetesMount>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Access to the cluster.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(CONFIG),
  createsWithUpdate: true,
  operations: {
    read: reads(
      (_mount, { cachedStorage }) => {
        if (!cachedStorage.has(CONFIG)) return undefined;
        const config = readConfig(cachedStorage);
        return {
          data: configSettings.describe(config),
          secretsSet: namesSet({ service_account_jwt: config.token }),
        };
      },
      { summary: "Read the configuration, without the token." },
    ),
    update: writes(saveConfig, { summary: "Set the address and the token for Coffer." }),
    delete: writes((_mount, { cachedStorage }) => void cachedStorage.delete(CONFIG)),
  },
});

/** Test setups send fake certificates. */
const END_LINE = "-----END CERTIFICATE-----";

/** Omitted settings are kept. The stored token is never sent to a different cluster. */
async function saveConfig(
  { context: { egress } }: KubernetesMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<ConfigFields>,
): Promise<undefined> {
  const before = readConfig(cachedStorage);
  const config = configSettings.after(before, sent);
  const { host, caCert } = config;
  const token = (sent.service_account_jwt ?? kept(host === before.host, before.token)).trim();
  if (host !== "" && apiAddress(host) === undefined)
    throwInvalid("kubernetes_host is not a URL: write it as https://host:port");
  if (host === "" && (await egress.readPodCa()) === undefined)
    warn("Cannot reach a cluster yet: kubernetes_host is missing, and this server is not running in a pod");
  const fault = caCert === "" ? undefined : pemFault(caCert);
  if (fault && !caCert.includes(END_LINE))
    throwInvalid(`kubernetes_ca_cert ${fault}: pass the contents of the file, as in @ca.crt`);
  if (/[^\x21-\x7e]/.test(token)) throwInvalid("service_account_jwt contains invalid characters");
  cachedStorage.write(configRecord, CONFIG, { ...config, token });
  credentials.retryRejected(KUBERNETES);
}

export const checkPath = definePath<KubernetesMount>()({
  pattern: "check",
  summary: "Whether the cluster can be reached.",
  operations: {
    read: queriesExternal<KubernetesMount, Record<never, never>, void>(
      {
        async ask(mount, _call, externalCall) {
          try {
            await callCluster(mount, { method: "GET", path: "/version" }, externalCall);
          } catch (error) {
            if (!(error instanceof RejectedCallError || error instanceof EgressError)) throw error;
            throw new VaultError("invalid_request", error.message, { cause: error });
          }
        },
        commitOutcome: () => ({ status: 204 }),
      },
      { summary: "Check the connection with the stored settings." },
    ),
  },
});
