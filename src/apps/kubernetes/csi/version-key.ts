// The key from which file versions are derived. Versions appear in the volume's status, so they must not
// reveal the content, and they should match across nodes. The key is therefore a Secret, created by the first
// provider that needs it.
import {
  callKubernetes,
  type KubernetesEndpoint,
  KubernetesError,
} from "#integrations/kubernetes/call-kubernetes.ts";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";

const KEY_BYTES = 32;
const FIELD = "key";

export interface VersionKeyOptions {
  /** `undefined` outside a pod: each provider then has a separate key. */
  readonly endpoint: KubernetesEndpoint | undefined;
  readonly namespace: string;
  readonly secretName: string;
  readonly logger: Logger;
}

/** Falls back to a per-process key: versions then change at each start, which is harmless. */
export async function loadVersionKey(options: VersionKeyOptions): Promise<HmacSha256Key> {
  const own = secureRandom.bytes(KEY_BYTES);
  if (options.endpoint === undefined) return new HmacSha256Key(own);
  try {
    return new HmacSha256Key((await readKey(options)) ?? (await createKey(options, own)));
  } catch (error) {
    const { logger, secretName } = options;
    logger.warn("versions of mounted files change when the provider restarts", {
      secret: secretName,
      reason: (error as Error).message,
    });
    return new HmacSha256Key(own);
  }
}

const pathOf = ({ namespace }: VersionKeyOptions) => `/api/v1/namespaces/${namespace}/secrets`;

async function readKey(options: VersionKeyOptions): Promise<Uint8Array | undefined> {
  const path = `${pathOf(options)}/${options.secretName}`;
  try {
    const text = await callKubernetes(options.endpoint as KubernetesEndpoint, { method: "GET", path });
    const { data } = JSON.parse(text) as { data?: Readonly<Record<string, string>> };
    const key = decodeBase64(data?.[FIELD] ?? "");
    if (key && key.length >= KEY_BYTES) return key.subarray(0, KEY_BYTES);
    throw new Error(`the Secret has no field ${FIELD} of ${KEY_BYTES} bytes`);
  } catch (error) {
    if (error instanceof KubernetesError && error.status === 404) return undefined;
    throw error;
  }
}

async function createKey(options: VersionKeyOptions, key: Uint8Array): Promise<Uint8Array> {
  const secret = {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: options.secretName },
    immutable: true,
    data: { [FIELD]: encodeBase64(key) },
  };
  try {
    await callKubernetes(options.endpoint as KubernetesEndpoint, {
      method: "POST",
      path: pathOf(options),
      body: JSON.stringify(secret),
    });
    return key;
  } catch (error) {
    // Another node has created the Secret first.
    const first =
      error instanceof KubernetesError && error.status === 409 ? await readKey(options) : undefined;
    if (first) return first;
    throw error;
  }
}
