// Faults of the store that the nodes share. All nodes are well, and none of them can lead for long without it.
import { setTimeout as delay } from "node:timers/promises";
import type { StoreOnTheWay } from "#test/shared-store/servers/store-on-the-way.ts";
import type { Fault, FaultContext } from "./fault.ts";

/** Some are over before a lease ends. */
const MIN_MS = 300;
const MAX_MS = 8000;
const MINUTE_MS = 60_000;
const SLOWEST_MS = 1000;
const LOSSES = 5;

function storeOf({ store }: FaultContext): StoreOnTheWay {
  if (store === undefined) throw new Error("the nodes share no store");
  return store;
}

async function reject(context: FaultContext, forMs: number): Promise<void> {
  const store = storeOf(context);
  context.say(`${store.name} is gone for ${forMs} ms`);
  store.reject();
  await delay(forMs);
  store.heal();
}

async function silence(context: FaultContext): Promise<void> {
  const store = storeOf(context);
  const forMs = context.random.between(MIN_MS, MAX_MS);
  context.say(`${store.name} says nothing for ${forMs} ms`);
  store.silence();
  await delay(forMs);
  store.heal();
}

async function slowDown(context: FaultContext): Promise<void> {
  const { random, say } = context;
  const store = storeOf(context);
  const forMs = random.between(MIN_MS, MAX_MS);
  const byMs = random.between(20, SLOWEST_MS);
  say(`${store.name} answers ${byMs} ms later, for ${forMs} ms`);
  store.slowDown(byMs);
  await delay(forMs);
  store.heal();
}

async function loseResponses(context: FaultContext): Promise<void> {
  const { random, say } = context;
  const store = storeOf(context);
  say(`connections to ${store.name} are lost ${LOSSES} times, after it has done what it was asked`);
  for (let loss = 0; loss < LOSSES; loss++) {
    await store.loseResponses(random.between(20, 500));
    await delay(random.below(500));
  }
}

async function restart(context: FaultContext): Promise<void> {
  const { random, say } = context;
  const { name, server } = storeOf(context);
  say(`SIGKILL to ${name}`);
  await server.kill();
  await delay(random.below(3000));
  await server.startAgain();
}

async function fill(context: FaultContext): Promise<void> {
  const { random, say } = context;
  const { name, server } = storeOf(context);
  const forMs = random.between(MIN_MS, MAX_MS);
  if (!server.fill || !server.clear) return say(`${name} cannot be made full on this machine`);
  say(`${name} is full for ${forMs} ms`);
  await server.fill();
  await delay(forMs);
  await server.clear();
}

export const storeFaults = {
  "store gone": {
    needs: "store",
    run: (context) => reject(context, context.random.between(MIN_MS, MAX_MS)),
  },
  // A node that starts meanwhile gives up after half a minute.
  "store gone for a minute": { needs: "store", isAlone: true, run: (context) => reject(context, MINUTE_MS) },
  "store silent": { needs: "store", run: silence },
  "store slow": { needs: "store", run: slowDown },
  "store restarted": { needs: "store", run: restart },
  "store full": { needs: "store", run: fill },
  "answers of the store lost": { needs: "store", run: loseResponses },
} satisfies Record<string, Fault>;
