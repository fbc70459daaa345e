import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { test } from "node:test";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { runForCaller } from "#lib/queues/current-caller.ts";
import { EgressError } from "#sdk/logical/egress.ts";

class Fake implements AsyncDisposable {
  readonly asked: string[] = [];
  readonly server: Server;

  private constructor(listener: RequestListener) {
    this.server = createServer((incoming, outgoing) => {
      this.asked.push(`${incoming.method} ${incoming.url}`);
      listener(incoming, outgoing);
    });
  }

  static async start(listener: RequestListener): Promise<Fake> {
    const fake = new Fake(listener);
    await new Promise<void>((resolve) => fake.server.listen(0, "127.0.0.1", resolve));
    return fake;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

const failure = (kind: string) => (error: unknown) => error instanceof EgressError && error.failure === kind;

test("a redirect is followed on the configured server, and leads to no other", async () => {
  await using other = await Fake.start((_incoming, outgoing) => outgoing.end("secret of another server"));
  await using named = await Fake.start(({ url }, outgoing) => {
    if (url === "/new") return void outgoing.end("keys");
    outgoing.writeHead(302, { location: url === "/old" ? "/new" : `${other.url}/keys` }).end();
  });
  const egress = new MountEgress();
  const { text } = await egress.request({ method: "GET", url: `${named.url}/old` });
  assert.equal(text, "keys");
  await assert.rejects(egress.request({ method: "GET", url: `${named.url}/away` }), failure("redirected"));
  await assert.rejects(
    egress.request({ method: "POST", url: `${named.url}/old`, body: "{}" }),
    failure("redirected"),
  );
  assert.deepEqual(other.asked, []);
  egress.close();
});

test("a public request follows a redirect to another port, but not to another local host", async () => {
  await using other = await Fake.start((_incoming, outgoing) => outgoing.end("keys"));
  await using named = await Fake.start(({ url }, outgoing) => {
    const location = url === "/port" ? other.url : other.url.replace("127.0.0.1", "localhost");
    outgoing.writeHead(301, { location }).end();
  });
  const egress = new MountEgress();
  const get = (path: string) => egress.request({ method: "GET", url: named.url + path, isPublic: true });
  assert.equal((await get("/port")).text, "keys");
  await assert.rejects(get("/host"), failure("forbidden"));
  egress.close();
});

test("a request says who asks, unless it says so itself", async () => {
  await using fake = await Fake.start((incoming, outgoing) => outgoing.end(incoming.headers["user-agent"]));
  const egress = new MountEgress();
  const respondTo = async (headers: Record<string, string>) =>
    (await egress.request({ method: "GET", url: fake.url, headers })).text;
  assert.match(await respondTo({}), /^Coffer\/\d+\.\d+\.\d+$/);
  assert.equal(await respondTo({ "user-agent": "openid-client" }), "openid-client");
  egress.close();
});

test("an answer may be longer where the caller says so", async () => {
  await using fake = await Fake.start((_incoming, outgoing) => outgoing.end(Buffer.alloc(5 * 1024 * 1024)));
  const egress = new MountEgress();
  const ask = (maxResponseBytes?: number) =>
    egress.exchange({ method: "GET", url: fake.url, ...(maxResponseBytes && { maxResponseBytes }) });
  await assert.rejects(ask(), failure("unusable answer"));
  assert.equal((await ask(6 * 1024 * 1024)).bytes.length, 5 * 1024 * 1024);
  egress.close();
});

test("redirects without end, endless answers and silence end by themselves", async () => {
  await using fake = await Fake.start(({ url }, outgoing) => {
    if (url === "/round") return void outgoing.writeHead(302, { location: "/round" }).end();
    if (url === "/long") return void outgoing.end(Buffer.alloc(5 * 1024 * 1024));
  });
  const [patient, impatient] = [new MountEgress(), new MountEgress({ timeoutMs: 500 })];
  const ask = (egress: MountEgress, path: string) => egress.request({ method: "GET", url: fake.url + path });
  await assert.rejects(ask(patient, "/round"), failure("redirected"));
  await assert.rejects(ask(patient, "/long"), failure("unusable answer"));
  await assert.rejects(ask(impatient, "/silent"), failure("timed out"));
  for (const egress of [patient, impatient]) egress.close();
});

test("connections are used again, and closed with the mount", async () => {
  await using fake = await Fake.start((_incoming, outgoing) => outgoing.end("ok"));
  let connections = 0;
  const closed = new Promise<void>((resolve) => {
    fake.server.on("connection", (socket) => {
      connections++;
      socket.once("close", () => resolve());
    });
  });
  const egress = new MountEgress();
  for (let at = 0; at < 3; at++) await egress.request({ method: "GET", url: fake.url });
  assert.equal(connections, 1);
  egress.close();
  await closed;
});

test("a proxy is asked, but for this machine's own addresses only where nothing excepts them", async () => {
  await using proxy = await Fake.start((_incoming, outgoing) => outgoing.end("by proxy"));
  await using fake = await Fake.start((_incoming, outgoing) => outgoing.end("direct"));
  const excepting = new MountEgress({ proxy: proxyOfEnvironment({ HTTP_PROXY: proxy.url }) });
  const plain = new MountEgress({ proxy: { http: proxy.url } });
  const direct = await excepting.request({ method: "GET", url: `${fake.url}/keys` });
  const byProxy = await plain.request({ method: "GET", url: `${fake.url}/keys` });
  assert.deepEqual([direct.text, byProxy.text], ["direct", "by proxy"]);
  assert.deepEqual(proxy.asked, [`GET ${fake.url}/keys`]);
  for (const egress of [excepting, plain]) egress.close();
});

test("a service of the machine itself is asked directly, and for a second only", async () => {
  await using proxy = await Fake.start((_incoming, outgoing) => outgoing.end("by proxy"));
  await using fake = await Fake.start(({ url }, outgoing) => {
    if (url === "/role") outgoing.end("direct");
  });
  const egress = new MountEgress({ proxy: { http: proxy.url } });
  const ask = (path: string) => egress.exchange({ method: "GET", url: fake.url + path, isNearby: true });
  assert.equal(Buffer.from((await ask("/role")).bytes).toString(), "direct");
  await assert.rejects(ask("/silent"), { message: `${fake.url} did not respond within 1 s` });
  assert.deepEqual(proxy.asked, []);
  egress.close();
});

test("a request ends when its caller gives it up", async () => {
  const caller = new AbortController();
  await using fake = await Fake.start(() => caller.abort());
  const egress = new MountEgress();
  const request = { method: "GET", url: fake.url, signal: caller.signal } as const;
  await assert.rejects(egress.exchange(request), failure("given up"));
  egress.close();
});

test("an answer may name its own host, but no other host of this machine", async () => {
  await using named = await Fake.start((_incoming, outgoing) => outgoing.end("keys"));
  await using other = await Fake.start((_incoming, outgoing) => outgoing.end("secret of another server"));
  const egress = new MountEgress();
  const namedBy = `${named.url}/.well-known/openid-configuration`;
  assert.equal((await egress.request({ method: "GET", url: `${named.url}/keys`, namedBy })).text, "keys");
  const elsewhere = `http://localhost:${new URL(other.url).port}`;
  await assert.rejects(egress.request({ method: "GET", url: elsewhere, namedBy }), failure("forbidden"));
  assert.deepEqual(other.asked, []);
  egress.close();
});

test("a call's timeout starts when the call does", async () => {
  await using fake = await Fake.start(() => {});
  const egress = new MountEgress({ maxCalls: () => 1 });
  const ended: number[] = [];
  const call = (timeoutMs: number) =>
    egress.exchange({ method: "GET", url: fake.url, timeoutMs }).catch(() => ended.push(timeoutMs));
  await runForCaller({ mount: "auth", remainingMs: () => 60_000 }, () => Promise.all([50, 1].map(call)));
  assert.deepEqual(ended, [50, 1]);
  egress.close();
});

test("a renewal does not wait behind the calls of logins", async () => {
  await using fake = await Fake.start(({ url }, outgoing) => url === "/renew" && outgoing.end("renewed"));
  const egress = new MountEgress({ maxCalls: () => 1 });
  const call = async (mount: string, path: string) =>
    await runForCaller({ mount, remainingMs: () => 60_000 }, () =>
      egress.request({ method: "GET", url: fake.url + path }),
    );
  assert.equal((await Promise.race([call("auth", "/login"), call("token", "/renew")])).text, "renewed");
  egress.close();
});

test("an LDAP session with a silent server ends when its client leaves", async () => {
  let remainingMs = 60_000;
  await using silent = createTcpServer((socket) => {
    socket.resume();
    remainingMs = 0;
  }).listen(0, "127.0.0.1");
  await once(silent, "listening");
  const server = {
    url: `ldap://127.0.0.1:${(silent.address() as AddressInfo).port}`,
    startTls: false,
    tls: { isUnverified: false, minVersion: "TLSv1.2", maxVersion: "TLSv1.3" },
    connectTimeoutMs: 30_000,
    requestTimeoutMs: 30_000,
  } as const;
  const logIn = () => new MountEgress().withDirectory(server, (directory) => directory.bind("cn=a", "b"));
  await assert.rejects(
    async () => runForCaller({ mount: "ldap", remainingMs: () => remainingMs }, logIn),
    failure("given up"),
  );
});
