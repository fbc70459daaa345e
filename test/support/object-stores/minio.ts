// MinIO (https://min.io): an S3 that checks signatures, clocks, permissions and conditions as that of AWS does.
// `micromamba create -p ~/.cache/coffer-tests/minio -c conda-forge minio-server` installs it, as the gate does.
import { homedir } from "node:os";
import { join } from "node:path";
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { missing } from "../databases/database-process.ts";
import { KeyValueServer } from "../databases/key-value-stores.ts";
import { freePort } from "../server/free-port.ts";

export const MINIO = join(homedir(), ".cache/coffer-tests/minio/bin/minio");
export const REGION = "us-east-1";
export const KEYS = { accessKeyId: "coffer", secretAccessKey: "coffer-secret", sessionToken: undefined };
/** A bucket may stand in the host name before it. */
export const DOMAIN = "buckets.example";

export const minioMissing = (): string | false => missing(MINIO);

export async function startMinio(): Promise<KeyValueServer> {
  const port = await freePort();
  return KeyValueServer.start(port, {
    program: MINIO,
    args: (folder) => [
      "server",
      `--address=127.0.0.1:${port}`,
      `--console-address=127.0.0.1:${port + 1}`,
      folder,
    ],
    env: {
      MINIO_ROOT_USER: KEYS.accessKeyId,
      MINIO_ROOT_PASSWORD: KEYS.secretAccessKey,
      MINIO_DOMAIN: DOMAIN,
      MINIO_KMS_SECRET_KEY: `backups:${Buffer.alloc(32, 7).toString("base64")}`,
      MINIO_UPDATE: "off",
    },
    // The liveness probe succeeds before MinIO accepts S3 requests.
    ready: "/minio/health/cluster",
  });
}

/** It may be there already. */
export async function makeBucket(
  server: Pick<KeyValueServer, "address">,
  name: string,
  headers: Record<string, string> = {},
): Promise<void> {
  await askMinio(server, "PUT", name, { headers }).catch((error: Error) => {
    if (!error.message.includes("BucketAlreadyOwnedByYou")) throw error;
  });
}

/** Asks what Coffer never does. */
export async function askMinio(
  { address }: Pick<KeyValueServer, "address">,
  method: "PUT" | "DELETE" | "GET",
  path: string,
  { headers = {}, body }: { headers?: Record<string, string>; body?: string } = {},
): Promise<string> {
  const url = `${address}/${path}`;
  const signed = await signedRequest(
    { method, url, headers, ...(body && { body: utf8(body) }) },
    { service: "s3", region: REGION },
    KEYS,
    Date.now(),
  );
  const response = await fetch(url, { method, headers: signed.headers ?? {}, ...(body && { body }) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
  return text;
}
