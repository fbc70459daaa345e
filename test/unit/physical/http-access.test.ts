import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { HttpAccess } from "#physical/http-access.ts";
import { until } from "#test/until.ts";

test("each part of the response to an upload restarts its stall timer, as S3's blanks must", async (t) => {
  const responding = Promise.withResolvers<ServerResponse>();
  const server = createServer((request, response) =>
    request.resume().on("end", () => responding.resolve(response)),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const addresses = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const access = new HttpAccess({ addresses, tls: {}, maxConnections: 1 });
  t.after(() => void [access.close(), server.close()]);
  const timers = t.mock.method(globalThis, "setTimeout");
  const body = { length: 1, open: () => Readable.from([utf8("x")]) };
  const sent = access.send({ method: "POST", target: "/", body });
  const response = await responding.promise;
  const stall = timers.mock.calls.find((call) => call.arguments[1] === 60_000)?.result;
  assert.ok(stall);
  const refresh = t.mock.method(stall, "refresh");
  for (let blanks = 1; blanks <= 3; blanks++) {
    response.write(" ");
    await until("the timer restarts", async () => refresh.mock.callCount() >= blanks || undefined);
  }
  response.end("done");
  assert.equal(utf8Text((await sent).body), "   done");
});

test("a response body that stalls is reported as a timeout", async (t) => {
  const server = createServer((_, response) => response.write("<List"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const addresses = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const access = new HttpAccess({ addresses, tls: {}, maxConnections: 1 });
  t.after(() => void [access.close(), server.close()]);
  const limit = new AbortController();
  t.mock.method(AbortSignal, "timeout", () => limit.signal);
  const abort = () => void setImmediate(() => limit.abort());
  subscribe("http.client.response.finish", abort);
  t.after(() => unsubscribe("http.client.response.finish", abort));
  await assert.rejects(access.send({ method: "GET", target: "/" }), /timed out waiting for the rest/);
});
