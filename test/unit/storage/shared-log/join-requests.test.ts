import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { JoinRequests } from "#storage/shared-log/join-requests.ts";
import { LogParts } from "#test/shared-store/log-parts.ts";

const application = utf8("application");

test("removing a join request keeps those of adjacent IDs", async () => {
  const requests = new JoinRequests(new LogParts().store, () => assert.fail("no node wants the state"));
  for (const id of [15, 16, 17]) await requests.submit({ id, application });
  await requests.remove(16);
  assert.deepEqual(
    await requests.list(),
    [15, 17].map((id) => ({ id, application })),
  );
});

test("a request for the state is reported once, and is not a join request", async () => {
  let wanted = 0;
  const requests = new JoinRequests(new LogParts().store, () => wanted++);
  await requests.submit({ id: 2, application });
  await requests.requestState(3);
  for (let poll = 0; poll < 2; poll++)
    assert.deepEqual([await requests.list(), wanted], [[{ id: 2, application }], 1]);
});
