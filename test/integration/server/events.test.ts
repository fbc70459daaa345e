// Events of one node, by a WebSocket client that others wrote, and by the command line.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import WebSocket from "ws";
import { streamedMessages } from "#apps/agent/secrets/event-stream.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

interface Received {
  readonly cursor: string;
  readonly data: {
    readonly namespace: string;
    readonly event_type: string;
    readonly event: { readonly metadata: Readonly<Record<string, string>> };
  };
}

/** A client of Vault's events, as Vault Secrets Operator is one. */
class EventClient {
  readonly events: Received[] = [];
  closed: { readonly code: number; readonly reason: string } | undefined;
  rejected: number | undefined;
  readonly #socket: WebSocket;

  constructor(server: UnsealedServer, path: string, token: string) {
    const url = `${server.process.address.replace(/^http/, "ws")}/v1/sys/events/subscribe/${path}`;
    const ca = server.process.caFile && readFileSync(server.process.caFile);
    const headers = { "X-Vault-Token": token, "X-Vault-Namespace": "" };
    this.#socket = new WebSocket(url, { headers, ...(ca && { ca }) });
    this.#socket.on("message", (text) => this.events.push(JSON.parse(String(text))));
    this.#socket.on("close", (code, reason) => {
      this.closed = { code, reason: String(reason) };
    });
    this.#socket.on("unexpected-response", (_request, response) => {
      this.rejected = response.statusCode;
      response.destroy();
    });
    this.#socket.on("error", () => {});
  }

  async open(): Promise<this> {
    await until("it is open", async () => this.#socket.readyState === WebSocket.OPEN || undefined);
    return this;
  }

  get paths(): (string | undefined)[] {
    return this.events.map(({ data }) => data.event.metadata.path);
  }

  async has(count: number): Promise<void> {
    await until(`${count} events`, async () => this.events.length >= count || undefined);
  }

  close(): void {
    this.#socket.terminate();
  }
}

const POLICY = `
path "sys/events/subscribe/*" { capabilities = ["read"] }
path "secret/data/app/*" { capabilities = ["list", "subscribe"] subscribe_event_types = ["kv-v2/data-*"] }
path "secret/data/app/three" { capabilities = ["read"] }
path "secret/data/other" { capabilities = ["list"] }
`;

