import assert from "node:assert/strict";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type FakeHandler, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const METADATA = {
  created_time: "2026-01-02T03:04:05Z",
  custom_metadata: null,
  deletion_time: "",
  destroyed: false,
  version: 2,
};

/** Mounts `secret/` (version 2) and `old/` (version 1); the rest is the test's. */
function withMounts(handler: FakeHandler): FakeHandler {
  return (request, response) => {
    const mount = /^\/v1\/sys\/internal\/ui\/mounts\/(secret|old|ns\/team)/.exec(request.url)?.[1];
    if (mount === undefined) return handler(request, response);
    const options = mount === "old" ? null : { version: "2" };
    return { json: { data: { path: `${mount}/`, type: "kv", options } } };
  };
}

async function aVault(response: FakeResponse) {
  return await FakeVault.start(withMounts(() => response));
}

const environmentOf = (vault: FakeVault) => ({ VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" });
const lastOf = (vault: FakeVault) => vault.requests.at(-1);

test("put wraps the data for a version 2 engine and shows path and metadata", async () => {
  await using vault = await aVault({ json: { data: METADATA } });
  const run = await runCommand("kv put -cas=1 secret/app user=web password=x=y", {
    environment: environmentOf(vault),
  });
  assert.equal(run.code, 0, run.stderr);
  assert.equal(lastOf(vault)?.method, "POST");
  assert.equal(lastOf(vault)?.url, "/v1/secret/data/app");
  assert.deepEqual(JSON.parse(lastOf(vault)?.body ?? ""), {
    data: { user: "web", password: "x=y" },
    options: { cas: 1 },
  });
  assert.equal(
    run.stdout,
    `= Secret Path =
secret/data/app

======= Metadata =======
Key                Value
---                -----
created_time       2026-01-02T03:04:05Z
custom_metadata    <nil>
deletion_time      n/a
destroyed          false
version            2
`,
  );
});

test("put sends the data as they are to a version 1 engine", async () => {
  await using vault = await aVault({});
  const run = await runCommand("kv put -mount=old app a=b", { environment: environmentOf(vault) });
  assert.equal(run.stdout, "Success! Data written to: old/app\n");
  assert.equal(lastOf(vault)?.url, "/v1/old/app");
  assert.equal(lastOf(vault)?.body, '{"a":"b"}');
});

test("-wrap-ttl wraps the secret, and none of the requests that lead to it", async () => {
  await using vault = await aVault({ json: { data: { data: { a: "b" }, metadata: METADATA } } });
  const environment = environmentOf(vault);
  let seen = 0;
  const wrapped = () => {
    const asked = vault.requests.slice(seen);
    seen = vault.requests.length;
    return asked.map(
      ({ method, url, headers }) => `${method} ${url} ${headers["x-vault-wrap-ttl"] ?? "plain"}`,
    );
  };
  await runCommand("kv get -wrap-ttl=5m secret/app", { environment });
  const mount = "GET /v1/sys/internal/ui/mounts/secret/app plain";
  assert.deepEqual(wrapped(), [mount, "GET /v1/secret/data/app 5m"]);
  await runCommand("kv get secret/app", { environment: { ...environment, VAULT_WRAP_TTL: "9m" } });
  assert.deepEqual(wrapped(), [mount, "GET /v1/secret/data/app 9m"]);
  await runCommand("kv patch -method=rw -wrap-ttl=5m secret/app c=d", { environment });
  assert.deepEqual(wrapped(), [mount, "GET /v1/secret/data/app plain", "POST /v1/secret/data/app 5m"]);
});

test("numbers in JSON from standard input arrive as they were written", async () => {
  await using vault = await aVault({ json: { data: METADATA } });
  const input = '{"n":9007199254740993,"f":1.50}';
  await runCommand("kv put secret/app -", { environment: environmentOf(vault), input });
  assert.equal(lastOf(vault)?.body, `{"data":${input},"options":{}}`);
});

test("get shows what a terminal must not obey as escapes, and passes it on unchanged into a pipe", async () => {
  const data = { x: "\x1b[31mred" };
  await using vault = await aVault({ json: { data: { data, metadata: METADATA } } });
  const environment = environmentOf(vault);
  const shown = await runCommand("kv get secret/app", { environment });
  assert.match(shown.stdout, /== Data ==\nKey {4}Value\n--- {4}-----\nx {6}\\u001b\[31mred\n$/);
  assert.equal((await runCommand("kv get -field=x secret/app", { environment })).stdout, "\x1b[31mred");
  const onScreen = await runCommand("kv get -field=x secret/app", { environment, isTty: true });
  assert.equal(onScreen.stdout, "\\u001b[31mred\n");
  const json = await runCommand("kv get -format=json secret/app", { environment });
  assert.equal(JSON.parse(json.stdout).data.data.x, "\x1b[31mred");
});

test("get of a deleted version shows its metadata; its fields are not there", async () => {
  const body = { data: { data: null, metadata: { ...METADATA, deletion_time: "2026-01-02T03:04:06Z" } } };
  await using vault = await aVault({ status: 404, json: body });
  const environment = environmentOf(vault);
  const run = await runCommand("kv get secret/app", { environment });
  assert.equal(run.code, 0);
  assert.match(run.stdout, /deletion_time {6}2026-01-02T03:04:06Z/);
  const field = await runCommand("kv get -field=x secret/app", { environment });
  assert.deepEqual([field.code, field.stdout, field.stderr], [2, "", "No data found at secret/data/app\n"]);
});

test("nothing there is exit code 2, and {} for scripts that list", async () => {
  await using vault = await aVault({ status: 404, json: { errors: [] } });
  const environment = environmentOf(vault);
  const get = await runCommand("kv get secret/app", { environment });
  assert.deepEqual([get.code, get.stdout, get.stderr], [2, "", "No value found at secret/data/app\n"]);
  const list = await runCommand("kv list -format=json secret/app", { environment });
  assert.deepEqual([list.code, list.stdout], [2, "{}\n"]);
});

test("patch lets the server merge, and where that is not allowed reads and writes with check-and-set", async () => {
  await using vault = await FakeVault.start(
    withMounts(({ method }) => {
      if (method === "PATCH") return { status: 403, json: { errors: ["permission denied"] } };
      if (method === "GET") return { json: { data: { data: { a: "1", b: "2" }, metadata: METADATA } } };
      return { json: { data: { ...METADATA, version: 3 } } };
    }),
  );
  const run = await runCommand("kv patch -remove-data=b secret/app c=3", {
    environment: environmentOf(vault),
  });
  assert.equal(run.code, 0, run.stderr);
  const [, patch] = vault.requests;
  assert.equal(patch?.headers["content-type"], "application/merge-patch+json");
  assert.deepEqual(JSON.parse(patch?.body ?? ""), { data: { c: "3", b: null }, options: {} });
  assert.deepEqual(JSON.parse(lastOf(vault)?.body ?? ""), { data: { a: "1", c: "3" }, options: { cas: 2 } });
});

test("paths: a mount inside a namespace, a mount alone, slashes at the ends", async () => {
  await using vault = await aVault({ json: { data: { keys: ["a"] } } });
  const environment = environmentOf(vault);
  const listed = async (line: string) => {
    await runCommand(line, { environment });
    return lastOf(vault)?.url;
  };
  assert.equal(await listed("kv list secret"), "/v1/secret/metadata?list=true");
  assert.equal(await listed("kv list /secret/folder/"), "/v1/secret/metadata/folder?list=true");
  assert.equal(await listed("kv list -mount=secret"), "/v1/secret/metadata?list=true");
  assert.equal(await listed("kv list -mount=secret/ folder"), "/v1/secret/metadata/folder?list=true");
  assert.equal(await listed("kv list -mount=ns/team x"), "/v1/ns/team/metadata/x?list=true");
});

test("a mount that the token may not know is an error with the server's words", async () => {
  await using vault = await FakeVault.start(() => ({
    status: 403,
    json: { errors: ["preflight capability check"] },
  }));
  const run = await runCommand("kv get secret/app", { environment: environmentOf(vault) });
  assert.equal(run.code, 2);
  assert.match(run.stderr, /^Error making API request\.\n\nURL: GET .*\nCode: 403\. Errors:\n\n\* preflight/);
});

test("rollback writes an earlier version guarded by the current one", async () => {
  await using vault = await FakeVault.start(
    withMounts(({ method, url }) => {
      if (url.startsWith("/v1/secret/metadata")) return { json: { data: { current_version: 5 } } };
      if (method === "GET") return { json: { data: { data: { a: "old" }, metadata: METADATA } } };
      return { json: { data: { ...METADATA, version: 6 } } };
    }),
  );
  const run = await runCommand("kv rollback -version=2 secret/app", { environment: environmentOf(vault) });
  assert.equal(run.code, 0, run.stderr);
  assert.deepEqual(JSON.parse(lastOf(vault)?.body ?? ""), { data: { a: "old" }, options: { cas: 5 } });
});

test("version 2 commands say so on a version 1 engine", async () => {
  await using vault = await aVault({});
  const environment = environmentOf(vault);
  for (const [line, message] of [
    ["kv metadata get old/a", "Metadata not supported on KV Version 1\n"],
    ["kv destroy -versions=1 old/a", "Destroy not supported on KV Version 1\n"],
    ["kv undelete -versions=1 old/a", "Undelete not supported on KV Version 1\n"],
    ["kv patch old/a b=c", "K/V engine mount must be version 2 for patch support\n"],
  ] as const) {
    const run = await runCommand(line, { environment });
    assert.notEqual(run.code, 0);
    assert.equal(run.stderr, message);
  }
});

test("import shows what a file contains, and writes what is not there yet", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "passwords.csv");
  await writeFile(file, "name,url,username,password\nshop,,ann,a\nmail,,ann,b\n");
  await using vault = await FakeVault.start(
    withMounts(({ url }) =>
      url.endsWith("/shop")
        ? { status: 400, json: { errors: ["check-and-set parameter did not match the current version"] } }
        : { json: { data: METADATA } },
    ),
  );
  const environment = environmentOf(vault);
  const plan = await runCommand(`kv import -plan ${file} secret/team`, { environment });
  assert.match(plan.stdout, /^shop +username, password$/m);
  assert.ok(vault.requests.every(({ method }) => method === "GET"));
  const run = await runCommand(`kv import -yes ${file} secret/team`, { environment });
  assert.equal(run.code, 2);
  assert.match(run.stdout, /Imported 1 of 2 secrets/);
  assert.match(run.stderr, /Not written: shop: it already exists/);
  assert.equal(lastOf(vault)?.url, "/v1/secret/data/team/mail");
  assert.deepEqual(JSON.parse(lastOf(vault)?.body ?? ""), {
    data: { username: "ann", password: "b" },
    options: { cas: 0 },
  });
});

test("import tells a create-only token that the secret exists", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "app.env");
  await writeFile(file, "A=1\n");
  await using vault = await FakeVault.start(
    withMounts(({ url }) =>
      url.endsWith("/capabilities-self")
        ? { json: { data: { capabilities: ["create"] } } }
        : { status: 403, json: { errors: ["permission denied"] } },
    ),
  );
  const run = await runCommand(`kv import -yes ${file} secret/team`, { environment: environmentOf(vault) });
  assert.match(run.stderr, /Not written: app: permission denied: it probably exists/);
});

