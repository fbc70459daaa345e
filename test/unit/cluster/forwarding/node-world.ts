import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { type Leader, ServeOrForward } from "#cluster/forwarding/serve-or-forward.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

export const SELF = 1;
export const THERE: Leader = { id: 2, apiAddress: "https://b:8200" };
export const response = new RelayedResponse({
  status: 204,
  contentType: undefined,
  headers: {},
  body: undefined,
});

/** A node whose world changes as time passes. */
export class World {
  nowMs = 0;
  leading = false;
  sealed = false;
  stopping = false;
  leader: Leader | undefined;
  served: Request[] = [];
  forwarded: number[] = [];
  serve: () => string = () => "here";
  forward: () => RelayedResponse = () => response;
  changes: [number, Partial<Pick<World, "leader" | "leading" | "serve" | "stopping">>][] = [];
  readonly crashes = new CrashReports(CrashReports.memory());

  readonly node = new ServeOrForward<string>({
    isLeading: () => this.leading,
    isSealed: () => this.sealed,
    forwardsUpload: ({ path }) => path.includes("snapshot"),
    isStopping: () => this.stopping,
    leader: () => this.leader,
    serve: (request) => {
      this.served.push(request);
      return this.serve();
    },
    forward: async ({ id }) => {
      this.forwarded.push(id);
      return this.forward();
    },
    watchCrash: (id) => this.crashes.watch(id),
    hasCrashed: this.crashes.watch(SELF),
    isRepeatable: ({ path }) => path === "pki/acme/new-order",
    clock: { monotonicMs: () => this.nowMs },
    pause: async (ms) => {
      this.nowMs += ms;
      for (const [atMs, change] of this.changes) if (atMs <= this.nowMs) Object.assign(this, change);
      this.changes = this.changes.filter(([atMs]) => atMs > this.nowMs);
    },
  });

  handle(more: Partial<Request> = {}) {
    return this.node.handle(aRequest({ isFromNode: undefined as never, ...more }));
  }
}
