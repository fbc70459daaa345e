import assert from "node:assert/strict";
import { test } from "node:test";
import type { AuditSubject } from "#core/model/audit-log.ts";
import { folderSummaryPath } from "#core/mounts/folder-summary-path.ts";
import { FolderAccess, secretNamesPath } from "#core/mounts/secret-names-path.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const MOUNTS = 12;

const POLICIES = {
  // Nothing may be listed at the top, and one folder is closed again.
  reader: `
    path "plain/*" { capabilities = ["list"] }
    path "team-1/metadata/app/*" { capabilities = ["list"] }
    path "team-1/metadata/app/db" { capabilities = ["read"] }
    path "team-1/data/*" { capabilities = ["read"] }
    path "team-2/metadata/" { capabilities = ["scan"] }`,
  none: `path "sys/health" { capabilities = ["read"] }`,
};

/** Mounts of both versions with a secret at the top and two in a folder, and one engine that keeps none. */
async function manyMounts(options: CoreOptions = {}) {
  const paths: AnyPath<unknown>[] = [];
  const teams = Array.from({ length: MOUNTS }, (_, at) => `team-${at + 1}/`);
  const core = await aCore({
    engines: [
      { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined },
      kvEngine,
      transitEngine,
    ],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "plain/", type: "kv" },
      { path: "keys/", type: "transit" },
      ...teams.map((path) => ({ path, type: "kv", options: { version: "2" } })),
    ],
    policyTexts: POLICIES,
    ...options,
  });
  paths.push(secretNamesPath(core.thread.mounts, core.thread.barrier), folderSummaryPath(core.thread.mounts));
  for (const name of ["top", "app/db", "app/web"]) {
    await core.post(`plain/${name}`, { a: "1" });
    for (const team of teams) await core.post(`${team}data/${name}`, { data: { a: "1" } });
  }
  for (const team of teams)
    await core.post(`${team}metadata/app/db`, { custom_metadata: { owner: team.slice(0, -1) } });
  return core;
}

const PATH = "sys/internal/ui/secrets";

test("one request names the secrets of all mounts, with the words of their owners", async () => {
  const core = await manyMounts();
  const { mounts, next } = (await core.get(PATH)).data;
  assert.equal(next, undefined);
  assert.deepEqual(Object.keys(mounts).length, MOUNTS + 1);
  assert.deepEqual(mounts["plain/"], { keys: ["app/db", "app/web", "top"], custom_metadata: {} });
  assert.deepEqual(mounts["team-7/"], {
    keys: ["app/db", "app/web", "top"],
    custom_metadata: { "app/db": { owner: "team-7" } },
  });
});

test("secrets that nobody has changed for long are found, too", async () => {
  const core = await manyMounts();
  core.clock.advanceSeconds(5);
  const query = { changed_before: new Date(core.clock.wallMs()).toISOString() };
  await core.post("team-1/data/app/db", { data: { a: "2" } });
  const { mounts } = (await core.request({ method: "GET", path: PATH, query })).data;
  assert.deepEqual(Object.keys(mounts["team-1/"].changes), ["app/web", "top"]);
});

test("responses are paginated, and each continues where the last stopped", async () => {
  const core = await manyMounts();
  const found: string[] = [];
  let responses = 0;
  for (let after: string | undefined = ""; after !== undefined; responses++) {
    const { data } = await core.request({ method: "GET", path: PATH, query: { limit: "2", after } });
    for (const [mount, { keys }] of Object.entries<{ keys: string[] }>(data.mounts))
      found.push(...keys.map((name) => mount + name));
    after = data.next;
  }
  assert.equal(found.length, 3 * (MOUNTS + 1));
  assert.equal(new Set(found).size, found.length);
  assert.ok(responses > MOUNTS);
});

test("paging reveals neither the names nor the number of hidden secrets", async () => {
  const core = await manyMounts();
  for (const name of ["a-hidden", "z-hidden"]) await core.post(`team-1/data/${name}`, { data: { a: "1" } });
  const { auth } = await core.post("auth/token/create", { policies: ["reader"] });
  const pages = [];
  for (let after: string | undefined = ""; after !== undefined; after = pages.at(-1).next) {
    const query: Record<string, string> = { limit: "1", after };
    pages.push((await core.request({ method: "GET", path: PATH, query, token: auth.client_token })).data);
  }
  assert.equal(pages.length, 8);
  for (const { next = "" } of pages)
    assert.doesNotMatch(Buffer.from(next, "base64url") + next, /team-|hidden/);
});