test("import writes nothing to a mount that is not KV", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "app.env");
  await writeFile(file, "A=1\n");
  await using vault = await FakeVault.start(() => ({
    json: { data: { path: "transit/", type: "transit" } },
  }));
  const run = await runCommand(`kv import -yes ${file} transit/keys`, { environment: environmentOf(vault) });
  assert.match(run.stderr, /mount of type transit: import into a KV mount/);
  assert.ok(vault.requests.every(({ method }) => method === "GET"));
});

test("import does not print values in a curl command", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "app.env");
  await writeFile(file, "A=Made4up\n");
  await using vault = await FakeVault.start(withMounts(() => ({ json: { data: METADATA } })));
  const { code, stdout, stderr } = await runCommand(
    `kv import -yes -output-curl-string ${file} secret/team`,
    {
      environment: environmentOf(vault),
    },
  );
  assert.deepEqual([code, stdout], [1, ""]);
  assert.match(stderr, /would print secret values/);
});

test("import sends the HTTP headers of -header", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "app.env");
  await writeFile(file, "A=1\n");
  await using vault = await FakeVault.start(withMounts(() => ({ json: { data: METADATA } })));
  await runCommand(`kv import -yes -header=X-Gateway=abc ${file} secret/team`, {
    environment: environmentOf(vault),
  });
  assert.equal(vault.requests.at(-1)?.headers["x-gateway"], "abc");
});

