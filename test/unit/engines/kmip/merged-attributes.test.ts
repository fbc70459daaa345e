import assert from "node:assert/strict";
import { test } from "node:test";
import { textIn } from "#integrations/kmip/message/ttlv.ts";
import { find, findAll, item, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { AES, aClient, ask, type Client, custom, id, named } from "#test/kmip/kmip-stage.ts";

const NAME_TAG = 0x420053;
const group = (name: string) => custom("Object Group", name);

async function groupsOf(client: Client, key = "") {
  const found = await ask(client, "getAttributes", [id(key), item.text("attributeName", "Object Group")]);
  return findAll(found, "attribute").map((one) => textIn(find(one, "attributeValue") ?? assert.fail()));
}

test("a key is in the groups of its request, then in those of its template", async () => {
  const client = await aClient();
  const template = item.structure("template", named("keys"), ...AES, group("all"));
  await ask(client, "register", [item.enumeration("objectType", 6), template]);
  const name = { ...(find(named("keys"), "attributeValue") ?? assert.fail()), tag: NAME_TAG };
  const attributes = item.structure("templateAttribute", name, group("own"));
  const made = await ask(client, "create", [item.enumeration("objectType", 2), attributes]);
  assert.deepEqual(await groupsOf(client, textOf(made, "uniqueIdentifier")), ["own", "all"]);
});

test("a private key is also in the common group of its pair", async () => {
  const client = await aClient();
  const made = await ask(client, "createKeyPair", [
    item.structure("commonTemplateAttribute", group("all")),
    item.structure("privateKeyTemplateAttribute", group("own")),
  ]);
  assert.deepEqual(await groupsOf(client, textOf(made, "privateKeyUniqueIdentifier")), ["own", "all"]);
});

async function aKeyWith(client: Client, ...attributes: ReturnType<typeof group>[]) {
  const template = item.structure("templateAttribute", ...AES, ...attributes);
  return (
    textOf(await ask(client, "create", [item.enumeration("objectType", 2), template]), "uniqueIdentifier") ??
    ""
  );
}

test("index 0 keeps its value if it is sent after index 1", async () => {
  const client = await aClient();
  const name = item.text("attributeName", "Object Group");
  const at = (index: number) =>
    item.structure(
      "attribute",
      name,
      item.integer("attributeIndex", index),
      item.text("attributeValue", `${index}`),
    );
  const key = await aKeyWith(client, at(1), at(0));
  await ask(client, "deleteAttribute", [id(key), name]);
  assert.deepEqual(await groupsOf(client, key), ["1"]);
});

test("a single value that was sent twice is gone after one deletion", async () => {
  const client = await aClient();
  const key = await aKeyWith(client, custom("Contact Information", "a"), custom("Contact Information", "a"));
  const named = [id(key), item.text("attributeName", "Contact Information")];
  await ask(client, "deleteAttribute", named);
  assert.deepEqual(findAll(await ask(client, "getAttributes", named), "attribute"), []);
});

test("a search by Fresh is rejected even if a client has set it", async () => {
  const client = await aClient();
  const fresh = item.structure(
    "attribute",
    item.text("attributeName", "Fresh"),
    item.boolean("attributeValue", true),
  );
  await aKeyWith(client, fresh);
  await assert.rejects(ask(client, "locate", [fresh]), /the attribute "Fresh"/);
});

test("a key can be given the name that it already shares with its pair", async () => {
  const client = await aClient();
  const made = await ask(client, "createKeyPair", [item.structure("commonTemplateAttribute", named("pair"))]);
  const key = id(textOf(made, "publicKeyUniqueIdentifier") ?? "");
  await assert.doesNotReject(ask(client, "modifyAttribute", [key, named("pair")]));
});
