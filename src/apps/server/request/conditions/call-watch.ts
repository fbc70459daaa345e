// Tells the main thread how this thread's calls to external systems end.
import type { ExternalCallConditions, ExternalCallRunner } from "#core/model/external-work.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type MountEntry, storedAt } from "#core/state/mount-entry.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import type { CallOutcome, RecentCalls } from "../../observability/recent-calls.ts";

/** A stream of successes is reported once in this time. */
const REPEAT_MS = 1000;
const DIRECTORY = "ldap";

export class CallWatch {
  readonly #thread: Pick<CoreResources, "status" | "clock" | "barrier">;
  readonly #main: Rpc<MainMethods>;
  readonly #succeeded = new Set<string>();
  #clearedAtMs = 0;

  constructor(thread: Pick<CoreResources, "status" | "clock" | "barrier">, main: Rpc<MainMethods>) {
    this.#thread = thread;
    this.#main = main;
  }

  /** Of all threads. */
  recent(): Promise<readonly RecentCalls[]> {
    return this.#main.call("recentCalls", this.#thread.clock.wallMs());
  }

  /** Only calls with a purpose count. Others may try settings that are not saved. */
  watching(calls: ExternalCallRunner): ExternalCallRunner {
    return {
      holdReason: () => calls.holdReason(),
      run: (mount, where, work, conditions = {}) => {
        const call = calls.run(mount, where, work, conditions);
        if (conditions.purpose === undefined) return call;
        return this.#watch(call, mount.entry, where.connection, (error) => outcomeOf(error, conditions));
      },
    };
  }

  /** A login uses its directory without an external call. A wrong password shows that the directory works. */
  watchDirectory(egress: Egress, entry: MountEntry): void {
    const withDirectory = egress.withDirectory.bind(egress);
    egress.withDirectory = (server, work) =>
      this.#watch(withDirectory(server, work), entry, DIRECTORY, (error) =>
        error instanceof EgressError && error.failure !== "refused" ? outcomeOf(error, {}) : "succeeded",
      );
  }

  async #watch<T>(
    call: Promise<T>,
    entry: MountEntry,
    connection: string,
    judge: (error: unknown) => CallOutcome | undefined,
  ): Promise<T> {
    const { status, barrier } = this.#thread;
    const term = status.openLeaderTerm;
    try {
      const result = await call;
      this.#note(entry, connection, "succeeded");
      return result;
    } catch (error) {
      // A node aborts its calls when it stops leading.
      const outcome = status.openLeaderTerm === term && !barrier.isSealed ? judge(error) : undefined;
      if (outcome) this.#note(entry, connection, outcome);
      throw error;
    }
  }

  #note(entry: MountEntry, connection: string, outcome: CallOutcome): void {
    const { clock } = this.#thread;
    const { accessor } = entry;
    const key = `${accessor}/${connection}`;
    if (clock.monotonicMs() - this.#clearedAtMs > REPEAT_MS) {
      this.#succeeded.clear();
      this.#clearedAtMs = clock.monotonicMs();
    }
    if (outcome !== "succeeded") this.#succeeded.delete(key);
    else if (this.#succeeded.has(key)) return;
    else this.#succeeded.add(key);
    const { namespace } = storedAt(entry);
    const ended = { namespace, accessor, connection, outcome, atMs: clock.wallMs() };
    this.#main.call("callEnded", ended).catch(() => {});
  }
}

/** @returns `undefined` if the failure says nothing about the external system, or has its own condition */
function outcomeOf(
  error: unknown,
  { purpose, clientWaitsMs, stopped }: ExternalCallConditions,
): CallOutcome | undefined {
  if (stopped?.aborted || (clientWaitsMs?.() ?? 1) <= 0) return undefined;
  const failure = error instanceof EgressError ? error.failure : undefined;
  if (failure === "refused" || error instanceof RejectedCallError)
    return purpose === "create" ? "rejected" : undefined;
  return failure === undefined || failure === "busy" ? undefined : "unanswered";
}
