import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { copyOf, withCredentials } from "#apps/server/fallback/config-copy.ts";
import { ConfigFallback } from "#apps/server/fallback/config-fallback.ts";
import { predictStart } from "#apps/server/fallback/next-start.ts";
import { Secret } from "#lib/base/secret.ts";
import { decide, MINIMAL } from "../../../config/decide.ts";

const GOOD = 'log_level = "debug"\n';
const TYPO = 'default_lease_ttl = "1 day"\n';
const transit = (more = "", host = "peer") =>
  `seal "transit" {\naddress = "https://${host}"\nkey_name = "a"\ntoken = "hidden"\n${more}\n}\n`;

/** A pod that has served with `first`. */
function podWith(t: TestContext, first: string) {
  const directory = mkdtempDisposableSync(join(tmpdir(), "coffer-fallback-"));
  t.after(() => directory.remove());
  const path = join(directory.path, "saved-config");
  const key = join(directory.path, "key");
  writeFileSync(key, "first");
  const environment = {
    COFFER_SAVED_CONFIG: path,
    COFFER_SAVED_CONFIG_KEY_FILE: key,
  };
  const file = { text: first };
  const warnings: string[] = [];
  const start = (text: string): ConfigFallback => {
    file.text = text;
    return new ConfigFallback({
      environment,
      load: (tree) => ({ ...decide(MINIMAL + file.text, { tree }), tighten: undefined }),
      warn: (message) => warnings.push(message),
    });
  };
  start(first).noteServing();
  return { path, key, environment, file, warnings, start };
}

test("a valid change applies, but is not saved before the node serves", (t) => {
  const { start } = podWith(t, GOOD);
  assert.equal(start('log_level = "warn"').loaded.config?.log.level, "warn");
  for (const bad of [TYPO, "seal {", 'initialize "a" { request "b" {} }'])
    assert.equal(start(bad).loaded.config?.log.level, "debug");
});

test("a copy has the meaning of its files, also beside variables and overriding files", () => {
  const environment = { VAULT_TLS_SERVER_NAME: "self", VAULT_ADDR: "https://self" };
  const sources = [
    { name: "a.hcl", text: MINIMAL + transit("tls_skip_verify = false") },
    { name: "b.json", text: '{"storage":{"file":{"path":"/data"}}}' },
  ];
  const { config, tree } = decide("", { sources, environment });
  assert.ok(config);
  const restored = withCredentials(JSON.parse(JSON.stringify(copyOf(tree))), tree);
  assert.deepEqual(decide("", { tree: restored, environment }).config, config);
});

test("a failed start counts once, and only against the configuration that failed", (t) => {
  const { start } = podWith(t, GOOD);
  start("ui = true").noteFailure("a port");
  assert.deepEqual([start("ui = true").reason, start("ui = true").reason], ["a port", undefined]);
  start("ui = true").noteFailure("a port");
  assert.equal(start("ui = false").reason, undefined);
});

test("no credential is saved", (t) => {
  for (const text of [
    transit('# hidden\nsecretkey = "hidden"\nauth "userpass" { PASSWORD = "hidden" }'),
    transit("", "user:hidden@peer"),
    'seal "static" { current_key = <<KEY\nhidden\nKEY\n}',
    'seal "pkcs11" { pin = 987654 }',
    'initialize "a" { request "b" { data = { a = "hidden" } } }',
    'audit "http" "a" { options { headers = "hidden" } }',
  ]) {
    const saved = readFileSync(podWith(t, text).path, "utf8");
    assert.match(saved, /listener/);
    assert.doesNotMatch(saved, /hidden|987654/);
  }
});

test("credentials come from the present files", (t) => {
  const { start, warnings } = podWith(t, transit());
  const token = start(transit() + TYPO).loaded.settings.get("seal[transit].token")?.value;
  assert.ok(token instanceof Secret);
  assert.equal(Buffer.from(token.reveal()).toString(), "hidden");
  assert.equal(start(TYPO).loaded.config, undefined);
  assert.match(warnings.join(), /provide no seal.transit.token/);
});

test("a damaged copy does not prevent a start", (t) => {
  const { start, path, warnings } = podWith(t, GOOD);
  for (const damage of ["", "null", '{"copy":{}}']) {
    writeFileSync(path, damage);
    assert.ok(start(GOOD).loaded.config);
  }
  assert.equal(warnings.length, 3);
});

