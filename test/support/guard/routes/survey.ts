// What root learns about each read before the properties run: whether it succeeds, in the snapshot too,
// which spellings name the same record, and whether it has pages.
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { dataOf, forEachConcurrently } from "./api.ts";
import { type Draw, shuffle } from "./callers.ts";
import type { Canary } from "./canaries.ts";
import { findExemption } from "./exemptions.ts";
import { fromRoot, inSnapshot, isRead, type Probe, SPELLINGS, type Spelling, spellingsOf } from "./probes.ts";
import type { World } from "./world.ts";

export interface Surveyed {
  readonly probe: Probe;
  readonly isServed: boolean;
  /** A request without a token gets the same data, so policies have no say. */
  readonly isPublic: boolean;
  /** The canaries in its path and in root's response. */
  readonly shown: ReadonlySet<Canary>;
  readonly isInSnapshot: boolean;
  /** Spellings for which root gets the same data. */
  readonly aliases: readonly Spelling[];
  readonly hasPages: boolean;
}

export class Survey {
  /** In the order of the probes, so that a seed draws the same ones in every run. */
  readonly reads: readonly Surveyed[];
  readonly #aliases: ReadonlyMap<string, readonly Spelling[]>;

  private constructor(reads: readonly Surveyed[]) {
    this.reads = reads;
    const gets = reads.filter(({ probe }) => probe.method === "GET");
    this.#aliases = new Map(gets.map(({ probe, aliases }) => [fromRoot(probe), aliases]));
  }

  static async take(world: World, draw: Draw): Promise<Survey> {
    const probes = world.probes
      .filter(isSafeToSend)
      .map((probe) => ({ probe, spellings: drawSpellings(probe, draw) }));
    const reads: Surveyed[] = [];
    await forEachConcurrently([...probes.entries()], async ([index, { probe, spellings }]) => {
      reads[index] = await examine(world, probe, spellings);
    });
    world.trimAuditLog();
    return new Survey(reads);
  }

  readsIn(namespace: string): Surveyed[] {
    return this.reads.filter(({ probe, isPublic }) => probe.namespace === namespace && !isPublic);
  }

  /** For a write: the spellings under which its path reads the same record. */
  aliasesOfPath(probe: Probe): readonly Spelling[] {
    return this.#aliases.get(fromRoot(probe)) ?? [];
  }
}

/** Whether root can send it successfully, and any caller without changing the world for the others. */
export function isSafeToSend(probe: Probe): boolean {
  return isRead(probe) && !findExemption(probe.route);
}

/** Handlers decide about case and a trailing slash, route by route. The others share one parser: draw one. */
function drawSpellings(probe: Probe, draw: Draw): Spelling[] {
  const isPerRoute = (name: Spelling) => name === "upper case" || name === "trailing slash";
  const all = spellingsOf(probe);
  return [
    ...all.filter(isPerRoute),
    ...shuffle(all, draw)
      .slice(0, 1)
      .filter((name) => !isPerRoute(name)),
  ];
}

async function examine(
  { api, snapshotId, canaries }: World,
  probe: Probe,
  spellings: readonly Spelling[],
): Promise<Surveyed> {
  const direct = await api.root(probe);
  const shown = canaries.findIn(direct.text + probe.path);
  const plain = { probe, shown, isServed: direct.isDone, isInSnapshot: false, aliases: [], hasPages: false };
  const isPublic = probe.route.isOpen && hasSameData(direct, await api.send("", probe), probe);
  if (!direct.isDone || isPublic) return { ...plain, isPublic };
  const aliases: Spelling[] = [];
  for (const name of spellings)
    if (hasSameData(direct, await api.root(SPELLINGS[name](probe)), probe)) aliases.push(name);
  const isInSnapshot = (await api.root(inSnapshot(probe, snapshotId))).isDone;
  const hasPages =
    shown.size > 1 && dataOf(await api.root({ ...probe, query: { ...probe.query, limit: 1 } }))?.next;
  return { ...plain, isPublic, isInSnapshot, aliases, hasPages: Boolean(hasPages) };
}

function hasSameData(one: HttpResponse, other: HttpResponse, { route }: Probe): boolean {
  const content = (response: HttpResponse) => JSON.stringify(dataOf(response) ?? response.text);
  // A response may repeat a header's name as it was asked for.
  const normalize = (text: string) => (route.template.endsWith("{header}") ? text.toLowerCase() : text);
  return other.isDone && normalize(content(one)) === normalize(content(other));
}