test("a cursor that the caller made up is rejected", async () => {
  const core = await manyMounts();
  assert.equal((await core.request({ method: "GET", path: PATH, query: { after: "team-1/m" } })).status, 400);
});

test("a deletion is reported with its own time and author", async () => {
  const core = await manyMounts();
  const since = new Date(core.clock.wallMs() + 1000).toISOString();
  core.clock.advanceSeconds(5);
  const { auth } = await core.post("auth/token/create", { display_name: "bob", policies: ["root"] });
  await core.request({ method: "DELETE", path: "team-1/data/app/db", token: auth.client_token });
  const { data } = await core.request({ method: "GET", path: PATH, query: { changed_since: since } });
  assert.equal(data.mounts["team-1/"].changes["app/db"].by.actor, "token-bob");
});

test("the user who wrote a destroyed version is not reported as having destroyed it", async () => {
  const core = await manyMounts();
  await core.post("team-1/destroy/app/db", { versions: [1] });
  const query = { changed_since: "2000-01-01T00:00:00Z" };
  const { data } = await core.request({ method: "GET", path: PATH, query });
  assert.equal(data.mounts["team-1/"].changes["app/db"].by, null);
});

test("a secret's last author is shown to callers who may read its metadata", async () => {
  const core = await manyMounts();
  const since = new Date(core.clock.wallMs() + 1000).toISOString();
  core.clock.advanceSeconds(5);
  const { auth } = await core.post("auth/token/create", { display_name: "ann", policies: ["root"] });
  for (const at of ["team-1", "team-2"])
    await core.post(`${at}/data/app/db`, { data: { a: "2" } }, auth.client_token);
  const changesFor = async (token?: string) => {
    const { data } = await core.request({
      method: "GET",
      path: PATH,
      query: { changed_since: since },
      token,
    });
    return Object.entries<{ changes: object }>(data.mounts).flatMap(([mount, { changes }]) =>
      Object.entries(changes).map(([name, change]) => [mount + name, change.by.actor]),
    );
  };
  assert.deepEqual(await changesFor(), [
    ["team-1/app/db", "token-ann"],
    ["team-2/app/db", "token-ann"],
  ]);
  const { auth: hers } = await core.post("auth/token/create", { policies: ["reader"] });
  assert.deepEqual(await changesFor(hers.client_token), [["team-1/app/db", "token-ann"]]);
  assert.equal(
    (await core.request({ method: "GET", path: PATH, query: { changed_since: "lately" } })).status,
    400,
  );
});

test("a metadata change is not attributed to the author of the current version", async () => {
  const core = await manyMounts();
  const query = { changed_since: new Date(core.clock.wallMs() + 1000).toISOString() };
  core.clock.advanceSeconds(5);
  await core.post("team-1/metadata/app/db", { custom_metadata: { owner: "finance" } });
  const { data } = await core.request({ method: "GET", path: PATH, query });
  assert.equal(data.mounts["team-1/"].changes["app/db"].by, null);
});

test("nobody sees more than by lists and reads of their own", async () => {
  const core = await manyMounts();
  const namesFor = async (policy: string) => {
    const { body } = await core.post("auth/token/create", { policies: [policy], no_default_policy: true });
    return (await core.get(PATH, body.auth.client_token)).data.mounts;
  };
  assert.deepEqual(await namesFor("reader"), {
    "plain/": { keys: ["app/db", "app/web", "top"], custom_metadata: {} },
    "team-1/": { keys: ["app/db", "app/web"], custom_metadata: { "app/db": { owner: "team-1" } } },
    "team-2/": { keys: ["app/db", "app/web", "top"], custom_metadata: {} },
  });
  assert.deepEqual(await namesFor("none"), {});
  assert.equal((await core.get(PATH, null)).status, 403);
});

