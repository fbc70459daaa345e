import assert from "node:assert/strict";
import { test } from "node:test";
import { accept, decide, lines, MINIMAL } from "./decide.ts";
import { load, rejection } from "./files/load.ts";

const WITH_PLUGINS = `${MINIMAL}plugin_directory = "/plugins"\n`;
const pluginsOf = (text: string, environment = {}) => accept(WITH_PLUGINS + text, { environment }).plugins;

test("without a directory there are no plugins", () => {
  assert.equal(accept(`${MINIMAL}plugin_user = "ada"`).plugins, undefined);
});

test("plugins run as a named user, as one of a range, or as one of the usual range", () => {
  assert.equal(pluginsOf('plugin_user = "ada"')?.user, "ada");
  assert.deepEqual(pluginsOf('plugin_user = "61000-61009"')?.user, { first: 61_000, last: 61_009 });
  assert.deepEqual(pluginsOf("plugin_user = 1001")?.user, { first: 1001, last: 1001 });
  assert.deepEqual(pluginsOf("")?.user, { first: 60_700, last: 60_999 });
});

for (const user of ["0-10", "10-1", "1-9999999999", "5 to 9"]) {
  test(`rejected as the users of plugins: ${user}`, () => {
    const { errors } = decide(`${WITH_PLUGINS}plugin_user = "${user}"`);
    assert.match(lines(errors).join(), /plugin_user: must be a user name, a user ID, or a range such as/);
  });
}

test("owner and permissions of the files count as soon as one of Vault's settings asks for them", () => {
  assert.equal(pluginsOf("plugin_file_uid = 0")?.files, undefined);
  assert.deepEqual(pluginsOf("plugin_file_uid = 1001")?.files, { owner: 1001, permissions: undefined });
  assert.deepEqual(pluginsOf('plugin_file_permissions = "0750"')?.files, {
    owner: undefined,
    permissions: 0o750,
  });
  const asked = { VAULT_ENABLE_FILE_PERMISSIONS_CHECK: "true" };
  assert.deepEqual(pluginsOf("", asked)?.files, { owner: undefined, permissions: undefined });
  assert.match(
    lines(decide(`${WITH_PLUGINS}plugin_file_permissions = "rwx"`).errors).join(),
    /plugin_file_permissions: must be a file mode such as "0750"/,
  );
});

test("an unknown system user is rejected before a plugin needs it", () => {
  const content = `${WITH_PLUGINS}plugin_user = "ada"`;
  const list = { content: "root:x:0:0::/root:/bin/sh\nada:x:1001:1001::/home/ada:/bin/sh\n" };
  assert.ok(load({ "/etc/a.hcl": { content }, "/etc/passwd": list }).config);
  assert.match(
    rejection({ "/etc/a.hcl": { content }, "/etc/passwd": { content: "" } }),
    /plugin_user: names a user/,
  );
});

test("a configuration that every user can read is worth a warning: plugins could read it too", () => {
  const folders = {
    "/": { kind: "directory", mode: 0o755 },
    "/etc": { kind: "directory", mode: 0o755 },
  } as const;
  const warnings = (mode: number) =>
    lines(load({ ...folders, "/etc/a.hcl": { content: WITH_PLUGINS, mode } }).warnings).join();
  assert.match(warnings(0o644), /plugin_directory: is set, but all users .* run chmod o-rwx \/etc\/a.hcl/);
  assert.doesNotMatch(warnings(0o640), /plugin_directory/);
});

test("the suggested chmod command quotes the configuration's path", () => {
  const { warnings } = load(
    {
      "/": { kind: "directory", mode: 0o755 },
      "/etc": { kind: "directory", mode: 0o755 },
      "/etc/a b;c.hcl": { content: WITH_PLUGINS, mode: 0o644 },
    },
    { paths: ["/etc/a b;c.hcl"] },
  );
  assert.match(lines(warnings).join(), /chmod o-rwx '\/etc\/a b;c.hcl'/);
});
