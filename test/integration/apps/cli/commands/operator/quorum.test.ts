// Commands for holders of keys, against real servers: one that unseals itself, where they hold recovery
// keys, and one that they unseal.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { generateKey } from "openpgp";
import { START_MS } from "#test/server/printing-process.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf } from "#test/server/unsealed-server.ts";
import { replay, Shell } from "../../transcript.ts";

const here = import.meta.dirname;
const OWN_SEAL = `seal "static" {
  current_key_id = "1"
  current_key    = "${"5a".repeat(32)}"
}`;

/** A cluster with three keys of which two are needed; they lie in files key1 to key3 beside Ann's and Ben's PGP keys. */
async function play(name: string, config: string): Promise<void> {
  await using server = await ServerProcess.start({ tls: false, config });
  const folder = server.folder;
  const kind = config === "" ? "secret" : "recovery";
  const parameters = { [`${kind}_shares`]: 3, [`${kind}_threshold`]: 2 };
  // Initialization syncs about a dozen times, like a start.
  const client = clientOf(server).with({ timeoutMs: START_MS });
  const made = (await client.put("/v1/sys/init", parameters)).expect(200).json;
  const keys: string[] = made.recovery_keys_base64 ?? made.keys_base64;
  for (const [at, key] of keys.entries()) writeFileSync(join(folder, `key${at + 1}`), `${key}\n`);
  for (const keeper of ["ann", "ben"]) {
    const { publicKey } = await generateKey({ userIDs: [{ name: keeper }] });
    writeFileSync(join(folder, `${keeper}.asc`), publicKey);
  }
  await using shell = new Shell(folder, {
    PATH: `${join(here, "../../../../../../bin")}:${process.env.PATH}`,
    HOME: folder,
    VAULT_ADDR: server.address,
    VAULT_TOKEN: made.root_token,
  });
  await replay(shell, readFileSync(join(here, name), "utf8"), name);
}

test("keepers of recovery keys make root tokens and new keys", () => play("recovery-keys.txt", OWN_SEAL));
test("keepers of unseal keys unseal, and make new keys", () => play("unseal-keys.txt", ""));
