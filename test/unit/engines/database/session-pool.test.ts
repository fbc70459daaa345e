// Sessions with a database that are used again.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { widthOf } from "#engines/database/config/connection-record.ts";
import type { Session } from "#engines/database/plugins/plugin.ts";
import { SessionPool } from "#engines/database/plugins/session-pool.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { EgressError } from "#sdk/logical/egress.ts";

const time = { signal: new AbortController().signal, remainingMs: () => 30_000 };

test("after a session without an answer, no other one of the same time is tried", async () => {
  const opened: Session[] = [];
  const pool = new SessionPool({
    egress: { openSocket: () => new PassThrough(), exchange: () => assert.fail("there is no HTTP") },
    clock: { pause: async () => {}, wallMs: Date.now },
    maxIdle: 4,
    maxLifetimeMs: 0,
    async connect(line) {
      line.open({ host: "127.0.0.1", port: 1 });
      const session = {} as Session;
      opened.push(session);
      return session;
    },
  });
  await Promise.all([1, 2, 3].map(() => pool.use(time, async () => {})));
  assert.equal(opened.length, 3);
  const lost = pool.use(time, () => Promise.reject(new Error("the machine is gone")));
  await assert.rejects(lost, (error) => error instanceof EgressError);
  const next = await pool.use(time, async (session) => session);
  assert.equal(opened.indexOf(next), 3);
  pool.close();
});

async function aMountedPool(t: TestContext) {
  const server = createServer((socket) => socket.on("error", () => {}).resume()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const egress = new MountEgress();
  const sockets: Duplex[] = [];
  const pool = new SessionPool({
    egress,
    clock: { pause: async () => {}, wallMs: Date.now },
    maxIdle: 4,
    maxLifetimeMs: 0,
    async connect(line) {
      sockets.push(line.open({ host: "127.0.0.1", port }));
      return {} as Session;
    },
  });
  t.after(() => {
    pool.close();
    server.close();
  });
  return { egress, pool, sockets };
}

test("a session that was in use when the mount closed is not kept", async (t) => {
  const { egress, pool, sockets } = await aMountedPool(t);
  await pool.use(time, async () => egress.close());
  assert.equal(sockets[0]?.destroyed, true);
});

test("a session that opens after the mount closed serves its call and is not kept", async (t) => {
  const { egress, pool, sockets } = await aMountedPool(t);
  egress.close();
  const during = await pool.use(time, async () => sockets[0]?.destroyed);
  assert.deepEqual([during, sockets[0]?.destroyed], [false, true]);
});

test("closing the mount closes idle sessions, and lets a running call finish", async (t) => {
  const { egress, pool, sockets } = await aMountedPool(t);
  await Promise.all([1, 2].map(() => pool.use(time, async () => {})));
  const destroyed = await pool.use(time, async () => {
    egress.close();
    return sockets.map((socket) => socket.destroyed);
  });
  assert.deepEqual(destroyed, [true, false]);
});

test("below 0, max_open_connections is no limit", () => {
  const widths = [undefined, 0, 1, 10, -1].map((most) =>
    widthOf({ details: most === undefined ? {} : { max_open_connections: most } }),
  );
  assert.deepEqual(widths, [4, 4, 1, 10, 256]);
});
