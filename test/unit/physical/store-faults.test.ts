// Real servers without room, killed, and started again: what the node is told tells these apart, and its connections recover.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { openStore, storeSettings, whileStarting } from "#apps/server/consensus/open-store.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import { classifyBy } from "#physical/fault-of.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import type { StoreServer } from "#test/shared-store/servers/store-server.ts";
import { STORE_NAMES, STORES } from "#test/shared-store/servers/store-servers.ts";
import { until } from "#test/until.ts";
import { decide } from "../config/decide.ts";

const VALUE = new Uint8Array(2000).fill(0xa7);
/** Consul writes by itself too. When that is rejected first, it has no leader, and others only wait. */
const FULL_CONSUL = /^(?:full|unreachable)$/;

async function open({ storage, port }: StoreServer): Promise<SharedStore> {
  const { config } = decide(`${storage(port)}\nlistener "tcp" { tls_disable = true }`);
  const settings = storeSettings(config?.storage.sharedStore);
  return openStore(settings ?? assert.fail("no store is configured"), () => {});
}

for (const name of STORE_NAMES) {
  test(`${name}: a full server and one that is gone are told apart, and the same connections go on afterwards`, {
    skip: STORES[name].missing(),
  }, async () => {
    await using server = await STORES[name].start();
    const store = await open(server);
    let written = 0;
    const write = () => store.put(`log/${String(written++).padStart(8, "0")}`, VALUE);
    /** Some room may be left in the files that the server has. */
    const failure = (): Promise<string> =>
      until(`${name} refuses`, async () => {
        const error = await write().then(
          () => undefined,
          (reason: unknown) => reason,
        );
        return error === undefined ? undefined : store.faultOf(error);
      });
    try {
      await write();
      if (server.fill && server.clear) {
        await server.fill();
        assert.match(await failure(), name === "consul" ? FULL_CONSUL : /^full$/);
        await server.clear();
        await until("there is room again", () => write().then(() => true));
      }
      await server.kill();
      assert.equal(await failure(), "unreachable");
      await server.startAgain();
      await until("it writes again", () => write().then(() => true));
      assert.ok(sameBytes((await store.get("log/00000000")) ?? new Uint8Array(0), VALUE));
    } finally {
      await store.close();
    }
  });
}

test("the text of a full disk counts for each store", () => {
  const error = new Error("Consul: write /data/raft/raft.db: no space left on device");
  assert.equal(classifyBy({ rejecting: /denied/ })(error), "full");
});

test("a step of a start is repeated after a lost connection, and not after a rejection", async () => {
  const lost = {
    ECONNRESET: "read ECONNRESET",
    PROTOCOL_CONNECTION_LOST: "closed",
    "57P01": "terminating connection",
  };
  for (const [code, message] of Object.entries(lost)) {
    const failures = [Object.assign(new Error(message), { code })];
    const reasons: string[] = [];
    const step = async () => {
      const failure = failures.pop();
      if (failure) throw failure;
      return "started";
    };
    assert.equal(await whileStarting("mysql", step, (reason) => reasons.push(reason)), "started");
    assert.deepEqual(reasons, [message]);
  }
  const rejection = Object.assign(new Error("no rights"), { code: "42501" });
  await assert.rejects(
    whileStarting(
      "mysql",
      () => Promise.reject(rejection),
      () => assert.fail("it is not repeated"),
    ),
    /storage mysql: no rights/,
  );
});

test("a start waits for a database that takes connections and does not respond yet", async (t) => {
  const reasons: string[] = [];
  // An ErrorResponse (https://www.postgresql.org/docs/current/protocol-message-formats.html).
  const fields = Buffer.from("SFATAL\0C28P01\0Mwrong password\0\0");
  const rejection = Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), fields]);
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.on("data", () => reasons.length > 0 && socket.end(rejection));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const connectionUrl = `postgres://a:b@127.0.0.1:${port}/c?sslmode=disable`;
  const settings = { kind: "postgresql", connectionUrl, table: "t", maxConnections: 2 } as const;
  await assert.rejects(
    openStore(settings, (reason) => reasons.push(reason)),
    /storage postgresql: wrong password/,
  );
  assert.match(reasons.join(), /timeout/);
});
