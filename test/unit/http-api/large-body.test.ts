import assert from "node:assert/strict";
import { test } from "node:test";
import type { LargeBodyRules } from "#http-api/request-body.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import { SMALL_BODY_BYTES } from "#lib/http/read-body.ts";
import { assertRejection } from "#test/http/assert-rejection.ts";
import { aFront, type Front } from "#test/http/front.ts";
import { RawConnection } from "#test/http/raw-connection.ts";

const headOf = (token: string, more: string) =>
  `POST /v1/kv/x HTTP/1.1\r\nHost: vault\r\nX-Vault-Token: ${token}\r\n${more}\r\n\r\n`;

async function post(front: Front, token: string, body: string) {
  await using connection = await RawConnection.open(front);
  await connection.send(headOf(token, `Content-Length: ${body.length}`) + body);
  return await connection.respond();
}

const MOST = 200_000;

/** Only the token "known" may write, and its path has use for MOST bytes. */
function rules(budget = new BodyBudget({ memory: BodyBudget.memory(), bytes: 48 << 20 })): LargeBodyRules {
  return {
    async admit({ token, parameters }) {
      assert.equal(parameters.size, 0);
      if (!token || Buffer.from(token.reveal()).toString() !== "known") throw permissionDenied("no token");
      return { limit: { bytes: MOST, reason: "since more has no use" }, budget };
    },
  };
}

const large = `{"a":1}${" ".repeat(SMALL_BODY_BYTES)}`;
const tooLarge = `request body too large: at most ${MOST} bytes, since more has no use`;

test("a large body is read only for whom it is admitted; for small ones nothing is asked", async () => {
  await using front = await aFront({ app: { largeBodies: rules() } });
  const malformed = "failed to parse JSON input: unexpected text after the document";
  assertRejection(await post(front, "guessed", `${large}x`), 403, "permission denied");
  assertRejection(await post(front, "known", `${large}x`), 400, malformed);
  assertRejection(await post(front, "guessed", '{"a":1}x'), 400, malformed);
  assert.equal((await post(front, "known", large)).status, 200);
  assertRejection(await post(front, "known", large.padEnd(MOST + 1)), 413, tooLarge);
  assert.deepEqual(front.faults, []);
});

test("the rejection comes before the body is sent, and before a client is told to send it", async () => {
  await using front = await aFront({ app: { largeBodies: rules() } });
  for (const more of ["", "\r\nExpect: 100-continue"]) {
    await using connection = await RawConnection.open(front);
    await connection.send(headOf("guessed", `Content-Length: 30000000${more}`));
    assertRejection(await connection.respond(), 403, "permission denied");
  }
});

test("a body that does not declare its length is judged once it proves to be large", async () => {
  await using front = await aFront({ app: { largeBodies: rules() } });
  const chunk = `8000\r\n${" ".repeat(0x8000)}\r\n`;
  const send = async (token: string, chunks: number, end = "") => {
    await using connection = await RawConnection.open(front);
    await connection.send(headOf(token, "Transfer-Encoding: chunked"));
    await connection.send(`7\r\n{"a":1}\r\n${chunk.repeat(chunks)}${end}`);
    return await connection.respond();
  };
  assertRejection(await send("guessed", 4), 403, "permission denied");
  assertRejection(await send("known", 10), 413, tooLarge);
  assert.equal((await send("known", 5, "0\r\n\r\n")).status, 200);
  assert.equal((await send("guessed", 1, "0\r\n\r\n")).status, 200);
});

test("large bodies queue, and each holds its slot until its response", async () => {
  const budget = new BodyBudget({ memory: BodyBudget.memory(), bytes: 1_000_000, waitMs: 60_000 });
  await using front = await aFront({ app: { largeBodies: rules(budget) } });
  const release = budget.takeNow(1_000_000);
  const waiting = post(front, "known", large);
  const hasResponse = await Promise.race([
    waiting.then(() => true),
    post(front, "known", "{}").then(() => false),
  ]);
  assert.equal(hasResponse, false, "a small one is served meanwhile");
  release?.();
  assert.equal((await waiting).status, 200);
  // The place is given back with the end of the connection's response.
  (await budget.take(1_000_000, () => false))();
});

test("a batch may be as long as any list, with all that transit takes of each entry", async () => {
  await using front = await aFront();
  const entry = { plaintext: "aGk=", context: "YWJj", associated_data: "YWJj", reference: "1" };
  const batch = JSON.stringify({ batch_input: Array.from({ length: 10_000 }, () => entry) });
  assert.equal((await post(front, "known", batch)).status, 200);
});
