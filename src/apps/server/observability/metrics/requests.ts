// Measures requests by kind, mount and path, and those in flight. This is a hot path: a mount's series are
// looked up once, and a synchronous response allocates nothing.

import type { CoreResponse } from "#core/model/core-response.ts";
import type { OpenMount, Route } from "#core/model/route.ts";
import type { MeteredRequest, RequestMeter } from "#core/model/services.ts";
import { accessOf } from "#core/model/tokenless-access.ts";
import { statusOf } from "#http-api/write-response.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { TimerName } from "#lib/metrics/catalogue.ts";
import type { Counter } from "#lib/metrics/counter.ts";
import type { Histogram } from "#lib/metrics/histogram.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { gauge } from "#lib/metrics/reading.ts";
import type { Timer } from "#lib/metrics/timer.ts";
import { isReadOperation, type Operation } from "#sdk/logical/operation.ts";
import type { InFlight } from "../in-flight.ts";
import type { MeasuredMounts } from "./measured-mounts.ts";
import { LeaseMeters, TokenMeters } from "./tokens.ts";

/** `2xx` to `5xx`. */
type StatusClass = 2 | 3 | 4 | 5;

interface OperationMeters {
  readonly timer: Timer;
  readonly byClass: Partial<Record<StatusClass, Counter>>;
}

const MS_PER_SECOND = 1000;

/** Rate, errors and duration of the requests to one mount. Labels hold its path, never that of a secret. */
class MountMeters {
  readonly #meter: Meter;
  readonly #path: string;
  readonly #duration: Histogram;
  readonly #operations: Partial<Record<Operation, OperationMeters>> = {};

  /** @param path with trailing slash */
  constructor(meter: Meter, path: string) {
    this.#meter = meter;
    this.#path = path;
    this.#duration = meter.histogram("coffer.mount_request_duration_seconds", { mount_point: path });
  }

  responded(operation: Operation, statusClass: StatusClass, tookMs: number): void {
    this.#operations[operation] ??= this.#begin(operation);
    const { timer, byClass } = this.#operations[operation];
    timer.observe(tookMs);
    byClass[statusClass] ??= this.#counter(operation, statusClass);
    byClass[statusClass].add();
    this.#duration.observe(tookMs / MS_PER_SECOND);
  }

  #begin(operation: Operation): OperationMeters {
    return { timer: this.#meter.timer(`route.${operation}.${nameOfMount(this.#path)}`), byClass: {} };
  }

  #counter(operation: Operation, statusClass: StatusClass): Counter {
    const labels = { mount_point: this.#path, operation, code: `${statusClass}xx` };
    return this.#meter.counter("coffer.mount_requests", labels);
  }
}

/** Vault's names contain the mount's path, with dashes for what the formats do not allow. */
function nameOfMount(path: string): string {
  return path.replace(/[^A-Za-z0-9_]/g, "-");
}

type TimersOfPath = Partial<Record<Operation, readonly TimerName[]>>;

const POLICY: TimersOfPath = {
  read: ["policy.get_policy"],
  create: ["policy.set_policy"],
  update: ["policy.set_policy"],
  patch: ["policy.set_policy"],
  delete: ["policy.delete_policy"],
  list: ["policy.list_policies"],
};
const REVOKE: TimersOfPath = { update: ["token.revoke", "token.revoke-tree", "expire.revoke-by-token"] };
const RENEW: TimersOfPath = { update: ["expire.renew-token"] };
const LOOKUP_TIMERS: readonly TimerName[] = ["token.lookup", "expire.fetch-lease-times-by-token"];
const LOOKUP: TimersOfPath = { read: LOOKUP_TIMERS, update: LOOKUP_TIMERS };

/** Vault's timers for single paths: by type of the engine, declared path and operation. */
const TIMED: Readonly<Record<string, Readonly<Record<string, TimersOfPath>>>> = {
  system: {
    "policies/acl": { list: ["policy.list_policies"] },
    "policies/acl/:name*": POLICY,
    policy: { read: ["policy.list_policies"], list: ["policy.list_policies"] },
    "policy/:name*": POLICY,
    seal: { update: ["core.seal_with_request"] },
    "step-down": { update: ["core.step_down"] },
    "leases/lookup": { update: ["expire.fetch-lease-times"] },
    "leases/renew": { update: ["expire.renew"] },
    "leases/renew/:url_lease_id*": { update: ["expire.renew"] },
    "leases/revoke-prefix/:prefix*": { update: ["expire.revoke-prefix"] },
    "leases/revoke-force/:prefix*": { update: ["expire.revoke-force"] },
  },
  token: {
    lookup: LOOKUP,
    "lookup-self": LOOKUP,
    "lookup-accessor": LOOKUP,
    renew: RENEW,
    "renew-self": RENEW,
    "renew-accessor": RENEW,
    revoke: REVOKE,
    "revoke-self": REVOKE,
    "revoke-accessor": REVOKE,
    "revoke-orphan": { update: ["token.revoke", "expire.revoke-by-token"] },
  },
};

class PathTimers {
  readonly #meter: Meter;

  /** Creates all timers, so that each shows a 0 from the start. */
  constructor(meter: Meter) {
    this.#meter = meter;
    for (const paths of Object.values(TIMED)) {
      for (const names of Object.values(paths).flatMap((path) => Object.values(path))) {
        for (const name of names) meter.timer(name);
      }
    }
  }

