import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { replaceFile } from "#apps/agent/files/replace-file.ts";
import { LiveTemplate } from "#apps/agent/secrets/live-template.ts";
import { anyDict } from "#lib/templates/values/value.ts";
import { nameOfDependency, type VaultDependency } from "#lib/templates/vault/dependency.ts";
import type { ExistingCertificate } from "#lib/templates/vault/existing-certificate.ts";
import { issue } from "#test/certificates/test-authority.ts";

test("a template in UTF-16 is refused by its name: the file that it makes would have no secrets", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const source = join(folder, "shop.ctmpl");
  writeFileSync(source, "\ufeff{{ env `USER` }}", "utf16le");
  const open = () => new LiveTemplate({ text: { source }, name: source } as never);
  assert.throws(open, /shop\.ctmpl is saved in UTF-16: save it as UTF-8/);
});

/** Renders once, with `answers` in place of the server. */
async function firstRendering(contents: string, options: object, afterStart = (_: LiveTemplate) => {}) {
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const heap = { collectIfGrown: () => {} };
  const given = { text: { contents }, name: "t", heap, onRendered: resolve, onFailed: reject, ...options };
  using template = new LiveTemplate(given as never);
  template.render();
  afterStart(template);
  return Buffer.from(await promise).toString();
}

test("wait does not delay the first rendering", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let response: object | undefined;
  const wanted: VaultDependency[] = [];
  const responses = { get: () => response, want: (missing: VaultDependency[]) => wanted.push(...missing) };
  const wait = { minMs: 600_000, maxMs: 3_600_000 };
  const output = await firstRendering(
    '{{ with secret "a" }}done{{ end }}',
    { responses, wait },
    (template) => {
      response = {
        kind: "secret",
        secret: {
          data: anyDict([]),
          warnings: [],
          requestId: "",
          leaseId: "",
          leaseDurationSeconds: 0,
          isRenewable: false,
        },
        isKv2: false,
      };
      for (const dependency of wanted) template.responded(nameOfDependency(dependency));
      t.mock.timers.tick(1);
    },
  );
  assert.equal(output, "done");
});

/** A KV version 1 response with the field `v`. */
function secretWith(value: string): object {
  const lease = { requestId: "", leaseId: "", leaseDurationSeconds: 0, isRenewable: false };
  return { kind: "secret", isKv2: false, secret: { ...lease, data: anyDict([["v", value]]), warnings: [] } };
}

test("a template that waits for a missing secret follows changes to its other secrets", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const secrets = new Map([
    ["pointer", secretWith("typo")],
    ["target", secretWith("found")],
  ]);
  const responses = { get: ({ path }: VaultDependency) => secrets.get(path), want: () => {} };
  const contents = '{{ with secret (secret "pointer").Data.v }}{{ .Data.v }}{{ end }}';
  const output = await firstRendering(contents, { responses }, (template) => {
    secrets.set("pointer", secretWith("target"));
    template.responded("vault.read(pointer)");
    t.mock.timers.tick(1000);
  });
  assert.equal(output, "found");
});

test("a template that fails keeps the secrets of its last output", () => {
  const secrets = new Map([
    ["settings", secretWith("{}")],
    ["db/creds/app", secretWith("password")],
  ]);
  using template = new LiveTemplate({
    text: { contents: '{{ (secret "settings").Data.v | parseJSON }} {{ (secret "db/creds/app").Data.v }}' },
    name: "t",
    heap: { collectIfGrown: () => {} },
    responses: { get: ({ path }: VaultDependency) => secrets.get(path), want: () => {} },
    onRendered: () => {},
    onFailed: () => {},
  } as never);
  template.render();
  secrets.set("settings", secretWith("not JSON"));
  template.render();
  assert.deepEqual([...template.dependencies], ["vault.read(settings)", "vault.read(db/creds/app)"]);
});

