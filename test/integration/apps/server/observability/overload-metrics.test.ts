import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Exposition } from "#test/exposition.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

let server: UnsealedServer;

before(async () => {
  server = await UnsealedServer.start({ tls: false, requestThreads: 2 });
});
after(() => server[Symbol.asyncDispose]());

async function scrape(): Promise<string> {
  return (await server.root.get("/v1/sys/metrics?format=prometheus")).expect(200).text;
}

test("a burst of password logins shows in its queue, and leaves it with its clients", async () => {
  const queue = "password_hash";
  const length = async (): Promise<number> =>
    new Exposition(await scrape()).value("coffer_queue_length", { queue });
  (await server.root.put("/v1/sys/auth/userpass", { type: "userpass" })).expect(204);
  (await server.root.put("/v1/auth/userpass/users/ann", { password: "right" })).expect(204);
  {
    using clients = server.anybody.with({ sockets: 250 });
    for (let sent = 0; sent < 250; sent++)
      clients.put("/v1/auth/userpass/login/ann", { password: "right" }).catch(() => {});
    await until("the logins wait", async () => (await length()) > 64);
  }
  await until("the queue is empty", async () => (await length()) === 0);
  assert.ok(
    new Exposition(await scrape()).value("coffer_overload_rejections_total", { queue, reason: "abandoned" }) >
      0,
  );
});

test("the series of a mount path disappear with its last mount, and return with a new one", async () => {
  (await server.root.put("/v1/sys/namespaces/team")).expect(200);
  using team = server.root.with({ namespace: "team" });
  const isShown = async (): Promise<boolean> => (await scrape()).includes("shortlived");
  for (let round = 0; round < 2; round++) {
    for (const client of [server.root, team]) {
      (await client.put("/v1/sys/mounts/shortlived", { type: "kv" })).expect(204);
      (await client.get("/v1/shortlived/a")).expect(404);
    }
    (await server.root.delete("/v1/sys/mounts/shortlived")).expect(204);
    await until("the series are shown", async () => await isShown());
    (await team.delete("/v1/sys/mounts/shortlived")).expect(204);
    await until("the series are gone", async () => !(await isShown()));
  }
});
