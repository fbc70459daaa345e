// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references, as text
// Three namespaces with equal mounts, policies, users and names: each feature must work in its own alone. `red` and the root allow what
// `blue` forbids, in policies of the same name.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

/** As prefixes of paths. */
const PLACES = ["", "red/", "blue/"] as const;
type Place = (typeof PLACES)[number];

const READER = `
path "kv/data/place" { capabilities = ["read"] }
path "config/data/*" { capabilities = ["read"] }
path "sys/events/subscribe/*" { capabilities = ["read"] }
path "auth/token/create*" { capabilities = ["update"] }`;
const NOBODY = 'path "auth/token/create*" { capabilities = ["update"] }';

let server: UnsealedServer;

async function put(path: string, body: object): Promise<void> {
  (await server.root.put(`/v1/${path}`, body)).expect(200, 204);
}

async function furnish(at: Place): Promise<void> {
  await put(`${at}sys/policies/acl/reader`, { policy: at === "blue/" ? NOBODY : READER });
  for (const [path, type] of [
    ["mounts/kv", "kv-v2"],
    ["mounts/config", "config"],
    ["mounts/ssh", "ssh"],
    ["auth/userpass", "userpass"],
    ["auth/batch", "userpass"],
  ])
    await put(`${at}sys/${path}`, { type });
  await put(`${at}sys/auth/batch/tune`, { token_type: "batch" });
  for (const mount of ["userpass", "batch"])
    await put(`${at}auth/${mount}/users/ann`, { password: "pw", token_policies: "reader" });
  await put(`${at}auth/token/roles/reader`, { allowed_policies: "reader" });
  await put(`${at}kv/data/place`, { data: { at } });
  await put(`${at}ssh/roles/box`, { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" });
  await put(`${at}config/apps/shop`, { anonymous_policies: "reader" });
  await put(`${at}config/namespaces/shop/application`, {});
  await release(at);
}

/** Something must have changed for it. */
async function release(at: Place, size = 1): Promise<void> {
  await put(`${at}config/draft/shop/default/application`, { items: { at: "${secret:kv/place#at}", size } });
  await put(`${at}config/releases/shop/default/application`, {});
}

async function made(path: string, body: object, token = server.rootToken): Promise<string> {
  return (await server.as(token).put(`/v1/${path}`, body)).expect(200).json.auth.client_token;
}

const reader = (at: Place) => made(`${at}auth/token/create`, { policies: ["reader"] });
const ofAnn = (mount: string, at: Place) => made(`${at}auth/${mount}/login/ann`, { password: "pw" });

const TOKENS: Readonly<Record<string, (at: Place) => Promise<string>>> = {
  "a token": reader,
  "a child": async (at) => made(`${at}auth/token/create`, {}, await reader(at)),
  "a batch token": (at) => made(`${at}auth/token/create`, { policies: ["reader"], type: "batch" }),
  "a child that is a batch token": async (at) =>
    made(`${at}auth/token/create`, { type: "batch" }, await reader(at)),
  "a token of a role": (at) => made(`${at}auth/token/create/reader`, {}),
  "a login": (at) => ofAnn("userpass", at),
  "a login with a batch token": (at) => ofAnn("batch", at),
};

/** What each returns to a user of a namespace: that namespace's name, or nothing. */
const READS: Readonly<Record<string, (at: Place) => Promise<unknown>>> = {
  "settings for a client without a token": async (at) => {
    const { status, json } = await server.anybody.get(
      `/v1/${at}config/apollo/configs/shop/default/application`,
    );
    return status === 200 ? json.configurations.at : undefined;
  },
  "what a group lets its members read": async (at) => {
    const token = await made(`${at}auth/userpass/login/bob`, { password: "pw" });
    const { status, json } = await server.as(token).get(`/v1/${at}kv/data/place`);
    return status === 200 ? json.data.data.at : undefined;
  },
};

describe("namespaces with equal names", () => {
  before(async () => {
    server = await UnsealedServer.start();
    for (const at of PLACES) {
      if (at !== "") await put(`sys/namespaces/${at.slice(0, -1)}`, {});
      await furnish(at);
      await put(`${at}auth/userpass/users/bob`, { password: "pw" });
      const { entity_id } = (
        await server.anybody.put(`/v1/${at}auth/userpass/login/bob`, { password: "pw" })
      ).expect(200).json.auth;
      await put(`${at}identity/group`, {
        name: "team",
        policies: "reader",
        member_entity_ids: [entity_id],
      });
    }
  });
  after(() => server[Symbol.asyncDispose]());

  for (const [what, make] of Object.entries(TOKENS)) {
    test(`${what} reads what its own policy allows, in its own namespace`, async () => {
      for (const at of PLACES) {
        const token = await make(at);
        const found: string[] = [];
        for (const asked of PLACES) {
          const response = await server.as(token).get(`/v1/${asked}kv/data/place`);
          if (response.expect(200, 403).status === 200) found.push(response.data.data.at);
          const known = await server.root.put(`/v1/${asked}auth/token/lookup`, { token });
          assert.equal(known.status, asked === "" || asked === at ? 200 : 403, `${at} in ${asked}`);
        }
        assert.deepEqual(found, at === "blue/" ? [] : [at], at);
      }
    });
  }

  for (const [what, read] of Object.entries(READS)) {
    test(`${what} come from the own namespace`, async () => {
      for (const at of PLACES) assert.equal(await read(at), at === "blue/" ? undefined : at, at);
    });
  }

  test("events reach those who may read the data, where they are", async () => {
    const heard = async (token: string, at: Place, query = ""): Promise<string[]> => {
      const ask = (more: string) =>
        server.as(token).get(`/v1/${at}sys/events/subscribe/kv-v2/data-write?${more}${query}`);
      const { cursor } = (await ask("wait=0")).expect(200).data;
      for (const place of PLACES) await put(`${place}kv/data/place`, { data: { at: place } });
      const { events } = (await ask(`wait=1&cursor=${cursor}`)).expect(200).data;
      return events.map(({ data }: { data: { namespace: string } }) => data.namespace);
    };
    assert.deepEqual(await heard(await reader("red/"), "red/"), ["red/"]);
    assert.deepEqual(await heard(await reader(""), "", "&namespaces=*"), [""]);
    const policy = `${READER}\npath "blue/kv/data/*" { capabilities = ["read"] }`;
    await put("sys/policies/acl/above", { policy });
    const above = await made("auth/token/create", { policies: ["above"] });
    assert.deepEqual(await heard(above, "", "&namespaces=*"), ["", "blue/"]);
  });

  test("a release wakes the clients of its own namespace", async () => {
    const number = async (at: Place) => {
      const { notificationId } = (await polled(at, -1)).json[0];
      return notificationId;
    };
    const polled = (at: Place, notificationId: number) => {
      const notifications = JSON.stringify([{ namespaceName: "application", notificationId }]);
      const query = new URLSearchParams({ appId: "shop", cluster: "default", notifications });
      return server.anybody.get(`/v1/${at}config/apollo/notifications/v2?${query}`);
    };
    const known = { "": await number(""), "red/": await number("red/") };
    const received: string[] = [];
    const waiting = (["", "red/"] as const).map(async (at) => {
      const { notificationId } = (await polled(at, known[at])).expect(200).json[0];
      received.push(at);
      assert.equal(notificationId, await number(at), at);
    });
    await release("red/", 2);
    await waiting[1];
    assert.deepEqual(received, ["red/"]);
    await release("", 2);
    await Promise.all(waiting);
  });

  test("leases are looked up and revoked where they were given out", async () => {
    for (const at of PLACES) {
      const given = await server.root.put(`/v1/${at}ssh/creds/box`, { ip: "127.0.0.1" });
      const { lease_id } = given.expect(200).json;
      for (const asked of PLACES) {
        const found = await server.root.put(`/v1/${asked}sys/leases/lookup`, { lease_id });
        assert.equal(found.status, asked === at ? 200 : 400, `${at} in ${asked}`);
      }
    }
  });

  test("a secret's readers are listed in its namespace or above, including those from ancestors", async () => {
    const policy = 'path "red/kv/*" { capabilities = ["read"] }';
    await put("sys/policies/acl/auditor", { policy });
    await put("identity/entity", { name: "auditor", policies: "auditor" });
    const holders = async (at: string, path: string): Promise<string[]> => {
      const found = await server.root.get(`/v1/${at}sys/internal/ui/holders?path=${path}`);
      return found
        .expect(200)
        .data.holders.map((one: Record<string, string>) => `${one.namespace_path ?? "here"} ${one.name}`)
        .sort();
    };
    assert.ok((await holders("red/", "kv/data/place")).includes(" auditor"));
    assert.ok((await holders("", "red/kv/data/place")).includes("here auditor"));
    assert.ok((await holders("", "red/kv/data/place")).includes("red/ team"));
    assert.ok(!(await holders("blue/", "kv/data/place")).join().includes("team"));
  });
});
