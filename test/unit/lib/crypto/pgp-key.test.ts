import assert from "node:assert/strict";
import { test } from "node:test";
import { generateKey } from "openpgp";
import { PgpKey, PgpKeyError } from "#lib/crypto/pgp-key.ts";

test("a ring of several users is rejected: a share would go to the first of them", async () => {
  const people = await Promise.all(
    ["Ann", "Bob"].map((name) => generateKey({ userIDs: [{ name }], format: "object" })),
  );
  const [ann, ...others] = people.map(({ publicKey }) => publicKey.write());
  const base64 = (...keys: Uint8Array[]) => Buffer.concat(keys).toString("base64");
  assert.ok(ann);
  assert.equal((await PgpKey.parse(base64(ann))).fingerprint, people[0]?.publicKey.getFingerprint());
  await assert.rejects(PgpKey.parse(base64(ann, ...others)), /more than one key found \(2\)/);
});

test("rejects a key that cannot encrypt", async (t) => {
  const { publicKey } = await generateKey({ userIDs: [{ name: "Ann" }], format: "object" });
  t.mock.method(PgpKey.prototype, "encrypt", () => Promise.reject(new Error("modulus too large")));
  await assert.rejects(PgpKey.parse(publicKey.write().toBase64()), PgpKeyError);
});

test("accepts a Brainpool key", async () => {
  const fromGnupg =
    "mFMEazMGWRMJKyQDAwIIAQEHAgMET9j1Z9OeDhoLH+CyJaXyZ98cpq7t6RrMe6xbqMNQKm9IaVOTY6fOOj+QahegVxkvTmMnjAtq" +
    "YUxnrROvnHLDO7QDQW5uiJAEExMIADgWIQSiV4a185HyD61kF4YqXpc9bHOJYgUCazMGWQIbAwULCQgHAgYVCgkICwIEFgIDAQIe" +
    "AQIXgAAKCRAqXpc9bHOJYhG+AP0YA95pIHpLROKZwhgS8jV63hKTob9BQb0xZPsEswrnMAD/ai+4bHfXY3YqPBhOI+plLJEJFeyN" +
    "2zb4q9r3WUW3hri4VwRrMwZaEgkrJAMDAggBAQcCAwQqauAKvRlNIwctc5Mrtk8YOFldhgxZdb+hGrKBcRAhxRfQdU53AwcE1Ian" +
    "l0wzxa2tTsXfbS/Mtpw1mqwksrWmAwEIB4h4BBgTCAAgFiEEoleGtfOR8g+tZBeGKl6XPWxziWIFAmszBloCGwwACgkQKl6XPWxz" +
    "iWKU9QD/R1/KBlbKEWDUj6of2yKQKSf8iIyzRracS1OsbA6mqDkA/i2ZrhbzzoETRhEP4b8xizQ9CygL8krQwC5Lse0m0CJ7";
  assert.equal((await PgpKey.parse(fromGnupg)).fingerprint, "a25786b5f391f20fad6417862a5e973d6c738962");
});
