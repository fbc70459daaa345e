import assert from "node:assert/strict";
import { test } from "node:test";
import {
  nextValue,
  ownLease,
  usableResponse,
  type Value,
  type ValueEvent,
} from "#apps/agent/secrets/secret-value.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { secretResponse } from "#test/templates/fake-responses.ts";

const PLAIN = secretResponse("{}");
assert.ok(PLAIN.kind === "secret" && PLAIN.secret);
const LEASED = { ...PLAIN, secret: { ...PLAIN.secret, leaseId: "db/creds/app/1" } };
const REUSE = { serial: "01", untilMs: 1 };
const EVENTS = {
  response: { kind: "received", content: { response: LEASED } },
  rejection: { kind: "rejected" },
  outage: { kind: "request failed", remainingLeaseMs: 1 },
  expiration: { kind: "request failed", remainingLeaseMs: 0 },
  login: { kind: "new token" },
} satisfies Record<string, ValueEvent>;
type EventName = keyof typeof EVENTS;

/** Yields each state of seeded sequences that begin with a lease from before a restart or reload. */
function* histories(): Generator<{ value: Value; past: EventName[] }> {
  const random = seededRandom(1);
  const names = Object.keys(EVENTS) as EventName[];
  for (let run = 0; run < 300; run++) {
    let value: Value = { kind: "candidate", from: "cache", response: LEASED, reuse: REUSE };
    const past: EventName[] = [];
    while (past.length < 8) {
      const name = names[random.below(names.length)] ?? assert.fail();
      past.push(name);
      value = nextValue(value, EVENTS[name]);
      yield { value, past };
    }
  }
}

test("templates get a saved lease only after a response, or an outage that precedes any rejection or login", () => {
  for (const { value, past } of histories()) {
    const isUsable = past.includes("response") || past.find((name) => name !== "expiration") === "outage";
    assert.equal(usableResponse(value) !== undefined, isUsable, past.join());
  }
});

test("only a lease of the current token is renewed and saved", () => {
  for (const { value, past } of histories()) {
    const isOwn = past.lastIndexOf("response") >= past.lastIndexOf("login");
    assert.equal(ownLease(value) !== undefined, isOwn, past.join());
  }
});

test("a leased certificate is reused until a rejection, login or replacement", () => {
  for (const { value, past } of histories()) {
    const isReused = past.every((name) => EVENTS[name].kind === "request failed");
    assert.equal(value.reuse !== undefined, isReused, past.join());
  }
});

test("a certificate from a file outlasts a login, but not a failed check", () => {
  const value: Value = { kind: "candidate", from: "file", response: PLAIN, reuse: REUSE };
  assert.equal(nextValue(value, EVENTS.login), value);
  assert.equal(nextValue(value, EVENTS.rejection).kind, "missing");
});
