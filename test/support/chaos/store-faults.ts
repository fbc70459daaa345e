// Faults of a storage backend that the nodes share, for `coffer chaos -local`.
import type { Fault, FaultContext, Faults } from "#apps/chaos/local/faults/fault.ts";
import type { StoreProxy } from "#test/shared-store/servers/store-proxy.ts";
import type { StoreServer } from "#test/shared-store/servers/store-server.ts";

/** Some faults are over before the leader's lease expires. */
const MIN_MS = 300;
const MAX_MS = 8000;
/** Several deadlines, so that a stall can use up a node's connections. */
const MAX_STALL_MS = 20_000;
const MINUTE_MS = 60_000;
const SLOWEST_MS = 1000;
const LOSSES = 5;

export function storeFaults(name: string, server: StoreServer, proxy: StoreProxy): Faults {
  const { fill, clear } = server;
  const fault = (run: Fault["run"]): Fault => ({ run, target: "store", keepsNodesUp: true });
  const interrupt = async (context: FaultContext, what: string, start: () => void, ms?: number) => {
    const forMs = ms ?? context.random.between(MIN_MS, MAX_MS);
    context.say(`${name} ${what} for ${forMs} ms`);
    start();
    await context.wait(forMs);
    proxy.heal();
  };
  return {
    "store-down": fault((context) => interrupt(context, "is down", () => proxy.reject())),
    // Alone, because a node that starts meanwhile gives up after 30 seconds.
    "store-down-long": {
      ...fault((context) => interrupt(context, "is down", () => proxy.reject(), MINUTE_MS)),
      isAlone: true,
    },
    "store-silent": fault((context) => interrupt(context, "does not respond", () => proxy.silence())),
    "store-stall": fault((context) => interrupt(context, "holds its responses", () => proxy.stall())),
    "store-failover": fault(async ({ random, say, wait }) => {
      const stallMs = random.below(2) * random.between(MIN_MS, MAX_STALL_MS);
      say(`${name} stalls for ${stallMs} ms, then fails over and leaves its connections open but silent`);
      proxy.stall();
      await wait(stallMs);
      proxy.failOverSilently();
      // Nodes notice it only at their deadline.
      await wait(MAX_MS);
    }),
    "store-slow": fault((context) => {
      const byMs = context.random.between(20, SLOWEST_MS);
      return interrupt(context, `responds ${byMs} ms late`, () => proxy.slowDown(byMs));
    }),
    "store-restart": fault(async ({ random, say, wait }) => {
      say(`SIGKILL to ${name}`);
      await server.kill();
      await wait(random.below(3000));
      await server.startAgain();
    }),
    "store-loses-responses": fault(async ({ random, say, wait }) => {
      say(`connections to ${name} break ${LOSSES} times, after it has executed the requests`);
      for (let loss = 0; loss < LOSSES; loss++) {
        await proxy.loseResponses(random.between(20, 500));
        await wait(random.below(500));
      }
    }),
    ...(fill &&
      clear && {
        "store-full": fault(async ({ random, say, wait }) => {
          const forMs = random.between(MIN_MS, MAX_MS);
          say(`${name} is full for ${forMs} ms`);
          await fill.call(server);
          await wait(forMs);
          await clear.call(server);
        }),
      }),
  };
}
