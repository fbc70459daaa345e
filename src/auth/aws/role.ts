// A role as it is stored: who logs in with it, and which tokens they get.
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { NEW_ROLE_TOKENS, type RoleTokens } from "#sdk/framework/token-settings.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Accounts } from "./accounts.ts";
import type { InstanceBounds } from "./instance.ts";

export interface Role extends RoleTokens {
  /** The default entity alias name. Role updates keep it. */
  id: string;
  arns: readonly string[];
  /** Unique IDs of the ARNs without `*`, resolved when the role was written. */
  uniqueIds: readonly string[];
  resolvesIds: boolean;
  /** Absent: the principal need not be an instance. */
  instance?: InstanceBounds;
  /** Absent: users and roles of AWS log in, with a signed request (`auth_type` iam). */
  ec2?: Ec2Rules;
}

/** For instances that log in with their identity documents (`auth_type` ec2). */
export interface Ec2Rules {
  readonly regions: readonly string[];
  /** Key of the tag that an instance needs to log in; "": none is required. */
  readonly roleTag: string;
  /** Signs the values of such tags. */
  readonly tagSecret: string;
  /** A restarted instance may log in without its nonce. */
  readonly allowsMigration: boolean;
  /** Each instance logs in once. */
  readonly isOnce: boolean;
}

export const NEW_ROLE: Role = { id: "", arns: [], uniqueIds: [], resolvesIds: true, ...NEW_ROLE_TOKENS };
export const roleRecord = shared(jsonRecord<Role>("aws-login-role", 1, { defaults: NEW_ROLE }));
export const ROLES = "role/";

/** Case does not matter, as in Vault. */
export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

export interface AwsLogin {
  readonly context: MountContext;
  readonly accounts: Accounts;
  /** Caches AWS responses across the attempts of one request. */
  readonly asked: OncePerRequest;
}
