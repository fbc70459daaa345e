// `storage "s3"`: an object each (https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html).
import { posix } from "node:path";
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { type AwsCredentials, awsRejection, signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { textIn, type Xml, xmlElements, xmlOf, xmlText } from "#integrations/clouds/xml-text.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { encodedPath, withoutLastSlashes } from "#lib/base/slashes.ts";
import { ListingProgress } from "#physical/objects/listing.ts";
import { readVaultS3, S3_STORAGE, type S3StoreOptions } from "#physical/objects/s3-settings.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { CloudService } from "./cloud-service.ts";
import type { MinioDirectories } from "./minio-directories.ts";
import { CONCURRENCY, MAX_OBJECT_BYTES, type ObjectReader, objectEntries } from "./object-entries.ts";
import { readSettings, type StorageAccess } from "./storage-settings.ts";

const MINIO_HIDES =
  "MinIO does not list an object such as app/db that is nested below another, so the import would omit it. " +
  "Specify the bucket's directory on each MinIO drive with -minio-dir, such as -minio-dir=/mnt/drive1/vault";

export async function* s3Entries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const bucket = readSettings(access, S3_STORAGE, readVaultS3);
  using service = new CloudService<AwsCredentials>(access, (context) =>
    awsCredentialSource(bucket.credentials, () => bucket.region, context),
  );
  const path = withoutLastSlashes(posix.normalize(bucket.path));
  const prefix = path === "." ? "" : `${path}/`;
  const objects = objectsOf(service, bucket, access);
  yield* objectEntries(access.minio ? withNested(objects, access.minio) : objects, prefix);
}

function withNested(objects: ObjectReader, minio: MinioDirectories): ObjectReader {
  return {
    async *names(prefix) {
      const unlisted = new Set(minio.nested.values().filter((name) => name.startsWith(prefix)));
      for await (const names of objects.names(prefix)) {
        for (const name of names) {
          unlisted.delete(name);
          // Detects a wrong directory or an omitted drive. MinIO stores folder markers under another name.
          if (!name.endsWith("/") && !minio.has(name) && (await objects.read(name)))
            throw new Error(`no -minio-dir contains ${name}: specify the bucket's directory on every drive`);
        }
        yield names;
      }
      yield [...unlisted];
    },
    read: (name) => objects.read(name),
  };
}

function objectsOf(
  service: CloudService<AwsCredentials>,
  { address, region }: S3StoreOptions,
  { minio }: StorageAccess,
): ObjectReader {
  const get = (target: string) => {
    const url = address + target;
    const request = { method: "GET", url, maxResponseBytes: MAX_OBJECT_BYTES } as const;
    return (keys: AwsCredentials) => ({
      request: (nowMs: number) => signedRequest(request, { service: "s3", region }, keys, nowMs),
      rejectionOf: (response: Parameters<typeof awsRejection>[1]) =>
        awsRejection(`S3 at ${new URL(url).host}`, response),
      isRepeatable: true,
    });
  };
  const read: ObjectReader["read"] = (name) => service.callUnlessAbsent(get(`/${encodedPath(name)}`));
  return {
    async *names(prefix) {
      const seen = new Set<string>();
      const progress = new ListingProgress("S3");
      let position: Record<string, string> = {};
      for (;;) {
        const query = new URLSearchParams({
          "list-type": "2",
          "encoding-type": "url",
          prefix,
          ...position,
        });
        const { headers, bytes } = await service.exchange(get(`?${query}`));
        if (!minio && /^MinIO/i.test(String(headers.server))) throw new Error(MINIO_HIDES);
        const xml = xmlOf(utf8Text(bytes));
        const names = namesIn(xml);
        yield names;
        if (/^SeaweedFS/i.test(String(headers.server)))
          yield* withContent(newParents(names, prefix, seen), read);
        const token = xmlText(xml, "NextContinuationToken");
        if (!token && xmlText(xml, "IsTruncated") !== "true") return;
        // Some S3-compatible stores send no token.
        position = token ? { "continuation-token": token } : { "start-after": names.at(-1) ?? "" };
        progress.follow(JSON.stringify(position), names.length);
      }
    },
    read,
  };
}

/** Some S3-compatible stores ignore `encoding-type`, so the response decides how names are decoded. */
function namesIn(xml: Xml): string[] {
  const names = xmlElements(xml, "Key").map(textIn);
  if (xmlText(xml, "EncodingType") !== "url") return names;
  return names.map((name) => decodeURIComponent(name.replaceAll("+", " ")));
}

/** SeaweedFS does not list the object app while app/db exists, but serves it by name. */
function newParents(names: readonly string[], prefix: string, seen: Set<string>): string[] {
  const parents: string[] = [];
  for (const name of names) {
    for (let end = name.lastIndexOf("/"); end > prefix.length; end = name.lastIndexOf("/", end - 1)) {
      const parent = name.slice(0, end);
      if (seen.has(parent)) break;
      seen.add(parent);
      parents.push(parent);
    }
  }
  return parents;
}

/** SeaweedFS serves a plain directory as an empty object. */
async function* withContent(names: readonly string[], read: ObjectReader["read"]): AsyncGenerator<string[]> {
  for (let at = 0; at < names.length; at += CONCURRENCY) {
    const some = names.slice(at, at + CONCURRENCY);
    const values = await Promise.all(some.map(read));
    yield some.filter((_, index) => values[index]?.length);
  }
}
