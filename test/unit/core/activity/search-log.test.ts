// The search in a node's audit log: what it finds, what it leaves unread, and what it keeps to itself.
import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import type { ActivityQuery } from "#core/activity/activity-query.ts";
import type { LogFindings } from "#core/activity/found-events.ts";
import { searchLog } from "#core/activity/search-log.ts";
import { entryLine, type Written } from "./audit-entries.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-activity-"));
after(() => rmSync(folder, { recursive: true }));

const NOON = Date.parse("2020-12-24T12:00:00Z");
const MINUTE = 60_000;
const EVERYTHING: ActivityQuery = {
  namespacePath: "",
  people: [],
  kinds: [],
  sinceMs: 0,
  beforeMs: NOON + MINUTE,
  limit: 100,
};

let files = 0;
function aLog(entries: readonly Written[]): string {
  const file = join(folder, `${files++}.log`);
  writeFileSync(file, entries.map(entryLine).join(""));
  return file;
}

const search = (file: string, query: Partial<ActivityQuery> = {}, accessors: readonly string[] = []) =>
  searchLog({ file, query: { ...EVERYTHING, ...query }, accessors }, () => performance.now());
const linesOf = ({ events }: LogFindings) =>
  events.map(({ event, times }) => `${event.displayName} ${event.deed} ${event.path} ${times.length}`);

test("reads of one program are one line with their number, the newest first, and each request counts once", async () => {
  const reads = Array.from({ length: 400 }, (_, at) => ({
    at: NOON - 400 + at,
    path: "kv/data/a",
    who: "app",
  }));
  const log = aLog([
    { at: NOON - MINUTE, path: "kv/data/b", operation: "delete" },
    { at: NOON - MINUTE, path: "kv/data/a", type: "request" },
    ...reads,
    { at: NOON, path: "sys/internal/ui/activity" },
  ]);
  const found = await search(log);
  assert.deepEqual(linesOf(found), ["app read kv/data/a 400", "userpass-anna delete kv/data/b 1"]);
  assert.equal(found.beginsMs, NOON - MINUTE);
});

test("it can be asked for a secret, a folder, a user, a kind and a time", async () => {
  const log = aLog([
    { at: NOON - 9 * MINUTE, path: "kv/data/shop/mail" },
    { at: NOON - 8 * MINUTE, path: "kv/metadata/shop/mail", who: "ldap-bob", entity: "e-2" },
    { at: NOON - 7 * MINUTE, path: "kv/data/shop/mailbox", operation: "update" },
    { at: NOON - 6 * MINUTE, path: "kv/data/other", more: { error: "…", error_code: "permission_denied" } },
  ]);
  const paths = (names: string[]) => ({ place: { namespacePath: "", paths: names } });
  const both = ["kv/shop/mail", "kv/data/shop/mail", "kv/metadata/shop/mail"];
  assert.equal((await search(log, paths(both))).events.length, 2);
  assert.equal((await search(log, paths(["kv/shop/", "kv/data/shop/"]))).events.length, 3);
  for (const person of ["bob", "ldap-bob", "e-2"])
    assert.deepEqual(linesOf(await search(log, { people: [person] })), [
      "ldap-bob read kv/metadata/shop/mail 1",
    ]);
  assert.equal((await search(log, { people: ["acc"] }, ["hmac-sha256:a"])).events.length, 4);
  assert.deepEqual(linesOf(await search(log, { kinds: ["refused"] })), [
    "userpass-anna read kv/data/other 1",
  ]);
  assert.deepEqual(linesOf(await search(log, { kinds: ["secrets"] })), [
    "userpass-anna write kv/data/shop/mailbox 1",
  ]);
  const between = { sinceMs: NOON - 8 * MINUTE, beforeMs: NOON - 6 * MINUTE };
  assert.equal((await search(log, between)).events.length, 2);
});

test("a namespace sees itself and those below, not the others", async () => {
  const log = aLog(
    ["", "team/", "team/a/", "teams/"].map((namespace) => ({ at: NOON, path: "kv/data/x", namespace })),
  );
  const found = await search(log, { namespacePath: "team/" });
  assert.deepEqual(
    found.events.map(({ event }) => event.namespacePath),
    ["team/", "team/a/"],
  );
});

