import { Forwarder } from "#apps/server/request/forwarding/forwarder.ts";
import { type Leader, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

export { SELF, THERE } from "#test/forwarding/a-forwarding-node.ts";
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
  readonly #node = nodeIn(this);
  readonly crashes = this.#node.links.crashes;
  readonly #forwarder = new Forwarder(this.#node);

  handle(more: Partial<Request> = {}) {
    return this.#forwarder.handle(aRequest({ isFromNode: undefined as never, ...more }));
  }
}

function nodeIn(world: World) {
  return aForwardingNode({
    thread: {
      get barrier() {
        return { isSealed: world.sealed };
      },
      clock: { monotonicMs: () => world.nowMs },
      async pause(ms: number) {
        world.nowMs += ms;
        for (const [atMs, change] of world.changes) if (atMs <= world.nowMs) Object.assign(world, change);
        world.changes = world.changes.filter(([atMs]) => atMs > world.nowMs);
      },
    },
    paths: {
      of: ({ path }: Request) => ({ rawBody: { isForwarded: path.includes("snapshot") } }),
      isRepeatable: ({ path }: Request) => path === "pki/acme/new-order",
    },
    leaderRequests: { serve: (request: Request) => world.served.push(request) && world.serve() },
    links: {
      get isLeading() {
        return world.leading;
      },
      get isStopping() {
        return world.stopping;
      },
      get leader() {
        return world.leader;
      },
      forward: async ({ id }: Leader) => world.forwarded.push(id) && world.forward(),
    },
  });
}
