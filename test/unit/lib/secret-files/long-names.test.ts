// Names of several megabytes must not overflow the stack of a regular expression.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import type { ReadOptions, SecretFile } from "#lib/secret-files/secret-file.ts";

const LONG = 9_000_000;
const OVER_LIMIT = { name: "UnreadableFile", message: "exceeds a limit: 4,096 characters per column name" };

function readCsv(text: string, options: ReadOptions = {}): Promise<SecretFile> {
  return readSecretFile({
    name: "team.csv",
    bytes: new TextEncoder().encode(text),
    delimiter: ",",
    ...options,
  });
}

test("a very long header cell is rejected with the limit", async () => {
  await assert.rejects(
    readCsv(`name,username,password,${"a".repeat(LONG)}я,notesPlain\nwiki,bob,Made4up,x,y`),
    OVER_LIMIT,
  );
});

test("the limit also applies to a declared header", async () => {
  await assert.rejects(readCsv(`name,${"a".repeat(4097)}\nwiki,Made4up`, { header: true }), OVER_LIMIT);
});

test("a long value in the first row of a table without a header is imported", async () => {
  const value = "a".repeat(5000);
  assert.deepEqual((await readCsv(`TLS_KEY,${value}`)).secrets[0]?.data, { TLS_KEY: value });
});

test("a very long host does not name an entry", async () => {
  const { secrets } = await readCsv(
    `name,url,username,password\n,https://${"\x7f".repeat(LONG)}я,bob,Made4up`,
  );
  assert.equal(secrets[0]?.path, "bob");
});

const LONG_NAME = `${"\x7f".repeat(LONG)}я`;
for (const [part, item] of [
  ["name", { kind: "ConfigMap", metadata: { name: LONG_NAME } }],
  ["key", { kind: "Secret", metadata: { name: "db" }, data: { [LONG_NAME]: "/w==" } }],
] as const)
  test(`a very long ${part} of a Kubernetes object is rejected with the limit`, async () => {
    const bytes = new TextEncoder().encode(
      JSON.stringify({ apiVersion: "v1", kind: "List", items: [{ apiVersion: "v1", ...item }] }),
    );
    await assert.rejects(readSecretFile({ name: "list.json", bytes }), /4,096 characters per path or key/);
  });

for (const [format, separator] of [
  ["env", "="],
  ["properties", "="],
  ["yaml", "\n: "],
] as const) {
  const read = (length: number) => {
    const text = `${format === "yaml" ? "? " : ""}${"A".repeat(length)}${separator}1`;
    return readSecretFile({ name: "app", format, bytes: new TextEncoder().encode(text) });
  };
  test(`${format}: a key of 4,096 characters is imported`, async () =>
    assert.deepEqual((await read(4096)).secrets[0]?.data, { ["A".repeat(4096)]: "1" }));
  test(`${format}: a longer key is rejected with the limit`, () =>
    assert.rejects(read(4097), /4,096 characters per path or key/));
}
