import assert from "node:assert/strict";
import { test } from "node:test";
import { serverIdentity } from "#integrations/clouds/server-identity.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { EgressError } from "#sdk/logical/egress.ts";

const rejection = (status: number) => new ServiceRejection("the machine", { status, code: "", said: "" });

test("a machine that cannot respond now is asked again later, one that rejects is not", async () => {
  const failures = [
    [new EgressError("unreachable", "no route"), EgressError],
    [rejection(503), EgressError],
    [rejection(429), EgressError],
    [rejection(400), CredentialError],
    [new CredentialError("no file"), CredentialError],
  ] as const;
  for (const [failure, kind] of failures) {
    const obtain = () => Promise.reject(failure);
    const source = serverIdentity("config has no key", { obtain, isAboutCredentials: () => false });
    await assert.rejects(source.obtain(), (error: Error) => {
      assert.ok(error instanceof kind, failure.message);
      assert.match(error.message, /^config has no key, and the server has no cloud identity/);
      return true;
    });
  }
});
