import assert from "node:assert/strict";
import { test } from "node:test";
import { countFindings, verificationPaths } from "#core/verification/verification-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";

async function verify(lacksRecoveryKeys: boolean) {
  const facts = {
    members: new Map(),
    irrevocableLeases: 0,
    holdReason: undefined,
    lacksRecoveryKeys,
    nowMs: 0,
  };
  const paths = verificationPaths(
    async () => facts,
    () => 0,
  );
  const core = await aCore({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }],
    mounts: [{ path: "sys/", type: "system" }],
  });
  await core.post("sys/verification", {});
  const { status, findings } = (await core.get("sys/verification")).data;
  return { status, findings, counts: countFindings({ id: "1", startedAtMs: 0, reports: {} }, facts) };
}

test("missing recovery keys add a warning, but change neither the status nor the metrics", async () => {
  const { findings, ...result } = await verify(true);
  assert.match(JSON.stringify(findings), /"warn".*no recovery keys/);
  assert.deepEqual({ ...result, findings: [] }, await verify(false));
});