test("neither values nor tokens nor accessors leave the node, not even those in a path", async () => {
  const token = "hvs.CAESIJ1k2l3m4n5o6p7q8r9s0t";
  const log = aLog([
    { at: NOON, path: `auth/token/lookup/${token}` },
    { at: NOON, path: `kv/data/${token}` },
    { at: NOON, path: "auth/token/revoke/0e2b7c9a-of-an-old-server" },
    { at: NOON, path: "cubbyhole/my-own-name" },
    { at: NOON, path: "sys/locked-users/auth_approle_1a2b3c4d/unlock/a-role-id" },
    { at: NOON, path: "sys/locked-users/auth_userpass_1a2b3c4d/unlock/ben" },
  ]);
  const { events } = await search(log);
  assert.deepEqual(events.map(({ event }) => event.path).sort(), [
    "auth/token/lookup/…",
    "auth/token/revoke/…",
    "cubbyhole/…",
    "kv/data/…",
    "sys/locked-users/auth_approle_1a2b3c4d/unlock/…",
    "sys/locked-users/auth_userpass_1a2b3c4d/unlock/ben",
  ]);
  assert.doesNotMatch(JSON.stringify(events), /in clear|hmac|hvs/);
});

test("logins, root tokens and, without declarations, all possible permission changes are found by kind", async () => {
  const login = {
    auth: { entity_id: "e-1" },
    request: { operation: "update", client_token: "of an earlier session", path: "auth/userpass/login/anna" },
  };
  const log = aLog([
    { at: NOON, path: "-", more: { ...login, response: { auth: { policies: ["default"] } } } },
    { at: NOON, path: "-", more: { ...login, auth: {}, error: "…", error_code: "invalid_credentials" } },
    {
      at: NOON,
      path: "auth/token/create",
      operation: "update",
      more: { response: { auth: { policies: ["root"] } } },
    },
    { at: NOON, path: "sys/policies/acl/ops", operation: "update" },
  ]);
  const pathsOf = async (kind: ActivityQuery["kinds"][number]) =>
    (await search(log, { kinds: [kind] })).events.map(({ event }) => event.path);
  assert.deepEqual(await pathsOf("login"), ["auth/userpass/login/anna", "auth/userpass/login/anna"]);
  assert.equal((await search(log, { people: ["anna"], kinds: ["login"] })).events.length, 2);
  assert.deepEqual(await pathsOf("root-tokens"), ["auth/token/create"]);
  assert.deepEqual(await pathsOf("rights"), ["auth/token/create", "sys/policies/acl/ops"]);
});

test("permission changes in a secrets engine are found without a path filter", async () => {
  const request = { operation: "update", mount_point: "keys/", mount_type: "kmip", path: "keys/scope/a" };
  const log = aLog([{ at: NOON, path: "-", more: { request } }]);
  const found = await search(log, { kinds: ["rights"], rightsPaths: { "secret/kmip": ["scope/:scope"] } });
  assert.equal(found.events.length, 1);
});

test("an MFA validation is found among the logins", async () => {
  const log = aLog([{ at: NOON, path: "sys/mfa/validate", operation: "update" }]);
  assert.equal((await search(log, { kinds: ["login"] })).events.length, 1);
});

test("a generated root token is found on both of its routes", async () => {
  const more = { response: { data: { complete: true } } };
  const paths = ["sys/generate-root/update", "sys/generate-root-token/update"];
  const log = aLog(paths.map((path) => ({ at: NOON, path, operation: "update", more })));
  assert.equal((await search(log, { kinds: ["root-tokens"] })).events.length, 2);
});

test("the entries of a device with a prefix are found", async () => {
  const log = aLog([]);
  writeFileSync(log, `@cee: ${entryLine({ at: NOON, path: "kv/data/a" })}`);
  assert.equal((await search(log)).events.length, 1);
});

test("a forced restore counts by its response, or by its request if it sealed the node", async () => {
  const path = "sys/storage/raft/snapshot-force";
  const entry = (id: string, type: string, more = {}) => ({
    at: NOON,
    path,
    type,
    more: { request: { id, operation: "update", path }, ...more },
  });
  const log = aLog([entry("1", "request"), entry("1", "response", { error: "…" }), entry("2", "request")]);
  const { events } = await search(log);
  assert.deepEqual(events.map(({ event, times }) => [event.errorCode, times.length]).sort(), [
    ["", 1],
    ["failed", 1],
  ]);
});

test("an AppRole is found by its role name", async () => {
  const auth = { display_name: "approle", metadata: { role_name: "ci" } };
  const log = aLog([
    { at: NOON, path: "kv/data/a", more: { auth } },
    { at: NOON, path: "kv/data/ci" },
  ]);
  assert.deepEqual(linesOf(await search(log, { people: ["ci"] })), ["approle read kv/data/a 1"]);
});

