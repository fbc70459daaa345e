/** How long each contestant's turns are, how many it gets, and over how many connections it is asked. */
export interface LoadPlan {
  rounds: number;
  sliceMs: number;
  warmupResponses: number;
  connections: number[];
}

export interface AskedLoad {
  /** To see that the bench runs; its verdicts decide nothing. */
  quick: boolean;
  rounds: number | undefined;
  "slice-ms": number | undefined;
  /** Such as `1,32`; "" for the bench's usual ones. */
  connections: string;
}

export function loadPlan(asked: AskedLoad, quickConnections = "1,32"): LoadPlan {
  const { quick, rounds, connections, "slice-ms": sliceMs } = asked;
  return {
    rounds: rounds ?? (quick ? 2 : 9),
    sliceMs: sliceMs ?? (quick ? 200 : 700),
    warmupResponses: quick ? 0 : 30_000,
    connections: (connections || (quick ? quickConnections : "1,32,256")).split(",").map(Number),
  };
}
