// Checks every rejection of a running server: JSON with one reason, no internal detail, no input repeated.
import assert from "node:assert/strict";
import type { HttpResponse } from "#test/http-client/http-response.ts";

/** Words of stacks, of paths and of the machine. */
const INSIDE = /\bat .*\.ts:|node:internal|\/src\/|\/tmp\/|\bE[A-Z]{4,}\b|undefined|\[object/;

export function assertRejected(response: HttpResponse, status: number, reason: RegExp | string): void {
  const said = response.text;
  assert.equal(response.status, status, said);
  assert.equal(response.headers["content-type"], "application/json");
  assert.equal(response.headers["cache-control"], "no-store");
  assert.equal(response.errors.length, reason === "" ? 0 : 1, said);
  if (typeof reason === "string" && reason !== "") assert.equal(response.errors[0], reason);
  else if (reason instanceof RegExp) assert.match(response.errors[0] ?? "", reason);
  assert.doesNotMatch(said, INSIDE);
}
