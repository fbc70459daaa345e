import assert from "node:assert/strict";
import { mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { BrokerListener } from "#apps/agent/listener/broker-listener.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import type { TlsFiles } from "#lib/http/tls-options.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

test("the broker reloads its CA file even if its certificate is unreadable", async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "broker-listener-"));
  const written = (name: string, content: string): string => {
    writeFileSync(join(folder.path, name), content);
    return join(folder.path, name);
  };
  const authority = await TestAuthority.root("CN=proxy");
  const { pem, keyPem } = await authority.issue({ names: [{ type: "dns", value: "localhost" }] });
  const tls = { certFile: written("cert.pem", pem), keyFile: written("key.pem", keyPem) } as TlsFiles;
  const caFile = written("ca.pem", authority.own.pem);
  const listener = new BrokerListener({
    settings: { place: { host: "127.0.0.1", port: 0 }, mount: "broker", otherHosts: "none", caFile, tls },
    client: () => assert.fail("no request is expected"),
    onDenied: () => undefined,
    logger: SILENT_LOGGER,
  });
  const trust = t.mock.method(Origins.prototype, "trust");
  rmSync(tls.certFile);
  written("ca.pem", "");
  assert.throws(() => listener.renewCertificate(), /cert\.pem/);
  assert.deepEqual(trust.mock.calls[0]?.arguments, [""]);
});