test("after a slow command, only the newest output is written", async () => {
  let value = "";
  const written: string[] = [];
  const command = Promise.withResolvers<void>();
  using template = new LiveTemplate({
    text: { contents: '{{ (secret "a").Data.v }}' },
    name: "t",
    heap: { collectIfGrown: () => {} },
    responses: { get: () => secretWith(value), want: () => {} },
    onRendered: (output: Uint8Array) => {
      written.push(Buffer.from(output).toString());
      return command.promise;
    },
  } as never);
  for (value of ["first", "outdated", "newest"]) {
    template.render();
    await new Promise(setImmediate);
  }
  command.resolve();
  await template.settled();
  assert.deepEqual(written, ["first", "newest"]);
});

test("writeToFile keeps the file while a secret is missing", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "password");
  writeFileSync(file, "good");
  const contents = `{{ $v := "" }}{{ with secret "a" }}{{ $v = .Data.v }}{{ end }}{{ $v | writeToFile "${file}" "" "" "0600" }}`;
  const responses = { get: () => undefined, want: () => {} };
  const heap = { collectIfGrown: () => {} };
  using template = new LiveTemplate({ text: { contents }, name: "t", heap, responses } as never);
  template.render();
  assert.equal(readFileSync(file, "utf8"), "good");
});

test("a certificate is reused if writeToFile put its key in another file", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const { pem, keyPem } = await issue({ subject: "CN=web" });
  const [destination, keyFile] = [join(folder, "web.crt"), join(folder, "web.key")];
  writeFileSync(destination, pem);
  writeFileSync(keyFile, keyPem);
  let kept: ExistingCertificate | undefined;
  const responses = {
    get: () => kept?.response,
    want: () => {},
    adopt: (_: VaultDependency, found: ExistingCertificate) => {
      kept = found;
    },
  };
  const contents = `{{ with pkiCert "pki/issue/web" "common_name=web" }}{{ .Cert }}{{ .Key | writeToFile "${keyFile}" "" "" "0600" }}{{ end }}`;
  const output = await firstRendering(contents, { responses, destination }, (template) => template.render());
  assert.equal(output.trim(), pem.trim());
  assert.equal(readFileSync(keyFile, "utf8").trim(), keyPem.trim());
});

test("two writes to one destination take turns", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const settings = { permissions: undefined, user: "", group: "", keepsBackup: false, makesFolders: false };
  const write = () => replaceFile(join(folder, "out"), Buffer.from("same"), settings);
  assert.deepEqual(await Promise.all([write(), write()]), [true, false]);
});

test("a certificate that fits two calls is reused for neither", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const { pem, keyPem } = await issue({ subject: "CN=web" });
  const destination = join(folder, "web.pem");
  writeFileSync(destination, `${pem}\n${keyPem}`);
  const wanted: VaultDependency[] = [];
  const responses = {
    get: () => undefined,
    want: (missing: VaultDependency[]) => wanted.push(...missing),
    adopt: () => assert.fail("reused"),
  };
  const contents = ["client", "server"]
    .map((role) => `{{ with pkiCert "pki/issue/${role}" "common_name=web" }}{{ .Cert }}{{ end }}`)
    .join("");
  const heap = { collectIfGrown: () => {} };
  using template = new LiveTemplate({ text: { contents }, name: "t", heap, responses, destination } as never);
  template.render();
  assert.equal(wanted.length, 2);
});

test("wait applies once if a change leads to another dependency", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const lists = new Map<string, string[]>([["a", []]]);
  const get = ({ path }: VaultDependency) => lists.get(path) && { kind: "names", names: lists.get(path) };
  const want = t.mock.fn();
  using template = new LiveTemplate({
    text: { contents: '{{ range secrets "a" }}{{ secrets . }}{{ end }}' },
    wait: { minMs: 60_000, maxMs: 90_000 },
    responses: { get, want },
    heap: { collectIfGrown: () => {} },
    onRendered: async () => {},
  } as never);
  template.render();
  lists.set("a", ["b"]);
  template.responded("vault.list(a)");
  t.mock.timers.tick(60_000);
  lists.set("b", []);
  template.responded("vault.list(b)");
  t.mock.timers.tick(1);
  assert.deepEqual(
    want.mock.calls.map(({ arguments: [missing] }) => missing.length),
    [0, 1, 0],
  );
});
