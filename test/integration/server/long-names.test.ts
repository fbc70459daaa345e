// Lists and the steps of background work must be bounded in bytes, not only in their number of names.
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { HttpClient } from "#test/http-client/http-client.ts";
import { startServer } from "#test/server-for-tests.ts";

const server = await startServer();
const root = new HttpClient(server).with({ token: server.rootToken });
after(async () => {
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
});

const send = (method: string, path: string, body?: unknown) =>
  root.send({ method, path: `/v1/${path}`, body });

async function mountWithLongNames(mountPath: string, path: string): Promise<void> {
  (await send("POST", mountPath, { type: "kv" })).expect(204);
  for (let at = 0; at < 200; at++)
    (await send("POST", `${path}/${at}${"a".repeat(30_000)}`, { a: "1" })).expect(204);
}

async function eventually(path: string, status: number): Promise<void> {
  const deadlineMs = performance.now() + 120_000;
  while ((await send("GET", path)).status !== status && performance.now() < deadlineMs) await setTimeout(50);
  (await send("GET", path)).expect(status);
}

test("a KV mount with long names and a secret of almost max_entry_size is upgraded and removed", async () => {
  await mountWithLongNames("sys/mounts/old", "old");
  (await send("POST", "old/large", { a: "x".repeat(1_048_000) })).expect(204);
  (await send("POST", "sys/mounts/old/tune", { options: { version: "2" } })).expect(200);
  await eventually("old/data/large", 200);
  (await send("DELETE", "sys/mounts/old")).expect(204);
});

test("a namespace with long names is deleted", async () => {
  (await send("POST", "sys/namespaces/team", {})).expect(200);
  await mountWithLongNames("team/sys/mounts/kv", "team/kv");
  (await send("DELETE", "sys/namespaces/team")).expect(200);
  await eventually("sys/namespaces/team", 404);
});

test("the list of token roles is rejected if its long names are too large", async () => {
  for (let at = 0; at < 1150; at++)
    (await send("POST", `auth/token/roles/${at}${"a".repeat(30_000)}`, {})).expect(204);
  (await send("GET", "auth/token/roles?list=true")).expect(400);
});
