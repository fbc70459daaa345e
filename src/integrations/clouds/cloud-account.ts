// Calls a cloud's services with cached credentials. They are renewed before they expire, when one of their
// files changes, and when the cloud rejects them.
import { fileFingerprint } from "#lib/client/file-fingerprints.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { EgressError, type EgressExchangeResponse } from "#sdk/logical/egress.ts";
import {
  type CloudContext,
  callService,
  type ServiceCall,
  type ServiceClock,
  ServiceRejection,
} from "./service-call.ts";

export interface Granted<C> {
  readonly value: C;
  /** Wall-clock time; `undefined`: it never expires. */
  readonly endsAtMs: number | undefined;
}

export interface CredentialSource<C> {
  obtain(): Promise<Granted<C>>;
  /** Files that the credentials come from. */
  readonly files: readonly string[];
  /** Whether new credentials may resolve the error. */
  isAboutCredentials(rejection: ServiceRejection): boolean;
}

/** Credentials are renewed this long before they expire, or after 75% of a short lifetime. */
const EARLY_MS = 5 * 60_000;
/** After a renewal failed, the old ones are used for this long before the next attempt. */
const RETRY_MS = 10_000;
/** A slower renewal continues in the background, since stalled storage would cost the leadership. */
const RENEWAL_WAIT_MS = 1000;

interface Held<C> extends Granted<C> {
  readonly fingerprint: string;
  renewAtMs: number;
}

export class CloudAccount<C> {
  readonly #context: CloudContext;
  readonly #clock: ServiceClock = { skewMs: 0 };
  #source: CredentialSource<C>;
  #held: Held<C> | undefined;
  #obtaining: Promise<C> | undefined;
  #isClosed = false;

  constructor(source: CredentialSource<C>, context: CloudContext) {
    this.#source = source;
    this.#context = context;
  }

  /** @returns the response; the caller wipes its secrets. @throws as `callService`, and CredentialError */
  call(callWith: (credentials: C) => ServiceCall): Promise<EgressExchangeResponse> {
    return this.use((credentials) => callService(callWith(credentials), this.#context, this.#clock));
  }

  /** Retries rejected work once with new credentials. @throws as `work`; CredentialError, EgressError */
  async use<T>(work: (credentials: C) => Promise<T>): Promise<T> {
    const credentials = await this.#credentialsForUse();
    try {
      return await work(credentials);
    } catch (error) {
      if (!(error instanceof ServiceRejection && this.#source.isAboutCredentials(error))) throw error;
      if (this.#held?.value === credentials) this.#held = undefined;
      return await work(await this.#credentialsForUse());
    }
  }

  /** Credentials come from a different service, so a failure here means that the call was not sent. */
  async #credentialsForUse(): Promise<C> {
    try {
      return await this.credentials();
    } catch (error) {
      if (error instanceof ServiceRejection && error.isFinal) throw new CredentialError(error.message);
      if (error instanceof ServiceRejection || error instanceof EgressError)
        throw new EgressError("unreachable", error.message, { cause: error });
      throw error;
    }
  }

  /** @throws as `obtain`, unless the old ones are still good */
  async credentials(): Promise<C> {
    const held = this.#held;
    const nowMs = this.#context.wallMs();
    if (held && nowMs < held.renewAtMs && held.fingerprint === fileFingerprint(this.#source.files))
      return held.value;
    this.#obtaining ??= this.#obtainOnce();
    const obtaining = this.#obtaining;
    if (!held || (held.endsAtMs ?? Infinity) <= nowMs) return await obtaining;
    try {
      const isSameSource = held.fingerprint === fileFingerprint(this.#source.files);
      if (!isSameSource || (await settlesWithin(RENEWAL_WAIT_MS, obtaining))) return await obtaining;
    } catch (error) {
      if (held !== this.#held) throw error;
    }
    if (held !== this.#held) return await obtaining;
    held.renewAtMs = nowMs + RETRY_MS;
    return held.value;
  }

  /** Replaces the source of credentials. */
  reload(source: CredentialSource<C>): void {
    this.#source = source;
    this.#held = undefined;
    this.#obtaining = undefined;
  }

  /** Forgets the credentials. Those that are being fetched still reach their callers. */
  close(): void {
    this.#isClosed = true;
    this.#held = undefined;
  }

  #obtainOnce(): Promise<C> {
    const obtaining = this.#obtain(this.#source).finally(() => {
      if (this.#obtaining === obtaining) this.#obtaining = undefined;
    });
    return obtaining;
  }

  async #obtain(source: CredentialSource<C>): Promise<C> {
    // Taken first: a file that changes while it is read is read again.
    const fingerprint = fileFingerprint(source.files);
    const { value, endsAtMs } = await source.obtain();
    if (this.#isClosed || source !== this.#source) return value;
    const nowMs = this.#context.wallMs();
    const lifeMs = (endsAtMs ?? Infinity) - nowMs;
    this.#held = { value, endsAtMs, fingerprint, renewAtMs: nowMs + lifeMs - Math.min(EARLY_MS, lifeMs / 4) };
    return value;
  }
}

function settlesWithin(ms: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms, false);
    const settled = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(settled, settled);
  });
}
