import assert from "node:assert/strict";
import { test } from "node:test";
import { servesWebSocket } from "#http-api/upgrade.ts";

test("events are served over a WebSocket in all namespaces, and nothing else is", () => {
  for (const place of ["", "team-a/", "team-a/payments/"])
    assert.equal(servesWebSocket(`/v1/${place}sys/events/subscribe/kv*?json=true`), true, place);
  for (const url of ["/v1/sys/mounts", "/v1/kv/a?b=/sys/events/subscribe/c", "/ui/sys/events/subscribe/a"])
    assert.equal(servesWebSocket(url), false, url);
});
