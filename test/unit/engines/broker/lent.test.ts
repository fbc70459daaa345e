// Credentials that are made for a program, and end with it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { SubRequestDispatcher } from "#core/pipeline/sub-requests.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { aBroker, done, path, type Stage } from "./broker-stage.ts";

const HOST = { service: "app", host: "app.example" };

async function withAccounts(): Promise<Stage & { readonly user: string }> {
  const stage = await aBroker();
  const { core, token } = stage;
  const service = { hosts: "app.example", source: "app/creds/reader", source_field: "password" };
  await done(core.post("broker/services/app", service));
  return { ...stage, user: await token("dynamic") };
}

test("each program gets one credential of its own, however many ask at once", async () => {
  const { core, server, fetch, token, user } = await withAccounts();
  const others = core.anotherThread();
  const asked = Array.from({ length: 8 }, (_, at) =>
    fetch({ ...HOST, token: user, core: at % 2 ? core : others }),
  );
  const credentials = (await Promise.all(asked)).map(({ data }) => data.credential);
  assert.deepEqual([...new Set(credentials)], [...server.accounts.values()]);
  const second = await done(fetch({ ...HOST, token: await token("dynamic") }));
  assert.notEqual(second.data.credential, credentials[0]);
  assert.equal(server.accounts.size, 2);
});

test("it is used for nine tenths of its time, and then there is a new one", async () => {
  const { core, fetch, user } = await withAccounts();
  const ask = async () => (await done(fetch({ ...HOST, token: user }))).data.credential;
  const first = await ask();
  core.clock.advanceSeconds(890);
  assert.equal(await ask(), first);
  core.clock.advanceSeconds(20);
  assert.notEqual(await ask(), first);
});

test("it ends with the program's token, and is made anew when somebody has revoked it", async () => {
  const { core, server, fetch, user } = await withAccounts();
  core.startLeaderTasks();
  const { credential } = (await done(fetch({ ...HOST, token: user }))).data;
  await done(core.post("sys/leases/revoke-prefix/app/creds/reader"));
  await core.until(() => server.accounts.size === 0, "the revocation");
  assert.notEqual((await done(fetch({ ...HOST, token: user }))).data.credential, credential);
  await done(core.post("auth/token/revoke", { token: user }));
  await core.until(() => server.accounts.size === 0, "the end of the account");
  assert.equal((await fetch({ ...HOST, token: user })).status, 403);
  await core.stopLeaderTasks();
});

test("a new leader goes on with the credentials and the questions of the one before", async () => {
  const { core, fetch, user, program, server } = await withAccounts();
  await done(core.post("broker/services/github", { approve: ["POST /merges"] }));
  const merge = { token: program, method: "POST", path: "/merges" };
  const first = await done(fetch({ ...HOST, token: user }));
  const question = await fetch(merge);
  core.consensus.stepDown();
  const next = await core.succeeded();
  assert.deepEqual((await done(fetch({ ...HOST, token: user, core: next }))).data, first.data);
  assert.deepEqual((await fetch({ ...merge, core: next })).errors, question.errors);
  assert.equal(server.accounts.size, 1);
});

test("a credential that cannot be made is tried again by the next request", async () => {
  const { server, fetch, user } = await withAccounts();
  server.mood = "refuses";
  assert.equal((await fetch({ ...HOST, token: user })).status, 502);
  server.mood = "well";
  await done(fetch({ ...HOST, token: user }));
  assert.equal(server.accounts.size, 1);
});

test("a token with one use left gets a stored secret, but nothing that would end with it", async () => {
  const { fetch, token, server } = await withAccounts();
  await done(fetch({ token: await token("program", { num_uses: 1 }) }));
  const { status } = await fetch({ ...HOST, token: await token("dynamic", { num_uses: 1 }) });
  assert.deepEqual([status, server.accounts.size], [403, 0]);
  const counted = await token("dynamic", { num_uses: 3 });
  await done(fetch({ ...HOST, token: counted }));
  await done(fetch({ ...HOST, token: counted }));
  assert.equal(server.accounts.size, 1);
});

type Change = (stage: Stage, tokens: { user: string; author: string }) => Promise<unknown>;

/** Fetches a credential of a service that a narrow token wrote, and makes a change while it is created. */
async function fetchedDuring(change: Change): Promise<[status: number, accounts: number]> {
  const stage = await aBroker();
  const { core, server, fetch, token } = stage;
  await setPolicy(stage, "creds", path("app/creds/reader", "read"));
  const tokens = {
    user: await token("dynamic", { ttl: 600 }),
    author: await token("writer+creds", { ttl: 600 }),
  };
  const service = { hosts: "app.example", source: "app/creds/reader", source_field: "password" };
  await done(core.post("broker/services/app", service, tokens.author));
  const create = server.create.bind(server);
  server.create = (name, password) => change(stage, tokens).then(() => create(name, password));
  const { status } = await fetch({ ...HOST, token: tokens.user });
  return [status, status === 200 ? server.accounts.size : 0];
}

const setPolicy = ({ core }: Stage, name: string, text: string) =>
  core.thread.transactor.run((transaction) =>
    writePolicy(transaction, ROOT_NAMESPACE, { name, text, version: 2, casRequired: false, modifiedAtMs: 0 }),
  );
const OTHER = path("other", "read");

const HARMLESS: Record<string, Change> = {
  "the client's token is renewed": ({ core }, { user }) =>
    done(core.post("auth/token/renew", { token: user })),
  "the author's token is renewed": ({ core }, { author }) =>
    done(core.post("auth/token/renew", { token: author })),
  "the client's policy is extended": (stage) =>
    setPolicy(stage, "dynamic", path("broker/use/app", "update") + OTHER),
  "the author's policy is extended": (stage) => setPolicy(stage, "creds", path("app/creds/*", "read")),
};
for (const [what, change] of Object.entries(HARMLESS))
  test(`a credential is issued if ${what} while it is created`, async () => {
    assert.deepEqual(await fetchedDuring(change), [200, 1]);
  });

const REVOKING: Record<string, Change> = {
  "the client's token is revoked": ({ core }, { user }) =>
    done(core.post("auth/token/revoke", { token: user })),
  "the author's token is revoked": ({ core }, { author }) =>
    done(core.post("auth/token/revoke", { token: author })),
  "the client loses the service": (stage) => setPolicy(stage, "dynamic", OTHER),
  "the author loses the source": (stage) => setPolicy(stage, "creds", OTHER),
};
for (const [what, change] of Object.entries(REVOKING))
  test(`a credential is denied if ${what} while it is created`, async () => {
    assert.equal((await fetchedDuring(change))[0], 403);
  });

test("a revoked proxy does not get a credential that another proxy created afterward", async (t) => {
  const { core, fetch, token, proxy, user } = await withAccounts();
  const { onBehalfOf } = SubRequestDispatcher.prototype;
  t.mock.method(
    SubRequestDispatcher.prototype,
    "onBehalfOf",
    async function (this: SubRequestDispatcher, ...args: Parameters<typeof onBehalfOf>) {
      await done(core.post("auth/token/revoke", { token: proxy }));
      const use = { token: user, address: "127.0.0.1", host: HOST.host, method: "GET", path: "/" };
      await done(core.post("broker/proxy/fetch/app", use, await token("proxy")));
      return onBehalfOf.apply(this, args);
    },
    { times: 1 },
  );
  assert.match(String((await fetch({ ...HOST, token: user })).errors), /lost access during the request/);
});
