// The intent of an external call. It is committed first, so that anything a crash leaves behind is found.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Secret } from "#lib/base/secret.ts";

/** Identifies a server of a mount, for example by the name of its configuration. */
export interface Connection {
  /** Each connection has its own work queue. It is no secret, since it becomes part of a storage key. */
  readonly connection: string;
  /** Maximum concurrent external calls to the server, per node. Default: 4. */
  readonly width?: number | undefined;
}

/** The account that a request will create. */
export interface NewAccount<I extends JsonObject = JsonObject> extends Connection {
  /** Its name on the external system. Reserved while the lease exists, so that no two leases share it. */
  readonly account: string;
  /** The role's TTL; undefined or 0: the mount's. */
  readonly ttlSeconds?: number | undefined;
  readonly maxTtlSeconds?: number | undefined;
  readonly renewable: boolean;
  /** Stored with the lease: all that renewal and revocation need. */
  readonly internal: I;
}

export interface CredentialChange extends Connection {
  readonly name: string;
  /** Ignored while another change is running, which is then completed instead. */
  readonly next: Secret;
  /** Replaces a rejected change, which may never complete. */
  readonly isDeletion?: true;
}

/** When a secret expires by the external system's clock, plus a few seconds. */
export interface Validity {
  readonly untilWallMs: number;
}

export type Intent =
  | { readonly kind: "secret"; readonly secret: string; readonly account: NewAccount }
  | { readonly kind: "credential"; readonly credential: string; readonly change: CredentialChange }
  /** The call leaves nothing to clean up. `isRelayed`: `execute` makes its own call, for another mount. */
  | { readonly kind: "query"; readonly isRelayed?: true }
  /** Only the response shows what the call created. */
  | { readonly kind: "delegated" };
