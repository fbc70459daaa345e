import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { copyOf, withCredentials } from "#apps/server/fallback/config-copy.ts";
import { ConfigFallback } from "#apps/server/fallback/config-fallback.ts";
import { Secret } from "#lib/base/secret.ts";
import { decide, MINIMAL } from "../../../config/decide.ts";

const GOOD = 'log_level = "debug"\n';
const TYPO = 'default_lease_ttl = "1 day"\n';
const transit = (more = "", host = "peer") =>
  `seal "transit" {\naddress = "https://${host}"\nkey_name = "a"\ntoken = "hidden"\n${more}\n}\n`;

/** A pod that has served with `first` in revision 1. */
function podWith(t: TestContext, first: string, name = "vault-1") {
  const directory = mkdtempDisposableSync(join(tmpdir(), "coffer-fallback-"));
  t.after(() => directory.remove());
  const path = join(directory.path, "saved-config");
  const key = join(directory.path, "key");
  writeFileSync(key, "first");
  const environment = {
    COFFER_SAVED_CONFIG: path,
    COFFER_SAVED_CONFIG_KEY_FILE: key,
    COFFER_CANARY_POD: "vault-2",
    VAULT_K8S_POD_NAME: name,
  };
  const file = { text: first };
  const warnings: string[] = [];
  const start = (text: string, revision = "2"): ConfigFallback => {
    file.text = text;
    return new ConfigFallback({
      environment: { ...environment, COFFER_POD_REVISION: revision },
      load: (tree) => ({ ...decide(MINIMAL + file.text, { tree }), tighten: undefined }),
      warn: (message) => warnings.push(message),
    });
  };
  start(first, "1").noteServing();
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

test("the canary falls back only within its revision", (t) => {
  const { start } = podWith(t, GOOD, "vault-2");
  assert.equal(start(TYPO, "2").loaded.config, undefined);
  assert.equal(start(TYPO, "1").loaded.config?.log.level, "debug");
});

test("a rollback ends the report without a restart", (t) => {
  const { start, file } = podWith(t, GOOD);
  const fallback = start(TYPO);
  assert.equal(fallback.isActive, true);
  file.text = GOOD;
  assert.equal(fallback.isActive, false);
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

test("the saved seal is tried after a change of the seal, but not during a migration", (t) => {
  const { start } = podWith(t, transit());
  assert.ok(start(transit("", "pear")).withOtherSeals());
  assert.equal(start(transit() + GOOD).withOtherSeals(), undefined);
  assert.equal(start(transit("disabled = true")).withOtherSeals(), undefined);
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

test("a new credential is not combined with the saved address", (t) => {
  const { start } = podWith(t, transit());
  assert.equal(start(transit("", "other").replace("hidden", "new")).withOtherSeals(), undefined);
});

test("a new VAULT_TOKEN is not combined with the saved address", (t) => {
  const { start, environment } = podWith(t, transit());
  Object.assign(environment, { VAULT_TOKEN: "new" });
  assert.equal(start(transit("", "other")).withOtherSeals(), undefined);
});

test("no fallback undoes a reload that applied only some changes", (t) => {
  const { start } = podWith(t, GOOD);
  start(GOOD).notePartialReload();
  assert.equal(start(TYPO).loaded.config, undefined);
});

test("changed audit stanzas start on trial, because a device enabled through the API may work", (t) => {
  const audit = `audit "file" "a" { options { file_path = "${import.meta.filename}/audit.log" } }`;
  assert.equal(podWith(t, GOOD, "vault-2").start(audit).triesAudit, true);
  assert.equal(podWith(t, audit, "vault-2").start(audit).triesAudit, false);
});
