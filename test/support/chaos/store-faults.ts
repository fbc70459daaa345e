// Faults of a storage backend that the nodes share, for `coffer chaos -local`.
import type { Fault, FaultContext, Faults } from "#apps/chaos/local/faults/fault.ts";
import type { StoreOnTheWay } from "#test/shared-store/servers/store-on-the-way.ts";

/** Some faults are over before the leader's lease expires. */
const MIN_MS = 300;
const MAX_MS = 8000;
const MINUTE_MS = 60_000;
const SLOWEST_MS = 1000;
const LOSSES = 5;

export function storeFaults(store: StoreOnTheWay): Faults {
  const { name, server } = store;
  const { fill, clear } = server;
  const fault = (run: Fault["run"]): Fault => ({ run, target: "store", keepsNodesUp: true });
  const interrupt = async (context: FaultContext, what: string, start: () => void, ms?: number) => {
    const forMs = ms ?? context.random.between(MIN_MS, MAX_MS);
    context.say(`${name} ${what} for ${forMs} ms`);
    start();
    await context.wait(forMs);
    store.heal();
  };
  return {
    "store-down": fault((context) => interrupt(context, "is down", () => store.reject())),
    // Alone, because a node that starts meanwhile gives up after 30 seconds.
    "store-down-long": {
      ...fault((context) => interrupt(context, "is down", () => store.reject(), MINUTE_MS)),
      isAlone: true,
    },
    "store-silent": fault((context) => interrupt(context, "does not respond", () => store.silence())),
    "store-slow": fault((context) => {
      const byMs = context.random.between(20, SLOWEST_MS);
      return interrupt(context, `responds ${byMs} ms late`, () => store.slowDown(byMs));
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
        await store.loseResponses(random.between(20, 500));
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
