import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { truncationWarning } from "#lib/base/list-pages.ts";
import { pemOf } from "#lib/base/pem.ts";
import { Template } from "#lib/templates/template.ts";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import { VaultFetcher, type VaultRequest } from "#lib/templates/vault/fetcher.ts";
import { portsOf } from "#test/templates/render.ts";

const DELETED = '{"data":{"data":null,"metadata":{"deletion_time":"2020-01-01T00:00:00Z"}}}';
const RESPONSES: Readonly<Record<string, readonly [status: number, body: string]>> = {
  "GET sys/internal/ui/mounts/app/a%20b/c": [
    200,
    '{"data":{"path":"app/","type":"kv","options":{"version":"2"}}}',
  ],
  "GET app/data/a%20b/c?version=2": [200, '{"lease_duration":60,"data":{"data":{"n":1.0}}}'],
  "GET paged?list=true": [
    200,
    JSON.stringify({ data: { keys: ["a&b"] }, warnings: [truncationWarning(["a&b"])] }),
  ],
  "GET paged?list=true&after=a%26b": [200, '{"data":{"keys":["c"]}}'],
  "GET app/data/gone": [404, DELETED],
  "GET app/data/locked": [403, '{"errors":["permission denied"]}'],
  "GET none/x": [403, '{"errors":["1 error occurred:\\n\\t* permission denied\\n\\n"]}'],
  "GET identity/oidc/.well-known/keys": [200, '{"keys":[{"kid":"k1"}]}'],
  "PUT pki/isue/web": [404, '{"errors":["no handler for route"]}'],
  "PUT pki/issue/web": [
    200,
    '{"data":{"certificate":"CERT","private_key":"KEY","ca_chain":["CA","ROOT"],"issuing_ca":"CA"}}',
  ],
};

function fetcherWithLog(): { fetcher: VaultFetcher; log: string[] } {
  const log: string[] = [];
  const send = async ({ method, path }: VaultRequest) => {
    log.push(`${method} ${path}`);
    const [status, body] = RESPONSES[`${method} ${path}`] ?? [404, '{"errors":[]}'];
    return { status, body: Buffer.from(body) };
  };
  return { fetcher: new VaultFetcher(send), log };
}

const read = (path: string, query = ""): VaultDependency => ({ kind: "read", path, query });

