// The unseal keys of the old server, in the files that users have of them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { keysInFile } from "#apps/cli/commands/import/import.ts";

const KEYS = ["8HYv0BNEAGM2CpcGM38KUzxbNR8BDJb4ZFcxqqa8V90K", "hlnqRX7obw1hpyK4IUovG21XSCBvl2YnRbeyH8xPmrnR"];
const INIT = {
  unseal_keys_b64: KEYS,
  unseal_keys_hex: ["f0", "86"],
  recovery_keys_b64: [],
  root_token: "hvs.x",
};

test("every format of operator init, the response of sys/init, and plain lines have the same keys", async () => {
  for (const text of [
    KEYS.join("\n"),
    JSON.stringify(INIT),
    JSON.stringify(INIT, undefined, 2),
    JSON.stringify({ keys: ["f0", "86"], keys_base64: KEYS, root_token: "hvs.x" }),
    `recovery_keys_b64: []\nroot_token: hvs.x\nunseal_keys_b64:\n- ${KEYS[0]}\n- ${KEYS[1]}\nunseal_threshold: 2\n`,
  ])
    assert.deepEqual(await keysInFile(text), KEYS, text);
  const printed = `Unseal Key 1: ${KEYS[0]}\nUnseal Key 2: ${KEYS[1]}\n\nInitial Root Token: hvs.x\n`;
  assert.deepEqual(await keysInFile(printed), [`Unseal Key 1: ${KEYS[0]}`, `Unseal Key 2: ${KEYS[1]}`]);
});

test("with recovery keys, the error says that the seal is needed", async () => {
  for (const text of [
    JSON.stringify({ unseal_keys_b64: [], recovery_keys_b64: KEYS }),
    `Recovery Key 1: ${KEYS[0]}\n\nInitial Root Token: hvs.x\n`,
  ])
    await assert.rejects(keysInFile(text), /recovery keys, which cannot decrypt data.*-seal=FILE/);
});