describe("events", () => {
  let server: UnsealedServer;
  before(async () => {
    server = await UnsealedServer.start({ requestThreads: 2 });
    (await server.root.put("/v1/sys/mounts/secret", { type: "kv", options: { version: "2" } })).expect(204);
    (await server.root.put("/v1/sys/policies/acl/app", { policy: POLICY })).expect(204);
  });
  after(async () => {
    await server[Symbol.asyncDispose]();
  });

  async function newToken(): Promise<string> {
    const response = await server.root.put("/v1/auth/token/create", { policies: ["app"] });
    return response.expect(200).json.auth.client_token;
  }
  const write = async (path: string): Promise<void> => {
    (await server.root.put(`/v1/secret/data/${path}`, { data: { a: "1" } })).expect(200);
  };

  test("a subscriber gets what its policies allow, with the fields that Vault's clients read", async () => {
    const client = await new EventClient(server, "kv*?json=true", await newToken()).open();
    for (const path of ["other", "app/one"]) await write(path);
    (await server.root.put("/v1/secret/metadata/app/one", { max_versions: 2 })).expect(204);
    for (const path of ["app/two", "app/three"]) await write(path);
    await client.has(3);
    client.close();
    assert.deepEqual(
      client.paths,
      ["one", "two", "three"].map((name) => `secret/data/app/${name}`),
    );
    const { namespace, event_type, event } = client.events[0]?.data ?? {};
    assert.deepEqual([namespace, event_type, event?.metadata.modified], ["", "kv-v2/data-write", "true"]);
  });

  test("a cursor replays no events of a namespace while it or its parent is locked", async () => {
    const put = async (path: string, body = {}) =>
      (await server.root.put(`/v1/${path}`, body)).expect(200, 204);
    await put("sys/namespaces/outer");
    await put("outer/sys/namespaces/inner");
    await put("outer/inner/sys/mounts/kv", { type: "kv" });
    const poll = async (query: string) =>
      (await server.root.get(`/v1/sys/events/subscribe/kv*?namespaces=*&${query}`)).expect(200).data;
    // Other subscribers keep the filtered events in the cache of their request threads.
    const others = await Promise.all(
      [1, 2, 3, 4].map(async () => new EventClient(server, "kv*", await newToken()).open()),
    );
    const { cursor } = await poll("wait=0");
    await put("outer/inner/kv/db", { a: "1" });
    await write("app/in-root");
    await Promise.all(others.map((client) => client.has(1)));
    const replayed = async () =>
      (await poll(`wait=5&cursor=${cursor}`)).events.map(({ data }: Received) => data.namespace);
    assert.deepEqual(await replayed(), ["outer/inner/", ""]);
    for (const path of ["outer/inner", "outer"]) {
      await put(`sys/namespaces/api-lock/lock/${path}`);
      assert.deepEqual(await replayed(), [""], path);
      await put(`sys/namespaces/api-lock/unlock/${path}`);
      assert.deepEqual(await replayed(), ["outer/inner/", ""], path);
    }
    for (const client of others) client.close();
  });

  test("a reconnecting client gets what it missed, and 410 for a cursor from before", async () => {
    const token = await newToken();
    const client = await new EventClient(server, "*", token).open();
    await write("app/before");
    await client.has(1);
    client.close();
    for (const at of [1, 2, 3]) await write(`app/missed-${at}`);
    const cursor = client.events[0]?.cursor ?? "";
    const again = await new EventClient(server, `*?cursor=${cursor}`, token).open();
    await again.has(3);
    assert.deepEqual(
      again.paths,
      [1, 2, 3].map((at) => `secret/data/app/missed-${at}`),
    );
    again.close();
    const old = new EventClient(server, `*?cursor=${cursor.split("-")[0]}-1-0`, token);
    assert.equal(await until("it is refused", async () => old.rejected), 410);
  });

  test("without a WebSocket the response waits for the next event", async () => {
    const ask = (query: string) => server.root.get(`/v1/sys/events/subscribe/kv-v2/*?${query}`);
    const { cursor } = (await ask("wait=0")).expect(200).json.data;
    const waiting = ask(`wait=30&cursor=${cursor}`);
    await write("app/polled");
    const { events } = (await waiting).expect(200).json.data;
    assert.deepEqual(
      events.map(({ data }: Received) => data.event.metadata.path),
      ["secret/data/app/polled"],
    );
  });

  test("a stream delivers the permitted events until its token is revoked", async ({ signal }) => {
    const token = await newToken();
    const { address, caFile } = server.process;
    using client = new VaultClient({ address, tls: { caFile }, token: Secret.ofText(token) });
    const messages = streamedMessages(client, { method: "GET", path: "sys/events/subscribe/kv*" }, signal);
    const next = async () => JSON.stringify((await messages.next()).value);
    assert.match(await next(), /"events":\[\]/);
    for (const name of ["hidden/streamed", "app/streamed"]) await write(name);
    assert.deepEqual(new Set((await next()).match(/\w+\/streamed/g)), new Set(["app/streamed"]));
    (await server.root.put("/v1/auth/token/revoke", { token })).expect(204);
    await write("app/streamed");
    assert.deepEqual(await Array.fromAsync(messages), []);
  });

  test("a revoked token's subscription is closed; a wrong token has none", async () => {
    const token = await newToken();
    const client = await new EventClient(server, "kv*", token).open();
    (await server.root.put("/v1/auth/token/revoke", { token })).expect(204);
    await write("app/secret");
    const { code, reason } = await until("it is closed", async () => client.closed);
    assert.equal(code, 1008);
    assert.match(reason, /^permission denied; cursor [0-9a-f]{8}-\d+-0$/);
    assert.deepEqual(client.events, []);
    const rejected = new EventClient(server, "kv*", token);
    assert.equal(await until("it is refused", async () => rejected.rejected), 403);
  });

  test("a subscription is closed when its token may no longer subscribe", async () => {
    const setPolicy = async (policy: string) =>
      (await server.root.put("/v1/sys/policies/acl/leaving", { policy })).expect(204);
    await setPolicy(POLICY);
    const { json } = (await server.root.put("/v1/auth/token/create", { policies: ["leaving"] })).expect(200);
    const client = await new EventClient(server, "kv*", json.auth.client_token).open();
    await setPolicy(POLICY.replace('["read"]', '["deny"]'));
    await write("app/secret");
    assert.equal((await until("it is closed", async () => client.closed)).code, 1008);
    assert.deepEqual(client.events, []);
  });

  test("changes of policies, mounts and auth methods are events too", async () => {
    const client = await new EventClient(server, "*", server.rootToken).open();
    await server.root.put("/v1/sys/policies/acl/new", { policy: POLICY });
    await server.root.put("/v1/sys/mounts/more", { type: "kv" });
    await server.root.put("/v1/sys/mounts/more/tune", { description: "x" });
    await server.root.put("/v1/sys/auth/people", { type: "userpass" });
    await server.root.send({ method: "DELETE", path: "/v1/sys/mounts/more" });
    await client.has(5);
    client.close();
    assert.deepEqual(
      client.events.map(({ data }) => data.event_type),
      ["policy/write", "mount/enable", "mount/tune", "auth/enable", "mount/disable"],
    );
  });

  /** The events that a token with the policy gets when the secret is deleted permanently. */
  async function eventsOfDeletion(name: string): Promise<string[]> {
    const client = await new EventClient(server, "kv*", await newToken()).open();
    (await server.root.delete(`/v1/secret/metadata/${name}`)).expect(204);
    await write("app/last");
    await until("the last event", () => client.paths.includes("secret/data/app/last") || undefined);
    client.close();
    return client.events
      .slice(0, -1)
      .map(({ data }) => `${data.event_type} ${data.event.metadata.data_path}`);
  }

  test("a token that may only read a secret learns of its permanent deletion", async () => {
    await write("app/three");
    assert.deepEqual(await eventsOfDeletion("app/three"), ["kv-v2/data-delete secret/data/app/three"]);
  });

  test("deleting a secret without versions reveals nothing to readers of the data", async () => {
    (await server.root.put("/v1/secret/metadata/app/empty", { max_versions: 2 })).expect(204);
    assert.deepEqual(await eventsOfDeletion("app/empty"), []);
  });
});
