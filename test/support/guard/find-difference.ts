// Plays random worlds until a server and the model differ, and makes that world as small as it can.
import { seededRandom } from "#test/seeded-random.ts";
import { drawWorld } from "./draw-world.ts";
import { Model } from "./model.ts";
import { type PlayedServer, playWorld } from "./play-world.ts";
import { type Question, type Response, sameResponse } from "./question.ts";

interface Difference {
  /** The last one is answered differently. */
  readonly world: readonly Question[];
  readonly expected: Response;
  readonly got: Response;
  readonly text: string;
}

export interface Round {
  seed: number;
  isForVault: boolean;
  /** Whether to begin another world. */
  goesOn: (played: number) => boolean;
  report: (difference: string) => void;
}

const WORLDS_AT_ONCE = 8;
const QUESTIONS = 150;
/** Then the smallest world so far is small enough: a test must end in time to show it. */
const SHRINKING_MS = 30_000;

/** @returns the number of worlds */
export async function playWorlds(server: PlayedServer, round: Round): Promise<number> {
  const { seed, isForVault, goesOn, report } = round;
  let played = 0;
  await Promise.all(
    Array.from({ length: WORLDS_AT_ONCE }, async () => {
      while (goesOn(played)) {
        const mark = `w${++played}s${seed}e`;
        const { below } = seededRandom(seed * 10_000 + played);
        const world = drawWorld({ mark, isForVault, length: QUESTIONS }, below);
        const found = await differenceIn(server, world).catch((error: Error) => {
          report(`world ${mark}: ${error.message}`);
          return undefined;
        });
        if (found) report(printed(await shrinkDifference(server, found, mark)));
      }
    }),
  );
  return played;
}

async function differenceIn(
  server: PlayedServer,
  drawn: readonly Question[],
): Promise<Difference | undefined> {
  const model = new Model();
  const predictions = new Map<Question, Response>();
  for (const question of drawn)
    if (model.canPredict(question)) predictions.set(question, model.ask(question));
  const world = [...predictions.keys()];
  let asked = 0;
  let found: Difference | undefined;
  await playWorld(server, world, (question, got, { text }) => {
    asked++;
    const expected = predictions.get(question) as Response;
    if (sameResponse(expected, got)) return true;
    found = { world: world.slice(0, asked), expected, got, text };
    return false;
  });
  return found;
}

/** @param mark part of all names of the world, which gets new ones for each try */
async function shrinkDifference(server: PlayedServer, found: Difference, mark: string): Promise<Difference> {
  let tries = 0;
  let smallest = found;
  const endMs = Date.now() + SHRINKING_MS;
  for (let size = found.world.length >> 1; size > 0; size = size >> 1) {
    for (let at = smallest.world.length - 1 - size; at >= 0 && Date.now() < endMs; at -= size) {
      const { world } = smallest;
      const fewer = renamed(world.toSpliced(at, size), mark, `${mark}n${++tries}`);
      const still = await differenceIn(server, fewer).catch(() => undefined);
      const isSame = still?.world.length === fewer.length && outcomes(still) === outcomes(found);
      if (isSame) smallest = { ...still, world: renamed(still.world, `${mark}n${tries}`, mark) };
    }
  }
  return smallest;
}

const outcomes = ({ expected, got }: Difference): string => `${expected.outcome} ${got.outcome}`;

function renamed(world: readonly Question[], mark: string, other: string): Question[] {
  return JSON.parse(JSON.stringify(world).replaceAll(mark, other));
}

/** As commands that show it again. */
function printed({ world, expected, got, text }: Difference): string {
  const lines = world.map(({ method, namespace, path, body, as = "root", from, wrapSeconds, keep }) => {
    const shown = { ...body };
    const words = [`${as}:`, method, `${namespace && `(${namespace}) `}${path}`, JSON.stringify(shown)];
    return [
      ...words,
      from && `from ${from}`,
      wrapSeconds && `wrapped for ${wrapSeconds} s`,
      keep && `→ ${Object.keys(keep)}`,
    ]
      .filter(Boolean)
      .join(" ");
  });
  return [...lines, `expected ${JSON.stringify(expected)}, got ${JSON.stringify(got)}: ${text}`].join("\n");
}
