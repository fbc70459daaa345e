// Clients that hold a node's memory without using it: stalled readers and idle connections.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as delay } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { Http1Client } from "../../load/http1-client.ts";
import { HEALTH } from "../../load/probe.ts";
import { requestBytes } from "../../load/request-parts.ts";
import { rssAnonMiB } from "../../process/usage.ts";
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
      const { status } = await owner.use(route.client()).send({ method: "GET", path: SECRET, headers });
      return { nextReaderMs: performance.now() - startMs, nextReaderFailed: Number(status !== 200) };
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

/** Each protocol gets its own standby, and a first round that grows the heap and compiles the code. */
export async function connectionCosts({ cluster, scale, record }: JobRun): Promise<void> {
  using owner = new DisposableStack();
  const count = Math.ceil(1500 * scale);
  const openHttp1 = () =>
    Array.fromAsync({ length: count }, async () => {
      const client = owner.adopt(await Http1Client.open(cluster.targetOf(2)), (one) => one.close());
      // Without a request, the header timeout would close it.
      await client.send({ parts: HEALTH, bytes: requestBytes(HEALTH) });
    });
  for (const [name, pid = 0, open] of [
    ["HTTP/2", cluster.pids[1], () => openSessions(routeOf(cluster, "standby"), count, owner)],
    ["HTTP/1.1", cluster.pids[2], openHttp1],
  ] as const) {
    await open();
    const beforeMiB = rssAnonMiB(pid);
    await open();
    record(`an idle ${name} connection with TLS`, { kib: ((rssAnonMiB(pid) - beforeMiB) * 1024) / count });
  }
}
