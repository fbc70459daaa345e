// The agent in this process, against a server that can go away.
import assert from "node:assert/strict";
import { rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay, setImmediate } from "node:timers/promises";
import { Agent } from "#apps/agent/agent.ts";
import { until } from "#test/until.ts";
import { Place } from "./place.ts";

const URL_OF = (path: string) => `{{ with secret "kv/${path}" }}{{ .Data.data.url }}{{ end }}`;

test("in init mode it logs in, writes token and files, and ends", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  place.secrets.secrets.set("b", { url: "two" });
  const templates = place.template("a", URL_OF("a")) + place.template("b", URL_OF("b"));
  assert.equal(await place.agent(`exit_after_auth = true ${templates}`).run(), 0);
  assert.deepEqual([place.read("a"), place.read("b"), place.read("token")], ["one", "two", "token-1"]);
  assert.equal(statSync(join(place.folder, "token")).mode & 0o777, 0o640);
  assert.equal(place.read("password"), undefined, "the password's file is deleted once it was read");
  const login = place.vault.requests.find(({ url }) => url === "/v1/auth/userpass/login/app");
  assert.equal(login?.body, '{"password":"correct-horse"}');
});

test("a command runs after the files of all templates with the same secret are written", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  // Writes to one path take turns, so the key is written late.
  const keys = place.template("key", `old ${URL_OF("a")}`).repeat(50) + place.template("key", URL_OF("a"));
  const certificate = place.template("cert", URL_OF("a"), "cat key > seen");
  await place.agent(`exit_after_auth = true ${certificate}${keys}`).run();
  assert.equal(place.read("seen"), "one");
});

test("a command that templates share runs once when they change together", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const templates = ["cert", "key"].map((name) => place.template(name, URL_OF("a"), "echo run >> runs"));
  await place.agent(`exit_after_auth = true ${templates.join("")}`).run();
  assert.equal(place.read("runs"), "run\n");
});

test("commands of templates that change together run in order", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const first = place.template("a", URL_OF("a"), "sleep 0.05; echo a >> runs");
  const second = place.template("b", URL_OF("a"), "echo b >> runs");
  await place.agent(`exit_after_auth = true ${first}${second}`).run();
  assert.equal(place.read("runs"), "a\nb\n");
});

test("a changed secret reaches the file; the previous file is kept while the server is away", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")));
  const ended = agent.run();
  await place.holds("a", "one");
  place.secrets.isAway = true;
  place.secrets.secrets.set("a", { url: "two" });
  await until("a failure is logged", () =>
    place.log.lines.find(({ message }) => /last good response/.test(message)),
  );
  assert.equal(place.read("a"), "one");
  place.secrets.isAway = false;
  await place.holds("a", "two");
  await agent.stop("SIGTERM");
  assert.equal(await ended, 0);
});

test("a server that tells of changes has them in the files at once, without reading the others again", async () => {
  await using place = await Place.open();
  place.secrets.hasEvents = true;
  place.interval = "1h";
  for (const name of ["a", "b"]) place.secrets.secrets.set(name, { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")) + place.template("b", URL_OF("b")));
  const ended = agent.run();
  await place.holds("b", "one");
  await until("it listens", () => place.secrets.isListenedTo || undefined);
  const readings = () => place.vault.requests.filter(({ url }) => url === "/v1/kv/data/b").length;
  const before = readings();
  place.secrets.change("a", { url: "two" });
  await place.holds("a", "two");
  assert.equal(readings(), before);
  await agent.stop("SIGTERM");
  await ended;
});

test("a token that was revoked is replaced by a new login, with the password it remembers", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")));
  const ended = agent.run();
  await place.holds("a", "one");
  place.secrets.token = "revoked";
  await place.holds("token", "token-2");
  await agent.stop("SIGTERM");
  await ended;
});

test("a token that events were followed with, and that has ended, is replaced at once", async () => {
  await using place = await Place.open();
  place.secrets.hasEvents = true;
  place.interval = "1h";
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")));
  const ended = agent.run();
  await place.holds("a", "one");
  await until("it listens", () => place.secrets.isListenedTo || undefined);
  place.secrets.token = "another";
  place.secrets.change("of somebody else", {});
  await place.holds("token", "token-2");
  await until("it listens with the new token", () => place.secrets.isListenedTo);
  await agent.stop("SIGTERM");
  await ended;
});

test("a reload takes other templates and keeps the token; a broken one changes nothing", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")));
  const ended = agent.run();
  await place.holds("a", "one");
  await assert.rejects(agent.reload(place.settings(place.template("b", "{{ nonsense }}"))), /nonsense/);
  await agent.reload(place.settings(place.template("b", `now ${URL_OF("a")}`)));
  await place.holds("b", "now one");
  assert.equal(place.secrets.logins, 1);
  await agent.stop("SIGTERM");
  await ended;
});