test("import names the flag that decides an ambiguous file, and obeys it", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "logins.csv");
  await writeFile(file, "shop,password,Made4up\n");
  await using vault = await FakeVault.start(withMounts(() => ({ json: { data: METADATA } })));
  const environment = environmentOf(vault);
  const undecided = await runCommand(`kv import -plan ${file} secret/team`, { environment });
  assert.match(undecided.stderr, /specify -header-row=true or -header-row=false/);
  const decided = await runCommand(`kv import -plan -header-row=false ${file} secret/team`, { environment });
  assert.match(decided.stdout, /^shop +column 2, column 3$/m);
  await writeFile(file, "Key,Name,Created\nMade4up,shop,2027\n");
  const keys = await runCommand(`kv import -plan ${file} secret/team`, { environment });
  assert.match(keys.stderr, /specify -first-column=names or -first-column=values/);
  const values = await runCommand(`kv import -plan -first-column=values ${file} secret/team`, {
    environment,
  });
  assert.match(values.stdout, /^shop +Key, Name, Created$/m);
  await writeFile(file, "USER='it\\'s'\n");
  const env = `kv import -plan -file-format=env ${file} secret/team`;
  const escaped = await runCommand(env, { environment });
  assert.match(escaped.stderr, /line 1: .* specify -dotenv-escapes=true or -dotenv-escapes=false/);
  const decoded = await runCommand(env.replace("-plan", "-plan -dotenv-escapes=true"), { environment });
  assert.match(decoded.stdout, / USER$/m);
});

