import assert from "node:assert/strict";
import { test } from "node:test";
import { restrictedList } from "#core/model/restricted-list.ts";
import { folderSummaryPath } from "#core/mounts/folder-summary-path.ts";
import { secretNamesPath } from "#core/mounts/secret-names-path.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const FILTER = "list_scan_response_keys_filter_path";
const TO_DATA = `{{ .path | replace \\"kv/metadata/\\" \\"kv/data/\\" }}{{ .key }}`;
const READS = `path "kv/data/open*" { capabilities = ["read", "list"] }`;
const lists = (settings: string) =>
  `path "kv/metadata/*" {\ncapabilities = ["list", "scan"]\n${settings}\n}\n`;
const NAMES = ["a", "hidden/x", "open-1", "open-2", "open/x", "z"];

async function withPolicies(texts: Record<string, string>, names = NAMES) {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, kvEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "kv/", type: "kv", options: { version: "2" } },
    ],
    policyTexts: texts,
  });
  const { mounts, barrier } = core.thread;
  paths.push(secretNamesPath(mounts, barrier), folderSummaryPath(mounts));
  paths.push(...policyPaths({ current: () => ({}) } as never, { tokens: {} as never }));
  for (const name of names) await core.post(`kv/data/${name}`, { data: { x: 1 } });
  const token = (await core.post("auth/token/create", { policies: Object.keys(texts) })).auth.client_token;
  const get = (path: string, query: Record<string, string>) =>
    core.request({ method: "GET", path, query, token });
  const list = (query = {}, path = "kv/metadata/", method = "LIST") =>
    core.request({ method: method as "LIST", path, query, token });
  return { core, get, list };
}

const FILTERED = { p: lists(`${FILTER} = "${TO_DATA}"`) + READS };

test("a filtered list shows secrets that may be read and folders that may be listed", async () => {
  const { list } = await withPolicies(FILTERED);
  assert.deepEqual((await list()).data.keys, ["open-1", "open-2", "open/"]);
});

test("a filtered scan shows only secrets that may be read", async () => {
  const { list } = await withPolicies(FILTERED);
  assert.deepEqual((await list({}, "kv/metadata/", "SCAN")).data.keys, ["open-1", "open-2", "open/x"]);
});

test("a folder of hidden names looks like one that does not exist", async () => {
  const { list } = await withPolicies(FILTERED);
  const [hidden, absent] = [await list({}, "kv/metadata/hidden/"), await list({}, "kv/metadata/none/")];
  assert.deepEqual([hidden.status, hidden.body], [404, absent.body]);
});

test("a page that starts inside a folder does not reveal the names in it", async () => {
  const { list } = await withPolicies(FILTERED);
  assert.deepEqual((await list({ after: "open/a" })).body, (await list({ after: "open/z" })).body);
});

test("pages are full even if more hidden names than one batch precede them", async () => {
  const hidden = Array.from({ length: 1100 }, (_, at) => `hidden-${at}`);
  const { list } = await withPolicies(FILTERED, [...hidden, ...NAMES]);
  assert.deepEqual((await list({ limit: "2" })).data.keys, ["open-1", "open-2"]);
  assert.deepEqual((await list({ limit: "2", after: "open-2" })).data.keys, ["open/"]);
});

test("a detailed list has details only for the names that it shows", async () => {
  const policy = `path "kv/detailed-metadata/*" {
    capabilities = ["list"]
    ${FILTER} = "kv/data/{{ .key }}"
  }`;
  const { list } = await withPolicies({ p: policy + READS });
  const { key_info: details } = (await list({ limit: "1" }, "kv/detailed-metadata/")).data;
  assert.deepEqual(Object.keys(details), ["open-1"]);
});

test("a path without its own paging is filtered and paged, in every member of the response", async () => {
  const policy = `path "sys/policy" {
    capabilities = ["list"]
    pagination_limit = 1
    ${FILTER} = "{{ .path }}{{ .key }}"
  }
  path "sys/policy/b*" { capabilities = ["read"] }`;
  const { list } = await withPolicies({ a: policy, b1: "#", b2: "#", b3: "#" });
  assert.deepEqual((await list({ after: "b1" }, "sys/policy/")).data, { keys: ["b2"], policies: ["b2"] });
});

const restricted = (response: Response, limit: number, shows?: (key: string) => boolean) =>
  restrictedList({
    request: { parameters: new Map() } as never,
    limit,
    shows,
    isPaged: false,
    run: () => response,
  });

test("a small page does not make the handler describe a full batch", async () => {
  const limits: number[] = [];
  await restrictedList({
    request: { parameters: new Map([["limit", "1"]]) } as never,
    limit: 10,
    shows: undefined,
    isPaged: true,
    run({ limit }) {
      limits.push(limit);
      return { data: { keys: ["a", "b"] } };
    },
  });
  assert.deepEqual(limits, [2]);
});

const OF_PLUGIN = { rawData: new RawJson(utf8('{"keys":["a","b","c"]}')) };

test("a plugin's list is filtered", async () => {
  assert.deepEqual((await restricted(OF_PLUGIN, 0, (key) => key !== "b"))?.data, { keys: ["a", "c"] });
});

