// What real clients have said to other servers, said to this one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readRequest } from "#integrations/kmip/message/messages.ts";
import { decodeItem, type Item } from "#integrations/kmip/message/ttlv.ts";
import { find, findAll, numberOf, TAG, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { aClient, ask, id, send } from "#test/kmip/kmip-stage.ts";
import { recorded } from "#test/kmip/recorded.ts";

const CLIENTS = [
  "batch-with-placeholder",
  "libkmip-query",
  "mongodb-libmongocrypt",
  "ovh-kmip-go",
  "percona-kmippp",
  "percona-pg_tde",
  "pykmip-1.2",
];
/** What a client sends back as it was given. */
const RETURNED: readonly number[] = [TAG.uniqueIdentifier, TAG.data, TAG.ivCounterNonce];

function returnedIn(message: Item): Uint8Array[] {
  const payloads = findAll(message, "batchItem").map((entry) => find(entry, "responsePayload"));
  return payloads.flatMap((payload) =>
    (payload?.items ?? []).filter(({ tag }) => RETURNED.includes(tag)).map(({ value }) => value),
  );
}

/** With what this server has given, in place of what stands in the recording. */
function translated(request: Uint8Array, given: ReadonlyMap<string, Uint8Array>): Uint8Array {
  const write = ({ tag, type, items, value: old }: Item): Buffer => {
    const value = items.length > 0 ? Buffer.concat(items.map(write)) : (given.get(old.toHex()) ?? old);
    const header = Buffer.alloc(8);
    header.writeUInt32BE(tag * 256 + type);
    header.writeUInt32BE(value.length, 4);
    return Buffer.concat([header, value, Buffer.alloc((8 - (value.length % 8)) % 8)]);
  };
  return new Uint8Array(write(decodeItem(request)));
}

for (const name of CLIENTS) {
  test(`${name} gets what it asks for`, async () => {
    const client = await aClient();
    const given = new Map<string, Uint8Array>();
    for (const { title, request, response } of recorded(name)) {
      const received = decodeItem(await send(client, translated(request, given)));
      const results = findAll(received, "batchItem");
      // Also what other servers have rejected.
      for (const result of results)
        assert.equal(numberOf(result, "resultStatus"), 0, `${title}: ${textOf(result, "resultMessage")}`);
      assert.equal(results.length, readRequest(request).operations.length, title);
      assert.deepEqual(versionIn(received), versionIn(decodeItem(response)), title);
      const values = returnedIn(received);
      returnedIn(decodeItem(response)).forEach((old, at) => void given.set(old.toHex(), values[at] ?? old));
      // A recording has each kind of message once, but MongoDB activates both of its keys.
      if (title.includes(" Create(") && name.startsWith("mongodb"))
        await ask(client, "activate", [id(new TextDecoder().decode(values[0]))]);
    }
  });
}

function versionIn(message: Item): Uint8Array | undefined {
  return find(find(message, "responseHeader"), "protocolVersion")?.value;
}