test("an edited copy is not used", (t) => {
  const { start, path, warnings } = podWith(t, GOOD);
  writeFileSync(path, readFileSync(path, "utf8").replace("debug", "trace"));
  assert.equal(start(TYPO).loaded.config, undefined);
  assert.match(warnings.join(), /it was modified/);
});

test("the copy survives a key that is renewed while the node serves", (t) => {
  const { start, key } = podWith(t, GOOD);
  const running = start(GOOD);
  running.noteServing();
  writeFileSync(key, "renewed");
  running.followKey();
  assert.equal(start(TYPO).loaded.config?.log.level, "debug");
});

test("no fallback undoes a reload that applied only some changes", (t) => {
  const { start } = podWith(t, GOOD);
  start(GOOD).notePartialReload();
  assert.equal(start(TYPO).loaded.config, undefined);
});

test("a rollback ends the fallback without a restart, and a correction asks for one", (t) => {
  const { start, file } = podWith(t, GOOD);
  const fallback = start(TYPO);
  const states = [TYPO, "ui = true", GOOD].map((text) => {
    file.text = text;
    return [fallback.compareFiles(), fallback.reason !== undefined];
  });
  assert.deepEqual(states, [
    ["invalid", true],
    ["changed", true],
    ["in-effect", false],
  ]);
});

test("a corrected credential is a change", (t) => {
  const { start, file } = podWith(t, transit());
  const running = start(transit());
  file.text = transit().replace("hidden", "new");
  assert.equal(running.compareFiles(), "changed");
});

test("failed starts are counted until the node serves with its files", (t) => {
  const { start } = podWith(t, GOOD);
  for (const failures of [1, 2]) {
    start("ui = true").noteFailure("a port");
    const fallback = start("ui = true");
    fallback.noteServing();
    assert.deepEqual([fallback.compareFiles(), fallback.failures], ["failed", failures]);
  }
  start("ui = true").noteServing();
  assert.equal(start("ui = true").failures, 0);
});

test("absent external storage is no reason to fall back", (t) => {
  const { start } = podWith(t, GOOD);
  start("ui = true").noteFailure("storage postgresql: connect ECONNREFUSED");
  assert.equal(start("ui = true").reason, undefined);
});

test("a new credential is not combined with the saved address", (t) => {
  const { start, warnings } = podWith(t, transit());
  assert.equal(start(transit("", "other").replace("hidden", "new") + TYPO).loaded.config, undefined);
  assert.match(warnings.join(), /credentials have changed/);
});

test("a new VAULT_TOKEN is not combined with the saved address", (t) => {
  const { start, environment, warnings } = podWith(t, transit());
  Object.assign(environment, { VAULT_TOKEN: "new" });
  assert.equal(start(transit("", "other") + TYPO).loaded.config, undefined);
  assert.match(warnings.join(), /credentials have changed/);
});

test("a node on its saved configuration survives a lack of descriptors", (t) => {
  const { start, file } = podWith(t, GOOD);
  const fallback = start(TYPO);
  Object.defineProperty(file, "text", {
    get: () => assert.fail("EMFILE: too many open files"),
  });
  assert.deepEqual([fallback.compareFiles(), fallback.hasChangedFiles()], ["invalid", false]);
});

test("a longer join list is no change that needs a restart", (t) => {
  const joining = (...hosts: string[]) =>
    `storage "raft" {\npath = "/data"\n${hosts.map((host) => `retry_join { leader_api_addr = "https://${host}" }\n`).join("")}}\n`;
  const { start, file } = podWith(t, joining("a"));
  const pod = start(joining("a"));
  const isChangedBy = (text: string): boolean => {
    file.text = text;
    return pod.hasChangedFiles();
  };
  assert.deepEqual([joining("a", "b"), joining("a", "b") + GOOD].map(isChangedBy), [false, true]);
});

test("a pod predicts its next start from the seal in its files", async (t) => {
  const { start, file } = podWith(t, transit());
  const pod = start(transit());
  const predicted: string[] = [];
  for (const text of [transit() + GOOD, GOOD, transit("", "other"), transit() + TYPO]) {
    file.text = text;
    const { fault, isUncertain } = await predictStart(
      { types: ["transit"], faultOfKeys: async () => undefined },
      pod,
    );
    predicted.push(fault ? "sealed" : isUncertain ? "uncertain" : "serves");
  }
  assert.deepEqual(predicted, ["serves", "sealed", "uncertain", "uncertain"]);
});
