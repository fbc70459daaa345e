import assert from "node:assert/strict";
import { test } from "node:test";
import { MeteredExternalCalls } from "#apps/server/observability/metrics/databases.ts";
import type { ExternalCallRunner } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import { Meter } from "#lib/metrics/meter.ts";

const mountOf = (type: string) => ({ entry: { type } }) as OpenMount;
const server = { connection: "app" };

test("accounts of databases are counted by what became of them, and questions are not", async () => {
  const meter = new Meter();
  const plain = { run: (_mount: unknown, _where: unknown, work: () => unknown) => work() };
  const externalCalls = new MeteredExternalCalls(plain as unknown as ExternalCallRunner, meter);
  const reject = () => Promise.reject(new Error("no"));
  await externalCalls.run(mountOf("database"), server, async () => {}, { purpose: "create" });
  await assert.rejects(
    externalCalls.run(mountOf("database"), server, reject, { purpose: "revoke" }),
    /^Error: no$/,
  );
  await externalCalls.run(mountOf("database"), server, async () => {});
  await externalCalls.run(mountOf("ldap"), server, async () => {}, { purpose: "create" });
  const { counters, timers } = meter.read();
  const counted = [
    ...timers.map(({ name, count }) => [name, count]),
    ...counters.map(({ name, total }) => [name, total]),
  ].filter(([, count]) => count !== 0);
  assert.deepEqual(counted, [
    ["database.NewUser", 1],
    ["database.DeleteUser", 1],
    ["database.DeleteUser.error", 1],
  ]);
});
