// Tells the main thread how the requests of this thread's clients end, whichever node serves them.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { Pipeline } from "#core/pipeline/pipeline.ts";
import { pathFromRoot } from "#core/state/mount-entry.ts";
import {
  type FailingRequests,
  HISTORY_MS,
  isFailureStatus,
  type RequestGroup,
  type Tally,
} from "#core/verification/conditions/request-rules.ts";
import { type Outcome, statusOf } from "#http-api/write-response.ts";
import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { CAUSED_BY_CLIENT, VaultError } from "#lib/base/vault-error.ts";
import { PROBE_PATHS } from "#lib/http/admission/probe-paths.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import { inNamespaceOf } from "./named-objects.ts";

const REPORT_MS = 250;

export class ResponseWatch {
  readonly #thread: Pick<CoreResources, "status" | "clock" | "barrier">;
  readonly #main: Rpc<MainMethods>;
  readonly #pipeline: Pick<Pipeline, "place" | "findRoute">;
  readonly #tallies = new Map<string, Tally>();

  constructor(
    thread: Pick<CoreResources, "status" | "clock" | "barrier">,
    main: Rpc<MainMethods>,
    pipeline: Pick<Pipeline, "place" | "findRoute">,
  ) {
    this.#thread = thread;
    this.#main = main;
    this.#pipeline = pipeline;
  }

  /** Of all threads. @param sinceMs monotonic time before which responses do not count */
  failing(sinceMs: number): Promise<FailingRequests> {
    return this.#main.call("failingRequests", { nowMs: this.#thread.clock.monotonicMs(), sinceMs });
  }

  watch(request: Request, serve: () => MaybePromise<Outcome>): MaybePromise<Outcome> {
    try {
      const outcome = serve();
      if (!isPromise(outcome)) this.#note(request, statusOfOutcome(outcome));
      else
        outcome.then(
          (settled) => this.#note(request, statusOfOutcome(settled)),
          (error: unknown) => this.#note(request, statusOfError(error)),
        );
      return outcome;
    } catch (error) {
      this.#note(request, statusOfError(error));
      throw error;
    }
  }

  #note(request: Request, status: number): void {
    const { status: node, clock } = this.#thread;
    const isFailure = isFailureStatus(status);
    const failedAtMs = node.get("requestFailedAtMs");
    // A node without recent failures pays nothing more.
    if (!isFailure && (failedAtMs === 0 || clock.monotonicMs() - failedAtMs > HISTORY_MS)) return;
    const group = this.#groupOf(request);
    if (!group) return;
    const atMs = clock.monotonicMs();
    if (isFailure) node.set("requestFailedAtMs", Math.ceil(atMs));
    if (this.#tallies.size === 0) setTimeout(() => this.#report(), REPORT_MS).unref();
    const key = `${group.mount} ${group.subject}`;
    const { requests = 0, failures = 0, status: last = 0 } = this.#tallies.get(key) ?? {};
    const counts = { requests: requests + 1, failures: failures + Number(isFailure) };
    this.#tallies.set(key, { ...group, ...counts, status: isFailure ? status : last, atMs });
  }

  /** `undefined`: its status tells a state, as that of a probe, a sealed node or a locked namespace does. */
  #groupOf(incoming: Request): RequestGroup | undefined {
    if (PROBE_PATHS.has(incoming.path) || this.#thread.barrier.isSealed) return undefined;
    try {
      const { namespace, path } = this.#pipeline.place(incoming);
      const route = this.#pipeline.findRoute(namespace, path);
      if (!route?.match) return undefined;
      const { entry } = route.mount;
      const { operations, pattern } = route.match.path;
      // The roles of one mount can depend on different external systems.
      if (!Object.values(operations).some((one) => "isExternal" in one))
        return { mount: pathFromRoot(entry), subject: pattern };
      return { mount: pathFromRoot(entry), subject: route.relative, object: inNamespaceOf(entry, [path]) };
    } catch {
      return undefined;
    }
  }

  #report(): void {
    this.#main.call("responded", [...this.#tallies.values()]).catch(() => {});
    this.#tallies.clear();
  }
}

function statusOfOutcome(outcome: Outcome): number {
  if ("requestId" in outcome) return outcome.response?.status ?? 200;
  return "status" in outcome ? judged(outcome.status, outcome.headers) : 200;
}

function statusOfError(error: unknown): number {
  return error instanceof VaultError ? judged(statusOf(error.code), error.headers) : 500;
}

function judged(status: number, headers: Readonly<Record<string, string>> = {}): number {
  return CAUSED_BY_CLIENT in headers ? 400 : status;
}