describe("a template's dependencies on Vault", () => {
  test("is read where the version of the engine keeps it, and the engine is asked for once", async () => {
    const { fetcher, log } = fetcherWithLog();
    const response = await fetcher.fetch(read("app/a b/c", "version=2"));
    assert.ok(response.kind === "secret" && response.isKv2);
    assert.equal(response.secret?.leaseDurationSeconds, 60);
    await fetcher.fetch(read("app/a b/c", "version=2"));
    assert.equal(log.filter((line) => line.startsWith("GET sys/")).length, 1);
  });

  test("is looked up once when much is asked for at the same time", async () => {
    const { fetcher, log } = fetcherWithLog();
    const dependencies = Array.from({ length: 20 }, () => read("app/a b/c", "version=2"));
    await Promise.all(dependencies.map((dependency) => fetcher.fetch(dependency)));
    assert.equal(log.filter((line) => line.startsWith("GET sys/")).length, 1);
  });

  test("is rejected with the reason and the status", async () => {
    const { fetcher } = fetcherWithLog();
    await fetcher.fetch(read("app/a b/c", "version=2"));
    const expected = {
      message:
        'vault.read(app/locked): permission denied (status 403): the token\'s policies lack "read" on app/data/locked',
      status: 403,
    };
    await assert.rejects(fetcher.fetch(read("app/locked")), expected);
    const nowhere =
      /^vault\.read\(none\/x\): permission denied \(status 403\): no engine is mounted at none\/x, or/;
    await assert.rejects(fetcher.fetch(read("none/x")), { message: nowhere });
    const gone = { message: "vault.read(app/gone): no secret exists at app/data/gone", status: 404 };
    await assert.rejects(fetcher.fetch(read("app/gone")), gone);
  });

  test("is rejected where a write finds no path, since nothing was made", async () => {
    const dependency: VaultDependency = { kind: "write", path: "pki/isue/web", data: { common_name: "a" } };
    const expected = { message: /^vault\.write\(pki\/isue\/web -> .*no handler for route \(status 404\)$/ };
    await assert.rejects(fetcherWithLog().fetcher.fetch(dependency), expected);
  });

  test("may come without Vault's envelope", async () => {
    const template = new Template(
      '{{ with secret "identity/oidc/.well-known/keys" }}{{ toJSON .Data.keys }}{{ end }}',
    );
    const response = await fetcherWithLog().fetcher.fetch(read("identity/oidc/.well-known/keys"));
    const { output } = template.render({ ...portsOf(), vaultResponse: () => response });
    assert.equal(Buffer.from(output).toString(), '[{"kid":"k1"}]');
  });

  test("may be a certificate", async () => {
    const template = new Template(
      '{{ with pkiCert "pki/issue/web" "common_name=a" }}{{ .Cert }}{{ .Key }}{{ .CA }}{{ .Data.CAChain }}{{ end }}',
    );
    const [dependency] = template.render(portsOf()).missing;
    assert.ok(dependency);
    const response = await fetcherWithLog().fetcher.fetch(dependency);
    const { output } = template.render({ ...portsOf(), vaultResponse: () => response });
    assert.equal(Buffer.from(output).toString(), "CERT\nKEY\nCA\n[CA\n ROOT\n]");
  });
});

test("a template's list has the pages that a policy's pagination_limit cut off", async () => {
  const response = await fetcherWithLog().fetcher.fetch({ kind: "list", path: "paged" });
  assert.deepEqual(response.kind === "names" && response.names, ["a&b", "c"]);
});

describe("a KV mount of unknown or outdated version", () => {
  const LIST: VaultDependency = { kind: "list", path: "kv/app" };

  function fetcherOf(mount: { status: number; version: string }): VaultFetcher {
    const send = async ({ path }: VaultRequest) => {
      const { status, version } = mount;
      const json = (data: object) => Buffer.from(JSON.stringify({ data }));
      if (path.startsWith("sys/"))
        return { status, body: json({ path: "kv/", type: "kv", options: { version } }) };
      const exists = /^kv\/(meta)?data\//.test(path) === (version === "2");
      return exists
        ? { status: 200, body: json({ keys: ["a"] }) }
        : { status: 404, body: Buffer.from('{"errors":[]}') };
    };
    return new VaultFetcher(send);
  }

  for (const status of [429, 503])
    test(`is not listed as empty after a lookup fails with ${status}`, async () => {
      await assert.rejects(fetcherOf({ status, version: "2" }).fetch(LIST), { status });
    });

  for (const dependency of [LIST, { ...read("kv/app/a"), mayBeAbsent: true }])
    test(`a ${dependency.kind} finds its secrets after an upgrade to version 2`, async () => {
      const mount = { status: 200, version: "1" };
      const fetcher = fetcherOf(mount);
      await fetcher.fetch(dependency);
      mount.version = "2";
      assert.deepEqual(await fetcher.fetch(dependency), await fetcherOf(mount).fetch(dependency));
    });
});

test("the certificate of a PEM bundle excludes the private key and the chain", async () => {
  const blocks = ["PRIVATE KEY", "CERTIFICATE", "CERTIFICATE"].map((label, at) =>
    pemOf(label, Uint8Array.of(at)),
  );
  const body = Buffer.from(JSON.stringify({ data: { certificate: blocks.join("\n") } }));
  const fetcher = new VaultFetcher(async () => ({ status: 200, body }));
  const response = await fetcher.fetch({ kind: "certificate", path: "pki/issue/web", data: {} });
  assert.equal(response.kind === "certificate" && response.certificate, `${blocks[1]}\n`);
});

for (const [cause, body] of [
  ["a load balancer", "404 page not found"],
  ["a KV v2 mount whose lookup failed", '{"warnings":["Invalid path for a versioned K/V secrets engine."]}'],
] as const)
  for (const dependency of [
    { kind: "list", path: "kv/app" } as const,
    { ...read("kv/a"), mayBeAbsent: true },
  ])
    test(`a ${dependency.kind} fails with the 404 of ${cause}`, async () => {
      const fetcher = new VaultFetcher(async () => ({ status: 404, body: Buffer.from(body) }));
      await assert.rejects(fetcher.fetch(dependency), { status: 404 });
    });

const NO_MOUNT = { status: 404, body: Buffer.from('{"errors":["no handler for route"]}') };
const LIST = { kind: "list", path: "kv/app" } as const;

test("the list of a mount that was never there is empty", async () => {
  const fetcher = new VaultFetcher(async () => NO_MOUNT);
  assert.deepEqual(await fetcher.fetch(LIST), { kind: "names", names: [], folder: "kv/app/" });
});

test("the list of a mount that has moved fails", async () => {
  let response = { status: 200, body: Buffer.from('{"data":{"path":"kv/","type":"kv","keys":["a"]}}') };
  const fetcher = new VaultFetcher(async () => response);
  await fetcher.fetch(LIST);
  response = NO_MOUNT;
  await assert.rejects(fetcher.fetch(LIST), { status: 404 });
});

const KV2 = {
  status: 200,
  body: Buffer.from('{"data":{"path":"kv/","type":"kv","options":{"version":"2"}}}'),
};

test("the list of a mount that has moved also fails after a new login", async () => {
  const first = new VaultFetcher(async () => KV2);
  await first.fetch(LIST);
  await assert.rejects(new VaultFetcher(async () => NO_MOUNT, first).fetch(LIST), { status: 404 });
});

test("the list of a mount that has moved also fails after a missing secret", async () => {
  let response = KV2;
  const fetcher = new VaultFetcher(async () => response);
  await fetcher.fetch(LIST);
  response = { status: 404, body: Buffer.from('{"errors":[]}') };
  await assert.rejects(fetcher.fetch(read("kv/gone")));
  response = NO_MOUNT;
  await assert.rejects(fetcher.fetch(LIST), { status: 404 });
});

test("a load balancer's 404 for the mount lookup keeps the known KV version", async () => {
  const first = new VaultFetcher(async () => KV2);
  await first.fetch(LIST);
  const gateway = { status: 404, body: Buffer.from("404 page not found") };
  const next = new VaultFetcher(async ({ path }) => (path.startsWith("sys/") ? gateway : KV2), first);
  const response = await next.fetch(read("kv/a"));
  assert.equal(response.kind === "secret" && response.isKv2, true);
});

test("the mount is looked up again after a denial", async () => {
  let mount = { status: 200, body: Buffer.from('{"data":{"path":"kv/","type":"kv"}}') };
  const denied = { status: 403, body: Buffer.from('{"errors":["permission denied"]}') };
  const fetcher = new VaultFetcher(async ({ path }) => (path === "kv/a" ? denied : mount));
  await assert.rejects(fetcher.fetch(read("kv/a")));
  mount = KV2;
  await assert.doesNotReject(fetcher.fetch(read("kv/a")));
});

test("a deleted version is absent although its deletion time is ahead of the agent's clock", async () => {
  const deleted = { status: 404, body: Buffer.from(DELETED.replace("2020", "2999")) };
  const fetcher = new VaultFetcher(async ({ path }) => (path.startsWith("sys/") ? KV2 : deleted));
  await assert.rejects(fetcher.fetch(read("kv/a")), /no secret exists/);
});

test("an empty 200 response is not an empty folder", async () => {
  const fetcher = new VaultFetcher(async ({ path }) =>
    path.startsWith("sys/") ? KV2 : { status: 200, body: Buffer.alloc(0) },
  );
  await assert.rejects(fetcher.fetch(LIST), /not JSON/);
});

test("a list follows a version 2 mount that was recreated as version 1", async () => {
  let mount = KV2;
  const fetcher = new VaultFetcher(async ({ path }) => {
    if (path.startsWith("sys/")) return mount;
    const isV1 = path.startsWith("kv/app");
    return {
      status: isV1 ? 200 : 404,
      body: Buffer.from(isV1 ? '{"data":{"keys":["a"]}}' : '{"errors":[]}'),
    };
  });
  await fetcher.fetch(LIST);
  mount = { status: 200, body: Buffer.from('{"data":{"path":"kv/","type":"kv"}}') };
  assert.deepEqual(await fetcher.fetch(LIST), { kind: "names", names: ["a"], folder: "kv/app/" });
});

test("a destroyed version with a scheduled deletion has no data", async () => {
  const body = Buffer.from(
    DELETED.replace('"deletion_time":"2020', '"destroyed":true,"deletion_time":"2999'),
  );
  const fetcher = new VaultFetcher(async ({ path }) =>
    path.startsWith("sys/") ? KV2 : { status: 404, body },
  );
  await assert.doesNotReject(fetcher.fetch(read("kv/a")));
});

test("a folder's entry is not absent because its mount was recreated as version 1", async () => {
  let mount = KV2;
  const absent = { status: 404, body: Buffer.from('{"errors":[]}') };
  const fetcher = new VaultFetcher(async ({ path }) => (path.startsWith("sys/") ? mount : absent));
  await fetcher.fetch(LIST);
  mount = { status: 200, body: Buffer.from('{"data":{"path":"kv/","type":"kv"}}') };
  await assert.rejects(
    fetcher.fetch({ kind: "read", path: "kv/data/app/a", query: "", mayBeAbsent: true, wasKv2: true }),
    {
      status: 404,
    },
  );
});

test("a folder's entry is not absent because its mount was upgraded", async () => {
  const absent = { status: 404, body: Buffer.from('{"errors":[]}') };
  const fetcher = new VaultFetcher(async ({ path }) => (path.startsWith("sys/") ? KV2 : absent));
  const entry = { kind: "read", path: "kv/data/app/a", query: "", mayBeAbsent: true, wasKv2: false } as const;
  await assert.rejects(fetcher.fetch(entry), { status: 404 });
});

for (const [status, body] of [
  [204, ""],
  [200, '{"status":"maintenance"}'],
] as const)
  for (const dependency of [LIST, read("kv/a")])
    test(`a gateway's ${status} fails a KV ${dependency.kind}`, async () => {
      const fetcher = new VaultFetcher(async ({ path }) =>
        path.startsWith("sys/") ? KV2 : { status, body: Buffer.from(body) },
      );
      await assert.rejects(fetcher.fetch(dependency), /not from the server/);
    });

const GATEWAY = { status: 200, body: Buffer.from('{"status":"ok","request_id":"1"}') };
const PKI = { status: 200, body: Buffer.from('{"data":{"path":"pki/","type":"pki"}}') };
for (const kind of ["certificate", "write"] as const)
  for (const lookup of [PKI, GATEWAY])
    test(`a gateway's JSON fails a first ${kind} request ${lookup === PKI ? "after" : "and"} its mount lookup`, async () => {
      const fetcher = new VaultFetcher(async ({ path }) => (path.startsWith("sys/") ? lookup : GATEWAY));
      await assert.rejects(fetcher.fetch({ kind, path: "pki/issue/web", data: {} }), /not from the server/);
    });
