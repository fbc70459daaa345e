// The bucket of docs/kubernetes/eks.md. MinIO knows no roles, so the mock of AWS authorizes the servers' requests.
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import type { Permission } from "#test/clouds/strict-cloud.ts";
import type { KeyValueServer } from "#test/databases/key-value-stores.ts";
import { KEYS, makeBucket, REGION, startMinio } from "#test/object-stores/minio.ts";

export const BUCKET = "example-backups";
const OBJECT_ACTIONS: Readonly<Record<string, string>> = {
  GET: "s3:GetObject",
  PUT: "s3:PutObject",
  DELETE: "s3:DeleteObject",
};

export function bucketPermission(method: string, url: string): Permission {
  const [path = ""] = url.split("?");
  const resource = `arn:aws:s3:::${BUCKET}`;
  if (path === "/" && method === "GET") return { action: "s3:ListBucket", resource };
  return { action: OBJECT_ACTIONS[method] ?? method, resource: resource + path };
}

export class SnapshotBucket implements AsyncDisposable {
  readonly #minio: KeyValueServer;

  private constructor(minio: KeyValueServer) {
    this.#minio = minio;
  }

  static async start(): Promise<SnapshotBucket> {
    const minio = await startMinio();
    await makeBucket(minio, BUCKET);
    return new SnapshotBucket(minio);
  }

  /** Shell commands that give the `aws` CLI an administrator's access. */
  get cliSetup(): string {
    return `export AWS_ACCESS_KEY_ID=${KEYS.accessKeyId} AWS_SECRET_ACCESS_KEY=${KEYS.secretAccessKey}
export AWS_DEFAULT_REGION=${REGION} AWS_EC2_METADATA_DISABLED=true
aws() { command aws --endpoint-url ${this.#minio.address} "$@"; }`;
  }

  /** @param target the path and query within the bucket */
  async send(
    method: "GET" | "PUT" | "DELETE",
    target: string,
    content: Buffer<ArrayBuffer>,
  ): Promise<Response> {
    const url = `${this.#minio.address}/${BUCKET}${target}`;
    const body = content.length > 0 && { body: content };
    const scope = { service: "s3", region: REGION };
    const { headers = {} } = await signedRequest(
      { method, url, headers: {}, ...body },
      scope,
      KEYS,
      Date.now(),
    );
    return fetch(url, { method, headers, ...body });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#minio[Symbol.asyncDispose]();
  }
}
