// Real archives of Vault 1.1.3 and 2.0.1 and of OpenBao 2.6.2 open with the keys of their clusters.
import assert from "node:assert/strict";
import { createReadStream, readFileSync } from "node:fs";
import { test } from "node:test";
import { decodeBase64 } from "#lib/base/bytes.ts";
import { KEYRING, VaultBarrier } from "#sdk/vault-format/vault-barrier.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { ARCHIVES } from "#test/old-vault.ts";
import { rootKeyOfShares, sealConfigOf } from "#vault-import/reader/root-key.ts";
import { EntryReader } from "#vault-import/reader/snapshot-entries.ts";
import { StoredVault } from "#vault-import/reader/stored-vault.ts";

async function entriesOf(name: string): Promise<Map<string, Uint8Array>> {
  const entries = new Map<string, Uint8Array>();
  const reader = new EntryReader();
  await readArchive(createReadStream(`${ARCHIVES}/${name}.snap`), {
    state: (part) => {
      for (const { key, value } of reader.take(part)) entries.set(key, value.slice());
    },
  });
  reader.end();
  return entries;
}

for (const name of ["vault-1.1.3", "vault-2.0.1", "openbao-2.6.2"]) {
  test(`${name}: the shares open the barrier`, async () => {
    const entries = await entriesOf(name);
    const { init, policies } = JSON.parse(readFileSync(`${ARCHIVES}/${name}.json`, "utf8"));
    const read = (key: string) => entries.get(key);
    const { threshold = 0 } = sealConfigOf(read) ?? {};
    const shares = init.keys_base64.slice(0, threshold).map((text: string) => decodeBase64(text));
    const rootKey = rootKeyOfShares(shares, read);
    assert.ok(rootKey);
    const barrier = VaultBarrier.unlock(rootKey, entries.get(KEYRING) as Uint8Array);
    assert.ok(barrier);
    const vault = new StoredVault(
      {
        getRaw: read,
        rawPages: async function* (prefix) {
          yield [...entries].filter(([key]) => key.startsWith(prefix));
        },
      },
      barrier,
    );
    if (policies) assert.equal(vault.json("sys/policy/app-reader")?.["Raw"], policies["app-reader"]);
    for await (const _ of vault.entries("core/audit")) break;
    for await (const [, value] of vault.entries("sys/token/id/"))
      assert.ok(JSON.parse(Buffer.from(value).toString()));
  });
}
