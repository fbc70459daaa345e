import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { WaitingClients } from "#apps/server/request/config-clients/waiting-clients.ts";
import { encodeEvents } from "#core/state/event-record.ts";
import type { Poll } from "#engines/config/apollo/deferred-response.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { EVENT_RING_BYTES, EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";

const MOUNT = { kind: "secret", type: "config", path: "config/", accessor: "config_1" } as const;
const PATH = "config/data/shop/default/application";

/** A node whose pauses are short. */
class Stage {
  readonly clients: WaitingClients;
  nowMs = 0;
  readonly #writer: EventRingWriter;
  #index = 0;

  constructor() {
    const memory = new SharedArrayBuffer(EVENT_RING_BYTES);
    this.#writer = new EventRingWriter(memory);
    this.clients = new WaitingClients({
      ring: new EventRingReader(memory),
      pause: (ms, signal) => delay(Math.min(ms, 5), undefined, { ...(signal && { signal }) }).catch(() => {}),
      clock: { monotonicMs: () => this.nowMs },
    });
  }

  release(notification: number, dataPath = PATH, inNamespace = "root"): void {
    const metadata = {
      application: "shop",
      cluster: "default",
      namespace: "application",
      notification: `${notification}`,
    };
    const note = { type: "config/release", namespace: inNamespace, mount: MOUNT, dataPath, metadata };
    const index = ++this.#index;
    this.#writer.publish([{ index, logTimeMs: 0, bytes: encodeEvents([note]) }], index);
  }

  /** As when a node takes over the data of another. */
  forget(): void {
    this.#index += 10;
    this.#writer.reset(this.#index);
  }

  async wait(after: number, since = this.clients.begin()): Promise<unknown> {
    const watched = { [PATH]: { namespaces: ["application"], after } };
    const poll: Poll = { kind: "poll", watched, known: { application: after } };
    const response = this.clients.wait(utf8(JSON.stringify(poll)), since);
    this.clients.asked();
    const body = await response;
    return body && JSON.parse(utf8Text(body))[0].notificationId;
  }
}

test("all who wait for a release hear of it, once", async () => {
  const stage = new Stage();
  const waiting = [stage.wait(4), stage.wait(4)];
  stage.release(5, "config/data/other/default/application");
  stage.release(7, PATH, "team");
  stage.release(6);
  assert.deepEqual(await Promise.all(waiting), [6, 6]);
  assert.equal(stage.clients.size, 0);
});

test("a release that comes while the leader is asked is not missed, and one that the client knows is not repeated", async () => {
  const stage = new Stage();
  const [late, early] = [stage.clients.begin(), stage.clients.begin()];
  stage.release(5);
  await delay(50);
  assert.equal(await stage.wait(4, late), 5);
  const next = stage.wait(5, early);
  stage.release(6);
  assert.equal(await next, 6);
});

test("a client is told that nothing changed when its wait expires", async () => {
  const stage = new Stage();
  const first = stage.wait(1);
  stage.nowMs += 56_000;
  assert.equal(await first, undefined);
});

test("a client is told to read its settings again when the node missed changes", async () => {
  const stage = new Stage();
  const waiting = stage.wait(1);
  stage.forget();
  assert.equal(await waiting, 1);
});

test("when the node is sealed its clients are sent away", async () => {
  const stage = new Stage();
  const waiting = stage.wait(1);
  stage.clients.close(new VaultError("sealed", "Vault is sealed"));
  await assert.rejects(waiting, /sealed/);
});
