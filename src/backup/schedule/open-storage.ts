// Opens the storage that a schedule names, with the given credentials or as the server itself.

import { azureProofs } from "#integrations/clouds/azure/blob-service.ts";
import type { CredentialSource, Granted } from "#integrations/clouds/cloud-account.ts";
import { gcpKeySource } from "#integrations/clouds/gcp/gcp-token.ts";
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { StoreAccount } from "#physical/cloud-access.ts";
import { blobService } from "#physical/objects/azure-settings.ts";
import type { ObjectCalls } from "#physical/objects/object-store.ts";
import type { OwnCloudIdentity } from "#sdk/logical/own-cloud-identity.ts";
import type { Reading, ScheduledSnapshots } from "../loaded/loaded-paths.ts";
import { type BucketDestination, bucketOf } from "./destination.ts";
import { withDirectoryDeadline } from "./directory-deadline.ts";
import { timeInName } from "./plan.ts";
import { messageOf } from "./retention.ts";
import {
  type Schedule,
  type StorageType,
  type StorageValues,
  scheduleKey,
  scheduleRecord,
} from "./schedule-record.ts";
import { SnapshotBucket, SnapshotFolder, type SnapshotStorage } from "./snapshot-storage.ts";

export interface ServerCloudAccess {
  readonly context: CloudContext;
  /** For schedules without configured credentials. */
  readonly identity: OwnCloudIdentity;
}

interface Access
  extends BucketDestination,
    ServerCloudAccess,
    Omit<StoreAccount<never>, "credentials" | "context"> {}

const AZURE = "https://storage.azure.com";
const GOOGLE_SCOPE = "https://www.googleapis.com/auth/devstorage.read_write";

/** @param workFolder holds snapshots before upload @throws Error naming the invalid setting */
export async function openStorage(
  schedule: Schedule,
  workFolder: string,
  cloud: ServerCloudAccess,
): Promise<SnapshotStorage> {
  if (schedule.storage_type === "local") return SnapshotFolder.open(schedule.path_prefix);
  const { endpoint, address } = bucketOf(schedule);
  const proxy = proxyOfEnvironment(process.env);
  const access = { endpoint, address, ...cloud, proxy, tls: {}, maxConnections: 2 };
  const calls = await BUCKETS[schedule.storage_type](schedule.storage, access);
  return new SnapshotBucket({ calls, address, workFolder, schedule });
}

/** The same as the longest run of a schedule. */
const LOAD_HOURS = 6;

/** The stored snapshots of the schedules. Both functions throw a VaultError for an unknown schedule. */
export function scheduledSnapshots(workFolder: string, cloud: ServerCloudAccess): ScheduledSnapshots {
  const openSchedule = async ({ transaction }: Reading, name: string) => {
    const schedule = transaction.read(scheduleRecord, scheduleKey(name));
    if (!schedule) throwInvalid(`schedule ${name} not found`);
    const storage = await withDirectoryDeadline(schedule, () => openStorage(schedule, workFolder, cloud));
    return { schedule, prefix: schedule.file_prefix, storage };
  };
  return {
    async list(call, name) {
      const { schedule, prefix, storage } = await openSchedule(call, name);
      const files = await withDirectoryDeadline(schedule, () => storage.names())
        .catch((error: unknown) => throwInvalid(`cannot list the snapshots of ${name}: ${messageOf(error)}`))
        .finally(() => storage.close());
      const found = files.flatMap((file) => {
        const takenMs = timeInName(prefix, file);
        return takenMs === undefined ? [] : [{ url: storage.urlOf(file), takenMs }];
      });
      return found.sort((a, b) => b.takenMs - a.takenMs);
    },
    async open(call, name, url) {
      const { schedule, prefix, storage } = await openSchedule(call, name);
      const file = url.slice(url.lastIndexOf("/") + 1);
      if (timeInName(prefix, file) === undefined || storage.urlOf(file) !== url)
        throwInvalid(`url: not a snapshot of the schedule ${name}`);
      return readAndClosed(schedule, storage, file);
    },
  };
}

