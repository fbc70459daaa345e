// An accounts world whose counterpart is a model of Azure or Google Cloud.
import { utf8 } from "#lib/base/bytes.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { CloudModel, ModelClock } from "#test/clouds/models/model.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { AccountsWorld } from "./accounts-world.ts";
import type { Counterpart } from "./counterpart.ts";
import type { EngineRow } from "./counterparts-of-engines.ts";
import { type Question, questionOf } from "./over-http.ts";

const TIMEOUT_MS = 10_000;

export interface CloudWorld<Model> extends AsyncDisposable {
  readonly world: AccountsWorld;
  readonly cloud: Model;
  /** Selects the calls that time out. */
  silence(selects: (question: Question) => boolean): void;
}

export async function cloudWorld<Model extends CloudModel>(
  row: Pick<EngineRow, "engine" | "setup">,
  modelOf: (clock: ModelClock) => Model,
): Promise<CloudWorld<Model>> {
  let world: AccountsWorld | undefined;
  let isSilent = (_question: Question) => false;
  const clock = {
    nowMs: () => world?.core.clock.monotonicMs() ?? 0,
    pause: async (ms: number) => await world?.core.clock.pause(ms),
  };
  const cloud = modelOf(clock);
  const egress = (server: Counterpart): Egress => ({
    ...connectOnlyTo([]),
    async exchange(request) {
      if (request.signal?.aborted) throw new EgressError("given up", "the request was aborted");
      // The world's time passes slowly while calls are counted.
      server.asked++;
      const question = questionOf(request);
      if (isSilent(question)) {
        await clock.pause(TIMEOUT_MS);
        throw new EgressError("timed out", "the server did not respond in time");
      }
      const [status, content] = await cloud.respond(question);
      return { status, headers: {}, bytes: utf8(content ? JSON.stringify(content) : "") };
    },
  });
  const started = await AccountsWorld.with({ ...row, setup: {}, egress });
  world = started;
  // The model has a clock only now.
  for (const [path, body] of Object.entries(row.setup))
    await world.must(world.core.post(`m/${path}`, { ...body }));
  return {
    world,
    cloud,
    silence(selects) {
      isSilent = selects;
    },
    [Symbol.asyncDispose]: () => started[Symbol.asyncDispose](),
  };
}
