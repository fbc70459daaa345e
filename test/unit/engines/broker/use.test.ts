// Programs use secrets that they never see: what each token gets, and what it does not.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { SubRequestDispatcher } from "#core/pipeline/sub-requests.ts";
import { aBroker, done, KEY } from "./broker-stage.ts";

test("the proxy gets the credential for a program that may use the service, and the program only a placeholder", async () => {
  const { core, fetch, program } = await aBroker();
  const { data } = await done(fetch());
  assert.deepEqual(data, { credential: KEY, ttl: 10 });
  const usable = await done(core.get("broker/usable", program));
  const { github } = usable.data.services;
  assert.match(github.placeholder, /^ghp_[A-Za-z0-9]{36}$/);
  assert.notEqual(github.placeholder, KEY);
  assert.deepEqual(github.variables, ["GITHUB_TOKEN", "GH_TOKEN"]);
  assert.ok(!JSON.stringify(usable.body).includes(KEY));
  assert.equal((await core.get("secret/data/github", program)).status, 403);
});

test("neither token gets a credential alone", async () => {
  const { core, proxy, program, token } = await aBroker();
  const use = { host: "api.github.com", method: "GET", path: "/user" };
  const own = await done(core.post("broker/use/github", use, program));
  assert.deepEqual(own.data, { ttl: 10 });
  const body = { ...use, token: program, address: "127.0.0.1" };
  assert.equal((await core.post("broker/proxy/fetch/github", body, program)).status, 403);
  assert.equal((await core.post("broker/proxy/fetch/github", { ...body, token: proxy }, proxy)).status, 403);
  const stranger = await token("dynamic");
  assert.equal(
    (await core.post("broker/proxy/fetch/github", { ...body, token: stranger }, proxy)).status,
    403,
  );
  assert.equal((await core.get("broker/services/github", proxy)).status, 403);
});

test("a request that the service does not allow gets no credential", async () => {
  const { core, fetch, program, proxy } = await aBroker();
  const bounds = {
    methods: ["get"],
    paths: ["/user", "/repos/*/issues"],
    allowed_addresses: ["10.1.0.0/16"],
  };
  await done(core.post("broker/services/github", bounds));
  await done(fetch({ path: "/repos/a/issues" }));
  for (const outside of [
    { host: "api.github.com.evil.example" },
    { host: "gist.github.com" },
    { host: "api.github.com:8443" },
    { method: "DELETE" },
    { path: "/gists" },
    { path: "/user/../gists" },
    { path: "/user%2f..%2fgists" },
  ]) {
    const { status, body } = await fetch(outside);
    assert.equal(status, 403, JSON.stringify(outside));
    assert.ok(!JSON.stringify(body).includes(KEY));
  }
  // The proxy resolves names, so it decides about addresses.
  const session = await done(
    core.post("broker/proxy/session", { token: program, address: "10.0.0.1" }, proxy),
  );
  assert.deepEqual(session.data.services.github.allowed_addresses, ["10.1.0.0/16"]);
});

test("a policy narrows what one program does with a service", async () => {
  const { fetch, token } = await aBroker();
  const reader = await token("reader");
  await done(fetch({ token: reader }));
  const { status, errors } = await fetch({ token: reader, method: "POST" });
  assert.deepEqual(
    [status, errors],
    [403, ["the application's policies do not allow this use of the service"]],
  );
});

for (const [policy, allowed, denied] of [
  [
    "no-admin",
    ["/user", "/keys/1", "/a/admin", "/a%20b"],
    [
      ...["/admin", "/%61dmin", "/%2561dmin", "//admin", "/ADMIN", "/;x/admin", "/%2fadmin"],
      ...["/keys/", "/keys;v=1", "/keys.json", "/keys%3Fa", "/a/secrets/", "/%61%20b/"],
    ],
  ],
  [
    "orders",
    ["/orders/1", "/orders/a%20b;v=1", "/repos/A/labels", "/a%2Fb/1"],
    ["/admin", "/admin;/labels", "/admin%23/labels", "/orders/../admin"],
  ],
] as const)
  test(`the policy ${policy} applies to every interpretation of a path`, async () => {
    const { fetch, token } = await aBroker();
    const application = await token(policy);
    for (const path of allowed) assert.equal((await fetch({ token: application, path })).status, 200, path);
    for (const path of denied) assert.equal((await fetch({ token: application, path })).status, 403, path);
  });

