// Stored applications. Namespaces, clusters and access keys are separate records.
import { VaultError } from "#lib/base/vault-error.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface Application {
  readonly description: string;
  /** For unsigned requests. Empty: they are denied. */
  readonly anonymousPolicies: readonly string[];
  readonly createdMs: number;
  readonly updatedMs: number;
}

export const applications = new StoredFolder(
  "application/",
  jsonRecord<Application>("config-application", 1),
);

export function requireApplication(cachedStorage: ReadStorageView, name: string): Application {
  const application = applications.find(cachedStorage, name);
  if (application) return application;
  throw new VaultError("not_found", `there is no application ${name}: write apps/${name} first`);
}

// Apollo clients sign with an access key and get its policies.
interface AccessKey {
  readonly secret: string;
  readonly policies: readonly string[];
  readonly isDisabled: boolean;
  readonly createdMs: number;
}

/** Each request is checked against all keys of its application. */
export const MAX_KEYS = 16;

const accessKeyRecord = jsonRecord<AccessKey>("config-access-key", 1);

export function accessKeysOf(application: string): StoredFolder<AccessKey> {
  return new StoredFolder(`access-key/${application}/`, accessKeyRecord);
}
