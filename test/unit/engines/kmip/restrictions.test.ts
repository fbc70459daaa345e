// Attributes, filters and limits that restrict what a client gets.
import assert from "node:assert/strict";
import { hash, X509Certificate } from "node:crypto";
import { test } from "node:test";
import { localMountData } from "#apps/server/request/local-mount-data.ts";
import { kmipEngine } from "#engines/kmip/kmip-engine.ts";
import { listenerSpecs } from "#engines/kmip/listeners/wanted-listeners.ts";
import { readResponse } from "#integrations/kmip/message/messages.ts";
import { type Content, encodeItem, textIn } from "#integrations/kmip/message/ttlv.ts";
import { bytesOf, find, findAll, item, OPERATION, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import {
  AES,
  aClient,
  aKey,
  aKmipCore,
  ask,
  attribute,
  type Client,
  custom,
  dated,
  done,
  enumerated,
  id,
  named,
  number,
  ROLE,
  send,
} from "#test/kmip/kmip-stage.ts";

const flag = (name: string, value: boolean) => attribute(name, item.boolean("attributeValue", value));
const located = async (client: Client, ...content: Content): Promise<string[]> =>
  findAll(await ask(client, "locate", content), "uniqueIdentifier").map(textIn);

function sendBatch(client: Client, count: number, operation: number, content: Content) {
  return sendItems(client, count, [
    item.enumeration("operation", operation),
    item.structure("requestPayload", ...content),
  ]);
}

function sendItems(client: Client, count: number, fields: Content) {
  return sendAll(
    client,
    Array.from({ length: count }, () => fields),
  );
}

async function sendAll(client: Client, batchItems: readonly Content[]) {
  return readResponse(await send(client, messageOf(batchItems)));
}

function messageOf(batchItems: readonly Content[]): Uint8Array {
  const version = [item.integer("protocolVersionMajor", 1), item.integer("protocolVersionMinor", 4)];
  const header = item.structure("requestHeader", item.structure("protocolVersion", ...version));
  const message = item.structure(
    "requestMessage",
    header,
    ...batchItems.map((fields) => item.structure("batchItem", ...fields)),
  );
  return encodeItem(message);
}

for (const [name, value] of [
  ["Extractable", false],
  ["Sensitive", true],
] as const)
  test(`a key with ${name}=${value} is not returned, and keeps the attribute`, async () => {
    const client = await aClient();
    await ask(client, "get", [id(await aKey(client, flag(name, !value)))]);
    const key = id(await aKey(client, flag(name, value)));
    await assert.rejects(ask(client, "modifyAttribute", [key, flag(name, !value)]), /cannot be changed/);
    await assert.rejects(
      ask(client, "deleteAttribute", [key, item.text("attributeName", name)]),
      /cannot be changed/,
    );
    await assert.rejects(ask(client, "get", [key]), /does not allow Get/);
  });

test("the length and the usage mask of a key cannot be changed", async () => {
  const client = await aClient();
  const content = [id(await aKey(client)), number("Cryptographic Length", 128)];
  await assert.rejects(ask(client, "modifyAttribute", content), /cannot be changed/);
  const masked = id(await aKey(client, number("Cryptographic Usage Mask", 8)));
  const widened = [masked, number("Cryptographic Usage Mask", 12)];
  await assert.rejects(ask(client, "modifyAttribute", widened), /cannot be changed/);
});

test("a name belongs to one object until that is destroyed", async () => {
  const client = await aClient();
  const [first, other] = [await aKey(client, named("a")), await aKey(client, named("b"))];
  await assert.rejects(aKey(client, named("a")), /another object has this Name/);
  for (const operation of ["addAttribute", "modifyAttribute"] as const)
    await assert.rejects(ask(client, operation, [id(other), named("a")]), /another object has this Name/);
  await ask(client, "destroy", [id(first)]);
  for (const name of ["a", "Symmetric Key", "Symmetric Key", "", ""]) await aKey(client, named(name));
});

test("of concurrent requests for one name, one succeeds, also after the name was freed", async () => {
  const client = await aClient();
  for (let round = 0; round < 2; round++) {
    const results = await Promise.allSettled([1, 2, 3].map(() => aKey(client, named("shared"))));
    const created = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
    assert.equal(created.length, 1);
    assert.deepEqual(await located(client, named("shared")), created);
    await ask(client, "destroy", created.map(id));
  }
});

/** Creates keys named `key-0`, `key-1` and so on in one message. */
function createNamedKeys(client: Client, count: number) {
  const create = (at: number): Content => [
    item.enumeration("operation", OPERATION.create),
    item.structure(
      "requestPayload",
      item.enumeration("objectType", 2),
      item.structure("templateAttribute", ...AES, named(`key-${at}`)),
    ),
  ];
  return sendAll(
    client,
    Array.from({ length: count }, (_, at) => create(at)),
  );
}

test("1,000 named keys fit in one log entry of the default size", async () => {
  const client = await aClient();
  let largest = 0;
  client.core.consensus.intercept((proposal) => {
    largest = Math.max(largest, new ProposalBatch().add(1, proposal, 2 ** 23));
    return undefined;
  });
  await createNamedKeys(client, 1000);
  assert.equal((await located(client)).length, 1000);
  assert.ok(largest <= 2 ** 20, `${largest} bytes`);
});

for (const count of [1, 150])
  test(`a batch of ${count} cannot take a name that an uncommitted large batch has taken`, async () => {
    const client = await aClient();
    const { consensus } = client.core;
    let proposals = 0;
    consensus.intercept(() => void proposals++);
    consensus.hold();
    const first = createNamedKeys(client, 150);
    await client.core.until(() => proposals === 1, "the first proposal");
    const second = assert.rejects(createNamedKeys(client, count), /another object has this Name/);
    await client.core.until(() => proposals === 2, "the second proposal");
    consensus.release();
    await Promise.all([first, second]);
  });

test("Locate applies every filter or rejects it", async () => {
  const client = await aClient();
  const key = await aKey(client, named("inbound"));
  const now = Math.floor(client.core.clock.wallMs() / 1000);
  client.core.clock.advanceMs(60_000);
  await aKey(client, named("outbound"));
  assert.deepEqual(await located(client, item.structure("templateAttribute", named("inbound"))), [key]);
  assert.deepEqual(await located(client, dated("Initial Date", now - 9), dated("Initial Date", now + 9)), [
    key,
  ]);
  assert.deepEqual(await located(client, item.integer("storageStatusMask", 2)), []);
  await assert.rejects(located(client, item.enumeration("objectGroupMember", 1)), /Object Group Member/);
  await assert.rejects(located(client, item.text("name", "inbound")), /field Name/);
  await assert.rejects(located(client, flag("Fresh", true)), /the attribute "Fresh"/);
});

test("the response and the key pairs of one message are limited", async () => {
  const client = await aClient();
  const large = item.structure("opaqueObject", item.bytes("data", new Uint8Array(100_000)));
  const object = textOf(await ask(client, "register", [large]), "uniqueIdentifier") ?? "";
  await sendBatch(client, 40, OPERATION.get, [id(object)]);
  await assert.rejects(sendBatch(client, 1000, OPERATION.get, [id(object)]), /exceeds 4 MiB/);
  await assert.rejects(sendBatch(client, 5, OPERATION.createKeyPair, []), /at most 4 key pairs/);
});

const aLargeKey = (client: Client): Promise<string> =>
  aKey(client, ...Array.from({ length: 880 }, (_, at) => custom(`x-${at}`, "")));

test("the attributes that one message copies are limited, and a rejected message changes nothing", async () => {
  const client = await aClient();
  const key = await aLargeKey(client);
  const rejection = /at most 20000 attributes in total/;
  await assert.rejects(sendBatch(client, 100, OPERATION.rekey, [id(key)]), rejection);
  assert.deepEqual(await located(client), [key]);
  // One object counts once, however often it changes.
  await sendBatch(client, 100, OPERATION.modifyAttribute, [id(key), custom("x-1", "new")]);
  assert.deepEqual(await located(client, custom("x-1", "new")), [key]);
});

test("the response limit includes the headers of small items", async () => {
  const client = await aClient();
  const key = id(await aLargeKey(client));
  await assert.rejects(sendBatch(client, 400, OPERATION.getAttributeList, [key]), /exceeds 4 MiB/);
});

test("a Message Extension is rejected if it is critical", async () => {
  const client = await aClient();
  const extended = (isCritical: boolean) =>
    sendItems(client, 1, [
      item.enumeration("operation", OPERATION.locate),
      item.structure("messageExtension", item.boolean("criticalityIndicator", isCritical)),
    ]);
  await extended(false);
  await assert.rejects(extended(true), /critical Message Extension/);
});

test("an unsupported padding is rejected by name", async () => {
  const client = await aClient();
  const key = id(await aKey(client));
  await ask(client, "activate", [key]);
  const [CBC, ANSI_X923] = [1, 6];
  const parameters = item.structure(
    "cryptographicParameters",
    item.enumeration("blockCipherMode", CBC),
    item.enumeration("paddingMethod", ANSI_X923),
  );
  await assert.rejects(
    ask(client, "encrypt", [key, parameters, item.bytes("data", new Uint8Array(16))]),
    /Padding Method/,
  );
});

test("Revoke keeps the Compromise Occurrence Date", async () => {
  const client = await aClient();
  const key = await aKey(client);
  const reason = item.structure("revocationReason", item.enumeration("revocationReasonCode", 2));
  await ask(client, "revoke", [id(key), reason, item.dateTime("compromiseOccurrenceDate", 1000)]);
  assert.deepEqual(await located(client, dated("Compromise Occurrence Date", 1000)), [key]);
});

test("a role's CA issues its certificates, and no other", async () => {
  const core = await aKmipCore();
  for (const name of ["backup", "other"]) await done(core.post(`kmip/ca/${name}/generate`));
  await done(core.post(ROLE, { ca: "backup" }));
  const { ca_pem: authority = "" } = await done(core.get("kmip/ca/backup"));
  const { certificate } = await aClient(core);
  assert.ok(new X509Certificate(certificate).verify(new X509Certificate(authority).publicKey));
  assert.match(String((await core.post(`${ROLE}/credential/generate`, { ca: "other" })).errors), /role's CA/);
});

test("a listener with an RSA CA has an RSA certificate, for clients without ECDSA suites", async () => {
  const core = await aCore({ engines: [kmipEngine], mounts: [{ path: "kmip/", type: "kmip" }] });
  await done(core.post("kmip/config", { tls_ca_key_type: "rsa", tls_ca_key_bits: 2048 }));
  assert.equal((await done(core.get("kmip/config"))).tls_ca_key_type, "rsa");
  const { barrier, cache, mounts } = core.thread;
  const thread = { store: core.store, barrier, cache, logTimeMs: () => core.clock.logTimeMs() };
  const { cachedStorage } = localMountData(thread, mounts.at("root", "kmip/") ?? assert.fail("no mount"));
  const certificates = (await listenerSpecs(cachedStorage)).map(
    ({ identity }) => new X509Certificate(identity.certificate),
  );
  assert.deepEqual(
    certificates.map(({ publicKey }) => publicKey.asymmetricKeyType),
    ["rsa"],
  );
});

test("an attribute that would break searches in the scope is rejected", async () => {
  const client = await aClient();
  const many = (count: number) => Array.from({ length: count }, (_, at) => number(`x-${at}`, at));
  await assert.rejects(aKey(client, ...many(998)), /at most 900 attributes/);
  const key = await aKey(client, ...many(895));
  await assert.rejects(ask(client, "addAttribute", [id(key), named("a")]), /at most 900 attributes/);
  const text = attribute("Deactivation Date", item.text("attributeValue", "never"));
  await assert.rejects(aKey(client, text), /Deactivation Date has the wrong type/);
  assert.deepEqual(await located(client), [key]);
});

test("an object stays readable when its attributes have more items than a message may", async () => {
  const client = await aClient();
  const key = await aKey(client);
  const fields = Array.from({ length: 12_000 }, () => item.integer("offset", 1));
  for (const name of ["x-a", "x-b"])
    await ask(client, "addAttribute", [
      id(key),
      attribute(name, item.structure("attributeValue", ...fields)),
    ]);
  assert.deepEqual(await located(client), [key]);
});

test("a date that has passed cannot be deleted", async () => {
  const client = await aClient();
  const key = id(await aKey(client, dated("Protect Stop Date", 1000)));
  const name = item.text("attributeName", "Protect Stop Date");
  await assert.rejects(ask(client, "deleteAttribute", [key, name]), /has passed/);
});

test("Locate matches the fields of a structure that the request has", async () => {
  const client = await aClient();
  const [key] = [await aKey(client, named("a")), await aKey(client, named("b"))];
  const text = find(named("a"), "attributeValue")?.items[0];
  assert.deepEqual(await located(client, attribute("Name", item.structure("attributeValue", text))), [key]);
});

test("a key has the SHA-256 Digest of its material, and a certificate has its type", async () => {
  const client = await aClient();
  const key = await aKey(client);
  const block = find(find(await ask(client, "get", [id(key)]), "symmetricKey"), "keyBlock");
  const material = bytesOf(find(block, "keyValue"), "keyMaterial") ?? assert.fail("no key");
  const shown = await ask(client, "getAttributes", [id(key), item.text("attributeName", "Digest")]);
  const digest = find(shown, "attribute") ?? assert.fail("no Digest");
  assert.equal(bytesOf(find(digest, "attributeValue"), "digestValue")?.toHex(), hash("sha256", material));
  const content = [
    item.enumeration("certificateType", 1),
    item.bytes("certificateValue", client.certificate),
  ];
  const registered = await ask(client, "register", [item.structure("certificate", ...content)]);
  assert.deepEqual(await located(client, digest), [key]);
  assert.deepEqual(await located(client, enumerated("Certificate Type", 1)), [
    textOf(registered, "uniqueIdentifier"),
  ]);
});

test("Extractable=false inside a registered Key Value denies Get", async () => {
  const client = await aClient();
  const value = item.structure(
    "keyValue",
    item.bytes("keyMaterial", new Uint8Array(32)),
    flag("Extractable", false),
  );
  const block = item.structure("keyBlock", item.enumeration("keyFormatType", 1), value);
  const registered = await ask(client, "register", [item.structure("symmetricKey", block)]);
  await assert.rejects(ask(client, "get", [find(registered, "uniqueIdentifier")]), /does not allow Get/);
});

test("Encrypt rejects parameters that it would not apply", async () => {
  const client = await aClient();
  const key = id(await aKey(client));
  await ask(client, "activate", [key]);
  const [CBC, TRIPLE_DES] = [item.enumeration("blockCipherMode", 1), 2];
  const encrypt = (...content: Content) =>
    ask(client, "encrypt", [key, item.bytes("data", new Uint8Array(16)), ...content]);
  const algorithm = item.enumeration("cryptographicAlgorithm", TRIPLE_DES);
  await assert.rejects(encrypt(item.structure("cryptographicParameters", CBC, algorithm)), /must be AES/);
  const associated = item.bytes("authenticatedEncryptionAdditionalData", new Uint8Array(4));
  await assert.rejects(encrypt(item.structure("cryptographicParameters", CBC), associated), /requires GCM/);
});

test("the nested fields in the objects that one message changes are limited", async () => {
  const client = await aClient();
  const fields = Array.from({ length: 15_000 }, () => item.structure("data"));
  const value = item.structure("attributeValue", ...fields);
  const key = await aKey(client, item.structure("attribute", item.text("attributeName", "x-wide"), value));
  await assert.rejects(sendBatch(client, 14, OPERATION.rekey, [id(key)]), /at most 200000 fields in total/);
});

test("the nested fields that one message reads are limited", async () => {
  const client = await aClient();
  const value = item.structure(
    "attributeValue",
    ...Array.from({ length: 15_000 }, () => item.structure("data")),
  );
  const key = await aKey(client, item.structure("attribute", item.text("attributeName", "x-wide"), value));
  await assert.rejects(sendBatch(client, 70, OPERATION.getAttributeList, [id(key)]), /read at most 1000000/);
  const search = [item.enumeration("operation", OPERATION.locate), item.structure("requestPayload")];
  const response = await send(client, messageOf(Array.from({ length: 70 }, () => search)));
  assert.match(Buffer.from(response).toString(), /already searched 1000000 attributes and fields/);
});

test("a client cannot replace the Digest of a key", async () => {
  const client = await aClient();
  const digest = attribute(
    "Digest",
    item.structure("attributeValue", item.bytes("digestValue", new Uint8Array(32))),
  );
  await assert.rejects(ask(client, "addAttribute", [id(await aKey(client)), digest]), /only the server/);
});

test("a client cannot delete the Revocation Reason", async () => {
  const client = await aClient();
  const content = [id(await aKey(client)), item.text("attributeName", "Revocation Reason")];
  await assert.rejects(ask(client, "deleteAttribute", content), /only the server/);
});