test("rotated files are searched too, compressed ones among them, and one that cannot be is named", async () => {
  const log = aLog([{ at: NOON, path: "kv/data/new" }]);
  const rotated = (ending: string, minutes: number, content: Uint8Array | string) => {
    writeFileSync(log + ending, content);
    utimesSync(log + ending, (NOON - minutes * MINUTE) / 1000, (NOON - minutes * MINUTE) / 1000);
  };
  rotated(".1", 10, entryLine({ at: NOON - 10 * MINUTE, path: "kv/data/old" }));
  rotated(".2.gz", 20, gzipSync(entryLine({ at: NOON - 20 * MINUTE, path: "kv/data/older" })));
  rotated(".3.zst", 30, "");
  rotated(".4.gz", 40, "no archive");
  const found = await search(log);
  assert.deepEqual(
    found.events.map(({ event }) => event.path),
    ["kv/data/new", "kv/data/old", "kv/data/older"],
  );
  assert.deepEqual(found.gaps, [
    { reason: "unknown_format", file: `${log}.3.zst` },
    { reason: "damaged", file: `${log}.4.gz` },
  ]);
  assert.deepEqual((await search(log, { sinceMs: NOON - 15 * MINUTE })).gaps, []);
  renameSync(log, `${log}.5`);
  assert.equal((await search(log)).events.length, 3, "the server has not made the new file yet");
});

test("a log that cannot be read is named", async () => {
  const notFolder = join(aLog([{ at: NOON, path: "kv/data/a" }]), "audit.log");
  assert.deepEqual((await search(notFolder)).gaps, [{ reason: "unreadable", file: notFolder }]);
});

test("a long log is read in pages, of which none repeats or leaves out an event", async () => {
  const log = aLog([]);
  const size = 30_000;
  // Threads write at the end of their turns, so times go back a little.
  const timeOf = (at: number): number => NOON - (size - at) * 20 - (at % 7) * 30;
  for (let from = 0; from < size; from += 1000)
    appendFileSync(
      log,
      Array.from({ length: 1000 }, (_, at) =>
        entryLine({ at: timeOf(from + at), path: `kv/data/${from + at}` }),
      ).join(""),
    );
  const seen: string[] = [];
  let pages = 0;
  for (let beforeMs: number | undefined = EVERYTHING.beforeMs; beforeMs !== undefined; pages++) {
    const found: LogFindings = await search(log, { beforeMs, limit: 2000 });
    seen.push(...found.events.map(({ event }) => event.path));
    beforeMs = found.completeFromMs;
  }
  assert.ok(pages > 3, `${pages} pages`);
  assert.equal(seen.length, size);
  assert.equal(new Set(seen).size, size);
});

for (const [format, isFirst] of [
  ["plain", true],
  ["plain", false],
  ["gzip", true],
  ["gzip", false],
] as const) {
  test(`an oversized ${isFirst ? "first" : "later"} entry of a ${format} log is a gap with its time`, async () => {
    const log = aLog([]);
    // The time in its data must not be taken for that of an entry.
    const data = { ["k".repeat(17_500_000)]: 1, time: "2099-01-01T00:00:00Z" };
    const text = [
      isFirst ? "" : entryLine({ at: NOON - 2, path: "kv/data/before" }),
      `${JSON.stringify({ time: new Date(NOON - 1), type: "response", request: { data } })}\n`,
      entryLine({ at: NOON, path: "kv/data/after" }),
    ].join("");
    const file = format === "plain" ? log : `${log}.1.gz`;
    writeFileSync(file, format === "plain" ? text : gzipSync(text, { level: 1 }));
    const found = await search(log);
    assert.deepEqual(found.gaps, [{ reason: "entry_too_large", file, timeMs: NOON - 1 }]);
    assert.equal(found.events.length, isFirst ? 1 : 2);
    assert.ok(found.log, "nodes that share the file must still be counted once");
    assert.deepEqual((await search(log, { sinceMs: NOON })).gaps, []);
  });
}

const LONG_PATH = `kv/${"a".repeat(2000)}`;

test("paths that differ only after 1,024 characters form one event", async () => {
  const log = aLog([1, 2, 3].map((at) => ({ at: NOON + at, path: LONG_PATH + at })));
  assert.deepEqual(linesOf(await search(log)), [`userpass-anna read ${LONG_PATH.slice(0, 1024)}… 3`]);
});

