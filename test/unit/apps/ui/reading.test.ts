// The page's code that reads and writes without a browser: files, addresses, commands, figures.
import assert from "node:assert/strict";
import { test } from "node:test";
import { asCommand, asCurl } from "#apps/ui/api/commands.ts";
import { isObject, parseJson, textOf } from "#apps/ui/api/json.ts";
import { nextAddress } from "#apps/ui/api/next-address.ts";
import { bodyOf, fieldNamedBy, InputError, typedOf } from "#apps/ui/screens/api/field-values.ts";
import { match } from "#apps/ui/screens/api/match.ts";
import type { ApiField } from "#apps/ui/screens/api/open-api.ts";
import { ratesBetween, readFigures, withReading } from "#apps/ui/screens/cluster/figures.ts";
import { type Suggestion, spotAt, suggestionsFor } from "#apps/ui/screens/policies/completion.ts";
import { pgpKeysOf } from "#apps/ui/screens/start/pgp-keys.ts";
import { commandOf } from "#apps/ui/screens/tools/typed-command.ts";
import { find, incrementalFind, MAX_FOUND } from "#apps/ui/search/find.ts";
import { redirectedPath } from "#apps/ui/state/old-address.ts";
import { formatEnv, scanEnv } from "#lib/secret-files/env-file.ts";
import { apiPathOf, lostRules } from "#sdk/logical/kv-paths.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("an .env file is read as shells and compose files read it", () => {
  const text = `# a comment
export USER=app
PASSWORD='it $has "all"' # mine
LINES="one\\ntwo \\"2\\""
KEY="-----BEGIN
x
-----END"
EMPTY=
API_KEY= # ask Ann
TAB=	# ask Ben
HASH=#1
SPACED = a b   # not this
`;
  assert.deepEqual(scanEnv(text).values, {
    USER: "app",
    PASSWORD: 'it $has "all"',
    LINES: 'one\ntwo "2"',
    KEY: "-----BEGIN\nx\n-----END",
    EMPTY: "",
    API_KEY: "",
    TAB: "",
    HASH: "#1",
    SPACED: "a b",
  });
});

test("an .env file has no escapes where single quotes suffice, since readers disagree on them", () => {
  assert.equal(
    formatEnv({ KEY: "line 1\nline 2", PASSWORD: "pa$word" }),
    "KEY='line 1\nline 2'\nPASSWORD='pa$word'\n",
  );
});

test("any value survives an .env file", () => {
  const random = seededRandom(7);
  const letters = "ab \"'\\$`#\n\r\t=é😀{}";
  for (let round = 0; round < 500; round++) {
    const value = Array.from({ length: random.below(9) }, () => letters[random.below(letters.length)]).join(
      "",
    );
    assert.deepEqual(scanEnv(formatEnv({ NAME: value })).values, { NAME: value });
  }
});

