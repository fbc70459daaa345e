// Rules that hold for every store that can keep a cluster's log.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { sameBytes, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { CertificateOptions } from "#lib/crypto/self-signed-certificate.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { until } from "#test/until.ts";
import { faultContract } from "./shared-store-faults.ts";

export interface StoreSubject<Server extends AsyncDisposable> {
  readonly name: string;
  /** For node:test: false, or why the tests are skipped. */
  readonly skip: string | false;
  start(): Promise<Server>;
  portOf(server: Server): number;
  /** A connection to the store of this name, which is empty at first. @param port the server's, or a proxy's */
  open(server: Server, name: string, port: number): Promise<SharedStore>;
  /** Kills the server and starts it again. Absent: it is a fake that keeps its data in memory. */
  restart?(server: Server): Promise<void>;
  /** Unusual but legal defaults for new sessions, by name. Each function returns one that undoes it. */
  readonly defaults?: Readonly<Record<string, (server: Server) => Promise<() => Promise<unknown>>>>;
  /** Tests of this store alone. */
  more?(server: () => Server): void;
}

/** Every byte there is, and no text. */
const BYTES = Uint8Array.from({ length: 512 }, (_, at) => at);

export function runStoreContract<Server extends AsyncDisposable>(subject: StoreSubject<Server>): void {
  const { name, skip, start, portOf, restart, defaults = {}, more } = subject;
  describe(name, { skip }, () => {
    let server: Server;
    let made = 0;
    const open = (at: string, port = portOf(server)) => subject.open(server, at, port);
    const openTwo: OpenTwo = async () => {
      const at = `contract${++made}`;
      const stores = [await open(at), await open(at)] as const;
      return { stores, ended: async () => void (await Promise.all(stores.map((store) => store.close()))) };
    };
    before(async () => {
      server = await start();
    });
    after(() => server[Symbol.asyncDispose]());
    contract(openTwo);
    faultContract({ open, port: () => portOf(server) });
    if (restart) restartContract(openTwo, () => restart(server));
    for (const [title, apply] of Object.entries(defaults))
      describe(`with ${title}`, () => {
        let undo: () => Promise<unknown>;
        before(async () => {
          undo = await apply(server);
        });
        after(() => undo());
        contract(openTwo);
      });
    more?.(() => server);
  });
}

export async function killAndStart(server: {
  kill(): Promise<void>;
  startAgain(): Promise<void>;
}): Promise<void> {
  await server.kill();
  await server.startAgain();
}

/** Opens two connections to a new store. */
type OpenTwo = () => Promise<{ stores: readonly [SharedStore, SharedStore]; ended(): Promise<void> }>;

/** One write of each kind, each with what the log contains afterward. */
const WRITES: readonly (readonly [(store: SharedStore) => Promise<unknown>, string])[] = [
  [(store) => store.create("log/01", utf8("a")), "a"],
  [(store) => store.create("log/02", utf8("b"), { key: "log/01", value: utf8("a") }), "a,b"],
  [(store) => store.put("log/03", utf8("c")), "a,b,c"],
  [(store) => store.remove({ after: "log/", before: "log/02" }), "b,c"],
  [(store) => store.replace("log/02", utf8("b"), utf8("d")), "d,c"],
];

async function logIn(store: SharedStore): Promise<string> {
  const records = await store.list({ after: "log/", before: "log/~" }, 10);
  return records.map(({ value }) => utf8Text(value)).join();
}

function restartContract(openTwo: OpenTwo, restart: () => Promise<void>): void {
  test("acknowledged writes survive a crash of the server", async (t) => {
    const { stores, ended } = await openTwo();
    t.after(ended);
    for (const [write] of WRITES) await write(stores[0]);
    await restart();
    assert.equal(await until("it reads again", () => logIn(stores[0])), WRITES.at(-1)?.[1]);
  });
}

