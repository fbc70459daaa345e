// Which objects of a SecretProviderClass come from the same response.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readMountRequest } from "#apps/kubernetes/csi/mount-request.ts";

const object = (secretKey: string, secretArgs?: object, more: object = {}) => ({
  ...{ secretPath: "pki/issue/web", method: "PUT", secretKey, secretArgs },
  ...more,
});
const cert = (given?: object, more?: object) => object("certificate", given, more);
const key = (given?: object, more?: object) => object("private_key", given, more);
const [A, B] = [{ common_name: "a" }, { common_name: "b" }];

/** @returns a number for each object, equal for those that the cache takes for one request */
function requests(objects: readonly object[]): number[] {
  const named = objects.map((one, at) => ({ ...one, objectName: `file-${at}` }));
  const attributes = JSON.stringify({ roleName: "web", objects: JSON.stringify(named) });
  const texts = readMountRequest(attributes, "420").files.map(({ question }) => JSON.stringify(question));
  return texts.map((text) => [...new Set(texts)].indexOf(text));
}

const ROWS: [string, object[], number[]][] = [
  ["arguments in another order", [cert({ ...A, ttl: "1h" }), key({ ttl: "1h", ...A })], [0, 0]],
  ["later objects without arguments", [cert(A), key(), object("issuing_ca")], [0, 0, 0]],
  ["a key without arguments before its certificate", [key(), cert(A)], [0, 0]],
  ["a key with other arguments", [cert({ ...A, ttl: "1h" }), key({ ...A, ttl: "60m" })], [0, 0]],
  ["a key with another method", [cert(A), key(A, { method: "POST" })], [0, 0]],
  ["two certificates", [cert(A), cert(B), key(B), key(A)], [0, 1, 1, 0]],
  ["two certificates that differ in one argument", [cert({ ...A, ttl: "1h" }), cert(A), key(A)], [0, 1, 1]],
  ["two certificates, each followed by its key", [cert(A), key(), cert(B), key()], [0, 0, 1, 1]],
  ["two certificates, then both keys", [cert(A), cert(B), key(), key()], [0, 1, 0, 1]],
  ["two certificates and one key", [cert(A), cert(B), key()], [0, 1, 1]],
  [
    "keys that give only the name",
    [cert({ ...A, ttl: "1h" }), cert({ ...B, ttl: "1h" }), key(B), key(A)],
    [0, 1, 1, 0],
  ],
  [
    "two certificates, one with its key in two files",
    [cert(A), key(), key(), cert(B), key()],
    [0, 0, 0, 1, 1],
  ],
  ["an SSH certificate", [object("signed_key", { ttl: "1h" }), key({ ttl: "60m" })], [0, 0]],
  ["a key in two files", [cert(A), key(A), key({ ...A, ttl: "1h" })], [0, 0, 0]],
  ["a key beside a whole response", [cert(A), object("", B), key(B)], [0, 1, 1]],
  ["another path", [cert(A), key(A, { secretPath: "pki/issue/db" })], [0, 1]],
  ["other arguments for another engine", [object("plaintext", A), object("plaintext", B)], [0, 1]],
];

for (const [name, objects, expected] of ROWS)
  test(`requests for ${name}`, () => assert.deepEqual(requests(objects), expected));
