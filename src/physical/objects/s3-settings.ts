// storage "s3": the log is in a bucket. Same keys as in Vault.
import { readAwsCredentials } from "#integrations/cloud-config/aws-credentials.ts";
import { hostOf } from "#integrations/clouds/aws/aws-network.ts";
import { partitionOf } from "#lib/base/aws-partitions.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { overriddenByForeign, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { AWS_STORAGE_KEYS, DEFAULT_REGION, SESSION_NAME } from "../aws-keys.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export type S3StoreOptions = SettingsOf<typeof readS3>;

export const S3_STORAGE = {
  title: 'storage "s3"',
  description:
    "Stores the cluster's log in an S3 bucket, or a compatible store with conditional writes. Nodes need no volumes.",
  keys: {
    bucket: used("Name of an existing bucket.", overriddenByForeign("AWS_S3_BUCKET")),
    endpoint: used("URL of an S3-compatible store.", overriddenByForeign("AWS_S3_ENDPOINT")),
    region: used("Region of the bucket.", {
      defaultValue: JSON.stringify(DEFAULT_REGION),
      ...overriddenByForeign("AWS_REGION", "AWS_DEFAULT_REGION"),
    }),
    ...AWS_STORAGE_KEYS,
    path: used("Key prefix."),
    s3_force_path_style: used("With endpoint: use path-style URLs.", {
      defaultValue: "false",
    }),
    disable_ssl: used("Use HTTP if endpoint has no scheme.", { defaultValue: "false" }),
    kms_key_id: used("AWS KMS key for server-side encryption."),
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

type S3Key = keyof (typeof S3_STORAGE)["keys"];

/** Ignores a path in the endpoint, because existing clusters keep their log without it. */
export function readS3(stanza: Stanza<S3Key>) {
  return readBucket(stanza, (stanza.word("endpoint") ?? "").replace(/^((?:\w+:\/\/)?[^/]*).*/, "$1"));
}

/** Vault uses a path in the endpoint. */
export function readVaultS3(stanza: Stanza<S3Key>) {
  return readBucket(stanza, stanza.word("endpoint") ?? "");
}

function readBucket(stanza: Stanza<S3Key>, endpoint: string) {
  const bucket = stanza.word("bucket");
  if (bucket === undefined) stanza.error("bucket", "is required, here or as AWS_S3_BUCKET");
  const region = stanza.word("region") ?? DEFAULT_REGION;
  const credentials = readAwsCredentials(stanza, SESSION_NAME, region);
  const host = endpoint || hostOf({ service: "s3", region }, credentials);
  const options = {
    address: addressOf(stanza, { bucket: bucket ?? "", region, endpoint: host }),
    path: stanza.word("path") ?? "",
    region,
    credentials,
    kmsKeyId: stanza.word("kms_key_id"),
    maxConnections: readMaxConnections(stanza),
  };
  return bucket === undefined ? undefined : options;
}

function addressOf(stanza: Stanza<S3Key>, place: Omit<BucketPlace, "isPlain" | "isPath">): string {
  const isPlain = stanza.flag("disable_ssl") ?? false;
  const isPath = stanza.flag("s3_force_path_style") ?? false;
  const address = bucketAddress({ ...place, isPlain, isPath });
  if (address === undefined)
    stanza.error("endpoint", "must be a host or a URL such as https://minio.example.com:9000");
  return address ?? "";
}

export interface BucketPlace {
  readonly bucket: string;
  readonly region: string;
  /** Host or URL; "": that of AWS. */
  readonly endpoint: string;
  /** Without TLS, if the endpoint has no scheme. */
  readonly isPlain: boolean;
  /** The bucket is in the path, and not in the name of the host. */
  readonly isPath: boolean;
}

/** URL of a bucket; `undefined`: the endpoint is invalid. */
export function bucketAddress({
  bucket,
  region,
  endpoint,
  isPlain,
  isPath,
}: BucketPlace): string | undefined {
  const given = endpoint || `s3.${region}.${partitionOf(region).domain}`;
  const text = given.includes("://") ? given : `${isPlain ? "http" : "https"}://${given}`;
  if (!URL.canParse(text)) return undefined;
  const { protocol, host, pathname } = new URL(text);
  const base = host + withoutLastSlashes(pathname);
  // A certificate for one level of names does not cover a bucket with dots.
  const isInPath = isPath || bucket.includes(".");
  return isInPath ? `${protocol}//${base}/${bucket}` : `${protocol}//${bucket}.${base}`;
}
