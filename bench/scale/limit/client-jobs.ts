// Clients that hold a node's memory without using it: stalled readers and idle connections.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as delay } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { type JobRun, routeOf, watchJob } from "./watch-job.ts";

const SECRET = "/v1/v1/keystore";
const STREAMS_PER_SESSION = 20;
const CONNECTING = 32;
/** Lets the node fill its budget before the next client arrives. */
const SETTLE_MS = 3000;

async function openSessions(
  { address, ca }: ReturnType<typeof routeOf>,
  count: number,
  owner: DisposableStack,
): Promise<ClientHttp2Session[]> {
  const secureContext = createSecureContext({ ca });
  const sessions: ClientHttp2Session[] = [];
  const openRest = async (): Promise<void> => {
    while (sessions.length < count) {
      const session = connect(address, { secureContext }).on("error", () => {});
      sessions.push(owner.adopt(session, () => session.destroy()));
      await once(session, "remoteSettings");
    }
  };
  await Promise.all(Array.from({ length: CONNECTING }, openRest));
  return sessions;
}

export async function stallReaders(run: JobRun): Promise<void> {
  const { cluster, ways, scale, record } = run;
  using root = cluster.root;
  (await root.put(SECRET, { jks: randomBytes(525_000).toString("base64") })).expect(200, 204);
  const count = Math.ceil((1400 * scale) / STREAMS_PER_SESSION);
  for (const way of ways) {
    const route = routeOf(cluster, way);
    const { headers, token } = route;
    using owner = new DisposableStack();
    const figures = await watchJob(run, async () => {
      for (const session of await openSessions(route, count, owner))
        for (let stream = 0; stream < STREAMS_PER_SESSION; stream++)
          session.request({ ":path": SECRET, "x-vault-token": token, ...headers }).on("error", () => {});
      await delay(5 * SETTLE_MS * scale);
      const startMs = performance.now();
      (await owner.use(route.client()).send({ method: "GET", path: SECRET, headers })).expect(200);
      return { nextReaderMs: performance.now() - startMs };
    });
    record(`${count * STREAMS_PER_SESSION} stalled readers of 700 KB, ${way}`, figures);
  }
}

export async function idleConnections(run: JobRun): Promise<void> {
  const { cluster, ways, scale, record } = run;
  for (const way of ways.filter((one) => one !== "forwarded")) {
    const route = routeOf(cluster, way);
    const open = (count: number) =>
      watchJob(run, async () => {
        using owner = new DisposableStack();
        const sessions = await openSessions(route, count, owner);
        await delay(SETTLE_MS * scale);
        return { stillOpen: sessions.filter(({ closed, destroyed }) => !closed && !destroyed).length };
      });
    const tenth = Math.ceil(1000 * scale);
    const small = await open(tenth);
    record(`${10 * tenth} idle HTTP/2 connections, ${way}`, await open(10 * tenth), small);
  }
}