test("a denied method is denied in any case", async () => {
  const { fetch, token } = await aBroker();
  assert.equal((await fetch({ token: await token("no-delete"), method: "delete" })).status, 403);
});

test("an override is denied if a policy restricts methods or paths", async () => {
  const { fetch, token } = await aBroker();
  for (const policy of ["program", "one-host"])
    await done(fetch({ token: await token(policy), has_override: true }));
  for (const policy of ["reader", "no-delete", "no-admin", "orders"]) {
    const request = { token: await token(policy), path: "/orders/1" };
    await done(fetch(request));
    assert.match((await fetch({ ...request, has_override: true })).errors.join(), /overrides/, policy);
  }
});

test("an object key may contain a backslash unless a rule depends on the path", async () => {
  const { core, token, program } = await aBroker();
  await done(core.post("secret/data/github", { data: { access_key: "AKIA1234", secret_key: KEY } }));
  await done(core.post("broker/services/github", { place: "aws" }));
  const use = { host: "api.github.com", method: "GET", path: "/orders/win%5Cpath.txt" };
  await done(core.post("broker/use/github", use, program));
  assert.equal((await core.post("broker/use/github", use, await token("orders"))).status, 403);
  await done(core.post("broker/services/github", { paths: ["/orders/*"] }));
  assert.match((await core.post("broker/use/github", use, program)).errors.join(), /backslash/);
});

test("bounds of the program's token hold for what the proxy does with it", async () => {
  const { core, fetch, token } = await aBroker();
  const role = { allowed_policies: ["program"], token_bound_cidrs: ["10.1.0.0/16"] };
  await done(core.post("auth/token/roles/bound", role));
  const made = await done(core.post("auth/token/create/bound", { policies: ["program"] }));
  const bound = made.auth.client_token;
  assert.equal((await fetch({ token: bound })).status, 403);
  assert.equal((await done(fetch({ token: bound, address: "10.1.2.3" }))).data.credential, KEY);
  const counted = await token("program", { num_uses: 2 });
  const responses = [
    await fetch({ token: counted }),
    await fetch({ token: counted }),
    await fetch({ token: counted }),
  ];
  assert.deepEqual(
    responses.map(({ status, data }) => [status, data?.ttl]),
    [
      [200, 0],
      [200, 0],
      [403, undefined],
    ],
  );
  const short = await token("program", { ttl: "5s" });
  assert.equal((await done(fetch({ token: short }))).data.ttl, 5);
  core.clock.advanceSeconds(6);
  const { status, errors } = await fetch({ token: short });
  assert.deepEqual([status, errors], [403, ["the application's token is not valid here"]]);
});

test("the rules of a service are limited in number and length", async () => {
  const { core } = await aBroker();
  const errorsOf = async (fields: Record<string, unknown>) =>
    String((await core.post("broker/services/github", fields)).errors);
  assert.match(
    await errorsOf({ paths: Array.from({ length: 1001 }, (_, at) => `/${at}`) }),
    /paths: at most 1000/,
  );
  assert.match(await errorsOf({ hosts: "a".repeat(300) }), /hosts: an entry has at most 261 characters/);
  assert.match(await errorsOf({ paths: Array(20).fill("/a".repeat(4000)) }), /100000 characters in total/);
});

test("hosts takes only valid ports", async () => {
  const { core } = await aBroker();
  for (const hosts of ["example.com:0", "example.com:65536"])
    assert.match((await core.post("broker/services/github", { hosts })).errors.join(), /between 1 and 65535/);
  await done(core.post("broker/services/github", { hosts: "example.com:65535" }));
});

test("allowed_addresses takes only IP addresses and networks", async () => {
  const { core } = await aBroker();
  const write = (allowed_addresses: string) => core.post("broker/services/github", { allowed_addresses });
  for (const wrong of ["internal.example.com", "10.0.0.0/33", "10.0.0.0/"])
    assert.match((await write(wrong)).errors.join(), /^allowed_addresses: invalid/, wrong);
  await done(write("10.0.0.0/8,127.0.0.1,::1/128"));
});

