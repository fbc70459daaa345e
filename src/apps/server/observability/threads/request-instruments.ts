// The instruments of a request thread, created first, so that what they measure can be built with them.

import type { ExpiryWorkOptions } from "#core/jobs/expiry-work.ts";
import type { ExternalCallRunner } from "#core/model/external-work.ts";
import type { TokenService } from "#core/model/services.ts";
import type { ThreadDependencies } from "#core/pipeline/core-resources.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { QueuedExternalCalls } from "../../request/queued-external-calls.ts";
import { InFlight } from "../in-flight.ts";
import { AuditMeters } from "../metrics/audit.ts";
import { MeteredConsensus } from "../metrics/commits.ts";
import { MeteredExternalCalls } from "../metrics/databases.ts";
import { ForwardMeter } from "../metrics/forwarding.ts";
import { HttpMeters } from "../metrics/listeners.ts";
import { MeasuredMounts } from "../metrics/measured-mounts.ts";
import { meteredAdmission } from "../metrics/overload.ts";
import { MeteredPasswords } from "../metrics/passwords.ts";
import { RequestMeters } from "../metrics/requests.ts";
import { MeteredStore } from "../metrics/storage.ts";
import { MeteredTokens, meterEnded } from "../metrics/tokens.ts";
import { meterUncheckedRenewals } from "../metrics/unchecked-renewals.ts";
import { meterLog, ThreadMeter } from "./thread-meter.ts";

interface RequestInstrumentsOptions {
  data: Pick<RequestThreadData, "index" | "telemetry" | "plan" | "memory">;
  store: ThreadDependencies["store"];
  clock: Clock;
  logger: Logger;
}

export class RequestInstruments {
  readonly meter: ThreadMeter;
  readonly admission: ThreadAdmission;
  readonly inFlight: InFlight;
  readonly audit: AuditMeters;
  readonly requests: RequestMeters;
  readonly forwards: ForwardMeter;
  /** The expiry sweeper has removed tokens or leases. */
  readonly onEnded: NonNullable<ExpiryWorkOptions["onEnded"]>;

  constructor(options: RequestInstrumentsOptions) {
    const { data, clock, logger } = options;
    const maxMounts = data.telemetry.maximumGaugeCardinality;
    const meter = new ThreadMeter({ thread: `request-${data.index}`, clock, logger, maxMounts });
    meterLog(meter, logger);
    this.meter = meter;
    this.admission = meteredAdmission(meter, data);
    this.inFlight = new InFlight(() => clock.wallMs());
    this.audit = new AuditMeters(meter);
    const mounts = new MeasuredMounts(options.store);
    this.requests = new RequestMeters({ meter, inFlight: this.inFlight, maxMounts, mounts });
    this.forwards = new ForwardMeter(meter);
    this.onEnded = meterEnded(meter);
  }

  measuring<G extends ThreadDependencies>(dependencies: G): G {
    const { meter } = this;
    return {
      ...dependencies,
      store: new MeteredStore(dependencies.store, meter),
      consensus: new MeteredConsensus(dependencies.consensus, meter),
      passwords: new MeteredPasswords(dependencies.passwords, meter),
      countUncheckedRenewal: meterUncheckedRenewals(meter),
    };
  }

  externalCalls(externalCalls: ExternalCallRunner): ExternalCallRunner {
    return new MeteredExternalCalls(new QueuedExternalCalls(externalCalls, this.admission), this.meter);
  }

  tokens(tokens: TokenService): TokenService {
    return new MeteredTokens(tokens, this.meter);
  }

  /** @param listener its address, the value of a label */
  http(listener: string): HttpMeters {
    return new HttpMeters(this.meter, listener);
  }
}
