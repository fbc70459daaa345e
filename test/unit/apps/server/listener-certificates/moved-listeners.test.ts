import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CertificateFile, leafOf, namesOf } from "#apps/server/listener-certificates/certificate-file.ts";
import { followMovedListeners } from "#apps/server/listener-certificates/moved-listeners.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

for (const [title, wanted, expected] of [
  [
    "certificates follow their listeners after an insertion",
    [undefined, ["a"], ["b"]],
    [undefined, "a", "b"],
  ],
  ["certificates follow listeners that swap places", [["b"], ["a"]], ["b", "a", undefined]],
  ["a new listener does not take a certificate that is in use", [["a"], ["b"], ["a"]], ["a", "b", undefined]],
] as const)
  test(title, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-listeners-"));
    const files = [0, 1, 2].map((at) => new CertificateFile(folder.path, at));
    for (const [at, name] of ["a", "b"].entries()) {
      const { keyPem, der } = await makeSelfSignedCertificate({ names: [name], addresses: [] });
      files[at]?.write({ keyPem, chain: [der], authorities: [der] });
    }
    followMovedListeners(folder.path, wanted, Date.now());
    const names = files.map((file) => file.read()).map((one) => one && namesOf(leafOf(one)).join());
    assert.deepEqual(names, expected);
  });
