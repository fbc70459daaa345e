import assert from "node:assert/strict";
import type { RawResponse } from "./raw-connection.ts";

/** Every rejection looks the same: JSON, never cached, dated, and not a word more than `message` ("" for none). */
export function assertRejection(response: RawResponse, status: number, message: string): void {
  const errors = message === "" ? [] : [message];
  assert.deepEqual([response.status, response.body], [status, `${JSON.stringify({ errors })}\n`]);
  assert.equal(response.headers["content-type"], "application/json");
  assert.equal(response.headers["cache-control"], "no-store");
  assert.ok(Date.parse(response.headers.date ?? "") > 0, "a Date header");
}