test("a custom placeholder is rejected for a variable that does not hold a credential", async () => {
  const { core } = await aBroker();
  const write = (fields: Record<string, string>) => core.post("broker/services/github", fields);
  await done(write({ placeholder: "$(command)" }));
  await done(write({ variables: "GIT_CREDENTIALS,SHOP_AUTH" }));
  assert.equal((await write({ variables: "GOOGLE_APPLICATION_CREDENTIALS" })).status, 400);
  assert.match(String((await write({ variables: "SHOP" })).errors), /SHOP needs a generated placeholder/);
  assert.match(String((await write({ variables: "BASH_ENV" })).errors), /BASH_ENV configures programs/);
  assert.match(String((await write({ placeholder: "a".repeat(8193) })).errors), /at most 8192 characters/);
});

test("a header name that no request can carry is rejected", async () => {
  const { core } = await aBroker();
  const write = (name: string) => core.post("broker/services/github", { place_name: name });
  assert.match(String((await write("X-Api-Key:")).errors), /expected a header name/);
  await done(write("X-Api-Key, Authorization"));
});

test("a credential that a header cannot carry gets a warning", async () => {
  const { core } = await aBroker();
  await done(core.post("secret/data/github", { data: { token: `${KEY}\nmore` } }));
  const { body } = await core.post("broker/services/github", { place: "header" });
  assert.match(String(body?.warnings), /line break or another character that a header cannot carry/);
});

test("an approval rule that would not hold its requests is rejected", async () => {
  const { core } = await aBroker();
  const errorsOf = async (approve: string) =>
    (await core.post("broker/services/github", { approve })).errors.join();
  assert.match(await errorsOf("POST /a,PSOT /b"), /PSOT is not an HTTP method/);
  assert.match(await errorsOf("POST /refund|void"), /only \* is a wildcard/);
  assert.equal(await errorsOf("post /a,* /b,/c,PROPFIND /d,POST /$batch"), "");
});

test("an approval rule in another router's syntax is rejected", async () => {
  const { core } = await aBroker();
  const write = (approve: string) => core.post("broker/services/github", { approve });
  for (const rule of ["POST /orders/{id}/refund", "/orders/:id", "/orders/<int:id>*", "/orders/{id}:cancel"])
    assert.match(String((await write(rule)).errors), /use \* instead of a path parameter/);
  for (const rule of ["/flights/:from-:to", "/@:user", "/v:n/refund", "/orders/:id?/refund", "/files/:path+"])
    assert.match(String((await write(rule)).errors), /instead of a path parameter/, rule);
  assert.match(String((await write("ANY /admin*")).errors), /omit the method/);
  assert.match(String((await write("POST /a/../b")).errors), /".." segment/);
  for (const rule of ["/orders/.*", "/orders/[0-9]+", "/orders/\\d+", "/(refund|cancel)", "/refund$"])
    assert.match(String((await write(rule)).errors), /instead of a regular expression/, rule);
  for (const rule of ["/cancel,/refund", "POST /cancel|/refund", "/cancel;/refund", "/refund,"]) {
    const { errors } = await core.post("broker/services/github", { approve: [rule, "DELETE /*"] });
    assert.match(String(errors), /each rule as its own entry/, rule);
  }
  for (const rule of [
    "POST /jobs/nightly:run",
    "/export.*",
    "/Orders(1)/$ref",
    "/users/idp%7C7",
    "/a%5B0%5D",
  ])
    await done(write(rule));
});

test("the total size of a token's services is limited, and other tokens keep working", async () => {
  const { core, program } = await aBroker();
  const rules = Array.from({ length: 12 }, (_, at) => `/${at}/${"a".repeat(8000)}`);
  const large = { hosts: "example.com", source: "secret/data/github", paths: rules, approve: rules };
  for (let at = 0; at < 45; at++) await done(core.post(`broker/services/large-${at}`, large));
  assert.match(String((await core.get("broker/usable")).errors), /exceed 8 MiB/);
  const selected = await core.request({
    method: "GET",
    path: "broker/usable",
    query: { services: "github" },
  });
  assert.deepEqual(Object.keys(selected.data?.services ?? {}), ["github"]);
  assert.deepEqual(Object.keys((await done(core.get("broker/usable", program))).data.services), ["github"]);
});

