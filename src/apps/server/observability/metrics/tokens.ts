// Metrics of tokens and leases: lookup time, and how many are issued and expire.
import type { ExpiryWorkOptions } from "#core/jobs/expiry-work.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import type { Principal } from "#core/model/principal.ts";
import type { Route } from "#core/model/route.ts";
import type { IssuedLogin, LoginOrigin, Presented, TokenService } from "#core/model/services.ts";
import { eventNamespace } from "#core/state/event-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { ttlBucket } from "#core/telemetry/ttl-bucket.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { ThreadMeter } from "../threads/thread-meter.ts";

export class MeteredTokens implements TokenService {
  readonly #tokens: TokenService;
  readonly #timers;

  constructor(tokens: TokenService, meter: ThreadMeter) {
    this.#tokens = tokens;
    // Finding the token and its policies is one step here; Vault measures it in four places.
    this.#timers = meter.sampled([
      "core.check_token",
      "core.fetch_acl_and_token",
      "token.lookup",
      "policy.get_policy",
    ]);
  }

  identify(request: Presented, nowMs: number): Principal {
    const startedMs = this.#timers.begin();
    try {
      return this.#tokens.identify(request, nowMs);
    } finally {
      this.#timers.end(startedMs);
    }
  }

  entityOf(request: Presented, nowMs: number): string {
    return this.#tokens.entityOf(request, nowMs);
  }

  isValidOwner(...given: Parameters<TokenService["isValidOwner"]>): boolean {
    return this.#tokens.isValidOwner(...given);
  }

  placeOf(...of: Parameters<TokenService["placeOf"]>): ReturnType<TokenService["placeOf"]> {
    return this.#tokens.placeOf(...of);
  }

  identifyCredential(...of: Parameters<TokenService["identifyCredential"]>): Principal {
    return this.#tokens.identifyCredential(...of);
  }

  get delegations(): TokenService["delegations"] {
    return this.#tokens.delegations;
  }

  spendUse(...of: Parameters<TokenService["spendUse"]>): MaybePromise<Principal> {
    return this.#tokens.spendUse(...of);
  }

  refresh(...of: Parameters<TokenService["refresh"]>): Principal {
    return this.#tokens.refresh(...of);
  }

  resume(...of: Parameters<TokenService["resume"]>): Principal {
    return this.#tokens.resume(...of);
  }

  retire(...of: Parameters<TokenService["retire"]>): MaybePromise<void> {
    return this.#tokens.retire(...of);
  }

  issueLogin(transaction: Transaction, grant: AuthGrant, origin: LoginOrigin): MaybePromise<IssuedLogin> {
    return this.#tokens.issueLogin(transaction, grant, origin);
  }
}

/** Counts the issued tokens, by auth method, mount, time to live and type. */
export class TokenMeters {
  readonly #meter: Meter;
  readonly #create;
  readonly #createAccessor;
  readonly #store;
  readonly #register;
  readonly #roots;

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#create = meter.timer("token.create");
    this.#createAccessor = meter.timer("token.createAccessor");
    this.#store = meter.timer("token.store");
    this.#register = meter.timer("expire.register-auth");
    this.#roots = meter.counter("token.create_root");
  }

  /** Called with each response, whose token is already committed. */
  responded({ auth }: CoreResponse, { mount, match }: Route, tookMs: number): void {
    const { type, path, kind } = mount.entry;
    if (!auth || kind !== "auth") return;
    // Responses to renewals contain the token too.
    if (type === "token" && !match?.path.pattern.startsWith("create")) return;
    this.#create.observe(tookMs);
    // Not stored, but counted here, so that the dashboards' "created but not stored" stays 0.
    this.#store.observe(tookMs);
    if (auth.type === "service") this.#createAccessor.observe(tookMs);
    if (auth.type === "service" && auth.leaseSeconds > 0) this.#register.observe(tookMs);
    if (auth.policies.includes("root")) this.#roots.add();
    this.#meter
      .counter("token.creation", {
        auth_method: type,
        mount_point: path,
        creation_ttl: ttlBucket(auth.leaseSeconds),
        token_type: auth.type,
        namespace: eventNamespace(mount.entry),
      })
      .add();
  }
}

/** Counts the leases of secrets, by engine, mount and time to live. */
export class LeaseMeters {
  readonly #meter: Meter;
  readonly #register;

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#register = meter.timer("expire.register");
  }

  responded({ newLease }: CoreResponse, { mount: { entry } }: Route, tookMs: number): void {
    if (!newLease) return;
    this.#register.observe(tookMs);
    this.#meter
      .counter("secret.lease.creation", {
        secret_engine: entry.type,
        mount_point: entry.path,
        creation_ttl: ttlBucket(newLease.seconds),
        namespace: eventNamespace(entry),
      })
      .add();
  }
}

/** @returns the callback for tokens and leases that the expiry sweeper has removed */
export function meterEnded(meter: Meter): NonNullable<ExpiryWorkOptions["onEnded"]> {
  const revoke = meter.timer("expire.revoke");
  meter.counter("coffer.expired", { kind: "token" });
  return (kind, count, tookMs) => {
    revoke.observe(tookMs);
    meter.counter("coffer.expired", { kind }).add(count);
  };
}
