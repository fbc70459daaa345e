import assert from "node:assert/strict";
import { test } from "node:test";
import {
  readRequest,
  readResponse,
  writeRequest,
  writeResponse,
} from "#integrations/kmip/message/messages.ts";
import { KmipRejection } from "#integrations/kmip/message/rejection.ts";
import { decodeItem, encodeItem, type Item, itemMaker } from "#integrations/kmip/message/ttlv.ts";
import { item, OPERATION, operationName, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { recorded } from "#test/kmip/recorded.ts";

const CLIENTS = {
  "batch-with-placeholder": ["create activate", "query locate get getAttributes"],
  "libkmip-query": ["query"],
  "mongodb-libmongocrypt": ["register", "activate", "get", "create", "encrypt", "decrypt"],
  "ovh-kmip-go": ["discoverVersions", "create", "activate", "getAttributes", "encrypt", "locate"],
  "percona-kmippp": [
    ...["register", "activate", "locate", "locate", "get", "getAttributes", "register", "locate"],
    ...["revoke", "destroy"],
  ],
  "percona-pg_tde": ["locate", "register", "get"],
  "pykmip-1.2": [
    ...["create", "activate", "get", "locate", "getAttributeList", "getAttributes", "register"],
    ...["revoke", "destroy"],
  ],
};

/** Made again from its parts, not from the bytes that were read. */
function rebuilt({ tag, type, value, items }: Item): Item {
  const whole = itemMaker({ tag }).structure("tag", ...items.map(rebuilt));
  return items.length > 0 ? whole : { tag, type, value, items };
}

for (const [client, expected] of Object.entries(CLIENTS)) {
  test(`requests of ${client} decode, and the conversation re-encodes byte for byte`, () => {
    const messages = recorded(client);
    const operations = messages.map(({ request }) => readRequest(request).operations);
    assert.deepEqual(
      operations.map((batch) => batch.map(({ number }) => operationName(number)).join(" ")),
      expected,
    );
    for (const { title, request, response } of messages)
      for (const bytes of [request, response])
        assert.deepEqual(encodeItem(rebuilt(decodeItem(bytes))), bytes, title);
  });
}

test("a client of KMIP 2.0 is told which versions there are", () => {
  for (const { request } of recorded("pykmip-2.0"))
    assert.throws(() => readRequest(request), /supports KMIP 1.0 to 1.4/);
});

test("a response is read as it was written, and a rejection keeps its reason", () => {
  const request = readRequest(writeRequest(2, OPERATION.get, [item.text("uniqueIdentifier", "a")]));
  const content = [item.text("uniqueIdentifier", "a")];
  assert.equal(textOf(readResponse(writeResponse(request, [{ content }], 0)), "uniqueIdentifier"), "a");
  const rejection = new KmipRejection("itemNotFound", "there is no such object");
  assert.throws(() => readResponse(writeResponse(request, [{ rejection }], 0)), rejection);
});

const hex = (text: string) => Uint8Array.fromHex(text.replaceAll(" ", ""));
const nested = (depth: number): Item =>
  item.structure("attribute", ...(depth > 0 ? [nested(depth - 1)] : []));
const MALFORMED: readonly [string, Uint8Array, RegExp][] = [
  ["nothing", EMPTY_BYTES, /not a single TTLV item/],
  ["half a header", hex("42007801"), /truncated/],
  ["a length beyond the end", hex("42007801 7fffffff 00000000"), /longer than its enclosing/],
  ["an item longer than its structure", hex("42007801 00000008 42007702 00000004"), /longer than/],
  ["a type that there is not", hex("4200780b 00000000"), /of type 11/],
  ["an integer of 8 bytes", hex("42006a02 00000008 0000000000000001"), /cannot be 8 bytes/],
  ["two items", hex("42007801 00000000 42007801 00000000"), /not a single TTLV item/],
  ["depth", encodeItem(nested(20)), /nested deeper/],
  [
    "100,000 items",
    encodeItem(item.structure("requestMessage", ...Array(100_000).fill(item.integer("offset", 1)))),
    /more than/,
  ],
  ["a response", encodeItem(item.structure("responseMessage")), /not a request/],
  ["no header", encodeItem(item.structure("requestMessage")), /missing Request Header/],
];

test("malformed messages are rejected, each with its reason", () => {
  for (const [title, bytes, reason] of MALFORMED)
    assert.throws(
      () => readRequest(bytes),
      (error) => error instanceof KmipRejection && reason.test(error.message),
      title,
    );
});