test("import warns about Bitwarden custom fields that it split, and names the exact format", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
  const file = join(folder.path, "export.csv");
  await writeFile(file, 'name,fields,login_uri,login_password\ndb,"dsn: a\nport: 1",,p\nweb,pin: 2,,p\n');
  await using vault = await FakeVault.start(withMounts(() => ({ json: { data: METADATA } })));
  const { stderr } = await runCommand(`kv import -plan ${file} secret/team`, {
    environment: environmentOf(vault),
  });
  assert.match(stderr, /Warning: .*JSON export.*: db$/m);
});

for (const [source, isMetadataDenied] of [
  ["metadata", false],
  ["secret", true],
] as const)
  test(`import -replace satisfies cas_required with the version in the ${source}`, async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), "coffer-import-"));
    const file = join(folder.path, "app.env");
    await writeFile(file, "A=1\n");
    await using vault = await FakeVault.start(
      withMounts(({ method, url, body }) => {
        if (url.includes("/metadata/"))
          return isMetadataDenied
            ? { status: 403, json: { errors: ["permission denied"] } }
            : { json: { data: { current_version: METADATA.version } } };
        if (method === "GET") return { json: { data: { metadata: METADATA } } };
        return JSON.parse(body).options.cas === METADATA.version
          ? { json: { data: METADATA } }
          : { status: 400, json: { errors: ["check-and-set parameter required for this call"] } };
      }),
    );
    const environment = environmentOf(vault);
    const { stdout } = await runCommand(`kv import -yes -replace ${file} secret/team`, { environment });
    assert.match(stdout, /Imported 1 of 1 secrets/);
  });
