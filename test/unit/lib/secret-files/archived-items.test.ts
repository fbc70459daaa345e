import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import { zip } from "#test/zip-archive.ts";

const DATE = "2026-03-04T05:06:07.890Z";
const onePassword = [
  { state: "archived", overview: { title: "Web" }, details: { password: "old" } },
  { state: "active", overview: { title: "Web" }, details: { password: "new" } },
];
const bitwarden = [
  { type: 1, name: "Web", archivedDate: DATE, login: { password: "old" } },
  { type: 1, name: "Web", archivedDate: null, login: { password: "new" } },
];

const EXPORTS = {
  "1password.1pux": zip("export.data", JSON.stringify({ accounts: [{ vaults: [{ items: onePassword }] }] })),
  "1password.csv": utf8(
    "Title,Url,Username,Password,OTPAuth,Favorite,Archived\nWeb,,,old,,false,true\nWeb,,,new,,false,FALSE",
  ),
  "bitwarden.json": utf8(JSON.stringify({ encrypted: false, folders: [], items: bitwarden })),
  "bitwarden.csv": utf8(`name,archivedDate,login_uri,login_password\nWeb,${DATE},,old\nWeb,,,new`),
};

for (const [name, bytes] of Object.entries(EXPORTS)) {
  test(`${name}: an archived item does not take the path of the current one`, async () => {
    const { secrets } = await readSecretFile({ name, bytes: Uint8Array.from(bytes) });
    const passwords = Object.fromEntries(secrets.map(({ path, data }) => [path, data.password]));
    assert.deepEqual(passwords, { Web: "new", "Web (2)": "old" });
  });

  test(`${name}: an archived item is reported`, async () => {
    assert.deepEqual((await readSecretFile({ name, bytes: Uint8Array.from(bytes) })).archivedPaths, [
      "Web (2)",
    ]);
  });
}
