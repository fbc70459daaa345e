import assert from "node:assert/strict";
import { test } from "node:test";
import { serverIdentity } from "#integrations/clouds/server-identity.ts";
import { ServiceRefusal } from "#integrations/clouds/service-call.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { OutsideError } from "#sdk/logical/outside.ts";

const refusal = (status: number) => new ServiceRefusal("the machine", { status, code: "", said: "" });

test("a machine that cannot answer now is asked again later, one that refuses is not", async () => {
  const failures = [
    [new OutsideError("unreachable", "no route"), OutsideError],
    [refusal(503), OutsideError],
    [refusal(429), OutsideError],
    [refusal(400), CredentialError],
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
