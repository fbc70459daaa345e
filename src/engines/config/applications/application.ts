// Stored applications. Namespaces, clusters and access keys are separate records.
import { VaultError } from "#lib/base/vault-error.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import type { GrantedClient } from "#sdk/logical/engine.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";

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

/** These clients can read every secret that their policies allow and that a release references. */
export async function* grantedClients({ cachedStorage }: MountViews): AsyncGenerator<GrantedClient> {
  for (const application of await applications.list(cachedStorage)) {
    const policies = applications.find(cachedStorage, application)?.anonymousPolicies ?? [];
    if (policies.length > 0)
      yield { name: `${application} (anonymous)`, path: `apps/${application}`, policies };
    const keys = accessKeysOf(application);
    for (const keyName of await keys.list(cachedStorage)) {
      const key = keys.find(cachedStorage, keyName);
      const name = `${application}/${keyName}`;
      if (key && !key.isDisabled) yield { name, path: `access-keys/${name}`, policies: key.policies };
    }
  }
}
