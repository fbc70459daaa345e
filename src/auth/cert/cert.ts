import type { Logger } from "#lib/base/logger.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { OcspStatuses } from "./ocsp-statuses.ts";

export interface Cert {
  readonly egress: Egress;
  readonly logger: Logger;
  readonly commitPart: MountContext["commitPart"];
  /** Certificates, CRLs and OCSP responses use wall-clock time. */
  readonly wallMs: () => number;
  readonly statuses: OcspStatuses;
}
