// Loads servers in turns with bare Hono, which answers a read of the same bytes, whatever they are asked: the harder
// measure for everything but reads.
import { type Contestant, contest, type Standing } from "../load/contest.ts";
import type { Target } from "../load/http1-client.ts";
import { Load } from "../load/load.ts";
import { numbered, type RequestParts } from "../load/request-parts.ts";
import { warmUp } from "../load/warm-up.ts";
import type { Row } from "../report/report.ts";
import type { BareHono, CannedResponse } from "./bare-hono.ts";

/** The request, and the server that gets it. `{n}` in the request is below `keys`. */
export interface Question {
  target: Target;
  request: RequestParts;
  keys: number;
}

export interface Entrant extends Question {
  /** Of the row in the report. */
  name: string;
  /** One process, or all that work on an answer. */
  pid: number | readonly number[];
}

export interface BesideHonoOptions {
  hono: BareHono;
  /** Over plain HTTP/1.1: its answer is the one that bare Hono gives. */
  sample: Question;
  connections: number;
  rounds: number;
  sliceMs: number;
  /** That each of them gives before anything is measured. */
  warmupResponses: number;
}

export async function besideHono(options: BesideHonoOptions, entrants: readonly Entrant[]): Promise<Row[]> {
  const { hono, sample, connections, warmupResponses } = options;
  await hono.respondWith(await responseOf(sample));
  using loads = new DisposableStack();
  const enter = async ({ target, request, keys }: Question): Promise<Load> =>
    loads.use(await Load.open({ target, connections, request, keys }));
  const target: Target = { host: "127.0.0.1", port: hono.port, protocol: "http1" };
  const { path, token = "" } = sample.request;
  const bare: Question = { ...sample, target, request: { method: "GET", path, token } };
  // All before the first is entered: a server closes connections that ask nothing for ten seconds.
  for (const question of [bare, ...entrants]) await warmUp(question, warmupResponses);
  const contestants: Contestant[] = [{ name: "hono", serverPid: hono.pid, load: await enter(bare) }];
  for (const entrant of entrants) {
    contestants.push({ name: entrant.name, serverPid: entrant.pid, load: await enter(entrant) });
  }
  const [calibration, ...own] = await contest(contestants, options);
  if (!calibration) return [];
  return own.map((standing, at) => ({
    name: entrants[at]?.name ?? "",
    figures: figuresOf(standing, calibration),
  }));
}

function figuresOf(own: Standing, hono: Standing): Record<string, number> {
  const { perSecond, p50Ms, p99Ms, cpuUs, share } = own;
  return {
    perSecond,
    p50Ms,
    p99Ms,
    ofHono: share,
    cpuUs,
    honoPerSecond: hono.perSecond,
    honoCpuUs: hono.cpuUs,
  };
}

/** The server's answer, byte for byte, without the headers that Node adds. */
async function responseOf({ target: { host, port }, request }: Question): Promise<CannedResponse> {
  const { method, path, token, body } = numbered(request, 0);
  const response = await fetch(`http://${host}:${port}${path}`, {
    method,
    headers: { "X-Vault-Token": token ?? "", "X-Vault-Request": "true" },
    ...(body !== undefined && { body }),
  });
  const headers = Object.fromEntries(response.headers);
  for (const name of ["date", "connection", "keep-alive", "content-length"]) delete headers[name];
  return { status: response.status, headers, body: await response.text() };
}
