// Creates the Secrets of a Helm release that do not exist yet.
import { type KubernetesCall, KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import { createCa, issueCertificate } from "#lib/crypto/own-authority.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";

export interface WantedSecrets {
  readonly namespace: string;
  /** Names of Secrets, like `sealKey` and `password`. */
  readonly tls: string | undefined;
  readonly dnsNames: readonly string[];
  readonly sealKey: string | undefined;
  readonly password: string | undefined;
}

interface Secret {
  readonly type?: string;
  readonly immutable?: boolean;
  /** Values are in base64. */
  readonly data?: Readonly<Record<string, string>>;
}

const VALID_DAYS = 3650;
const KEY_BYTES = 32;
const PASSWORD_CHARACTERS = 32;
/**
 * Helm, Argo CD and Flux delete what a chart no longer renders, and earlier charts rendered these Secrets.
 * Without its seal key, a cluster's data is lost.
 */
const annotations = {
  "helm.sh/resource-policy": "keep",
  "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
  "argocd.argoproj.io/compare-options": "IgnoreExtraneous",
  "kustomize.toolkit.fluxcd.io/prune": "disabled",
};

/** @throws Error with the cause */
export async function createMissingSecrets(
  request: (call: KubernetesCall) => Promise<string>,
  { namespace, tls, dnsNames, sealKey, password }: WantedSecrets,
  report: (line: string) => void,
): Promise<void> {
  const secrets = `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
  const ensure = async (name: string, generate: () => Promise<Secret>): Promise<Secret> => {
    try {
      const path = `${secrets}/${encodeURIComponent(name)}`;
      const body = JSON.stringify({ metadata: { annotations } });
      const found = await request({
        method: "PATCH",
        path,
        body,
        contentType: "application/merge-patch+json",
      });
      report(`Kept the existing Secret ${name}.`);
      return JSON.parse(found) as Secret;
    } catch (error) {
      if (!(error instanceof KubernetesError && error.status === 404)) throw error;
    }
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name, annotations },
      ...(await generate()),
    };
    await request({ method: "POST", path: secrets, body: JSON.stringify(secret) });
    report(`Created the Secret ${name}.`);
    return secret;
  };
  const certificate = tls === undefined ? undefined : await ensure(tls, () => tlsSecret(tls, dnsNames));
  if (sealKey !== undefined)
    await ensure(sealKey, async () => ({ immutable: true, data: { key: base64(randomBytes(KEY_BYTES)) } }));
  if (password === undefined) return;
  const ca = certificate?.data?.["ca.crt"];
  await ensure(password, async () => ({
    data: { password: base64(randomBase62(PASSWORD_CHARACTERS)), ...(ca && { "ca.crt": ca }) },
  }));
}

/** The CA's key is discarded, so it can never sign another certificate. */
async function tlsSecret(name: string, names: readonly string[]): Promise<Secret> {
  const ca = await createCa(`${name}-ca`);
  const leaf = await issueCertificate(ca, { names, addresses: ["127.0.0.1"], validDays: VALID_DAYS });
  return {
    type: "kubernetes.io/tls",
    data: {
      "tls.crt": base64(leaf.certificatePem),
      "tls.key": base64(leaf.keyPem),
      "ca.crt": base64(ca.certificatePem),
    },
  };
}

function base64(value: string | Uint8Array): string {
  return Buffer.from(value).toString("base64");
}
