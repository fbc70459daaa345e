// Writes at a site that may be replaced meanwhile, and what its nodes list of them afterwards.
import { setTimeout as delay } from "node:timers/promises";
import type { HttpClient } from "#test/http-client/http-client.ts";

const PAUSE_MS = 20;

export interface SteadyWrites {
  /** The paths of those that were answered. */
  readonly taken: readonly string[];
  /** Resolves when the last one is answered. */
  end(): Promise<readonly string[]>;
}

/** One after the other, each at a path of its own below `kv/` and `name`. */
export function writeSteadily(client: HttpClient, name: string): SteadyWrites {
  const taken: string[] = [];
  let isOver = false;
  const writing = (async () => {
    for (let at = 0; !isOver; at++) {
      const path = `kv/${name}/${at}`;
      const response = await client.put(`/v1/${path}`, { at }).catch(() => undefined);
      if (response?.status === 204) taken.push(path);
      else await delay(PAUSE_MS);
    }
  })();
  return {
    taken,
    end: async () => {
      isOver = true;
      await writing;
      return taken;
    },
  };
}

/** The paths that the node's own list has. @param client may read it */
export async function missingWrites(client: HttpClient): Promise<string[]> {
  const { take_overs: lists } = (await client.get("/v1/sys/site/missing-writes")).expect(200).data;
  return lists.flatMap(({ writes }: { writes: { path: string }[] }) => writes.map(({ path }) => path));
}

/** Those that were answered, are gone, and are in no list. @param client of the cluster as it went on */
export async function unlisted(
  taken: readonly string[],
  client: HttpClient,
  replaced: readonly HttpClient[],
): Promise<{ readonly lost: number; readonly unlisted: readonly string[] }> {
  const listed = new Set((await Promise.all(replaced.map(missingWrites))).flat());
  const responses = await Promise.all(taken.map((path) => client.get(`/v1/${path}`)));
  const lost = taken.filter((_, at) => responses[at]?.status === 404);
  return { lost: lost.length, unlisted: lost.filter((path) => !listed.has(path)) };
}
