// Each of these has kept a real client from its keys on some server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { versionItem, writeRequest } from "#integrations/kmip/message/messages.ts";
import { decodeItem, encodeItem, textIn } from "#integrations/kmip/message/ttlv.ts";
import {
  find,
  findAll,
  item,
  need,
  numberOf,
  OPERATION,
  TAG,
  textOf,
} from "#integrations/kmip/message/vocabulary.ts";
import { pemOf } from "#lib/base/pem.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { writeName } from "#lib/crypto/x509/name.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import { writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { signerOf } from "#lib/crypto/x509/signer.ts";
import {
  AES,
  aClient,
  aKey,
  aKmipCore,
  ask,
  custom,
  dated,
  derOf,
  done,
  id,
  named,
  number,
  ROLE,
  send,
} from "#test/kmip/kmip-stage.ts";

const KEY = item.structure(
  "symmetricKey",
  item.structure(
    "keyBlock",
    item.enumeration("keyFormatType", 1),
    item.structure("keyValue", item.bytes("keyMaterial", new Uint8Array(32).fill(5))),
    item.enumeration("cryptographicAlgorithm", 3),
    item.integer("cryptographicLength", 256),
  ),
);

test("Locate honours Offset Items in every version: Percona's client pages until nothing is left", async () => {
  const client = await aClient();
  for (const name of ["a", "b", "c"]) await aKey(client, custom("x-set", "one"), named(name));
  const page = async (offset: number) => {
    const content = [
      item.integer("maximumItems", 2),
      item.integer("offsetItems", offset),
      custom("x-set", "one"),
    ];
    return findAll(await ask(client, "locate", content, 0), "uniqueIdentifier").map(textIn);
  };
  const pages = [await page(0), await page(2), await page(3)];
  assert.deepEqual(
    pages.map(({ length }) => length),
    [2, 1, 0],
  );
  assert.equal(new Set(pages.flat()).size, 3);
});

test("a response to 1.0 has no field of a later version, and one connection may mix versions", async () => {
  const client = await aClient();
  const key = await aKey(client);
  await ask(client, "activate", [id(key)], 0);
  for (const version of [0, 4, 2] as const) {
    const response = decodeItem(await send(client, writeRequest(version, OPERATION.locate, [])));
    const header = need(response, "responseHeader");
    assert.deepEqual(find(header, "protocolVersion")?.value, versionItem(version).value);
    assert.deepEqual(
      header.items.map(({ tag }) => tag),
      [TAG.protocolVersion, TAG.timeStamp, TAG.batchCount],
    );
  }
  const parameters = item.structure("cryptographicParameters", item.enumeration("blockCipherMode", 9));
  const content = [id(key), parameters, item.bytes("data", new Uint8Array(5))];
  const old = await ask(client, "encrypt", content, 2);
  assert.equal(find(old, "data")?.value.length, 5 + 16);
  assert.equal(find(old, "authenticatedEncryptionTag"), undefined);
  assert.equal(
    find(await ask(client, "encrypt", content, 4), "authenticatedEncryptionTag")?.value.length,
    16,
  );
});

test("a usage mask of 0, or none, is accepted: MongoDB registers its master key so", async () => {
  const client = await aClient();
  for (const attributes of [[], [number("Cryptographic Usage Mask", 0)]]) {
    const template = item.structure("templateAttribute", ...attributes);
    const made = await ask(client, "register", [item.enumeration("objectType", 2), template, KEY]);
    const key = textOf(made, "uniqueIdentifier") ?? "";
    await ask(client, "activate", [id(key)]);
    const parameters = item.structure("cryptographicParameters", item.enumeration("blockCipherMode", 6));
    await ask(client, "encrypt", [id(key), parameters, item.bytes("data", new Uint8Array(3))]);
  }
});

test("Operation Policy Name, a dead attribute, is kept and returned: Synology and VAST send it", async () => {
  const client = await aClient();
  const key = await aKey(client, custom("Operation Policy Name", "default"));
  const wanted = [id(key), item.text("attributeName", "Operation Policy Name")];
  const [found] = findAll(await ask(client, "getAttributes", wanted), "attribute");
  assert.equal(textOf(found, "attributeValue"), "default");
});

test("an attribute can be modified before the key is active: Synology names its keys so", async () => {
  const client = await aClient();
  const key = await aKey(client, named("before"));
  await ask(client, "modifyAttribute", [id(key), named("after")]);
  const found = await ask(client, "locate", [named("after")]);
  assert.equal(textOf(found, "uniqueIdentifier"), key);
  assert.equal((await ask(client, "locate", [named("before")])).items.length, 0);
});

test("custom attributes of any type are kept, and found by Locate: disk arrays look for them", async () => {
  const client = await aClient();
  const key = await aKey(client, custom("x-array", "seven"), number("x-slot", 3));
  await aKey(client, custom("x-array", "seven"), number("x-slot", 4));
  const found = await ask(client, "locate", [custom("x-array", "seven"), number("x-slot", 3)]);
  assert.deepEqual(findAll(found, "uniqueIdentifier").map(textIn), [key]);
});

