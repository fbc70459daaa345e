import assert from "node:assert/strict";
import { test } from "node:test";
import { scramVerifier } from "#lib/crypto/scram-verifier.ts";

test("a verifier has the keys of RFC 7677's example", async () => {
  const salt = new Uint8Array(Buffer.from("W22ZaJ0SNY7soEsUEjb6gQ==", "base64"));
  const expected =
    "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";
  assert.equal(await scramVerifier("pencil", salt), expected);
});