test("the audit log names who asked, and each search consumes a use of the token", async () => {
  const callers: unknown[] = [];
  const audit = {
    isEnabled: true,
    request: ({ request, token }: AuditSubject) => void callers.push([request.path, token?.displayName]),
    response: () => {},
  };
  const core = await manyMounts({ audit });
  const { auth } = await core.post("auth/token/create", { display_name: "ann", num_uses: 1 });
  callers.length = 0;
  for (const status of [200, 403]) assert.equal((await core.get(PATH, auth.client_token)).status, status);
  await core.get(PATH, null);
  assert.deepEqual(callers, [
    [PATH, "token-ann"],
    [PATH, undefined],
    [PATH, undefined],
  ]);
});

async function folderSummary(core: TestCore, query: Record<string, string>, policy = "root") {
  const { auth } = await core.post("auth/token/create", { policies: [policy] });
  return core.request({ method: "GET", path: "sys/internal/ui/folder", query, token: auth.client_token });
}

test("a folder summary has the current version of each secret, and whether it is deleted", async () => {
  const core = await manyMounts();
  await core.post("team-1/data/app/db", { data: { a: "2" } });
  await core.post("team-1/delete/app/web", { versions: [1] });
  const { db, web } = (await folderSummary(core, { path: "team-1/app/" })).data.secrets;
  assert.deepEqual([db.current_version, db.deletion_time, db.custom_metadata], [2, "", { owner: "team-1" }]);
  assert.equal(web.deletion_time, web.updated_time);
});

test("a folder summary starts after the given name", async () => {
  const { data } = await folderSummary(await manyMounts(), { path: "team-1/app/", after: "db" });
  assert.deepEqual(Object.keys(data.secrets), ["web"]);
});

test("a folder summary has only secrets that the caller may both list and read the metadata of", async () => {
  const unlisted = 'path "team-1/metadata/app/db" { capabilities = ["read"] }';
  const core = await manyMounts({ policyTexts: { ...POLICIES, unlisted } });
  const names = async (path: string, policy: string) =>
    Object.keys((await folderSummary(core, { path }, policy)).data.secrets);
  assert.deepEqual(await names("team-1/app/", "reader"), ["db"]);
  assert.deepEqual(await names("team-2/app/", "reader"), []);
  assert.deepEqual(await names("team-1/app/", "unlisted"), []);
  assert.deepEqual(await names("team-1/app/", "none"), []);
});

test("a rule's constraints apply to the search, also with a trailing slash", async () => {
  const brief = `path "${PATH}" {\n capabilities = ["read"]\n denied_parameters = { limit = [] }\n}`;
  const core = await manyMounts({ policyTexts: { brief } });
  const token = (await core.post("auth/token/create", { policies: ["brief"] })).auth.client_token;
  const statusOf = async (path: string, query: Record<string, string>) =>
    (await core.request({ method: "GET", path, query, token })).status;
  for (const path of [PATH, `${PATH}/`])
    assert.deepEqual([await statusOf(path, {}), await statusOf(path, { limit: "1" })], [200, 403]);
});

test("long names end a response early, across mounts, and the next one has the rest", async () => {
  const core = await manyMounts();
  for (let at = 0; at < 120; at++)
    await core.post(`team-${(at % MOUNTS) + 1}/data/${"x".repeat(20_000)}${at}`, { data: { a: "1" } });
  const counts: number[] = [];
  for (let after: string | undefined = ""; after !== undefined;) {
    const { data } = await core.request({ method: "GET", path: PATH, query: { after } });
    const names = Object.values<{ keys: string[] }>(data.mounts).flatMap(({ keys }) => keys);
    counts.push(names.filter((name) => name.length > 20_000).length);
    after = data.next;
  }
  assert.deepEqual(counts, [105, 15]);
});

test("the number of policy checks does not grow with the depth of a name", () => {
  const checksAt = (depth: number): number => {
    let checks = 0;
    const requests = { listed: () => void checks++ };
    const names = { storedBelow: "", listedAt: (folder: string) => folder };
    new FolderAccess(requests as never, "kv/", names).shows(`${"a/".repeat(depth)}b`);
    return checks;
  };
  assert.equal(checksAt(1000), checksAt(100));
});

test("a scan of the mount shows a deeply nested secret", async () => {
  const core = await manyMounts();
  const name = `${"a/".repeat(100)}b`;
  await core.post(`team-2/data/${name}`, { data: { a: "1" } });
  const token = (await core.post("auth/token/create", { policies: ["reader"] })).auth.client_token;
  const { data } = await core.request({ method: "GET", path: PATH, token });
  assert.ok(data.mounts["team-2/"].keys.includes(name));
});
