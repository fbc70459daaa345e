// Where a schedule may write, and which endpoints may receive the server's own cloud credentials. Checked
// when a schedule is written and before each use, because links and earlier versions bypass the first check.
import { realpath } from "node:fs/promises";
import { basename, dirname, join, resolve, sep } from "node:path";
import { partitionOf } from "#lib/base/aws-partitions.ts";
import { withoutLastSlashes, withoutSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AZURE_ENVIRONMENTS, blobService } from "#physical/objects/azure-settings.ts";
import { bucketAddress } from "#physical/objects/s3-settings.ts";
import type { Schedule, StorageType, StorageValues } from "./schedule-record.ts";

/** Comma-separated URLs of additional endpoints that may receive the server's credentials. */
const TRUSTED_VARIABLE = "COFFER_SNAPSHOT_ENDPOINTS";

export interface BucketDestination {
  /** URL of the service, without the bucket. */
  readonly endpoint: string;
  /** URL of the bucket. */
  readonly address: string;
}

interface Described extends BucketDestination {
  readonly endpointField: string;
  readonly usesOwnIdentity: boolean;
  /** The cloud's own storage hosts. */
  readonly cloudHosts: RegExp;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Place = Pick<Schedule, "storage_type" | "storage">;

/** @throws VaultError that names the field */
export function bucketOf(schedule: Place, environment: Environment = process.env): BucketDestination {
  const described = describe(schedule);
  const { endpoint, endpointField, usesOwnIdentity, cloudHosts } = described;
  const { protocol, hostname, origin } = new URL(endpoint);
  const trusted = (environment[TRUSTED_VARIABLE] ?? "")
    .split(",")
    .map((url) => URL.parse(url.trim())?.origin);
  if (usesOwnIdentity && !(protocol === "https:" && cloudHosts.test(hostname)) && !trusted.includes(origin))
    throwInvalid(
      `${endpointField}: the server's own cloud credentials are not sent to ${origin}: give the schedule its own credentials, or add that URL to ${TRUSTED_VARIABLE} in the server's environment`,
    );
  return described;
}

function describe({ storage_type: type, storage }: Place): Described {
  return BUCKETS[type as keyof typeof BUCKETS](storage);
}

function describeS3(storage: StorageValues<"aws-s3">): Described {
  const region = nameIn(storage, "aws_s3_region");
  const { domain } = partitionOf(region);
  const isPlain = storage.aws_s3_disable_tls ?? false;
  const endpoint = urlOf("aws_s3_endpoint", storage.aws_s3_endpoint || `s3.${region}.${domain}`, isPlain);
  const isPath = storage.aws_s3_force_path_style ?? false;
  const bucket = nameIn(storage, "aws_s3_bucket");
  const service = String.raw`s3(-fips|-accelerate|-accesspoint)?(\.dualstack)?([.-][a-z]+(-[a-z]+)+-\d+)?(\.vpce)?`;
  return {
    endpoint,
    address: bucketAddress({ bucket, region, endpoint, isPlain, isPath }) ?? "",
    endpointField: "aws_s3_endpoint",
    usesOwnIdentity: !storage.aws_access_key_id,
    cloudHosts: new RegExp(String.raw`(^|\.)${service}\.${domain.replaceAll(".", "\\.")}$`),
  };
}

function describeGcs(storage: StorageValues<"google-gcs">): Described {
  const { google_endpoint: host, google_disable_tls: isPlain = false } = storage;
  const endpoint = urlOf("google_endpoint", host || "https://storage.googleapis.com", isPlain);
  return {
    endpoint,
    address: `${endpoint}/${nameIn(storage, "google_gcs_bucket")}`,
    endpointField: "google_endpoint",
    usesOwnIdentity: !storage.google_service_account_key,
    cloudHosts: /^(storage|storage\.[a-z\d-]+\.rep|storage-[a-z\d]+\.p|private|restricted)\.googleapis\.com$/,
  };
}

function describeAzure(storage: StorageValues<"azure-blob">): Described {
  const environment = storage.azure_blob_environment ?? "";
  if (environment !== "" && !AZURE_ENVIRONMENTS.some((name) => name === environment.toLowerCase()))
    throwInvalid(
      "azure_blob_environment: expected AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud",
    );
  const cloud = blobService(environment, nameIn(storage, "azure_account_name"));
  const endpoint = urlOf("azure_endpoint", storage.azure_endpoint || cloud.endpoint, false);
  return {
    endpoint,
    address: `${endpoint}/${nameIn(storage, "azure_container_name")}`,
    endpointField: "azure_endpoint",
    usesOwnIdentity: (storage.azure_auth_mode ?? "shared") !== "shared",
    cloudHosts: /\.blob\.(core\.(windows\.net|usgovcloudapi\.net|chinacloudapi\.cn)|storage\.azure\.net)$/,
  };
}

const BUCKETS = {
  "aws-s3": describeS3,
  "google-gcs": describeGcs,
  "azure-blob": describeAzure,
} satisfies Record<Exclude<StorageType, "local">, unknown>;

/** These values become part of a URL, where other characters could change the host. */
function nameIn<Values>(storage: Values, field: keyof Values & string): string {
  const name = String(storage[field] ?? "");
  return /^[\w$][\w.-]*$/.test(name) ? name : throwInvalid(`${field}: expected letters, digits and . _ -`);
}

function urlOf(field: string, given: string, isPlain: boolean): string {
  const text = given.includes("://") ? given : `${isPlain ? "http" : "https"}://${given}`;
  const url = URL.parse(text);
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password || url.search || url.hash)
    throwInvalid(`${field}: expected a host or an HTTP(S) URL without credentials or a query`);
  return withoutLastSlashes(url.origin + url.pathname);
}

/** Equal for schedules that write files of the same names to the same place. */
export async function locationOf(schedule: Schedule, { followsLinks = true } = {}): Promise<string> {
  const { path_prefix: prefix, file_prefix: file } = schedule;
  if (schedule.storage_type === "local") return join(followsLinks ? await resolved(prefix) : prefix, file);
  return `${describe(schedule).address}/${withoutSlashes(prefix)}/${file}`;
}

/** @throws VaultError if `folder` is in the data directory, also by way of symbolic links */
export async function requireOutsideData(folder: string, dataDirectory: string): Promise<void> {
  const [real, data] = await Promise.all([resolved(folder), resolved(dataDirectory)]);
  if (join(real, sep).startsWith(join(data, sep)))
    throwInvalid("path_prefix: expected a directory outside the server's data directory");
}

/** Like realpath, but also for a path that does not exist yet. */
async function resolved(path: string): Promise<string> {
  const absolute = resolve(path);
  const parent = dirname(absolute);
  return await realpath(absolute).catch(async () =>
    parent === absolute ? absolute : join(await resolved(parent), basename(absolute)),
  );
}
