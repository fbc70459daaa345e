// The cost of kv's handlers without HTTP, consensus and disk: `node bench/kv-handlers.ts [--quick] [--json]`. A read is
// storage lookup (in memory), decryption and handler; a write is that, the handler and the encryption of everything
// that it proposes. `pipeline` adds routing, token, policy and the rest of a request. Median of
// rounds, microseconds of this thread's processor time, so that others on the machine count for little.
// Exits 1 when a kv v2 read or write takes over a multiple of its encryption in the same run: 12 µs and 40 µs where
// decrypting 600 bytes takes 4 µs and encrypting them 5.5 µs.
import { HandlerCall } from "#core/pipeline/handler-call.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { Transaction } from "#core/state/transaction.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { readOptions } from "#test/command/read-options.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";

const { quick: isQuick, json } = readOptions({ quick: false, json: false });
const KEYS = isQuick ? 20 : 1000;
const ROUNDS = isQuick ? 1 : 21;
const PER_ROUND = isQuick ? 100 : 4000;
/** In decryptions of the same run: 12 µs where one takes 4. */
const MAX_READ = 3;
/** In what a write must encrypt and decrypt: 40 µs where that takes 15. */
const MAX_WRITE = 2.7;

const value = {
  username: "app",
  password: "s3cr3t-0123456789",
  url: "postgres://db.internal:5432/app",
  n: 42,
};

interface Row {
  name: string;
  us: number;
}

async function aFilledCore(): Promise<TestCore> {
  const core = await aCore({
    engines: [kvEngine],
    mounts: [
      { path: "v1/", type: "kv" },
      { path: "v2/", type: "kv", options: { version: "2" } },
    ],
  });
  for (let key = 0; key < KEYS; key++) {
    await core.post(`v1/app/${key}`, value);
    // Full of versions, as a key that is written again and again is.
    for (let version = 0; version < 12; version++) await core.post(`v2/data/app/${key}`, { data: value });
  }
  return core;
}

/** The handler of a request, with a transaction of its own each time. */
function handlerOf(core: TestCore, test: TestRequest): () => Transaction {
  const { thread, store, clock, node } = core;
  const request = asRequest(test, core.rootToken);
  const route = thread.router.find("root", request.path);
  const operation = route?.match?.path.operations[request.operation as "read" | "update"];
  if (!route?.match || !operation) throw new Error(`no ${request.operation} on ${request.path}`);
  const { mount, match } = route;
  const data = request.parameters.get("data");
  const fields = { ...Object.fromEntries(match.captured), ...(data !== undefined && { data }) };
  return () => {
    const transaction = new Transaction({ store, barrier: thread.barrier, nowMs: clock.logTimeMs() });
    const parts = {
      request,
      principal: undefined,
      dispatcher: undefined,
      snapshot: undefined,
      mount,
      transaction,
      views: viewsOfMount(transaction, { namespace: "root", uuid: mount.entry.uuid }, thread.cache),
      credentials: thread.effectServices.effects.credentials(transaction, "root", mount),
      warnings: [],
      attempt: { isOutdated: false, identifyAgain: () => undefined, authorizeAgain: () => {} },
    };
    const call = new HandlerCall(parts, request.operation, fields, undefined);
    operation.run(mount.instance, call);
    if (transaction.hasWrites) transaction.proposal(node.nextId());
    return transaction;
  };
}

function measure(name: string, works: readonly (() => unknown)[]): Row {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const before = process.threadCpuUsage();
    for (let at = 0; at < PER_ROUND; at++) works[at % works.length]?.();
    const { user, system } = process.threadCpuUsage(before);
    times.push((user + system) / PER_ROUND);
  }
  times.sort((a, b) => a - b);
  return { name, us: Number((times[ROUNDS >> 1] ?? 0).toFixed(2)) };
}

const core = await aFilledCore();
const each = (make: (key: number) => () => unknown) => Array.from({ length: KEYS }, (_, key) => make(key));
const get = (path: string): TestRequest => ({ method: "GET", path });
const post = (path: string, body: object): TestRequest => ({ method: "POST", path, body: { ...body } });
const handled = (test: TestRequest) => {
  const request = asRequest(test, core.rootToken);
  return () => core.thread.pipeline.handle(request);
};

const { barrier } = core.thread;
const record = new Uint8Array(600);
const sealed = barrier.encrypt("logical/root/path", record);

const rows = [
  measure("decrypt 600 bytes", [() => barrier.decrypt("logical/root/path", sealed)]),
  measure("encrypt 600 bytes", [() => barrier.encrypt("logical/root/path", record)]),
  measure(
    "v2 read, handler",
    each((key) => handlerOf(core, get(`v2/data/app/${key}`))),
  ),
  measure(
    "v2 read, pipeline",
    each((key) => handled(get(`v2/data/app/${key}`))),
  ),
  measure(
    "v2 write, handler",
    each((key) => handlerOf(core, post(`v2/data/app/${key}`, { data: value }))),
  ),
  measure(
    "v1 read, handler",
    each((key) => handlerOf(core, get(`v1/app/${key}`))),
  ),
  measure(
    "v1 read, pipeline",
    each((key) => handled(get(`v1/app/${key}`))),
  ),
  measure(
    "v1 write, handler",
    each((key) => handlerOf(core, post(`v1/app/${key}`, value))),
  ),
];

const usOf = (name: string) => rows.find((row) => row.name === name)?.us ?? 0;
const crypto = { decrypt: usOf("decrypt 600 bytes"), encrypt: usOf("encrypt 600 bytes") };
const gates = [
  { name: "v2 read, handler", most: MAX_READ * crypto.decrypt },
  { name: "v2 write, handler", most: MAX_WRITE * (2 * crypto.encrypt + crypto.decrypt) },
];
process.exitCode = isQuick || gates.every(({ name, most }) => usOf(name) <= most) ? 0 : 1;
if (json) console.log(JSON.stringify(rows, null, 2));
else for (const { name, us } of rows) console.log(`${name.padEnd(20)} ${us} µs`);
