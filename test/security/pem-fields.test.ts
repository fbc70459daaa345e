// A new field that accepts certificates, CSRs or keys fails here until the DER limits apply to it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { declaredFields } from "#test/security/written-fields.ts";

const LIKE_PEM_NAME = /pem|csr$|cert$|certificates?$|_ca$|private_key$/;
/** `readRevocationLists` limits the CRLs. The others name an output format or URLs. */
const NOT_LIMITED = new Set(["auth/cert crl", "pki crls", "kmip format", "pki issuing_certificates"]);

test("every field that accepts PEM counts toward the DER limits", async () => {
  const unlimited = (await declaredFields(() => true))
    .filter(({ field }) => !field.holdsPem && !field.isIgnored && field.type !== "boolean")
    .filter(({ name, field }) => LIKE_PEM_NAME.test(name) || /PEM|[Kk]ey file/.test(field.description))
    .map(({ mount, name }) => `${mount} ${name}`);
  assert.deepEqual(new Set(unlimited), NOT_LIMITED);
});