const CHANGED = ["the service has changed: retry the request"];

/** Points the service at another host and credential, just before or after a use is authorized. */
async function changedDuringFetch(t: TestContext, when: "before" | "after") {
  const { core, fetch } = await aBroker();
  await done(core.post("secret/data/other", { data: { token: "other-credential" } }));
  aroundUse(t, when, async () => {
    await done(
      core.post("broker/services/github", { hosts: "other.example.com", source: "secret/data/other" }),
    );
    // The next request refreshes the thread's cache.
    await done(core.get("broker/services/github"));
  });
  return fetch;
}

function aroundUse(t: TestContext, when: "before" | "after", change: () => Promise<void>): void {
  const { update } = SubRequestDispatcher.prototype;
  t.mock.method(
    SubRequestDispatcher.prototype,
    "update",
    async function (this: SubRequestDispatcher, ...parameters: Parameters<typeof update>) {
      if (when === "before") await change();
      const response = await update.apply(this, parameters);
      if (when === "after") await change();
      return response;
    },
    { times: 1 },
  );
}

test("a service's former host does not get its new credential", async (t) => {
  const fetch = await changedDuringFetch(t, "after");
  assert.deepEqual((await fetch()).errors, CHANGED);
});

test("a service's former host does not get a credential that was then written to the same source", async (t) => {
  const { core, fetch } = await aBroker();
  aroundUse(t, "after", async () => {
    await done(core.post("broker/services/github", { hosts: "other.example.com" }));
    await done(core.post("secret/data/github", { data: { token: "other-credential" } }));
  });
  assert.deepEqual((await fetch()).errors, CHANGED);
});

for (const [name, party] of [
  ["proxy", "proxy"],
  ["application", "program"],
] as const)
  test(`a revoked ${name} does not get a credential that was written afterward`, async (t) => {
    const { core, fetch, ...tokens } = await aBroker();
    aroundUse(t, "after", async () => {
      await done(core.post("auth/token/revoke", { token: tokens[party] }));
      await done(core.post("secret/data/github", { data: { token: "other-credential" } }));
    });
    assert.match(String((await fetch()).errors), /lost access during the request/);
  });

test("a service's new host does not get its former credential", async (t) => {
  const fetch = await changedDuringFetch(t, "before");
  assert.deepEqual((await fetch({ host: "other.example.com" })).errors, CHANGED);
});

test("a proxy with outdated settings gets no credential, and consumes no token use", async () => {
  const { core, proxy, token } = await aBroker();
  const program = { token: await token("program", { num_uses: 2 }), address: "127.0.0.1" };
  const session = async () => (await done(core.post("broker/proxy/session", program, proxy))).data;
  const use = { ...program, host: "api.github.com", method: "GET", path: "/user" };
  const fetch = (digest: string) => core.post("broker/proxy/fetch/github", { ...use, digest }, proxy);
  const { digest } = (await session()).services.github;
  await done(core.post("broker/services/github", { place: "basic" }));
  for (let count = 0; count < 2; count++) assert.deepEqual((await fetch(digest)).errors, CHANGED);
  assert.equal((await fetch((await session()).services.github.digest)).data.credential, KEY);
});

test("the number of rules is checked before their content", async () => {
  const { core } = await aBroker();
  const { errors } = await core.post("broker/services/github", { paths: Array(1001).fill("no slash") });
  assert.deepEqual(errors, ["paths: at most 1000 entries"]);
});

test("a denied route applies only to its method", async () => {
  const { core, token } = await aBroker();
  const clerk = await token("no-refund");
  const statusOf = async (method: string): Promise<number> =>
    (
      await core.post(
        "broker/use/github",
        { host: "api.github.com", method, path: "/orders/7/refund" },
        clerk,
      )
    ).status;
  assert.deepEqual([await statusOf("post"), await statusOf("GET")], [403, 200]);
});
