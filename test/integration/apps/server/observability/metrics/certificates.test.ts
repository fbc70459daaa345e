// Alarms read these figures: the next ends in mounts of pki.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CertificateFigures } from "#apps/server/observability/metrics/certificates.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { done, withRole } from "../../../../../unit/engines/pki/pki-stage.ts";

const DAY = 86_400;

async function endsOf(core: TestCore): Promise<Record<string, number>> {
  const figures = new CertificateFigures({
    ...core.thread,
    store: core.store,
    logTimeMs: () => core.clock.logTimeMs(),
    wallMs: () => core.clock.wallMs(),
    monotonicMs: () => core.clock.monotonicMs(),
    logger: core.logger,
    maxSeries: 500,
  });
  await figures.refresh();
  const now = core.clock.wallMs() / 1000;
  return Object.fromEntries(
    figures.gauges.map(({ name, labels, value }) => [
      `${name} ${labels.mount_point}`,
      Math.round((value - now) / DAY),
    ]),
  );
}

const NEXT = "coffer.pki_next_certificate_end_time_seconds pki/";

test("the next end is that of a certificate which is neither revoked nor over", async () => {
  const core = await withRole();
  assert.equal((await endsOf(core))[NEXT], 3650, "the root itself");
  const serials: string[] = [];
  for (const days of [3, 1, 2]) {
    const request = { common_name: "a.example.org", ttl: days * DAY };
    serials.push((await done(core.post("pki/issue/web", request))).serial_number);
  }
  assert.equal((await endsOf(core))[NEXT], 1);
  await done(core.post("pki/revoke", { serial_number: serials[1] }));
  assert.equal((await endsOf(core))[NEXT], 2);
  core.clock.advanceSeconds(2 * DAY + 1);
  assert.equal((await endsOf(core))[NEXT], 1);
});

test("issuers and their CRLs report expiry times too", async () => {
  const ends = await endsOf(await withRole());
  assert.equal(ends["coffer.pki_issuer_end_time_seconds pki/"], 3650);
  assert.ok([2, 3].includes(ends["coffer.pki_crl_next_update_time_seconds pki/"] ?? 0));
});
