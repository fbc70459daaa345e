// Fetches a whole state from another member into a new directory, which consensus then installs.
import type { MemberDialer } from "#cluster/membership/network/member-dialer.ts";
import type { NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { dialTimeouts } from "#cluster/membership/network/pinned-dial.ts";
import type { ClusterIds } from "#cluster/membership/node-file.ts";
import { parseMemberAddress } from "#lib/address/host-port.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { MemberContact } from "#raft/grpc/peer-protocol.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { pullState } from "./state-pull.ts";

export interface SnapshotRequest {
  readonly from: MemberContact;
  /** The state must include this entry. */
  readonly atLeast: number;
  readonly ids: ClusterIds;
}

export interface PulledState {
  readonly directory: string;
  readonly snapshot: Snapshot;
}

/** Each failed transfer lengthens the timeouts of the next, by as much as this delay has grown. */
const SLACK: Backoff = { firstMs: 15_000, maxMs: 120_000 };

export interface StatePullsOptions {
  /** @returns the path of a directory that does not exist yet */
  readonly newDirectory: () => string;
  readonly credentials: () => NodeCredentials;
  readonly dialer: MemberDialer;
  readonly clock: Clock;
}

export class StatePulls {
  readonly #options: StatePullsOptions;
  #current: AbortController | undefined;
  /** Transfers since the last one that succeeded. */
  #attempts = 0;

  constructor(options: StatePullsOptions) {
    this.#options = options;
  }

  cancel(): void {
    this.#current?.abort();
  }

  /**
   * Resolves when the state is durable.
   * @returns `undefined` when the member has no valid address
   * @throws DialError, StatePartError; the directory is removed then
   */
  async pull({ from, atLeast, ids }: SnapshotRequest): Promise<PulledState | undefined> {
    const address = parseMemberAddress(from.forwardingAddr);
    if (address === undefined) return undefined;
    const { newDirectory, credentials, dialer, clock } = this.#options;
    const slackMs = backoffMs(++this.#attempts, SLACK) - SLACK.firstMs;
    const directory = newDirectory();
    const aborts = new AbortController();
    this.#current = aborts;
    const snapshot = await writeSecondState(directory, (sink) =>
      pullState({
        target: { ...address, pins: from.pins },
        question: { atLeast, ...ids },
        dial: { credentials: credentials(), ...dialTimeouts(slackMs), wallMs: clock.wallMs() },
        connect: (target, options) => dialer.dial(from.incarnation, target, options),
        slackMs,
        sink,
        signal: aborts.signal,
      }),
    );
    this.#attempts = 0;
    return { directory, snapshot };
  }
}
