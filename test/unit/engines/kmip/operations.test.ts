import assert from "node:assert/strict";
import { createPrivateKey, createPublicKey } from "node:crypto";
import { test } from "node:test";
import { attributeItem } from "#engines/kmip/objects/attributes.ts";
import { keyBlock } from "#engines/kmip/operations/key-blocks.ts";
import { versionItem } from "#integrations/kmip/message/messages.ts";
import { decodeItem, encodeItem, type Item, itemMaker, textIn } from "#integrations/kmip/message/ttlv.ts";
import {
  ALGORITHM,
  find,
  findAll,
  item,
  KEY_FORMAT,
  numberOf,
  OPERATION,
  textOf,
} from "#integrations/kmip/message/vocabulary.ts";
import { utf8 } from "#lib/base/bytes.ts";
import {
  aClient,
  aKey,
  ask,
  type Client,
  custom,
  enumerated,
  id,
  named,
  number,
  send,
} from "#test/kmip/kmip-stage.ts";

const idIn = (payload: Item) => textOf(payload, "uniqueIdentifier") ?? assert.fail("no id");
const materialOf = (payload: Item) =>
  find(find(find(payload.items.at(-1), "keyBlock"), "keyValue"), "keyMaterial")?.value ?? assert.fail();

async function shown(client: Client, key: string, name: string): Promise<Item | undefined> {
  const found = await ask(client, "getAttributes", [id(key), item.text("attributeName", name)]);
  return find(find(found, "attribute"), "attributeValue");
}

/** @param option 1: continue, 2: stop, 3: undo */
async function statuses(
  client: Client,
  option: number,
  entries: readonly (readonly [number, readonly Item[]])[],
) {
  const header = item.structure(
    "requestHeader",
    versionItem(4),
    item.enumeration("batchErrorContinuationOption", option),
    item.integer("batchCount", entries.length),
  );
  const items = entries.map(([operation, content]) =>
    item.structure(
      "batchItem",
      item.enumeration("operation", operation),
      item.structure("requestPayload", ...content),
    ),
  );
  const response = await send(client, encodeItem(item.structure("requestMessage", header, ...items)));
  return findAll(decodeItem(response), "batchItem").map((entry) => numberOf(entry, "resultStatus"));
}

test("a batch goes on, stops or is undone when an operation fails, as its client wants it", async () => {
  const client = await aClient();
  const key = await aKey(client);
  const name = (text: string) => [OPERATION.addAttribute, [id(key), custom("x-note", text)]] as const;
  const failing = [OPERATION.get, [id("nothing")]] as const;
  const notes = async () => {
    const found = await ask(client, "getAttributes", [id(key), item.text("attributeName", "x-note")]);
    return findAll(found, "attribute").map((one) => textOf(one, "attributeValue"));
  };
  assert.deepEqual(await statuses(client, 3, [name("a"), failing, name("b")]), [3, 1]);
  assert.deepEqual(await notes(), []);
  assert.deepEqual(await statuses(client, 2, [name("c"), failing, name("d")]), [0, 1]);
  assert.deepEqual(await notes(), ["c"]);
  assert.deepEqual(await statuses(client, 1, [name("e"), failing, name("f")]), [0, 1, 0]);
  assert.deepEqual(await notes(), ["c", "e", "f"]);
});

test("a new key takes over the name and the purpose of the old one, and each knows the other", async () => {
  const client = await aClient();
  const old = await aKey(client, named("volume"), number("Cryptographic Usage Mask", 12));
  await ask(client, "activate", [id(old)]);
  const next = idIn(await ask(client, "rekey", [id(old)]));
  assert.notEqual(next, old);
  assert.equal(idIn(await ask(client, "locate", [named("volume")])), next);
  assert.equal((await shown(client, next, "State"))?.value.at(-1), 2);
  for (const [one, other] of [
    [old, next],
    [next, old],
  ] as const)
    assert.equal(textOf(await shown(client, one, "Link"), "linkedObjectIdentifier"), other);
  const materials = await Promise.all(
    [old, next].map(async (key) => materialOf(await ask(client, "get", [id(key)]))),
  );
  assert.notDeepEqual(materials[0], materials[1]);
});

test("both halves of a key pair are given in the form that is asked for, and belong together", async () => {
  const client = await aClient();
  const made = await ask(client, "createKeyPair", []);
  const half = async (tag: "privateKeyUniqueIdentifier" | "publicKeyUniqueIdentifier", format: number) => {
    const content = [id(textOf(made, tag) ?? ""), item.enumeration("keyFormatType", format)];
    return Buffer.from(materialOf(await ask(client, "get", content)));
  };
  const secret = createPrivateKey({
    key: await half("privateKeyUniqueIdentifier", 4),
    format: "der",
    type: "pkcs8",
  });
  const open = createPublicKey({
    key: await half("publicKeyUniqueIdentifier", 5),
    format: "der",
    type: "spki",
  });
  assert.deepEqual(createPublicKey(secret).export({ format: "jwk" }), open.export({ format: "jwk" }));
  await assert.rejects(half("publicKeyUniqueIdentifier", 4), /not available in this format/);
});