test("a plugin's list is limited", async () => {
  assert.deepEqual((await restricted(OF_PLUGIN, 2))?.data, { keys: ["a", "b"] });
});

test("details that are keyed by ID stay with their names", async () => {
  const data = { keys: ["a", "b"], key_info: { "id-1": { name: "a" }, "id-2": { name: "b" } } };
  const { key_info: details } = (await restricted({ data }, 0, (key) => key === "b"))?.data ?? {};
  assert.deepEqual(details, { "id-2": { name: "b" } });
});

test("the search shows only the names that a list would", async () => {
  const { get } = await withPolicies(FILTERED);
  const { mounts } = (await get("sys/internal/ui/secrets", {})).data;
  assert.deepEqual(mounts["kv/"].keys, ["open-1", "open-2", "open/x"]);
});

test("hidden names do not count toward the limit of a folder summary", async () => {
  const metadata = `path "kv/metadata/open-1" { capabilities = ["read"] }`;
  const { get } = await withPolicies({ ...FILTERED, metadata });
  const { secrets } = (await get("sys/internal/ui/folder", { path: "kv/", limit: "1" })).data;
  assert.deepEqual(Object.keys(secrets), ["open-1"]);
});

for (const [limit, expected] of [
  [undefined, ["a", "hidden/"]],
  ["max", ["a", "hidden/"]],
  ["0", ["a", "hidden/"]],
  ["1", ["a"]],
  ["3", 403],
  ["-1", 403],
  ["many", 403],
] as const)
  test(`CL-2.6.1: under the lowest pagination_limit, limit=${limit} gives ${expected}`, async () => {
    const { list } = await withPolicies({
      p: lists("pagination_limit = 4"),
      q: lists("pagination_limit = 2"),
    });
    const { status, data } = await list(limit === undefined ? {} : { limit });
    assert.deepEqual(status === 200 ? data.keys : status, expected);
  });

test("a list that the policy cuts short says so", async () => {
  const { list } = await withPolicies({ p: lists("pagination_limit = 2") });
  assert.match((await list()).warnings.join(), /only 2 names: continue with after=hidden\//);
});

for (const limit of ["0", "max"])
  test(`limit=${limit} sets no page size, so a truncated list has the warning too`, async () => {
    const { list } = await withPolicies({ p: lists("pagination_limit = 2") });
    assert.match((await list({ limit })).warnings.join(), /only 2 names/);
  });

test("required_parameters makes the limit mandatory", async () => {
  const { list } = await withPolicies({ p: lists('pagination_limit = 2\nrequired_parameters = ["limit"]') });
  assert.deepEqual([(await list()).status, (await list({ limit: "max" })).status], [403, 200]);
});

test("limit=max lists all names if no policy limits the page", async () => {
  const { list } = await withPolicies({ p: lists("") });
  assert.equal((await list({ limit: "max" })).data.keys.length, NAMES.length);
});

const filterOf = (template: string) =>
  parsePolicy(lists(`${FILTER} = ${JSON.stringify(template)}`)).rules[0]?.constraints?.list?.filters[0];

for (const [template, path] of [
  ["{{.path}}{{.key}}", "Kv/Db"],
  ['{{ replace "Kv" "x|y" .path }}{{ .key | lowercase }}', "x|y/db"],
  ["a/ {{- .key | uppercase | replace `B` `` -}} /b", "a/D/b"],
] as const)
  test(`the filter ${template} gives ${path}`, () => {
    assert.equal(filterOf(template)?.pathOf("Kv/", "Db"), path);
  });

for (const [template, reason] of [
  ["{{ .path }}", /must depend on/],
  ["{{ .key | sha256 }}", /cannot call "sha256"/],
  ["{{ .name }}{{ .key }}", /cannot evaluate ".name"/],
  ['{{ .key | replace "a" }}', /replace takes 3 arguments/],
  ["{{ .key }}{{ .path", /not closed/],
  ["{{ .key }}".repeat(17), /more than 16/],
] as const)
  test(`the filter ${template.slice(0, 30)} is rejected`, () => {
    assert.throws(() => filterOf(template), reason);
  });

const hugeNames = (count: number) =>
  Array.from({ length: count }, (_, at) => `${"x".repeat(16_384)}${1000 + at}`);

test("a filtered list tells very long names of the same length apart", async () => {
  const names = hugeNames(3).map((name) => `open${name}`);
  const { list } = await withPolicies(FILTERED, [...hugeNames(5).map((name) => `a${name}`), ...names]);
  assert.deepEqual((await list({ limit: "3" })).data.keys, names);
});

test("the limit on long names applies to a filtered list as a whole", () =>
  assert.rejects(
    restricted({ data: { keys: hugeNames(2100) } }, 0, () => true),
    /exceed 32 MiB in total/,
  ));

test("a page of detailed metadata has at most 128 very long names", async () => {
  const { core } = await withPolicies(FILTERED, hugeNames(129));
  const statusOf = async (limit: string) =>
    (await core.request({ method: "LIST", path: "kv/detailed-metadata/", query: { limit } })).status;
  assert.deepEqual([await statusOf("128"), await statusOf("129")], [200, 400]);
});