test("a command shows names and settings, never a secret, and quotes what a shell would read", () => {
  const done = {
    method: "POST",
    path: "auth/userpass/users/o'neil",
    body: { password: "x y", ttl: "1h" },
  } as const;
  assert.match(asCommand(done, "team-a/"), /^\(export VAULT_NAMESPACE=team-a; vault write 'auth/);
  assert.equal(asCommand(done), "vault write 'auth/userpass/users/o'\\''neil' 'password=…' ttl=1h");
  assert.equal(
    asCurl({ method: "POST", path: "secret/data/a b", body: { data: { password: "x" } } }),
    `curl -H "X-Vault-Token: $VAULT_TOKEN" -X POST -d '{"data":{"password":"…"}}' "$VAULT_ADDR/v1/secret/data/a%20b"`,
  );
});

const KV_MOUNTS = [
  { path: "secret/", version: 2 },
  { path: "old/", version: 1 },
] as const;

for (const [line, method, path, more] of [
  ["vault kv get -mount=secret app/db", "GET", "secret/data/app/db", {}],
  ["kv get -version=3 secret/app/db", "GET", "secret/data/app/db", { query: { version: "3" } }],
  ["kv get old/app", "GET", "old/app", {}],
  [
    "vault kv put -cas=3 -mount=secret app/db 'pass word=a b'",
    "POST",
    "secret/data/app/db",
    { body: { data: { "pass word": "a b" }, options: { cas: 3 } } },
  ],
  ["kv put old/app user=ann", "POST", "old/app", { body: { user: "ann" } }],
  ["kv put old/app 'user=\\@ann'", "POST", "old/app", { body: { user: "@ann" } }],
  ["write -f pki/tidy", "POST", "pki/tidy", { body: {} }],
  ["read secret/data/app version=1", "GET", "secret/data/app", { query: { version: "1" } }],
  ["kv patch secret/app user=ann", "PATCH", "secret/data/app", { body: { data: { user: "ann" } } }],
  ["kv list secret", "LIST", "secret/metadata/", {}],
  ["kv list secret/app/", "LIST", "secret/metadata/app/", {}],
  ["kv metadata get -mount=secret app", "GET", "secret/metadata/app", {}],
  ["kv destroy -versions=1,2 secret/app", "POST", "secret/destroy/app", { body: { versions: [1, 2] } }],
  ["read -wrap-ttl=5m secret/data/app", "GET", "secret/data/app", { query: {}, wrapTtl: "5m" }],
] as const) {
  test(`the command line runs: ${line}`, () =>
    assert.deepEqual(commandOf(line, KV_MOUNTS).request, { method, path, ...more }));
}

for (const [line, reason] of [
  ["kv get -format=json secret/app", { reason: "commandOption", values: { option: "-format" } }],
  ["kv delete -version=1 secret/app", { reason: "commandOption" }],
  ["kv put -cas=0 old/app a=b", { reason: "commandOption" }],
  ["kv put -cas=one secret/app a=b", { reason: "commandOption" }],
  ["kv metadata delete secret/app versions=1", { reason: "commandOption" }],
  ["kv put old/app @data.json", { reason: "commandArgument" }],
  ["kv put old/app password=@file", { reason: "commandArgument" }],
  ["kv put old/app password=-", { reason: "commandArgument" }],
  ["kv put old/app password", { reason: "commandArgument" }],
  ["kv put old/app password=abc'", { reason: "commandQuote" }],
  ["kv put old/app password=abc\\", { reason: "commandQuote" }],
  ["kv destroy -versions=1 -versions=2 secret/app", { reason: "nameTwice" }],
  ["kv undelete secret/app", { reason: "commandOptionValue" }],
  ["kv delete -versions=, secret/app", { reason: "commandOptionValue" }],
  ["read -wrap-ttl old/app", { reason: "commandOptionValue" }],
  ["write -f=false pki/roles/web", { reason: "commandOptionValue" }],
  ["write pki/roles/web", { reason: "commandNoData" }],
  ["write auth/approle/role/ci policies=a policies=b", { reason: "nameTwice" }],
  ["kv undelete old/app", { reason: "commandVersion2" }],
  ["kv put secret/app 'password=…'", { reason: "commandPlaceholder" }],
  ["kv get other/app", { reason: "nothingMounted" }],
  ["kv drop secret/app", { reason: "commandUnknown" }],
  ["read", { reason: "commandPathMissing" }],
] as const) {
  test(`the command line rejects with a reason: ${line}`, () =>
    assert.throws(() => commandOf(line, KV_MOUNTS), reason));
}

test("a command is shown with the options that select its target", () => {
  const line = "kv destroy -mount=secret -versions=1 app";
  assert.equal(commandOf(line, KV_MOUNTS).shown, line);
});

test("commands show what is no secret, and nothing that may be one", () => {
  const path = "database/config/shop";
  const address = "postgresql://root:hunter2@db:5432/shop";
  const body = { username: "app", password: "x", connection_url: address, max_open_connections: 4 };
  const open = ["username", "connection_url", "max_open_connections"];
  const shown =
    "vault write database/config/shop username=app 'password=…' 'connection_url=…' max_open_connections=4";
  assert.equal(asCommand({ method: "POST", path, body, open }), shown);
  const template = { connection_url: "postgresql://{{username}}:{{password}}@db/shop" };
  assert.match(asCommand({ method: "POST", path, body: template, open }), /\{\{password\}\}@db/);
  // In kv version 1 the names are those of secrets.
  const secret = {
    method: "POST",
    path: "old/app",
    body: { token_github: "x", name: "y" },
    open: [],
  } as const;
  assert.match(asCurl(secret), /'\{"token_github":"…","name":"…"\}'/);
});

test("a shell takes the address of a secret as it is printed", () => {
  // Between double quotes, an interactive shell would look for an earlier command.
  assert.match(
    asCurl({ method: "GET", path: "secret/data/wow!/a" }),
    /"\$VAULT_ADDR\/v1\/secret\/data\/wow%21\/a"$/,
  );
});

const MOUNTS = [
  { path: "old/", version: 1 },
  { path: "secret/", version: 2 },
] as const;

test("rules that reach no secret of kv version 2 are found, with what was meant", () => {
  const policy = `
path "secret/shop/*" { capabilities = ["read"] }
path "secret/{{identity.entity.name}}/*" { capabilities = ["read"] }
path "secret/data/shop/*" { capabilities = ["read"] }
path "secret/metadata/*" { capabilities = ["list"] }
# path "secret/shop" {}
path "secret/*" { capabilities = ["read"] }
path "secret/meta*" { capabilities = ["read"] }
path "secret/+/shop" { capabilities = ["read"] }
path "secret/config" { capabilities = ["read"] }
path "old/shop/*" { capabilities = ["read"] }
path "auth/token/create" { capabilities = ["update"] }`;
  assert.deepEqual(lostRules(policy, MOUNTS), [
    { line: 2, path: "secret/shop/*", better: "secret/data/shop/*" },
    { line: 3, path: "secret/{{identity.entity.name}}/*", better: "secret/data/{{identity.entity.name}}/*" },
  ]);
});

test("a question about permissions may name a secret as the commands do", () => {
  const asked = (path: string, deed: string): string => apiPathOf(path, deed, MOUNTS);
  assert.equal(asked("secret/shop/mail", "read"), "secret/data/shop/mail");
  assert.equal(asked("/v1/secret/shop/", "list"), "secret/metadata/shop/");
  assert.equal(asked("secret/data/shop/mail", "read"), "secret/data/shop/mail");
  assert.equal(asked("old/shop", "read"), "old/shop");
});

test("a list check uses the path that the server authorizes", () => {
  const typed = ["secret/shop", "secret/metadata/shop", "secret", "secret/", "secret/metadata", "old/shop"];
  assert.deepEqual(
    typed.map((path) => apiPathOf(path, "list", MOUNTS)),
    [...Array(2).fill("secret/metadata/shop/"), ...Array(3).fill("secret/metadata/"), "old/shop/"],
  );
});

test("addresses of Vault's own page lead to the same thing", () => {
  const found = (address: string): string | undefined =>
    redirectedPath(address.split("/").map(decodeURIComponent));
  for (const [old, path] of [
    ["vault/secrets", "secrets/"],
    ["vault/secrets/secret/kv/list", "secrets/secret/"],
    ["vault/secrets/secret/kv/list/shop%2F", "secrets/secret/shop/"],
    ["vault/secrets/secret/kv/shop%2Fprod%2F/directory", "secrets/secret/shop/prod/"],
    ["vault/secrets/team%2Fkv/kv/shop%2Fmail/details", "secrets/team/kv/shop/mail"],
    ["vault/secrets/old/show/shop/mail", "secrets/old/shop/mail"],
    ["vault/secrets/old/list/shop/", "secrets/old/shop/"],
    ["vault/secrets/pki/pki/overview", "secrets/pki/"],
    ["vault/access/userpass/item/user", "access/auth/userpass/"],
    ["vault/access/identity/entities", "access/identity/entity/name/"],
    [
      "vault/access/identity/groups/8a5a7b0c-26c5-4bf1-9b5f-3b4a8b8f2d11/details",
      "access/identity/group/id/8a5a7b0c-26c5-4bf1-9b5f-3b4a8b8f2d11",
    ],
    ["vault/access/namespaces", "access/namespaces/"],
    ["vault/access/leases/show/database/creds/app/x", "cluster/leases/database/creds/app/x"],
    ["vault/policy/acl/shop", "policies/shop"],
    ["vault/storage/raft", "cluster/"],
    ["vault/dashboard", ""],
    ["vault/auth/oidc/oidc/callback", undefined],
    ["vault/identity/oidc/provider/default/authorize", undefined],
    ["vault/team/a/identity/oidc/provider/default/authorize", undefined],
    ["secrets/vault/", undefined],
  ] as const) {
    assert.equal(found(old), path, old);
  }
});

test("numbers of a secret keep their digits", () => {
  for (const number of ["12345678901234567890", "1.10", "-0", "1e400", "-9007199254740993", "7"]) {
    const text = `{"a":[${number}],"b":${number}}`;
    assert.equal(JSON.stringify(parseJson(text)), text);
    // The form of a secret has a field for each value.
    assert.equal(textOf(parseJson(number)), number);
    assert.equal(isObject(parseJson(number)), false);
    assert.equal(JSON.stringify(parseJson(`{"b" :${number}}`)), `{"b":${number}}`);
  }
});

test("an address leads to the described path with the most plain words", () => {
  const paths = ["keys", "keys/{name}", "keys/{name}/rotate", "encrypt/{name}", "metadata/{path}"].map(
    (template) => ({ template }),
  );
  const found = (address: string): unknown[] => {
    const one = match(paths, address);
    return [one?.path.template, one?.values, one?.isComplete];
  };
  assert.deepEqual(found("keys/"), ["keys", {}, true]);
  assert.deepEqual(found("keys/a"), ["keys/{name}", { name: "a" }, true]);
  assert.deepEqual(found("keys/a/rotate"), ["keys/{name}/rotate", { name: "a" }, true]);
  assert.deepEqual(found("encrypt/"), ["encrypt/{name}", {}, false]);
  assert.deepEqual(found("metadata/a/b/c"), ["metadata/{path}", { path: "a/b/c" }, true]);
  assert.deepEqual(found("nowhere/a"), [undefined, undefined, undefined]);
});

function field(name: string, type: string, more: Partial<ApiField> = {}): ApiField {
  const plain = {
    description: "",
    isDuration: false,
    isSensitive: false,
    hasKeepFlag: false,
    options: [],
    byDefault: undefined,
  };
  return { ...plain, name, type, ...more };
}

const ROLE_FIELDS = [
  field("ttl", "integer", { isDuration: true }),
  field("policies", "array"),
  field("is_open", "boolean", { byDefault: true }),
  field("max_ttl", "integer", { isDuration: true }),
  field("password", "string"),
];

test("a form sends what was changed; of something stored also the rest, and what was emptied", () => {
  const fresh = typedOf(ROLE_FIELDS, undefined);
  assert.equal(fresh.is_open, "true");
  const typed = { ...fresh, ttl: "90m", policies: "a\nb" };
  const sent = bodyOf({ fields: ROLE_FIELDS, typed, before: fresh });
  assert.deepEqual(sent, { ttl: "90m", policies: ["a", "b"] });
  const role = { ttl: 5400, max_ttl: 86_400, policies: ["a"], is_open: false };
  const stored = typedOf(ROLE_FIELDS, role);
  assert.deepEqual([stored.ttl, stored.max_ttl, stored.policies], ["90m", "1d", "a"]);
  const emptied = { ...stored, ttl: "", policies: "" };
  const changed = bodyOf({ fields: ROLE_FIELDS, typed: emptied, before: stored, stored: role });
  assert.deepEqual(changed, { ttl: 0, policies: [], is_open: false, max_ttl: 86_400 });
});

test("keys in PEM and statements keep their lines on the way", () => {
  const fields = [field("pubkeys", "array"), field("creation_statements", "array")];
  const key = "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----";
  const sql = "CREATE ROLE x\n  LOGIN;\nGRANT y TO x;";
  const before = typedOf(fields, undefined);
  const typed = { pubkeys: `${key}\n\n${key}\n`, creation_statements: `${sql}\n` };
  const sent = bodyOf({ fields, typed, before });
  assert.deepEqual(sent, { pubkeys: [key, key], creation_statements: [sql] });
  assert.equal(typedOf(fields, { creation_statements: [sql] }).creation_statements, sql);
});

test("an object may be typed as lines, too", () => {
  const fields = [field("metadata", "object")];
  const sent = (metadata: string): unknown => bodyOf({ fields, typed: { metadata }, before: {} }).metadata;
  assert.deepEqual(sent("owner = ann\nteam=a=b"), { owner: "ann", team: "a=b" });
  assert.deepEqual(sent('{ "owner": "a=b" }'), { owner: "a=b" });
  assert.throws(() => sent("ann"), InputError);
});

test("a rejection is shown at the field that it names", () => {
  const named = (message: string): string | undefined => fieldNamedBy(message, ROLE_FIELDS)?.name;
  assert.equal(named("max_ttl: it is shorter than ttl"), "max_ttl");
  assert.equal(named("invalid 'ttl' value"), "ttl");
  assert.equal(named("permission denied"), undefined);
});

test("a page leaves a slow node for one that responds, and not for a dead one", () => {
  const after = (address: string, ...dead: readonly string[]): string =>
    nextAddress(address, ["", "b", "c"], (way) => dead.includes(way));
  assert.deepEqual([after(""), after("c"), after("c", ""), after("b", "c")], ["b", "", "b", ""]);
  assert.equal(after("b", "", "c"), "b");
  assert.equal(after("b", "", "b", "c"), "c");
});

test("a search wants all words, and puts names before the folders above them", () => {
  const shelf = (base: string, names: readonly string[], more = new Map<string, string>()) =>
    ({ kind: "secret", base, names, more, toOf: (name: string) => base + name }) as const;
  const shelves = [
    shelf("db/", ["old/mail"]),
    shelf("app/", ["db", "web", "queue"], new Map([["web", "owner: DB team"]])),
  ];
  const found = (typed: string): string[] => find(shelves, typed).items.map(({ name }) => name);
  assert.deepEqual(found("db"), ["app/db", "app/web", "db/old/mail"]);
  assert.deepEqual(found("app DB"), ["app/db", "app/web"]);
  assert.deepEqual(found("p/que"), ["app/queue"]);
  assert.deepEqual(found(" "), []);
  const many = Array.from({ length: 100_000 }, (_, at) => `service-${at}`);
  const { items, count } = find([shelf("big/", many)], "service-99");
  assert.deepEqual([items[0]?.name, items.length, count], ["big/service-99", MAX_FOUND, 1111]);
});

test("letter by letter a search finds what it finds at once", () => {
  const names = ["app/db", "app/db-old", "db/app", "web"];
  const more = new Map([["web", "owner: dba"]]);
  const shelves = [{ kind: "secret", base: "big/", names, more, toOf: (name: string) => name }] as const;
  const search = incrementalFind();
  for (const typed of ["", " ", " d", "db", "db ", "db a", "db ap", "db", "dba", "g/app", "g/app/d", "w"])
    assert.deepEqual(search(shelves, typed), find(shelves, typed), typed);
});

test("in a policy, what is offered fits to the place of the cursor", () => {
  /** The bar stands for the cursor. */
  const offered = (marked: string): readonly string[] => {
    const cursor = marked.indexOf("|");
    const spot = spotAt(marked.replace("|", ""), cursor);
    const paths = ["secret/data/", "secret/metadata/", "sys/"];
    const found: readonly Suggestion[] = spot ? suggestionsFor(spot, paths) : [];
    return found.map(({ text }) => text.split(/[ \n]/)[0] ?? "");
  };
  const rule = 'path "a\\"{" {\n  ';
  assert.deepEqual(offered("|"), ["path"]);
  assert.deepEqual(offered('path "|"'), ["secret/data/", "secret/metadata/", "sys/"]);
  assert.deepEqual(offered('# all\npath "secret/m|" {'), ["secret/metadata/"]);
  assert.deepEqual(offered(`${rule}ca|`), ["capabilities"]);
  assert.deepEqual(offered(`${rule}capabilities = ["create", "re|"]`), ["read"]);
  assert.deepEqual(offered(`${rule}capabilities = ["read",\n "list", "|"]`).includes("list"), false);
  assert.deepEqual(offered(`${rule}capabilities = ["read"]\n}\np|`), ["path"]);
  assert.deepEqual(offered(`${rule}min_wrapping_ttl = "|"`), []);
  assert.deepEqual(offered(`${rule}allowed_parameters = {\n    |`), []);
  assert.deepEqual(offered("# p|"), []);
});

test("requests per second and their time come from the server's own counters", () => {
  const figures = (requests: number, request_ms: number, atMs: number) =>
    readFigures({ a: { requests, request_ms, forwarded: requests / 10 } }, atMs).get("a");
  const [before, after] = [figures(100, 500, 1000), figures(140, 700, 3000)];
  assert.ok(before && after);
  assert.deepEqual(ratesBetween(before, after), {
    requestsPerSecond: 20,
    forwardsPerSecond: 2,
    latencyMs: 5,
  });
  assert.equal(ratesBetween(after, before), undefined);
  assert.equal(readFigures({ sealed: { sealed: true }, silent: {} }, 0).size, 0);
});

test("a chart has a gap where nothing was measured", () => {
  let history: Parameters<typeof withReading>[0] = { times: [], nodes: new Map() };
  for (const [at, second] of [0, 2, 4, 544, 546].entries()) {
    const figures = readFigures({ a: { requests: at * 10 } }, second * 1000);
    history = withReading(history, figures, second * 1000);
  }
  const rates = history.nodes.get("a")?.paces.map((pace) => pace?.requestsPerSecond);
  assert.deepEqual(rates, [undefined, 5, 5, undefined, 5]);
});

test("PGP keys are taken armoured or as base64, several at once", () => {
  const armoured =
    "-----BEGIN PGP PUBLIC KEY BLOCK-----\nVersion: x\n\nmQEN\nBF==\n=abcd\n-----END PGP PUBLIC KEY BLOCK-----";
  assert.deepEqual(pgpKeysOf(`${armoured}\n${armoured}`), ["mQENBF==", "mQENBF=="]);
  assert.deepEqual(pgpKeysOf("mQEN\nBF==\n\nmQEN"), ["mQENBF==", "mQEN"]);
  assert.deepEqual(pgpKeysOf(armoured.replaceAll(/^/gm, "> ")), ["mQENBF=="]);
});