test("a reload that changes the vault block logs in with the password whose file was deleted", async () => {
  await using place = await Place.open();
  const agent = place.agent("");
  const ended = agent.run();
  try {
    await place.holds("token", "token-1");
    const settings = place.settings("");
    await agent.reload({ ...settings, vault: { ...settings.vault, timeoutMs: 30_000 } });
    await place.holds("token", "token-2");
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});

test("a reload that changes the vault block keeps the token if the credentials are used up", async () => {
  await using place = await Place.open();
  const agent = place.agent("");
  const ended = agent.run();
  try {
    await place.holds("token", "token-1");
    place.secrets.rejectsLogins = true;
    rmSync(join(place.folder, "token"));
    const settings = place.settings("");
    await agent.reload({ ...settings, vault: { ...settings.vault, timeoutMs: 30_000 } });
    await place.holds("token", "token-1");
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});

test("a reload that adds the first template subscribes to events", async () => {
  await using place = await Place.open();
  place.secrets.hasEvents = true;
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent("");
  const ended = agent.run();
  try {
    await place.holds("token", "token-1");
    await agent.reload(place.settings(place.template("a", URL_OF("a"))));
    await until("it subscribes", () => place.secrets.isListenedTo || undefined);
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});

test("a reload while a template's command runs keeps the leases", async () => {
  await using place = await Place.open();
  const leased = `{{ (secret "db/creds/app").LeaseID }}`;
  const script = "printf yes > started; until test -e done; do sleep 0.02; done";
  const agent = place.agent(place.template("a", leased, script));
  const ended = agent.run();
  try {
    await place.holds("started", "yes");
    const reloaded = agent.reload(place.settings(place.template("b", leased)));
    await setImmediate();
    writeFileSync(join(place.folder, "done"), "");
    await reloaded;
    await until("the new template is rendered", () => place.read("b"));
    assert.equal(place.secrets.accounts, 1);
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});

test("a reload during shutdown is rejected", async () => {
  await using place = await Place.open();
  const agent = place.agent("");
  const ended = agent.run();
  await place.holds("token", "token-1");
  const stopped = agent.stop("SIGTERM");
  await assert.rejects(agent.reload(place.settings("")), /the agent is exiting/);
  await Promise.all([stopped, ended]);
});

test("an encrypted sink keeps its reader's key across a reload that changes the vault block", async () => {
  await using place = await Place.open();
  const keyFile = join(place.folder, "reader.json");
  writeFileSync(keyFile, JSON.stringify({ curve25519_public_key: Buffer.alloc(32, 9).toString("base64") }));
  const settings = place.settings("");
  assert.ok(settings.autoAuth);
  const encryption = { keyFile, derivesKey: false, associatedData: "" };
  const sinks = settings.autoAuth.sinks.map((sink) => ({ ...sink, encryption }));
  const encrypted = { ...settings, autoAuth: { ...settings.autoAuth, sinks } };
  const agent = new Agent(encrypted, place.log);
  const ended = agent.run();
  try {
    await until("the sink is written", () => place.read("token"));
    rmSync(keyFile);
    rmSync(join(place.folder, "token"));
    await agent.reload({ ...encrypted, vault: { ...settings.vault, timeoutMs: 30_000 } });
    await until("the sink is written again", () => place.read("token"));
  } finally {
    await agent.stop("SIGTERM");
    await ended;
  }
});

test("a template that fails is rendered again when a secret or a file that it reads has changed", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const agent = place.agent(place.template("a", URL_OF("a")));
  const ended = agent.run();
  await place.holds("a", "one");
  const port = `{{ (secret "kv/a").Data.data.port | parseInt }}`;
  const text = `${port}{{ file "${place.folder}/unit" }}`;
  // The secret is at hand already, and lacks the field.
  await agent.reload(place.settings(place.template("a", text)));
  place.secrets.secrets.set("a", { url: "one", port: "5432" });
  await until("the file is missed", () => place.log.lines.find(({ message }) => /unit/.test(message)));
  writeFileSync(join(place.folder, "unit"), "/tcp");
  await place.holds("a", "5432/tcp");
  writeFileSync(join(place.folder, "unit"), "/udp");
  await place.holds("a", "5432/udp");
  await agent.stop("SIGTERM");
  await ended;
});

test("with exit_on_err a refused login ends the agent, and the log has the server's words", async () => {
  await using place = await Place.open();
  const agent = place.agent("", 'exit_on_err = true mount_path = "auth/nowhere" namespace = "x"');
  place.secrets.isAway = true;
  assert.equal(await agent.run(), 1);
  assert.match(
    place.log.lines.at(-1)?.message ?? "",
    /the agent is exiting: POST .*auth\/nowhere\/login\/app/,
  );
});

test("a missing file with credentials is waited for, as in Vault's agent; with exit_on_err the agent ends", async () => {
  await using place = await Place.open();
  const password = join(place.folder, "password");
  rmSync(password);
  const ended = place.agent("exit_after_auth = true").run();
  await until("the missing file is logged", () =>
    place.log.lines.find(({ message }) => /password_file_path: .* cannot be read/.test(message)),
  );
  writeFileSync(password, "correct-horse");
  assert.equal(await ended, 0);
  assert.equal(place.read("password"), undefined);
  // The agent would use a token that is still valid.
  rmSync(join(place.folder, "token"));
  assert.equal(await place.agent("exit_after_auth = true", "exit_on_err = true").run(), 1);
});

test("the program of exec gets secrets as variables, is restarted when they change, and its code is the agent's", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const script = `echo "$URL" >> ${place.folder}/runs; test "$URL" = two && exit 7; exec sleep 60`;
  const agent = place.agent(`
    env_template "URL" { contents = ${JSON.stringify(URL_OF("a"))} }
    exec { command = ["/bin/sh", "-c", ${JSON.stringify(script)}] }`);
  const ended = agent.run();
  await place.holds("runs", "one\n");
  place.secrets.secrets.set("a", { url: "two" });
  assert.equal(await ended, 7);
  assert.equal(place.read("runs"), "one\ntwo\n");
});

test("an agent that is stopped while a reload ends its program starts no other one", async () => {
  await using place = await Place.open();
  const settings = (name: string): string => {
    const script = `cd ${place.folder}; trap 'echo ending >> runs; until test -e may-end; do sleep 0.02; done; exit 3' TERM; echo ${name} >> runs; while :; do sleep 0.02; done 2>/dev/null`;
    return `env_template "URL" { contents = "x" } exec { command = ["/bin/sh", "-c", ${JSON.stringify(script)}] }`;
  };
  const agent = place.agent(settings("one"));
  const ended = agent.run();
  await place.holds("runs", "one\n");
  const reloaded = agent.reload(place.settings(settings("two")));
  await place.holds("runs", "one\nending\n");
  const stopped = agent.stop("SIGTERM");
  writeFileSync(join(place.folder, "may-end"), "");
  await Promise.all([assert.rejects(reloaded, /the agent is exiting/), stopped]);
  assert.equal(await ended, 3);
  await delay(200);
  assert.equal(place.read("runs"), "one\nending\n");
});

test("the child process gets its variable unchanged, and every stop signal", async () => {
  await using place = await Place.open();
  const traps = "trap 'echo ending >> runs' TERM; trap 'exit 3' INT";
  const script = `cd ${place.folder}; ${traps}; echo "$TEXT" > runs; while :; do sleep 0.02; done 2>/dev/null`;
  const agent = place.agent(`
    env_template "TEXT" { contents = "\ufeffx" }
    exec { command = ["/bin/sh", "-c", ${JSON.stringify(script)}] }`);
  const ended = agent.run();
  await place.holds("runs", "\ufeffx\n");
  void agent.stop("SIGTERM");
  await place.holds("runs", "\ufeffx\nending\n");
  await agent.stop("SIGINT");
  assert.equal(await ended, 3);
});

test("templates read the configured address as VAULT_ADDR and BAO_ADDR", async () => {
  await using place = await Place.open();
  const template = place.template("a", '{{ env "VAULT_ADDR" }} {{ env "BAO_ADDR" }}');
  assert.equal(await place.agent(`exit_after_auth = true ${template}`).run(), 0);
  const { VAULT_ADDR = place.vault.address, BAO_ADDR = place.vault.address } = process.env;
  assert.equal(place.read("a"), `${VAULT_ADDR} ${BAO_ADDR}`);
});

test("repeated slashes in a secret's path are merged", async () => {
  await using place = await Place.open();
  place.secrets.secrets.set("a", { url: "one" });
  const template = place.template("a", URL_OF("/data//a"));
  const agent = place.agent(`exit_after_auth = true ${template}`);
  const exited = agent.run();
  await place.holds("a", "one").finally(() => agent.stop("SIGTERM"));
  await exited;
  assert.deepEqual(
    place.vault.requests.filter(({ url }) => url.includes("//")),
    [],
  );
});

test("a file keeps its lease until output without that lease is written", async () => {
  await using place = await Place.open();
  const set = (path: string, url: string): unknown => place.secrets.secrets.set(path, { url });
  const contents = `{{ $url := (secret "kv/a").Data.data.url }}{{ if eq $url "lease" -}}
    "{{ (secret "db/creds/app").Data.username }}"{{ else }}{{ $url }}{{ end }}`;
  set("a", "lease");
  set("b", "one");
  const agent = place.agent(place.template("a.json", contents) + place.template("b", URL_OF("b")));
  const exited = agent.run();
  try {
    await place.holds("a.json", '"account-1"');
    set("a", "{");
    const isRejected = () => place.log.lines.some(({ message }) => message.includes("previous file is kept"));
    await until("the rejection", () => isRejected() || undefined);
    set("b", "two");
    await place.holds("b", "two");
    rmSync(join(place.folder, "a.json"));
    set("a", "lease");
    await place.holds("a.json", '"account-1"');
    set("a", "{}");
    await place.holds("a.json", "{}");
    set("a", "lease");
    await place.holds("a.json", '"account-2"');
  } finally {
    await agent.stop("SIGTERM");
    await exited;
  }
});
