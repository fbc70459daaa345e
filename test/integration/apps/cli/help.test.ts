// Help as a newcomer uses it: from the list of commands to a command, from there to its flags and examples, which work.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { archiveOf, contentOf, filesAround } from "#test/snapshot-archive.ts";

interface Topic {
  readonly words: readonly string[];
  readonly help: string;
  /** None: it is a command. */
  readonly subcommands: readonly string[];
}

/** Programs of their own, with a help of their own. */
const PROGRAMS = new Set(["server", "local", "agent", "proxy", "agent-inject", "csi", "secrets-operator"]);

/** Every group and command that the help texts lead to. */
async function topicsBelow(words: readonly string[]): Promise<Topic[]> {
  const { code, stdout: help, stderr } = await runCommand([...words, "-help"]);
  assert.deepEqual([code, stderr], [0, ""], words.join(" "));
  const list = /^(?:Subc|C)ommands:\n((?: {4}\S.*\n)+)$/m.exec(help)?.[1] ?? "";
  const subcommands = [...list.matchAll(/^ {4}(\S+)/gm)].map(([, word = ""]) => word);
  const inside = subcommands.filter((word) => words.length > 0 || !PROGRAMS.has(word));
  const below = await Promise.all(inside.map((word) => topicsBelow([...words, word])));
  return [{ words, help, subcommands }, ...below.flat()];
}

const topics = await topicsBelow([]);
const groups = topics.filter(({ subcommands }) => subcommands.length > 0);
const commands = topics.filter(({ subcommands }) => subcommands.length === 0);

test("every group says what it is for and lists its commands; without a command that goes to stderr", async () => {
  for (const { words, help } of groups) {
    const path = words.length === 0 ? "vault" : `vault ${words.join(" ")}`;
    assert.match(help, new RegExp(`^Usage: ${path} <(sub)?command> `));
    const bare = await runCommand(words);
    assert.deepEqual([bare.code, bare.stdout, bare.stderr], [words.length === 0 ? 127 : 1, "", help], path);
  }
});

test("the help of a command has its usage, its purpose, an example of its own, and its flags", async () => {
  for (const { words, help } of commands) {
    const path = `vault ${words.join(" ")}`;
    assert.ok(help.startsWith(`Usage: ${path}`), path);
    assert.match(help, /^Usage: .*\n\n {2}[A-Z]/, `${path}: its purpose`);
    assert.match(help, new RegExp(`^ {6}\\$ .*${path}( |$)`, "m"), `${path}: an example`);
    const completion = await runCommand([], { environment: { COMP_LINE: `${path} -` } });
    for (const flag of completion.stdout.split("\n").filter(Boolean))
      assert.match(help, new RegExp(`^ {2}${flag}(=|, |$)`, "m"), `${path} ${flag}`);
  }
  const { help = "" } = commands.find(({ words }) => words.join(" ") === "lease renew") ?? {};
  assert.equal(
    help.slice(0, help.indexOf("HTTP Options:")),
    `Usage: vault lease renew [options] ID

  Extends the TTL of a secret without changing the secret. Fails if the secret
  is not renewable, was revoked or has reached its maximum TTL.

  Renew a lease:

      $ vault lease renew -increment=1h database/creds/readonly/2f6a614c

Command Options:

  -increment=<duration>, -i=<duration>
      Requested extension. The server can grant less.

Output Options:

  -field=<string>
      Print only this field, without a trailing newline when piped. With
      -format=json the field is printed as JSON.

  -format=<string>
      Output format: table, json, yaml or pretty; \`read\` also supports raw.
      The default is table. Environment: VAULT_FORMAT.

`,
  );
});

const folder = await mkdtemp(join(tmpdir(), "coffer-help-"));
after(() => rm(folder, { recursive: true }));
const archive = archiveOf(filesAround(contentOf([])));

const rsaKey = AsymmetricKey.ofSecret((await generateKeyBytes({ type: "rsa", bits: 2048 })).secret);

/** The files that examples name, by their extension. */
const files: Readonly<Record<string, string | Uint8Array>> = {
  json: '{"key":"value"}',
  hcl: 'path "secret/*" { capabilities = ["read"] }',
  txt: "s.token",
  pem: "-----BEGIN CERTIFICATE-----",
  asc: "aGVsbG8=",
  base64: "aGVsbG8=",
  key: rsaKey.traditionalPem(),
  jwt: "eyJhbGciOiJub25lIn0.e30.",
  snap: archive,
  csv: "name,password\napp,x",
};
for (const [extension, content] of Object.entries(files))
  await writeFile(join(folder, `file.${extension}`), content);