function contract(openTwo: OpenTwo): void {
  test("a second connection sees each acknowledged write at once", async (t) => {
    const { stores, ended } = await openTwo();
    t.after(ended);
    for (const [write, log] of WRITES) {
      await write(stores[0]);
      assert.equal(await logIn(stores[1]), log);
    }
  });

  test("of many writers of one key, one succeeds, and all read what it wrote", async () => {
    const { stores, ended } = await openTwo();
    try {
      const writers = Array.from({ length: 8 }, (_, at) => utf8(`writer ${at}`));
      const won = await Promise.all(
        writers.map((value, at) => stores[at % 2 ? 1 : 0].create("log/01", value)),
      );
      assert.equal(won.filter(Boolean).length, 1);
      const expected = writers[won.indexOf(true)] ?? BYTES;
      for (const store of stores) assert.ok(sameBytes((await store.get("log/01")) ?? BYTES, expected));
      assert.equal(await stores[0].get("log/02"), undefined);
    } finally {
      await ended();
    }
  });

  test("a value is replaced only as it was read, also by two at once", async () => {
    const { stores, ended } = await openTwo();
    try {
      const [one, other] = stores;
      assert.equal(await one.replace("cluster/lease", utf8("a"), utf8("b")), false);
      await one.put("cluster/lease", BYTES);
      const won = await Promise.all([
        one.replace("cluster/lease", BYTES, utf8("one")),
        other.replace("cluster/lease", BYTES, utf8("other")),
      ]);
      assert.equal(won.filter(Boolean).length, 1);
      assert.equal(await other.replace("cluster/lease", BYTES, utf8("late")), false);
      const now = await one.get("cluster/lease");
      assert.ok(now && sameBytes(now, utf8(won[0] ? "one" : "other")));
      await other.put("cluster/lease", utf8("put"));
      assert.ok(sameBytes((await one.get("cluster/lease")) ?? BYTES, utf8("put")));
    } finally {
      await ended();
    }
  });

  test("a write that depends on the record before succeeds only while that is as it was written", async () => {
    const { stores, ended } = await openTwo();
    try {
      const [one, other] = stores;
      const first = { key: "log/01", value: BYTES };
      assert.equal(await one.create("log/02", utf8("2"), first), false);
      await one.remove({ after: "log/", before: "log/~" });
      assert.equal(await one.create(first.key, first.value), true);
      assert.equal(await other.create("log/02", utf8("2"), first), true);
      assert.equal(await one.create("log/02", utf8("late"), first), false);
      assert.equal(await one.create("log/03", utf8("3"), { key: "log/02", value: utf8("other") }), false);
      assert.ok(sameBytes((await other.get("log/02")) ?? BYTES, utf8("2")));
    } finally {
      await ended();
    }
  });

  test("keys are listed in order, without the ends and other folders, and removed likewise", async () => {
    const { stores, ended } = await openTwo();
    try {
      const [store] = stores;
      for (const key of ["log/0a", "log/01", "log/09", "log/ff", "lof/05", "node/05"])
        await store.put(key, utf8(key));
      const keys = async (after: string, before: string, limit = 10) =>
        (await store.list({ after, before }, limit)).map(({ key, value }) => {
          assert.ok(sameBytes(value, utf8(key)));
          return key;
        });
      assert.deepEqual(await keys("log/01", "log/~"), ["log/09", "log/0a", "log/ff"]);
      assert.deepEqual(await keys("log/", "log/~", 2), ["log/01", "log/09"]);
      await store.remove({ after: "log/", before: "log/0a" });
      assert.deepEqual(await keys("log/", "log/~"), ["log/0a", "log/ff"]);
      assert.deepEqual(await keys("node/", "node/~"), ["node/05"]);
    } finally {
      await ended();
    }
  });

  test("takes the largest value that it says", async () => {
    const { stores, ended } = await openTwo();
    try {
      const value = new Uint8Array(stores[0].maxValueBytes).fill(0xa7);
      assert.equal(await stores[0].create("piece/01", value), true);
      assert.ok(sameBytes((await stores[1].get("piece/01")) ?? BYTES, value));
    } finally {
      await ended();
    }
  });
}

interface CertifiedServer {
  readonly caPem: string;
  /** @returns the new authority */
  certify(options: CertificateOptions): Promise<string>;
}

/** The server gets a certificate of another authority while it is in use. @param open makes a store that trusts the file */
export async function requireNewAuthority(
  server: CertifiedServer,
  open: (caFile: string) => Promise<SharedStore>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-ca-"));
  const caFile = join(folder, "ca.pem");
  writeFileSync(caFile, server.caPem);
  const store = await open(caFile);
  assert.equal(await store.create("log/01", BYTES), true);
  writeFileSync(caFile, await server.certify({ names: [], addresses: ["127.0.0.1"] }));
  // Each needs a connection of its own, and the first ones fail.
  await until("all connections trust the new authority", async () => {
    const responses = await Promise.allSettled(Array.from({ length: 4 }, () => store.get("log/01")));
    return responses.every(({ status }) => status === "fulfilled") || undefined;
  });
  await store.close();
  rmSync(folder, { recursive: true });
}
