// Several loads in turns, slice by slice, so that what else the machine does meets all of them alike. Medians of slices;
// shares are taken round by round, against the first contestant.
import type { Allocations } from "../process/allocations.ts";
import { processMicros } from "../process/usage.ts";
import { median } from "../report/report.ts";
import type { Load } from "./load.ts";
import type { Slice } from "./load-process.ts";

export interface Contestant {
  name: string;
  load: Load;
  /** The processes whose processor time counts. */
  serverPid: number | readonly number[];
  /** Of a server that counts them. */
  allocations?: Allocations;
}

export interface ContestOptions {
  rounds: number;
  sliceMs: number;
  /** A turn takes so many answers, in place of `sliceMs`. */
  responses?: number;
}

export interface Standing {
  perSecond: number;
  p50Ms: number;
  p99Ms: number;
  /** Processor time of the server's process a request. */
  cpuUs: number;
  /** Bytes a request, where they are counted. */
  allocated?: number;
  /** Requests a second, as a share of the first contestant's in the same round. */
  share: number;
  /** CPU time per request, relative to the first contestant's in the same round. */
  cpuShare: number;
}

interface Turn extends Slice {
  cpuUs: number;
  allocated: number | undefined;
}

/** @returns standings in the order of the contestants */
export async function contest(
  contestants: readonly Contestant[],
  { rounds, sliceMs, responses }: ContestOptions,
): Promise<Standing[]> {
  const turn = (load: Load) => (responses === undefined ? load.slice(sliceMs) : load.responses(responses));
  // The load programs are new and have to warm up as well.
  for (const { load } of contestants) await turn(load);
  const turns: Turn[][] = contestants.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [at, contestant] of contestants.entries()) turns[at]?.push(await takeTurn(contestant, turn));
  }
  const [first = []] = turns;
  return turns.map((own) => standing(own, first));
}

async function takeTurn(
  { name, load, serverPid, allocations }: Contestant,
  turn: (load: Load) => Promise<Slice>,
): Promise<Turn> {
  const bytesBefore = await allocations?.bytes();
  const before = processMicros(serverPid);
  const slice = await turn(load).catch((error: Error) => {
    throw new Error(`${name}: ${error.message}`, { cause: error });
  });
  const cpuUs = (processMicros(serverPid) - before) / slice.responses;
  const bytes = await allocations?.bytes();
  return { ...slice, cpuUs, allocated: bytes && (bytes - (bytesBefore ?? 0)) / slice.responses };
}

function standing(own: readonly Turn[], first: readonly Turn[]): Standing {
  const middle = (figure: (turn: Turn) => number): number => median(own.map(figure));
  const paired = (figure: "perSecond" | "cpuUs"): number =>
    median(own.map((turn, round) => turn[figure] / (first[round]?.[figure] ?? Number.NaN)));
  const isCounted = own[0]?.allocated !== undefined;
  return {
    perSecond: middle((turn) => turn.perSecond),
    p50Ms: middle((turn) => turn.p50Ms),
    p99Ms: middle((turn) => turn.p99Ms),
    cpuUs: middle((turn) => turn.cpuUs),
    ...(isCounted && { allocated: middle((turn) => turn.allocated ?? Number.NaN) }),
    share: paired("perSecond"),
    cpuShare: paired("cpuUs"),
  };
}
