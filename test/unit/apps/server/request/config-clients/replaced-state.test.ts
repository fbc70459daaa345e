// After a restore or a state transfer, waiting configuration clients read everything again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { WaitingClients } from "#apps/server/request/config-clients/waiting-clients.ts";
import { pause, systemClock } from "#apps/server/system-clock.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";

const watched = { "secret/data/db": { namespaces: ["application"] } };
const POLL = utf8(JSON.stringify({ kind: "poll", watched, known: { application: 7 } }));

test("clients that wait, and those whose request is at the leader, are notified of a replaced state", async (t) => {
  const memory = new SharedArrayBuffer(32 + 8000);
  const clients = new WaitingClients({ ring: new EventRingReader(memory), pause, clock: systemClock });
  t.after(() => clients.close(new VaultError("sealed", "Vault is sealed")));
  const waiting = clients.wait(POLL, clients.begin());
  const atLeader = clients.begin();
  new EventRingWriter(memory).reset(50);
  for (const body of [await waiting, await clients.wait(POLL, atLeader)])
    assert.equal(JSON.parse(utf8Text(body ?? utf8("[]")))[0]?.namespaceName, "application");
});
