import type { Logger } from "#lib/base/logger.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { OcspStatuses } from "./ocsp-statuses.ts";

/** A mount of cert on one thread. */
export interface Cert {
  readonly egress: Egress;
  readonly logger: Logger;
  readonly commitPart: MountContext["commitPart"];
  /** Certificates and what is said of them are valid by the time of day. */
  readonly wallMs: () => number;
  readonly statuses: OcspStatuses;
}
