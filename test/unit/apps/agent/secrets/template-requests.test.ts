import assert from "node:assert/strict";
import { test } from "node:test";
import { newEntry } from "#apps/agent/secrets/secret-entry.ts";
import { fetchEntry } from "#apps/agent/secrets/template-requests.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { VaultFetcher } from "#lib/templates/vault/fetcher.ts";

const ISSUED = '{"request_id":"1","data":{"certificate":"c"},"warnings":["alt_names are ignored"]}';
const responding = (status: number, body: string) =>
  new VaultFetcher(async () => ({ status, body: Buffer.from(body) }));

async function anIssuedEntry(logger = SILENT_LOGGER) {
  const entry = newEntry({ kind: "write", path: "pki/issue/web", data: {} });
  return { ...entry, response: await fetchEntry(responding(200, ISSUED), entry, logger) };
}

for (const [status, body] of [
  [200, ""],
  [204, ""],
  [200, '{"status":"ok"}'],
] as const)
  test(`a gateway's ${status} with the body '${body}' does not replace a certificate`, async () => {
    const renewal = fetchEntry(responding(status, body), await anIssuedEntry(), SILENT_LOGGER);
    await assert.rejects(renewal, { name: "VaultFetchError" });
  });

test("a repeated warning of the server is logged once", async (t) => {
  const logger = { ...SILENT_LOGGER, warn: t.mock.fn() };
  await fetchEntry(responding(200, ISSUED), await anIssuedEntry(logger), logger);
  assert.equal(logger.warn.mock.callCount(), 1);
});