test("the path filter matches the whole path, not the truncated one", async () => {
  const log = aLog([1, 2, 3].map((at) => ({ at: NOON + at, path: LONG_PATH + at })));
  const { events } = await search(log, { place: { namespacePath: "", paths: [`${LONG_PATH}2`] } });
  assert.deepEqual(events[0]?.times, [NOON + 2]);
});

test("a long display name is truncated", async () => {
  const { events } = await search(aLog([{ at: NOON, path: "kv/a", who: "n".repeat(2000) }]));
  assert.equal(events[0]?.event.displayName, `${"n".repeat(1024)}…`);
});

test("a node returns only the newest events of an archive, up to the limit", async () => {
  const log = aLog([]);
  const lines = [1, 2, 3, 4].map((at) => entryLine({ at: NOON + at, path: `kv/${at}` }));
  writeFileSync(`${log}.1.gz`, gzipSync(lines.join("")));
  const { events, completeFromMs } = await search(log, { limit: 2 });
  assert.deepEqual([events.map(({ event }) => event.path), completeFromMs], [["kv/4", "kv/3"], NOON + 3]);
});

for (const [infix, isSearched] of [
  [".1", true],
  ["-20261231", true],
  ["_20261231", true],
  ["-2026-12-31T10-00-00.000", true],
  ["-2", false],
] as const)
  test(`a file with ${infix} before the log's extension is ${isSearched ? "" : "not "}searched`, async () => {
    const log = aLog([]);
    writeFileSync(log.replace(/\.log$/, `${infix}.log`), entryLine({ at: NOON, path: "kv/data/old" }));
    assert.equal((await search(log)).events.length, Number(isSearched));
  });

test("an old archive that was just restored hides no event of a newer file", async () => {
  const others = Array.from({ length: 2000 }, (_, at) => ({ at: NOON + at, path: "kv/data/other" }));
  const log = aLog([{ at: NOON - 1, path: "kv/data/payroll", operation: "delete" }, ...others]);
  utimesSync(log, new Date(NOON + MINUTE), new Date(NOON + MINUTE));
  writeFileSync(`${log}.1.gz`, gzipSync(entryLine({ at: NOON - 90 * MINUTE, path: "kv/data/old" })));
  const found = await search(log, { kinds: ["delete"], sinceMs: NOON - MINUTE });
  assert.deepEqual(linesOf(found), ["userpass-anna delete kv/data/payroll 1"]);
});

const ENTRY = entryLine({ at: NOON, path: "kv/data/old" });
for (const [suffix, content, events, gaps] of [
  [".gz", gzipSync(ENTRY), 1, 0],
  [".2026-12-31T10:00:00+01:00", ENTRY, 1, 0],
  ["-2026123010.backup", ENTRY, 1, 0],
  [".bak", ENTRY, 0, 1],
  [".xz", "compressed", 0, 1],
  [".pos", "1024", 0, 0],
] as const)
  test(`a file with the suffix ${suffix} yields ${events} events and ${gaps} gaps`, async () => {
    const log = aLog([]);
    writeFileSync(log + suffix, content);
    const found = await search(log);
    assert.deepEqual([found.events.length, found.gaps.length], [events, gaps]);
  });

test("another device supplies the entries that the first one lacks, and no others", async () => {
  const shared = { at: NOON - MINUTE, path: "kv/data/old" };
  const otherFiles = [aLog([shared, { at: NOON, path: "kv/data/new" }])];
  const found = await searchLog(
    { file: aLog([shared]), otherFiles, query: EVERYTHING, accessors: [] },
    () => 0,
  );
  assert.deepEqual(linesOf(found), ["userpass-anna read kv/data/new 1", "userpass-anna read kv/data/old 1"]);
});

test("copied archives that are probably too old share one time limit", async () => {
  const file = aLog([{ at: NOON - 9 * MINUTE, path: "kv/data/new" }]);
  for (const age of [1, 2, 3, 4, 5])
    writeFileSync(`${file}.${age}.gz`, gzipSync(entryLine({ at: NOON - age * 60 * MINUTE, path: "kv/a" })));
  let seconds = 0;
  const query = { ...EVERYTHING, sinceMs: NOON };
  const { gaps } = await searchLog({ file, query, accessors: [] }, () => 1000 * seconds++);
  assert.deepEqual(gaps.at(-1), { reason: "too_large", file: `${file}.5.gz` });
});
