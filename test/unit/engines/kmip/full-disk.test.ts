import assert from "node:assert/strict";
import { test } from "node:test";
import { item } from "#integrations/kmip/message/vocabulary.ts";
import { aClient, aKey, ask, id } from "#test/kmip/kmip-stage.ts";

test("on a full disk, a client revokes and destroys keys, but creates none", async () => {
  const client = await aClient();
  const key = await aKey(client);
  client.core.thread.space = { level: "reserved", fullDisk: "the disk" };
  await assert.rejects(aKey(client), /is full/);
  const reason = item.structure("revocationReason", item.enumeration("revocationReasonCode", 2));
  await ask(client, "revoke", [id(key), reason]);
  await ask(client, "destroy", [id(key)]);
  await assert.rejects(ask(client, "get", [id(key)]), /destroyed/);
});
