// Instances that have logged in. The first login sets a nonce that later ones must present, so that a copied
// identity document cannot be replayed.
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin, Ec2Rules } from "../role.ts";
import type { IdentityDocument } from "./identity-document.ts";

export interface KnownInstance {
  role: string;
  /** "": the instance may not log in again. */
  nonce: string;
  /** The instance's last start time, from its identity document. */
  pendingTime: string;
  /** The instance may not log in again. */
  isOnce: boolean;
  createdAtMs: number;
  updatedAtMs: number;
  /** When its last token expires. */
  expiresAtMs: number;
}

export const instanceRecord = jsonRecord<KnownInstance>("aws-login-instance", 1);
export const INSTANCES = "instance/";

export function findInstance(storage: ReadStorageView, id: string): KnownInstance | undefined {
  return storage.read(instanceRecord, INSTANCES + id);
}

export function writeInstance(storage: StorageView, id: string, instance: KnownInstance): void {
  storage.write(instanceRecord, INSTANCES + id, instance);
}

/** @throws VaultError invalid_request unless the caller is the client that logged in first */
export function requireSameClient(
  known: KnownInstance,
  { pendingMs }: Pick<IdentityDocument, "pendingMs">,
  { nonce, allowsMigration }: { nonce: string } & Pick<Ec2Rules, "allowsMigration">,
): void {
  if (known.isOnce) throwInvalid("reauthentication is disabled");
  const knownMs = parseRfc3339(known.pendingTime) ?? 0;
  if (!equalSecrets(known.nonce, nonce)) {
    if (!allowsMigration) throwInvalid("client nonce mismatch");
    if (pendingMs <= knownMs) throwInvalid("client nonce mismatch and instance meta-data incorrect");
  }
  if (pendingMs < knownMs) throwInvalid("instance meta-data is older than the one used for previous login");
}

const fields = { instance_id: text("ID of the instance.") };
type InstanceCall = ReadCall<typeof fields>;

/** The second name is the legacy one. */
export const instancePaths: AnyPath<AwsLogin>[] = ["identity-accesslist", "identity-whitelist"].flatMap(
  (list) => [
    namesPath<AwsLogin>({
      pattern: list,
      summary: "IDs of instances that have logged in.",
      list: ({ storage, fields: page }) => storage.list(INSTANCES, page),
    }),
    definePath<AwsLogin>()(fields, {
      pattern: `${list}/:instance_id`,
      changesAccess: true,
      summary: "An instance that has logged in.",
      operations: {
        read: reads(showInstance, { summary: "Read its nonce and the time of its logins." }),
        delete: writes(
          (_aws, { storage, fields: { instance_id: id = "" } }) => void storage.delete(INSTANCES + id),
          {
            summary:
              "Remove the instance. It can log in as if for the first time, and its tokens are no longer renewed.",
          },
        ),
      },
    }),
  ],
);

function showInstance(_aws: AwsLogin, { storage, fields: { instance_id: id = "" } }: InstanceCall) {
  const known = findInstance(storage, id);
  if (!known) return undefined;
  return {
    data: {
      role: known.role,
      client_nonce: known.nonce,
      disallow_reauthentication: known.isOnce,
      pending_time: known.pendingTime,
      creation_time: formatRfc3339(known.createdAtMs),
      last_updated_time: formatRfc3339(known.updatedAtMs),
      expiration_time: formatRfc3339(known.expiresAtMs),
    },
  };
}