test("in a batch, the object of Create, Register or a Locate with one hit is that of what follows", async () => {
  const client = await aClient();
  const entry = (operation: number, ...content: Parameters<typeof item.structure>[1][]) =>
    item.structure(
      "batchItem",
      item.enumeration("operation", operation),
      item.structure("requestPayload", ...content),
    );
  const batch = async (...entries: ReturnType<typeof entry>[]) => {
    const header = item.structure(
      "requestHeader",
      versionItem(0),
      item.integer("batchCount", entries.length),
    );
    const response = decodeItem(
      await send(client, encodeItem(item.structure("requestMessage", header, ...entries))),
    );
    const results = findAll(response, "batchItem");
    assert.deepEqual(
      results.map((one) => numberOf(one, "resultStatus")),
      entries.map(() => 0),
    );
    return results.map((one) => textOf(find(one, "responsePayload"), "uniqueIdentifier"));
  };
  const type = item.enumeration("objectType", 2);
  const template = item.structure("templateAttribute", ...AES, custom("x-volume", "v"));
  const [created, activated] = await batch(
    entry(OPERATION.create, type, template),
    entry(OPERATION.activate),
  );
  assert.ok(created !== undefined && created === activated);
  const search = entry(OPERATION.locate, custom("x-volume", "v"));
  assert.deepEqual(
    await batch(search, entry(OPERATION.get), entry(OPERATION.getAttributes)),
    Array(3).fill(created),
  );
  const [registered, read] = await batch(
    entry(OPERATION.register, type, item.structure("templateAttribute"), KEY),
    entry(OPERATION.get),
  );
  assert.ok(registered !== undefined && registered === read);
});

test("the halves of a key pair have no attributes in their Key Value: Veeam rejects those", async () => {
  const client = await aClient();
  const made = await ask(client, "createKeyPair", [
    item.structure("commonTemplateAttribute", number("Cryptographic Length", 2048)),
  ]);
  for (const half of ["privateKeyUniqueIdentifier", "publicKeyUniqueIdentifier"] as const) {
    const found = await ask(client, "get", [id(textOf(made, half) ?? "")]);
    const value = find(find(found.items[2], "keyBlock"), "keyValue");
    assert.deepEqual(
      value?.items.map(({ tag }) => tag),
      [TAG.keyMaterial],
    );
  }
});

test("a client's own CA, or its certificate that signed itself, is taken: vCenter has no more to show", async () => {
  const core = await aKmipCore();
  const own = await makeSelfSignedCertificate({ names: [], addresses: [], commonName: "array" });
  const shown = { core, certificate: own.der };
  await assert.rejects(ask(shown, "query", []), /unknown or revoked/);
  const clients = { scope_name: "storage", role_field: "CN" };
  await done(core.post("kmip/ca/vcenter/import", { ca_pem: own.certificatePem, ...clients }));
  await ask(shown, "query", []);
  const revoke = (role: string, body: object) => core.post(`${role}/credential/revoke`, { ...body });
  const certificate = own.certificatePem;
  assert.equal((await revoke("kmip/scope/storage/role/other", { certificate })).status, 400);
  assert.equal((await revoke(ROLE, { serial_number: "1" })).status, 400);
  await ask(shown, "query", []);
  for (let times = 0; times < 2; times++) await done(revoke(ROLE, { certificate }));
  await assert.rejects(ask(shown, "query", []), /unknown or revoked/);
});

test("a client that makes its own key gets a certificate for it", async () => {
  const core = await aKmipCore();
  const key = await makeKey({ type: "ec", bits: 256 });
  // Without alternative names or a purpose.
  const subject = writeName([{ type: "2.5.4.3", value: "an appliance" }]);
  const der = await writeCertificateRequest(
    { subject, publicKey: key.publicDer(), extensions: [] },
    signerOf(key),
  );
  const csr = pemOf("CERTIFICATE REQUEST", der);
  const { certificate = "", private_key } = await done(core.post(`${ROLE}/credential/sign`, { csr }));
  assert.equal(private_key, undefined);
  assert.equal(readCertificate(certificate)?.commonName, "an appliance");
  await ask({ core, certificate: derOf(certificate) }, "query", []);
});

test("an activation date that has passed makes an object active, a coming one does so in time", async () => {
  const client = await aClient();
  const { clock } = client.core;
  const now = Math.floor(clock.wallMs() / 1000);
  const stateOf = async (key: string) => {
    const content = [id(key), item.text("attributeName", "State")];
    const [found] = findAll(await ask(client, "getAttributes", content), "attribute");
    return numberOf(found, "attributeValue");
  };
  const template = item.structure("templateAttribute", dated("Activation Date", now - 5));
  const made = await ask(client, "register", [item.enumeration("objectType", 2), template, KEY]);
  assert.equal(await stateOf(textOf(made, "uniqueIdentifier") ?? ""), 2);
  const later = await aKey(client, dated("Activation Date", now + 60), dated("Deactivation Date", now + 120));
  assert.equal(await stateOf(later), 1);
  clock.advanceSeconds(61);
  assert.equal(await stateOf(later), 2);
  clock.advanceSeconds(60);
  assert.equal(await stateOf(later), 3);
});

test("a destroyed object keeps its attributes, and only Get fails", async () => {
  const client = await aClient();
  const key = await aKey(client, named("gone"));
  await ask(client, "destroy", [id(key)]);
  await assert.rejects(ask(client, "get", [id(key)]), /destroyed/);
  const shown = findAll(await ask(client, "getAttributes", [id(key)]), "attribute");
  const names = shown.map((one) => textOf(one, "attributeName"));
  assert.ok(names.includes("Name") && names.includes("Destroy Date"));
  assert.equal((await ask(client, "locate", [named("gone")])).items.length, 0);
});

test("unknown header fields are no error: every libkmip client sends some", async () => {
  const client = await aClient();
  const [header, entry] = decodeItem(
    writeRequest(0, OPERATION.query, [item.enumeration("queryFunction", 3)]),
  ).items;
  const more = [
    item.integer("maximumResponseSize", 8192),
    item.dateTime("timeStamp", 5),
    item.text("data", "x"),
  ];
  const message = item.structure(
    "requestMessage",
    item.structure("requestHeader", ...(header?.items ?? []), ...more),
    entry,
  );
  const response = decodeItem(await send(client, encodeItem(message)));
  assert.equal(numberOf(find(response, "batchItem"), "resultStatus"), 0);
});
