import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { lstat, mkdtemp, open, readdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { gzipSync } from "node:zlib";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { contentOf, filesAround, archiveOf as ownArchiveOf, storedRecord } from "#test/snapshot-archive.ts";
import { until } from "#test/until.ts";

type Files = Readonly<Record<string, string>>;

function tarOf(files: Files): Buffer {
  const blocks = Object.entries(files).flatMap(([name, text]) => {
    const content = Buffer.from(text);
    const header = Buffer.alloc(512);
    header.write(name, 0);
    header.write("0000600\0", 100);
    header.write(`${content.length.toString(8).padStart(11, "0")}\0`, 124);
    header.write("        ", 148);
    header.write("0", 156);
    header.write("ustar\x0000", 257);
    const sum = header.reduce((total, byte) => total + byte, 0);
    header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
    return [header, content, Buffer.alloc((512 - (content.length % 512)) % 512)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");

function snapshotFiles(state = "state ".repeat(1000)): Files {
  const meta = '{"Version":1,"ID":"s1","Index":42,"Term":3}';
  const sums = `${sha256(meta)}  meta.json\n${sha256(state)}  state.bin\n`;
  return { "meta.json": meta, "state.bin": state, SHA256SUMS: sums, "SHA256SUMS.sealed": "sealed" };
}

const archiveOf = (files: Files) => gzipSync(tarOf(files));

async function aDirectory(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "coffer-snapshot-"));
  t.after(() => rm(directory, { recursive: true }));
  return directory;
}

function serving(bytes: Uint8Array) {
  return FakeVault.start((_request, response) => {
    response.writeHead(200, { "Content-Type": "application/gzip" });
    response.end(bytes);
    return undefined;
  });
}

test("save writes the file whole, for its owner only, and says what it is", async (t) => {
  const path = join(await aDirectory(t), "backup.snap");
  const archive = archiveOf(snapshotFiles());
  await using vault = await serving(archive);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand(`operator raft snapshot save ${path}`, { environment });
  assert.equal(run.code, 0, run.stderr);
  assert.equal(run.stdout, `Success! Saved the snapshot at index 42 (${archive.length} bytes) to: ${path}\n`);
  assert.deepEqual(await readFile(path), archive);
  assert.equal((await stat(path)).mode & 0o777, 0o600);
});

test("overlapping saves to one file each leave a complete snapshot", async (t) => {
  const directory = await aDirectory(t);
  const path = join(directory, "backup.snap");
  const [older, newer] = [archiveOf(snapshotFiles("older")), archiveOf(snapshotFiles("newer"))];
  const resumed = Promise.withResolvers<void>();
  t.after(() => resumed.resolve());
  await using slow = await FakeVault.start((_request, response) => {
    response.write(older.subarray(0, 100));
    void resumed.promise.then(() => response.end(older.subarray(100)));
    return undefined;
  });
  await using fast = await serving(newer);
  const save = ({ address }: FakeVault) =>
    runCommand(`operator raft snapshot save ${path}`, {
      environment: { VAULT_ADDR: address, VAULT_TOKEN: "s.t" },
    });
  const first = save(slow);
  await until("the temporary file", async () => (await readdir(directory)).length > 0);
  assert.equal((await save(fast)).code, 0);
  assert.deepEqual(await readFile(path), newer);
  resumed.resolve();
  assert.equal((await first).code, 0);
  assert.deepEqual(await readFile(path), older);
  assert.deepEqual(await readdir(directory), ["backup.snap"]);
});

test("a pipe takes the archive and nothing else, and stays a pipe", async (t) => {
  const path = join(await aDirectory(t), "pipe");
  execFileSync("mkfifo", [path]);
  const archive = archiveOf(snapshotFiles());
  for (const [sent, code] of [
    [archive, 0],
    [archive.subarray(0, 200), 2],
  ] as const) {
    await using vault = await serving(sent);
    const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
    const [run, taken] = await Promise.all([
      runCommand(`operator raft snapshot save ${path}`, { environment }),
      readFile(path),
    ]);
    assert.deepEqual([run.code, run.stdout], [code, ""], run.stderr);
    assert.deepEqual(taken, Buffer.from(sent));
    assert.ok((await stat(path)).isFIFO());
  }
});

for (const name of ["descriptor", "link", "path"] as const)
  test(`an open file that is named by its ${name} receives a whole snapshot or nothing`, async (t) => {
    const directory = await aDirectory(t);
    const [link, path] = [join(directory, "link"), join(directory, "open")];
    await using writer = await open(path, "w");
    await using reader = await open(path, "r");
    const descriptor = `/dev/fd/${writer.fd}`;
    await symlink(descriptor, link);
    if (name !== "path") await writeFile(path, "older");
    const command = `operator raft snapshot save ${{ descriptor, link, path }[name]}`;
    const archive = Buffer.from(archiveOf(snapshotFiles()));
    for (const [sent, code, received] of [
      [archive.subarray(0, 200), 2, Buffer.alloc(0)],
      [archive, 0, archive],
    ] as const) {
      await using vault = await serving(sent);
      const run = await runCommand(command, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" } });
      assert.deepEqual([run.code, await reader.readFile()], [code, received]);
    }
    assert.deepEqual(await readdir(directory), ["link", "open"]);
  });

test("an open file keeps its content if the request fails", async (t) => {
  const path = join(await aDirectory(t), "open");
  await writeFile(path, "older");
  await using file = await open(path, "r+");
  const environment = { VAULT_ADDR: `unix://${path}.sock`, VAULT_TOKEN: "t", VAULT_MAX_RETRIES: "0" };
  const run = await runCommand(`operator raft snapshot save /dev/fd/${file.fd}`, { environment });
  assert.deepEqual([run.code, await readFile(path, "utf8")], [2, "older"]);
});

test("a link to a file stays one, and what it leads to is written", async (t) => {
  const directory = await aDirectory(t);
  const [link, path] = [join(directory, "latest"), join(directory, "backup.snap")];
  await writeFile(path, "older");
  await symlink(path, link);
  const archive = archiveOf(snapshotFiles());
  await using vault = await serving(archive);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  assert.equal((await runCommand(`operator raft snapshot save ${link}`, { environment })).code, 0);
  assert.deepEqual(await readFile(path), archive);
  assert.ok((await lstat(link)).isSymbolicLink());
});

test("a snapshot cut at any point is never kept, and an older file stays as it was", async (t) => {
  const directory = await aDirectory(t);
  const path = join(directory, "backup.snap");
  await writeFile(path, "older");
  const archive = archiveOf(snapshotFiles());
  for (let length = 0; length < archive.length - 8; length += 40) {
    await using vault = await serving(archive.subarray(0, length));
    const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
    const run = await runCommand(`operator raft snapshot save ${path}`, { environment });
    assert.equal(run.code, 2, `cut at ${length}`);
    assert.match(run.stderr, /^Error taking the snapshot: [^\n]+\n$/);
    assert.equal(await readFile(path, "utf8"), "older");
    assert.deepEqual(await readdir(directory), ["backup.snap"]);
  }
});

/** Takes its time with the second half. */
function servingHalf(bytes: Uint8Array, onHalfSent: () => void) {
  return FakeVault.start((_request, response) => {
    response.writeHead(200, { "Content-Type": "application/gzip", "Content-Length": bytes.length });
    response.write(bytes.subarray(0, bytes.length / 2), onHalfSent);
    return undefined;
  });
}

test("Ctrl-C while a snapshot is saved leaves no file, and an older one as it was", async (t) => {
  const directory = await aDirectory(t);
  const path = join(directory, "backup.snap");
  await writeFile(path, "older");
  const { signal, abort } = interruption();
  await using vault = await servingHalf(archiveOf(snapshotFiles()), abort);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand(`operator raft snapshot save ${path}`, { environment, interrupted: signal });
  assert.deepEqual([run.code, run.stderr], [1, "Interrupted: no snapshot was saved\n"]);
  assert.deepEqual(await readdir(directory), ["backup.snap"]);
  assert.equal(await readFile(path, "utf8"), "older");
});

function interruption(): { signal: AbortSignal; abort: () => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: () => controller.abort() };
}

const OF_VAULT = "test/integration/server/testdata/vault-by-terraform.snap";
/** As Vault 2.0.1 prints them, with single spaces. */
const META = " ID bolt-snapshot\n Size 124248\n Index 592\n Term 3\n Version 1\n";
const TOKENS = [
  "Key Name Count Size",
  "---- ---- ----",
  "sys/token/accessor 6 1.2KB",
  "sys/token/id 6 3.9KB",
  "sys/token/roles 2 1.1KB",
  "sys/token/parent 1 186B",
  "sys/token/salt 1 87B",
  "---- ----",
  "Total Size 6.5KB",
];

test("inspect counts a Vault's records as Vault's program does", async () => {
  const inspect = async (flags: string) => {
    const run = await runCommand(`operator raft snapshot inspect ${flags} ${OF_VAULT}`);
    assert.equal(run.code, 0, run.stderr);
    return run.stdout;
  };
  const words = (text: string) => text.replace(/ +/g, " ");
  assert.equal(words(await inspect("-details=false")), `${META}\n`);
  assert.equal(words(await inspect("-filter=nothing")), `${META}\n`);
  const counted = words(await inspect("-depth=3 -filter=sys/token"));
  assert.equal(counted, `${META}\n\n${TOKENS.map((line) => ` ${line}\n`).join("")}`);
  const { Meta, StatsKV, TotalCountKV, TotalSizeKV } = JSON.parse(
    await inspect("-format=json -filter=sys/tok"),
  );
  assert.deepEqual(Meta, { ID: "bolt-snapshot", Size: 124248, Index: 592, Term: 3, Version: 1 });
  assert.deepEqual(StatsKV, [{ Name: "sys/token", Count: 16, Size: 6636 }]);
  assert.deepEqual([TotalCountKV, TotalSizeKV], [16, 6636]);
  assert.equal(await inspect("-field=Index"), "592");
  const below = await runCommand(`operator raft snapshot inspect -depth=-1 ${OF_VAULT}`);
  assert.deepEqual([below.code, below.stderr], [1, "Depth must be equal to or greater than 0\n"]);
});

test("inspect tells what a snapshot is, and what is wrong with one", async (t) => {
  const path = join(await aDirectory(t), "s.snap");
  const inspect = async (bytes: Uint8Array) => {
    await writeFile(path, bytes);
    return await runCommand(`operator raft snapshot inspect -format=json ${path}`);
  };
  const records = ["core/a", "core/a/b", "logical/m/x"].map((key) => storedRecord(key, new Uint8Array(20)));
  const state = contentOf(records);
  const good = await inspect(ownArchiveOf(filesAround(state)));
  const { Format, Created, ...shown } = JSON.parse(good.stdout);
  assert.equal(Format, "coffer-state/2");
  assert.deepEqual(shown, {
    Meta: { ID: "coffer-3-42", Size: state.length, Index: 42, Term: 3, Version: 1 },
    StatsKV: [
      { Name: "core/a", Count: 2, Size: 62 },
      { Name: "logical/m", Count: 1, Size: 35 },
    ],
    TotalCountKV: 3,
    TotalSizeKV: 97,
    // Programs for earlier releases read these.
    Version: 1,
    ID: "coffer-3-42",
    Index: 42,
    Term: 3,
    Size: state.length,
    StateBytes: state.length,
    SealedSums: true,
  });
  const files = snapshotFiles();
  const { SHA256SUMS: _sums, ...withoutSums } = files;
  const damaged: [Uint8Array, RegExp][] = [
    [new Uint8Array(0), /unexpected end/],
    [Buffer.from("not gzip"), /incorrect header check/],
    [archiveOf({ ...files, "state.bin": "other" }), /hash check failed for state\.bin/],
    [archiveOf({ ...files, "meta.json": "{}" }), /hash check failed for meta\.json/],
    [archiveOf(withoutSums), /contains no SHA256SUMS/],
    [archiveOf({ ...files, SHA256SUMS: "nonsense" }), /SHA256SUMS is not valid/],
    [gzipSync(Buffer.alloc(512, 7)), /header/],
    [gzipSync(tarOf(files).subarray(0, 700)), /is truncated/],
    [archiveOf(files), /state\.bin (contains data|ends)/],
  ];
  for (const [bytes, message] of damaged) {
    const run = await inspect(bytes);
    assert.equal(run.code, 1);
    assert.match(run.stderr, /^Error checking the snapshot /);
    assert.match(run.stderr, message);
  }
  const missing = await runCommand(`operator raft snapshot inspect ${path}.none`);
  assert.equal(missing.code, 1);
  assert.match(missing.stderr, /^Error opening snapshot file: open .*: no such file or directory\n$/);
});

test("restore checks the file first, sends it to the leader a standby names, and says so", async (t) => {
  const path = join(await aDirectory(t), "s.snap");
  const archive = archiveOf(snapshotFiles());
  await writeFile(path, archive);
  await using leader = await FakeVault.start(() => ({}));
  const redirect = ({ url }: { url: string }) => ({
    status: 307,
    headers: { Location: leader.address + url },
  });
  await using standby = await FakeVault.start(redirect, { rejectBodies: true });
  const environment = { VAULT_ADDR: standby.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand(`operator raft snapshot restore -force ${path}`, { environment });
  assert.equal(run.code, 0, run.stderr);
  const [request] = leader.requests;
  assert.equal(request?.url, "/v1/sys/storage/raft/snapshot-force");
  assert.equal(request?.headers["x-vault-token"], "s.t");
  assert.equal(request?.body.length, archive.toString().length);
  assert.equal(standby.requests.length, 1);
  await writeFile(path, archive.subarray(0, 100));
  const damaged = await runCommand(`operator raft snapshot restore ${path}`, { environment });
  assert.equal(damaged.code, 2);
  assert.equal(leader.requests.length, 1);
});

test("restore reads a pipe, and sends nothing if the pipe ends early", async (t) => {
  const path = join(await aDirectory(t), "pipe");
  execFileSync("mkfifo", [path]);
  const archive = archiveOf(snapshotFiles());
  await using vault = await FakeVault.start(() => ({}));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  for (const [bytes, code] of [
    [archive, 0],
    [archive.subarray(0, 100), 2],
  ] as const) {
    const running = runCommand(`operator raft snapshot restore -force ${path}`, { environment });
    await writeFile(path, bytes);
    assert.equal((await running).code, code);
  }
  assert.deepEqual(
    vault.requests.map(({ body }) => body),
    [archive.toString()],
  );
});

test("a load that times out is not reported as a restore", async (t) => {
  const file = join(await aDirectory(t), "backup.snap");
  await writeFile(file, archiveOf(snapshotFiles()));
  await using vault = await FakeVault.start(() => undefined);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t", VAULT_CLIENT_TIMEOUT: "50ms" };
  const { stderr } = await runCommand(["operator", "raft", "snapshot", "load", file], { environment });
  assert.match(stderr, /^Error loading the snapshot: .*no response within the time limit/s);
});

test("save fails if the server stalls during the download", async (t) => {
  const directory = await aDirectory(t);
  await using vault = await FakeVault.start((_request, response) => {
    response.writeHead(200, { "Content-Type": "application/gzip" });
    response.write(archiveOf(snapshotFiles()).subarray(0, 100));
    return undefined;
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t", VAULT_CLIENT_TIMEOUT: "2s" };
  for (const path of [join(directory, "backup.snap"), "/dev/null"]) {
    const run = await runCommand(`operator raft snapshot save ${path}`, { environment });
    assert.equal(run.code, 2);
    assert.match(run.stderr, /the server sent nothing for 2 s/);
  }
  assert.deepEqual(await readdir(directory), []);
});