test("old arrays keep attributes in a template, and make keys by its name", async () => {
  const client = await aClient();
  const attributes = [enumerated("Cryptographic Algorithm", 3), number("Cryptographic Length", 128)];
  await ask(client, "register", [
    item.enumeration("objectType", 6),
    item.structure("templateAttribute"),
    item.structure("template", named("array-keys"), ...attributes, custom("x-array", "7")),
  ]);
  const nameOfTemplate = { ...(find(named("array-keys"), "attributeValue") as Item), tag: 0x420053 };
  const made = await ask(client, "create", [
    item.enumeration("objectType", 2),
    item.structure("templateAttribute", nameOfTemplate),
  ]);
  assert.equal(materialOf(await ask(client, "get", [id(idIn(made))])).length, 16);
  assert.deepEqual((await shown(client, idIn(made), "x-array"))?.value, utf8("7"));
  assert.equal(await shown(client, idIn(made), "Name"), undefined);
});

test("a key does only what it is meant for, and nothing once it is revoked", async () => {
  const client = await aClient();
  const key = await aKey(client, number("Cryptographic Usage Mask", 8));
  const content = [
    id(key),
    item.structure("cryptographicParameters", item.enumeration("blockCipherMode", 9)),
    item.bytes("data", utf8("a message")),
  ];
  await assert.rejects(ask(client, "encrypt", content), /key's state/);
  await ask(client, "activate", [id(key)]);
  await assert.rejects(ask(client, "encrypt", content), /does not allow it to encrypt/);
  await assert.rejects(ask(client, "destroy", [id(key)]), /revoked first/);
  const reason = item.structure("revocationReason", item.enumeration("revocationReasonCode", 2));
  await ask(client, "revoke", [id(key), reason]);
  assert.equal((await shown(client, key, "State"))?.value.at(-1), 4);
  await ask(client, "destroy", [id(key)]);
  assert.equal((await shown(client, key, "State"))?.value.at(-1), 6);
});

test("a key whose uses its client limits does not encrypt, since nobody counts them", async () => {
  const client = await aClient();
  const limits = item.structure("attributeValue");
  const key = await aKey(client, attributeItem({ name: "Usage Limits", index: 0, value: limits }));
  await ask(client, "activate", [id(key)]);
  const parameters = item.structure("cryptographicParameters", item.enumeration("blockCipherMode", 9));
  const content = [id(key), parameters, item.bytes("data", utf8("a message"))];
  await assert.rejects(ask(client, "encrypt", content), /Usage Limits/);
});

test("ciphertext decrypts only with its tag, in versions with and without a tag field", async () => {
  const client = await aClient();
  const key = await aKey(client);
  await ask(client, "activate", [id(key)]);
  const parameters = item.structure("cryptographicParameters", item.enumeration("blockCipherMode", 9));
  for (const version of [2, 4] as const) {
    const sealed = await ask(
      client,
      "encrypt",
      [id(key), parameters, item.bytes("data", utf8("abc"))],
      version,
    );
    const back = sealed.items.slice(1);
    const opened = await ask(client, "decrypt", [id(key), parameters, ...back], version);
    assert.deepEqual(find(opened, "data")?.value, utf8("abc"));
    const changed = back.map((one, at) =>
      at === 0 ? { ...one, value: one.value.map((byte) => byte ^ 1) } : one,
    );
    await assert.rejects(ask(client, "decrypt", [id(key), parameters, ...changed], version), /do not match/);
  }
});

test("only the server can set what it vouches for", async () => {
  const client = await aClient();
  const key = await aKey(client);
  for (const name of ["State", "Unique Identifier", "Initial Date"])
    await assert.rejects(
      ask(client, "addAttribute", [id(key), custom(name, "2")]),
      /only the server can set/,
    );
  const names = findAll(await ask(client, "getAttributeList", [id(key)]), "attributeName").map(textIn);
  assert.ok(names.includes("State"));
});

test("a failed operation clears the ID placeholder only if it would have set it", async () => {
  const client = await aClient();
  await aKey(client);
  const [locate, get] = [
    [OPERATION.locate, []],
    [OPERATION.get, []],
  ] as const;
  const after = (failing: number) =>
    statuses(client, 1, [locate, [failing, [item.integer("tagLength", 1)]], get]);
  const DERIVE_KEY = 5;
  for (const operation of [
    OPERATION.locate,
    OPERATION.create,
    OPERATION.register,
    OPERATION.rekey,
    DERIVE_KEY,
  ])
    assert.deepEqual(await after(operation), [0, 1, 1]);
  assert.deepEqual(await after(OPERATION.activate), [0, 1, 0]);
});

test("Register and Import reject an AES key whose Cryptographic Length does not match", async () => {
  const client = await aClient();
  const bytes = new Uint8Array(16);
  const block = keyBlock({ format: KEY_FORMAT.raw, bytes, algorithm: ALGORITHM.aes, bits: 256 });
  const key = item.structure("symmetricKey", block);
  await assert.rejects(ask(client, "register", [key]), /has 128 bits/);
  await assert.rejects(ask(client, "import", [id("new"), key]), /has 128 bits/);
});

test("Get keeps the Secret Data Type when it converts the format", async () => {
  const client = await aClient();
  const secretIn = (format: number) =>
    item.structure(
      "secretData",
      itemMaker({ secretDataType: 0x420086 }).enumeration("secretDataType", 1),
      item.structure(
        "keyBlock",
        item.enumeration("keyFormatType", format),
        item.structure("keyValue", item.bytes("keyMaterial", utf8("password"))),
      ),
    );
  const secret = idIn(await ask(client, "register", [secretIn(KEY_FORMAT.opaque)]));
  const found = await ask(client, "get", [id(secret), item.enumeration("keyFormatType", KEY_FORMAT.raw)]);
  const hexOf = (body: Item | undefined) => body && encodeItem(body).toHex();
  assert.equal(hexOf(find(found, "secretData")), hexOf(secretIn(KEY_FORMAT.raw)));
});
