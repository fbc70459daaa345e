// What the pipeline reports to the audit devices. `core/audit` implements it.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { CoreResponse } from "./core-response.ts";

export interface AuditSubject {
  request: Request;
  /** The authorized operation: an update of something that does not exist is a create. */
  operation: Operation;
  mount: MountEntry | undefined;
  token: TokenEntry | undefined;
  /** All policies of the caller, from token and identity. */
  policies: readonly string[];
  /** The policies that granted access; absent: there is no token. */
  grantedBy?: readonly string[] | undefined;
  remainingUses: number | undefined;
  /** The request or response has unseal keys or a root token, which are never logged in plain text. */
  carriesKeys: boolean;
  /** The parameters that the path declares; absent: no path matches. */
  fields?: Fields | undefined;
}

export interface AuditOutcome {
  response?: CoreResponse;
  error?: unknown;
}

export interface AuditLog {
  readonly isEnabled: boolean;
  /** The leader's configuration declares a device that this node lacks, so a standby must not serve reads. */
  readonly lacksLeaderDevices?: boolean;
  /** Resolves when at least one device has the entry. @throws VaultError audit_failed */
  request(subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void>;
  response(subject: AuditSubject, outcome: AuditOutcome): MaybePromise<void>;
}

/** For the server's own work, which no client requested. */
export const NO_AUDIT: AuditLog = { isEnabled: false, request: () => undefined, response: () => undefined };