/** Has whatever a command looks for: a version 2 engine, a login, an operation in progress. */
const richResponse = {
  ...{
    request_id: "1",
    initialized: true,
    started: true,
    joined: true,
    otp_length: 4,
    help: "Reads a path.",
  },
  auth: { client_token: "s.new", policies: ["default"] },
  data: {
    ...{ path: "secret/", options: { version: "2" }, "staff/": { type: "userpass" } },
    ...{ keys: ["app"], policy: "path {}", capabilities: ["read"], current_version: 3, unlock_key: "key" },
    ...{ nodes: ["node1"], conditions: [], snapshots: [{ age: 1, url: "file:///a.snap" }] },
    ...{ requested_at: "2026-01-01T00:00:00Z", last_snapshot_start: "2026-01-01T00:00:00Z" },
    public_key: rsaKey.publicPem(),
    ...{ data: { password: "x", user: "y" }, metadata: { version: 3 }, password: "x" },
  },
};

/** The words of an example after the program's name, with files that exist. */
function wordsOf(example: string): string[] {
  const line = example.replace(/^.*?\bvault /, "").split(/ [|<] /)[0] ?? "";
  const words = line.match(/"[^"]*"|\S+/g) ?? [];
  return words.map((word) =>
    word
      .replaceAll('"', "")
      .replace(/@secret$/, "@secret.txt")
      .replaceAll(/[\w/-]+\.(json|hcl|txt|pem|asc|base64|key|jwt|snap|csv)\b/g, join(folder, "file.$1")),
  );
}

/** They need a token that belongs to its password, an endless stream, a browser, a CA, files or keys of a server, or take minutes. */
const TESTED_ELSEWHERE =
  /generate-root -decode|^monitor|operator (diagnose|drill|migrate|site|upgrade-check)|raft (log|recover) |-method=oidc|^events subscribe|^broker run|^import |^export |^config (?:get|import|export)|^kubernetes |^pki |^policy test |^setup|^ssh |^debug|^chaos/;

test("every example works as it stands", async () => {
  await using vault = await FakeVault.start(({ url, method }, response) => {
    if (method !== "GET" || !/\/snapshot$|\/snapshot-auto\/download/.test(url)) return { json: richResponse };
    response.end(archive);
    return undefined;
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const examples = topics.flatMap(({ help }) =>
    [...help.matchAll(/^ {6}\$ (.*)$/gm)].map(([, line = ""]) => line),
  );
  for (const example of new Set(examples)) {
    const words = wordsOf(example);
    if (TESTED_ELSEWHERE.test(words.join(" "))) continue;
    const input = example.includes("{") ? '{"key":"value"}' : "value";
    const responses = { input, responses: ["value"], homeDirectory: folder };
    const run = await runCommand(words, { environment, ...responses });
    assert.equal(run.code, 0, `${example}\n${run.stderr}`);
  }
});

test("an unknown word is named, with the nearest that is known", async () => {
  const run = await runCommand("kv lsit");
  assert.equal(run.code, 1);
  assert.match(run.stderr, /^Unknown command "lsit" for "vault kv"; did you mean "list"\?\n/);
  assert.equal((await runCommand("staus")).code, 127);
  assert.equal((await runCommand("constructor")).code, 127);
});

test("help is also found by those who ask for it in another way", async () => {
  assert.deepEqual(await runCommand("help kv get"), await runCommand("kv get -help"));
  assert.deepEqual(await runCommand("help"), await runCommand("-help"));
  const early = await runCommand("-format=json status");
  assert.match(early.stderr, /^Flags come after the command: vault COMMAND -format=json\n/);
  // As Vault's client: the command is known, but did not run.
  assert.equal(early.code, 1);
  assert.equal((await runCommand("-format=json nonsense")).code, 127);
});

test("commands that only Vault has are named as such, not taken for typos", async () => {
  for (const [line, code] of [
    ["hcp", 127],
    ["operator utilization", 1],
  ] as const) {
    const run = await runCommand(line);
    const words = `vault ${line.replace(/ -.*/, "")}`;
    assert.equal(run.code, code);
    assert.match(
      run.stderr,
      new RegExp(`^"${words}" is not supported by Coffer yet\\. ".* -help" lists .*\\n$`),
    );
  }
});

test("the program's name changes the texts only", async () => {
  const coffer = await runCommand("kv get -h", { program: "coffer" });
  const vault = await runCommand("kv get -h", { program: "vault" });
  assert.equal(coffer.stdout.replaceAll("coffer", "vault"), vault.stdout);
  assert.match((await runCommand("version", { program: "vault" })).stdout, /^Vault v\d+\.\d+\.\d+ /);
  assert.match((await runCommand("-version", { program: "coffer" })).stdout, /^Coffer v/);
});
