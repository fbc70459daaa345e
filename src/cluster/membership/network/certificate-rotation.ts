// Rotates the node's certificate at runtime. The next one is issued and announced, and used once every member
// knows its pin. The old pin stays valid until all calls that began with the old certificate have finished.
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ConsensusCaller } from "../consensus-methods.ts";
import {
  adoptNextCredentials,
  credentialsIssuedAtMs,
  issueNextCredentials,
  nextCredentials,
  openCredentials,
} from "./node-credentials.ts";

export interface CertificateRotationOptions {
  readonly dataDirectory: string;
  readonly nodeId: string;
  readonly lifetimeMs: number;
  readonly consensus: ConsensusCaller;
  /** Resolves when the request threads use the credentials in the file. */
  readonly renewRequestThreads: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A transfer of the whole state is the longest call between members. */
const MAX_OVERLAP_MS = 3_600_000;
const CHECK_INTERVAL = { minMs: 100, maxMs: 60_000 };
/** After this time the log names the members that do not know the next certificate yet. */
const WARN_AFTER_MS = 600_000;

export class CertificateRotation {
  readonly #options: CertificateRotationOptions;
  readonly #intervalMs: number;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  #check: Promise<void> = Promise.resolve();
  /** When members were told of the next certificate. */
  #announcedAtMs: number | undefined;
  #hasWarned = false;
  /** How long members still accept the previous certificate. */
  #previous: { readonly untilMs: number } | undefined;

  constructor(options: CertificateRotationOptions) {
    this.#options = options;
    this.#intervalMs = Math.max(
      CHECK_INTERVAL.minMs,
      Math.min(options.lifetimeMs / 50, CHECK_INTERVAL.maxMs),
    );
    this.#schedule();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    await this.#check;
  }

  #schedule(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#check = this.#step()
        .catch((error: Error) => this.#failed(error))
        .finally(() => this.#schedule());
    }, this.#intervalMs).unref();
  }

  #failed(error: Error): void {
    if (this.#isClosed) return;
    this.#options.logger.warn("could not rotate the node's certificate", { reason: error.message });
  }

  async #step(): Promise<void> {
    const { dataDirectory, nodeId, lifetimeMs, clock } = this.#options;
    const next = nextCredentials(dataDirectory);
    if (next !== undefined) {
      await this.#exchange(next.pin);
    } else if (this.#previous !== undefined) {
      if (clock.monotonicMs() >= this.#previous.untilMs) await this.#forgetPrevious();
    } else if (clock.wallMs() - credentialsIssuedAtMs(dataDirectory) >= lifetimeMs) {
      await issueNextCredentials(dataDirectory, nodeId);
    }
  }

  /** Announces the next certificate, and uses it when every member knows it. */
  async #exchange(nextPin: string): Promise<void> {
    const { dataDirectory, lifetimeMs, consensus, renewRequestThreads, clock, logger } = this.#options;
    const pins = [(await this.#current()).pin, nextPin];
    if (this.#announcedAtMs === undefined) {
      await consensus.call("credentialsChanged", { pins });
      this.#announcedAtMs = clock.monotonicMs();
    }
    const unaware = await consensus.call("membersWithout", { pin: nextPin });
    if (unaware.length > 0) {
      this.#warnOnce(unaware);
      return;
    }
    adoptNextCredentials(dataDirectory);
    this.#announcedAtMs = undefined;
    this.#hasWarned = false;
    this.#previous = { untilMs: clock.monotonicMs() + Math.min(lifetimeMs / 4, MAX_OVERLAP_MS) };
    await renewRequestThreads();
    await consensus.call("credentialsChanged", { pins });
    logger.info("rotated the node's cluster certificate", { sha256: nextPin });
  }

  async #forgetPrevious(): Promise<void> {
    await this.#options.consensus.call("credentialsChanged", { pins: [(await this.#current()).pin] });
    this.#previous = undefined;
  }

  #current() {
    return openCredentials(this.#options.dataDirectory, this.#options.nodeId);
  }

  #warnOnce(members: readonly string[]): void {
    const { clock, logger } = this.#options;
    if (this.#hasWarned || clock.monotonicMs() - (this.#announcedAtMs ?? 0) < WARN_AFTER_MS) return;
    this.#hasWarned = true;
    logger.warn("the node keeps its old certificate until these members know the new one", {
      members: members.join(),
    });
  }
}