  observe(route: Route, operation: Operation, tookMs: number): void {
    const paths = TIMED[route.mount.entry.type];
    if (paths === undefined || !route.match) return;
    for (const timer of this.#timersOf(paths[route.match.path.pattern]?.[operation])) timer.observe(tookMs);
  }

  #timersOf(names: readonly TimerName[] = []): Timer[] {
    return names.map((name) => this.#meter.timer(name));
  }
}

export interface RequestMetersOptions {
  meter: Meter;
  inFlight: InFlight;
  /** Further mounts are measured together. */
  maxMounts: number;
  mounts: MeasuredMounts;
}

/** Labels of mounts above the limit, and of requests without a mount. */
const OTHERS = "(others)";
const NOWHERE = "(none)";

export class RequestMeters implements RequestMeter {
  readonly #options: RequestMetersOptions;
  readonly #byPath = new Map<string, MountMeters>();
  #byMount = new WeakMap<OpenMount, MountMeters>();
  readonly #requests;
  readonly #logins;
  readonly #dropped;
  readonly #paths: PathTimers;
  readonly #tokens: TokenMeters;
  readonly #leases: LeaseMeters;

  constructor(options: RequestMetersOptions) {
    const { meter, inFlight } = options;
    this.#options = options;
    this.#requests = meter.timer("core.handle_request");
    this.#logins = meter.timer("core.handle_login_request");
    this.#dropped = meter.counter("coffer.metrics_dropped_series");
    this.#paths = new PathTimers(meter);
    this.#tokens = new TokenMeters(meter);
    this.#leases = new LeaseMeters(meter);
    meter.gauges(() => [gauge("core.in_flight_requests", inFlight.count)]);
    meter.tallies(() => this.#forget(options.mounts.takeDeleted()));
  }

  #forget(paths: ReadonlySet<string>): void {
    if (paths.size === 0) return;
    for (const path of paths) this.#byPath.delete(path);
    this.#byMount = new WeakMap();
    // Different paths can have the same name.
    const names = new Set(paths.values().map(nameOfMount)).difference(
      new Set(this.#byPath.keys().map(nameOfMount)),
    );
    this.#options.meter.remove((name, { mount_point = "" }) =>
      name.startsWith("route.") ? names.has(name.slice(name.lastIndexOf(".") + 1)) : paths.has(mount_point),
    );
  }

  measure<M extends MeteredRequest>(
    metered: M,
    serve: (metered: M) => MaybePromise<CoreResponse>,
  ): MaybePromise<CoreResponse> {
    const startedMs = performance.now();
    let result: MaybePromise<CoreResponse>;
    try {
      result = serve(metered);
    } catch (error) {
      this.#rejected(metered, error, startedMs);
      throw error;
    }
    if (result instanceof Promise) return this.#later(metered, result, startedMs);
    this.#responded(metered, result, startedMs);
    return result;
  }

  async #later(
    metered: MeteredRequest,
    result: Promise<CoreResponse>,
    startedMs: number,
  ): Promise<CoreResponse> {
    const ended = this.#options.inFlight.begin(metered.request);
    try {
      const settled = await result;
      this.#responded(metered, settled, startedMs);
      return settled;
    } catch (error) {
      this.#rejected(metered, error, startedMs);
      throw error;
    } finally {
      ended();
    }
  }

  #responded(metered: MeteredRequest, result: CoreResponse, startedMs: number): void {
    const tookMs = performance.now() - startedMs;
    // The response has the resolved operation: `create` for an update of something new.
    this.#ended(metered, result.operation as Operation, { statusClass: classOf(result), tookMs });
    if (result.auth && metered.route) this.#tokens.responded(result, metered.route, tookMs);
    if (result.newLease && metered.route) this.#leases.responded(result, metered.route, tookMs);
  }

  #rejected(metered: MeteredRequest, error: unknown, startedMs: number): void {
    const status = error instanceof VaultError ? statusOf(error.code) : 500;
    const statusClass = Math.floor(status / 100) as StatusClass;
    this.#ended(metered, metered.request.operation, { statusClass, tookMs: performance.now() - startedMs });
  }

  #ended({ request, route }: MeteredRequest, operation: Operation, end: End): void {
    const { statusClass, tookMs } = end;
    if (!route) {
      this.#ofPath(NOWHERE).responded(operation, statusClass, tookMs);
      return;
    }
    const { entry } = route.mount;
    const access = entry.type === "system" || entry.kind === "auth" ? accessOf(route, request) : "token";
    if (access !== "none") this.#requests.observe(tookMs);
    else if (entry.kind === "auth") this.#logins.observe(tookMs);
    this.#ofMount(route.mount).responded(operation, statusClass, tookMs);
    this.#paths.observe(route, operation, tookMs);
  }

  #ofMount(mount: OpenMount): MountMeters {
    const known = this.#byMount.get(mount);
    if (known) return known;
    const meters = this.#ofPath(mount.entry.path);
    this.#options.mounts.add(mount);
    this.#byMount.set(mount, meters);
    return meters;
  }

  #ofPath(path: string): MountMeters {
    const known = this.#byPath.get(path);
    if (known) return known;
    if (this.#byPath.size >= this.#options.maxMounts && path !== OTHERS) {
      this.#dropped.add();
      return this.#ofPath(OTHERS);
    }
    const meters = new MountMeters(this.#options.meter, path);
    this.#byPath.set(path, meters);
    return meters;
  }
}

interface End {
  statusClass: StatusClass;
  tookMs: number;
}

/** As in http-api/write-response.ts, a read without a response is a 404. */
function classOf({ response, operation, auth }: CoreResponse): StatusClass {
  if (response?.status !== undefined) return Math.floor(response.status / 100) as StatusClass;
  return isReadOperation(operation) && !response && !auth ? 4 : 2;
}
