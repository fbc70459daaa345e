// Audit devices behind a socket, as a server uses them.
import assert from "node:assert/strict";
import { once } from "node:events";
import net, { type AddressInfo } from "node:net";
import { after, before, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

let server: UnsealedServer;
before(async () => {
  server = await UnsealedServer.start({ tls: false });
});
after(() => server[Symbol.asyncDispose]());

test("entries go to a socket; once its peer is gone the file alone is enough, and nobody waits", async () => {
  let text = "";
  const sockets = new Set<net.Socket>();
  const collector = net.createServer((socket) => {
    sockets.add(socket.unref());
    socket.on("data", (data) => {
      text += data;
    });
    socket.on("error", () => {});
  });
  collector.listen(0, "127.0.0.1").unref();
  await once(collector, "listening");
  const address = `127.0.0.1:${(collector.address() as AddressInfo).port}`;
  const { root } = server;
  const enable = (path: string, type: string, options: Record<string, string>) =>
    root.put(`/v1/sys/audit/${path}`, { type, options });
  (await enable("far", "socket", { address, write_timeout: "1s" })).expect(204);
  (await root.get("/v1/sys/mounts")).expect(200);
  await until("the entry arrives", () =>
    /^\{"time":.*"path":"sys\/mounts".*"response"/m.test(text) ? true : undefined,
  );

  (await enable("near", "file", { file_path: `${server.process.folder}/audit.log` })).expect(204);
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => collector.close(resolve));
  for (let request = 0; request < 20; request++) (await root.get("/v1/sys/mounts")).expect(200);
  await until("the log says so", () =>
    /audit device cannot record entries: device=far\//.test(server.process.output) ? true : undefined,
  );
  (await root.delete("/v1/sys/audit/far")).expect(204);
});

test("a device that reaches nobody is rejected when it is enabled", async () => {
  const rejected = await server.root.put("/v1/sys/audit/nobody", {
    type: "socket",
    options: { address: `${server.process.folder}/nobody`, socket_type: "unix" },
  });
  assert.equal(rejected.status, 400);
  assert.match(rejected.json.errors[0], /ENOENT/);
});
