// Clients cannot falsify the attributes that record facts about an object.
import assert from "node:assert/strict";
import { test } from "node:test";
import { item } from "#integrations/kmip/message/vocabulary.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { aClient, aKey, ask, attribute, id } from "#test/kmip/kmip-stage.ts";

const [SHA_256, SHA_512] = [6, 8];

function digest(bytes: Uint8Array, algorithm = SHA_256) {
  const fields = [item.enumeration("hashingAlgorithm", algorithm), item.bytes("digestValue", bytes)];
  return attribute("Digest", item.structure("attributeValue", ...fields));
}

test("a generated key takes no Digest or Revocation Reason from the client", async () => {
  const client = await aClient();
  const key = id(await aKey(client));
  const reason = item.structure("attributeValue", item.enumeration("revocationReasonCode", 1));
  for (const given of [digest(new Uint8Array(64), SHA_512), attribute("Revocation Reason", reason)])
    for (const request of [
      () => aKey(client, given),
      () => ask(client, "rekey", [key, item.structure("templateAttribute", given)]),
      () => ask(client, "createKeyPair", [item.structure("publicKeyTemplateAttribute", given)]),
    ])
      await assert.rejects(request(), /only the server can set (Digest|Revocation Reason)/);
});

test("the SHA-256 Digest of a supplied key must match it", async () => {
  const client = await aClient();
  const material = new Uint8Array(32).fill(7);
  const value = item.structure("keyValue", item.bytes("keyMaterial", material));
  const key = item.structure(
    "symmetricKey",
    item.structure("keyBlock", item.enumeration("keyFormatType", 1), value),
  );
  const register = (...args: Parameters<typeof digest>) =>
    ask(client, "register", [item.structure("templateAttribute", digest(...args)), key]);
  await register(sha256(material));
  await register(new Uint8Array(64), SHA_512);
  await assert.rejects(register(material), /Digest does not match/);
  await assert.rejects(ask(client, "import", [id("a"), digest(material), key]), /Digest does not match/);
});