async function* readAndClosed(
  schedule: Schedule,
  storage: SnapshotStorage,
  file: string,
): AsyncGenerator<Uint8Array> {
  const deadline = AbortSignal.timeout(LOAD_HOURS * 3_600_000);
  const parts = storage.open(file)[Symbol.asyncIterator]();
  try {
    for (;;) {
      // A stalled download from a bucket times out, but a file read does not.
      const { done, value: part } = await withDirectoryDeadline(schedule, () => parts.next());
      if (done) return;
      if (deadline.aborted) throwInvalid(`url: reading the snapshot timed out after ${LOAD_HOURS} hours`);
      yield part;
    }
  } catch (error) {
    if (error instanceof VaultError) throw error;
    if ((error as NodeJS.ErrnoException).code === "ENOENT") throwInvalid("url: the snapshot does not exist");
    throwInvalid(`url: cannot read the snapshot: ${messageOf(error)}`);
  } finally {
    // Not awaited, because a pending read may hang.
    parts.return?.().catch(() => undefined);
    storage.close();
  }
}

type OpenBucket<Type extends StorageType> = (
  storage: StorageValues<Type>,
  access: Access,
) => Promise<ObjectCalls>;

const openS3: OpenBucket<"aws-s3"> = async (storage, access) => {
  const { S3Bucket } = await import("#physical/objects/s3-bucket.ts");
  const { aws_s3_region: region = "", aws_access_key_id: accessKeyId, aws_s3_kms_key: kmsKeyId } = storage;
  const keys = {
    accessKeyId: accessKeyId ?? "",
    secretAccessKey: storage.aws_secret_access_key ?? "",
    sessionToken: storage.aws_session_token || undefined,
  };
  const credentials = accessKeyId ? given(keys) : own(() => access.identity.awsKeys?.());
  const usesKms = storage.aws_s3_enable_kms === true;
  const encryption = usesKms ? "aws:kms" : storage.aws_s3_server_side_encryption ? "AES256" : undefined;
  const options = { region, kmsKeyId: usesKms ? kmsKeyId : undefined, encryption } as const;
  return new S3Bucket({ ...access, ...options, credentials });
};

const openGcs: OpenBucket<"google-gcs"> = async (storage, access) => {
  const { GcsBucket } = await import("#physical/objects/gcs-bucket.ts");
  const { google_gcs_bucket: bucket = "", google_service_account_key: key } = storage;
  const credentials = key
    ? gcpKeySource(key, GOOGLE_SCOPE, access.context)
    : own(() => access.identity.googleToken?.(GOOGLE_SCOPE));
  return new GcsBucket({ ...access, bucket, credentials });
};

const openAzure: OpenBucket<"azure-blob"> = async (storage, access) => {
  const { BlobContainer } = await import("#physical/objects/blob-container.ts");
  const { azure_container_name: container = "", azure_account_name: accountName = "" } = storage;
  const { azure_account_key: key, azure_auth_mode: mode = "shared", azure_client_id: clientId } = storage;
  const cloud = blobService(storage.azure_blob_environment ?? "", accountName);
  const wanted = { resource: AZURE, authority: cloud.authority, tenantId: "" };
  const tokens = own(() =>
    access.identity.azureToken?.({
      ...wanted,
      clientId: mode === "managed" ? (clientId ?? "") : "",
    }),
  );
  const credentials = azureProofs(
    mode === "shared" ? (decodeBase64(key ?? "") ?? EMPTY_BYTES) : undefined,
    tokens,
  );
  return new BlobContainer({ ...access, accountName, container, credentials });
};

const BUCKETS = { "aws-s3": openS3, "google-gcs": openGcs, "azure-blob": openAzure };

function given<C>(value: C): CredentialSource<C> {
  return own(async () => ({ value, endsAtMs: undefined }));
}

function own<C>(obtain: () => Promise<Granted<C>> | undefined): CredentialSource<C> {
  return {
    obtain: async () => (await obtain()) as Granted<C>,
    files: [],
    // Credentials are fetched again for each snapshot.
    isAboutCredentials: () => false,
  };
}
