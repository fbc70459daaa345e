// Settings in files as users have them, and exports of Apollo.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { readApolloExport } from "#apps/cli/commands/config/apollo-export.ts";
import { fileFormatOf, readSettings, writeSettings } from "#apps/cli/commands/config/settings-file.ts";

const FILES = {
  "application.properties": "# seconds\ntimeout = 30\nversion=1.10\nservers[0].url=http://a\n",
  "application.yml": "# seconds\ntimeout: 30\nversion: 1.10\nservers:\n  - url: http://a\n",
  "application.json": '{"timeout": 30, "version": 1.10, "servers": [{"url": "http://a"}]}',
};

for (const [name, text] of Object.entries(FILES)) {
  test(`${name} gives settings with the names that Spring gives them`, async () => {
    const { items } = await readSettings(text, fileFormatOf(name, undefined));
    assert.deepEqual(items, { timeout: "30", version: "1.10", "servers[0].url": "http://a" });
  });
}

test(".env files may have exports, quotes and comments", async () => {
  const text = "# x\nexport URL='http://a b'\nEMPTY=\nTEXT=\"a\\nb\" # comment\n";
  const { items } = await readSettings(text, fileFormatOf("deploy/.env", undefined));
  assert.deepEqual({ ...items }, { URL: "http://a b", EMPTY: "", TEXT: "a\nb" });
});

test("settings that are written to a file are read from it again", async () => {
  const items = { A: "1.10", B: "a 'b' \"c\"\nd", C: "yes", D: "", E: "#x y" };
  for (const format of ["properties", "env", "json", "yaml"] as const) {
    const { items: read } = await readSettings(await writeSettings(items, format), format);
    assert.deepEqual({ ...read }, items, format);
  }
});

test("a file that is not valid is rejected with the place, and without its text", async () => {
  await assert.rejects(readSettings("a: 1\nb: [secret\nc: 2\n", "yaml"), /^(?!.*secret).*line \d+/);
  assert.throws(() => fileFormatOf("settings", undefined), /specify it with -as=/);
});

test("no value is cut, emptied or dropped silently", async () => {
  assert.deepEqual((await readSettings("\ufeffA=ab#cd", "env")).items, { A: "ab#cd" });
  assert.deepEqual((await readSettings("a: &a {x: 1}\nb: {<<: *a}", "yaml")).items, {
    "a.x": "1",
    "b.x": "1",
  });
  assert.deepEqual((await readSettings("# empty", "yaml")).items, {});
  await assert.rejects(readSettings('A="x', "env"), /line 1 needs single quotes/);
  await assert.rejects(readSettings("A=1\nB: 2", "env"), /Line 2 does not have the form/);
  for (const value of ["!Made4up", "*Made4up"])
    await assert.rejects(readSettings(`a: ${value}`, "yaml"), /needs quotes: line 1 has an unknown/);
});

test("a damaged file of an Apollo export is named, and its text is not shown", async () => {
  const folder = mkdtempSync(join(tmpdir(), "apollo-export-"));
  try {
    writeFileSync(
      join(folder, "shop+default+application.properties"),
      '[{"key": "password", "value": secret}]',
    );
    await assert.rejects(readApolloExport(folder), {
      name: "CliError",
      message: `${join(folder, "shop+default+application.properties")} contains no valid JSON`,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("an export of Apollo is read, the public namespaces first", async () => {
  const folder = mkdtempSync(join(tmpdir(), "apollo-export-"));
  const write = (name: string, content: unknown) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), JSON.stringify(content));
  };
  try {
    const items = [
      { key: "timeout", value: "30", comment: "seconds", lineNum: 1 },
      { key: "", value: "", comment: "# only a comment", lineNum: 2 },
    ];
    write("apollo/shop/PROD/shop+default+application.properties", items);
    write("apollo/shop/PROD/shop+default+routes.yaml", [{ key: "content", value: "a: 1" }]);
    write("apollo/platform/PROD/platform+default+database.properties", items);
    write("apollo/shop/DEV/shop+default+application.properties", []);
    write("platform+database.appnamespace.metadata", { appId: "platform", name: "database", isPublic: true });
    await assert.rejects(readApolloExport(folder), /-env=DEV or -env=PROD/);
    const read = await readApolloExport(folder, "PROD");
    assert.deepEqual(read[0], {
      application: "platform",
      cluster: "default",
      namespace: "database",
      isPublic: true,
      items: { timeout: "30" },
      comments: { timeout: "seconds" },
    });
    assert.deepEqual(read.map(({ namespace }) => namespace).sort(), [
      "application",
      "database",
      "routes.yaml",
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("the last .env assignment wins, and two YAML spellings of one name are rejected", async () => {
  assert.deepEqual({ ...(await readSettings("A=1\nA=2\n", "env")).items }, { A: "2" });
  await assert.rejects(readSettings("a.b: 1\na: {b: 2}\n", "yaml"), /a\.b is set twice/);
});

test("YAML settings may have unused anchors, timestamps and nulls", async () => {
  const text = "port: &p 80\nday: !!timestamp 2027-01-02\na: null\nb: !!null\nc: 'null'\n";
  assert.deepEqual((await readSettings(text, "yaml")).items, {
    port: "80",
    day: "2027-01-02",
    a: "",
    b: "",
    c: "null",
  });
});

for (const [format, text, expected] of [
  ["env", "A=1\nA=2", /line 1 is set again later/],
  ["properties", "a=1\na=2", /line 1 is set again later/],
  ["yaml", "a: []\nb: {c: {}}", /^a is an empty list.*,b\.c is an empty/],
] as const) {
  test(`a value that is dropped from a ${format} file causes a warning`, async () => {
    const warnings: string[] = [];
    await readSettings(text, format, (message) => warnings.push(message));
    assert.match(warnings.join(), expected);
  });
}

for (const [text, expected] of [
  ["A='ab\\\\cd'", /keeps its backslashes/],
  ["A=abc\u00a0", /whitespace/],
  ["sops_mac=ENC[AES256_GCM,data:DA==,iv:YY=,tag:UQ=,type:str]", /SOPS/],
] as const)
  test(`${JSON.stringify(text)} is imported with a warning`, async () => {
    const warnings: string[] = [];
    await readSettings(text, "env", (warning) => warnings.push(warning));
    assert.match(warnings.join(), expected);
  });

for (const [format, text] of [
  ["env", `${"A".repeat(4097)}=1`],
  ["properties", `${"a".repeat(4097)}=1`],
  ["json", `{"${"a".repeat(2048)}": {"${"b".repeat(2048)}": 1}}`],
] as const)
  test(`${format}: a name above the limit is rejected`, () =>
    assert.rejects(readSettings(text, format), /Error reading the file: exceeds a limit: 4,096/));

test("names that become the same variable cause a warning", async () => {
  const warnings: string[] = [];
  await writeSettings({ "db.url": "a", "db-url": "b", db: "c" }, "env", (warning) => warnings.push(warning));
  assert.match(warnings.join(), /^db.url, db-url all become DB_URL;[^,]*$/);
});
