import { approleEngine } from "#auth/approle/approle-engine.ts";
import type { MountConfig } from "#core/state/mount-entry.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

export const ROLE = "auth/approle/role/web";

/** With the role `web`, whose role id is `web-id`. */
export async function approleCore(
  settings: Record<string, unknown> = {},
  config: Partial<MountConfig> = {},
): Promise<TestCore> {
  const core = await aCore({
    engines: [approleEngine, cubbyholeEngine],
    mounts: [
      { path: "auth/approle/", type: "approle", config },
      { path: "cubbyhole/", type: "cubbyhole" },
      { path: "identity/", type: "identity" },
    ],
  });
  await core.post(ROLE, { role_id: "web-id", token_policies: ["web"], ...settings });
  return core;
}

export async function newSecretId(core: TestCore, options: Record<string, unknown> = {}) {
  return (await core.post(`${ROLE}/secret-id`, options)).data;
}

export function login(
  core: TestCore,
  secret_id: string,
  { role_id = "web-id", from = "127.0.0.1" } = {},
): Promise<TestResponse> {
  const body = { role_id, secret_id };
  return core.request({ method: "POST", path: "auth/approle/login", body, token: null, from });
}
