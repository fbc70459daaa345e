import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, constants } from "node:http2";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { ServiceChanged } from "#apps/broker/broker-rejection.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import { type Api, BrokerLab } from "#test/broker/broker-lab.ts";
import { PLACEHOLDER, SECRET } from "#test/broker/fake-broker-cluster.ts";

/** Tells what it got, as an API with a chatty error page. */
const echo: Api = (incoming, outgoing) => {
  outgoing.setHeader("x-echo", incoming.headers.authorization ?? "");
  outgoing.end(JSON.stringify({ url: incoming.url, ...incoming.headers }));
};

/** Whether the API got the real credential, without telling it. */
const judge: Api = ({ headers, url = "" }, outgoing) => {
  const sent = `${headers.authorization} ${decodeURIComponent(url)}`;
  outgoing.end(sent.includes(SECRET) ? "real" : `not ${sent}`);
};

test("the API gets the real credential, and the program's placeholder comes back wherever it is echoed", async () => {
  await using lab = await BrokerLab.start({ api: echo });
  const { status, headers, text } = await lab.request();
  assert.equal(status, 200);
  assert.equal(headers["x-echo"], `Bearer ${PLACEHOLDER}`);
  assert.ok(text.includes(`"authorization":"Bearer ${PLACEHOLDER}"`) && !text.includes(SECRET), text);
});

test("a request without the placeholder never reaches the API", async () => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const nothing = await lab.request({ headers: { accept: "application/json" } });
  assert.equal(nothing.status, 401);
  assert.equal(nothing.headers["coffer-broker"], "refused");
  assert.match(JSON.parse(nothing.text).message, /send ghp_placeholder0+ in the header Authorization/);
  const strangers = await lab.request({ headers: { authorization: "Bearer ghp_somebody-elses-real-token" } });
  assert.equal(strangers.status, 403);
});

test("an answer that is compressed unasked is decoded and cleaned", async () => {
  const api: Api = ({ headers }, outgoing) => {
    assert.equal(headers["accept-encoding"], "identity");
    outgoing.setHeader("content-encoding", "gzip");
    outgoing.end(gzipSync(`you are ${headers.authorization}`));
  };
  await using lab = await BrokerLab.start({ api });
  const { text, headers } = await lab.request();
  assert.equal(text, `you are Bearer ${PLACEHOLDER}`);
  assert.equal(headers["content-encoding"], undefined);
});

test("a host that closes a connection as the next request comes is asked again, unless that could do it twice", async () => {
  let requests = 0;
  const api: Api = (incoming, outgoing) =>
    void (++requests % 2 ? incoming.socket.destroy() : outgoing.end("here"));
  await using lab = await BrokerLab.start({ api });
  assert.equal((await lab.request()).text, "here");
  assert.equal((await lab.request({ method: "POST", body: "x" })).status, 502);
});

test("over HTTP/2 many requests share a connection", async () => {
  await using lab = await BrokerLab.start({ api: judge });
  const socket = await lab.tunnel({ protocol: "h2" });
  const session = connect(`https://localhost:${lab.apiPort}`, { createConnection: () => socket });
  const asked = Array.from({ length: 5 }, async () => {
    const stream = session.request({ ":path": "/", authorization: `Bearer ${PLACEHOLDER}` });
    return (await stream.toArray()).join("");
  });
  assert.deepEqual(new Set(await Promise.all(asked)), new Set(["real"]));
  session.close();
});

test("an HTTP/2 upload is stopped once the API has responded", async () => {
  const api: Api = (_, outgoing) => void outgoing.writeHead(413).end("too large");
  await using lab = await BrokerLab.start({ api });
  const socket = await lab.tunnel({ protocol: "h2" });
  const session = connect(`https://localhost:${lab.apiPort}`, { createConnection: () => socket });
  const stream = session.request({ ":method": "PUT", ":path": "/", authorization: `Bearer ${PLACEHOLDER}` });
  const chunks: string[] = [];
  stream.on("data", (chunk) => chunks.push(String(chunk))).write("the first part");
  await once(stream, "close");
  assert.deepEqual([chunks.join(""), stream.rstCode], ["too large", constants.NGHTTP2_NO_ERROR]);
  session.close();
});

for (const how of ["resets its stream", "disconnects"])
  test(`a request stops waiting for approval when its HTTP/2 client ${how}`, async () => {
    await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
    const waiting = Promise.withResolvers<AbortSignal>();
    Object.assign(lab.cluster, {
      async credential(_use: unknown, signal: AbortSignal) {
        waiting.resolve(signal);
        await once(signal, "abort");
        return SECRET;
      },
    });
    const socket = await lab.tunnel({ protocol: "h2" });
    const session = connect(`https://localhost:${lab.apiPort}`, { createConnection: () => socket });
    const stream = session.request({ ":path": "/", authorization: `Bearer ${PLACEHOLDER}` });
    const canceled = once(await waiting.promise, "abort");
    stream.on("error", () => undefined);
    if (how === "disconnects") socket.end();
    else stream.close(constants.NGHTTP2_CANCEL);
    await canceled;
    session.destroy();
  });

test("a header whose name contains the credential is dropped", async () => {
  const api: Api = (_, outgoing) => void outgoing.setHeader("x-Canary-Key-1", "1").end();
  await using lab = await BrokerLab.start({ api });
  lab.cluster.credentials.set("github", "Canary-Key");
  assert.doesNotMatch(JSON.stringify((await lab.request()).headers), /canary/i);
});

test("a response with a compressing transfer coding is not passed on", async () => {
  const api: Api = (_, outgoing) =>
    void outgoing.setHeader("transfer-encoding", "gzip, chunked").end(gzipSync(SECRET));
  await using lab = await BrokerLab.start({ api });
  assert.equal((await lab.request()).status, 502);
});

const changed = () => Promise.reject(new ServiceChanged(403, "the service has changed"));

test("a request is checked again if its service has changed", async (t) => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  const { programs } = lab.cluster;
  t.mock.method(
    lab.cluster,
    "credential",
    () => {
      for (const [token, services] of programs)
        programs.set(
          token,
          services.map((service) => ({ ...service, methods: ["GET"] })),
        );
      return changed();
    },
    { times: 1 },
  );
  const headers = { authorization: `Bearer ${PLACEHOLDER}`, "x-http-method-override": "DELETE" };
  assert.match((await lab.request({ headers })).text, /restricts methods or paths/);
});

test("a service that keeps changing rejects the request", async (t) => {
  await using lab = await BrokerLab.start({ api: () => assert.fail("it was sent") });
  t.mock.method(lab.cluster, "credential", changed);
  assert.match((await lab.request()).text, /the service has changed/);
});

test("oversized response headers are rejected by name", async () => {
  await using lab = await BrokerLab.start({
    api: (_incoming, outgoing) => void outgoing.writeHead(200, { large: "a".repeat(30_000) }).end(),
  });
  assert.match((await lab.request()).text, /response headers are too large/);
});

test("an unusable upstream proxy is rejected with the reason", async () => {
  const origins = new Origins({ furtherCa: "", proxy: { https: "socks5://127.0.0.1:1" } });
  await assert.rejects(origins.dial({ host: "api.example.invalid", port: 443 }, []), {
    status: 502,
    message: /upstream proxy.*socks5/,
  });
});
