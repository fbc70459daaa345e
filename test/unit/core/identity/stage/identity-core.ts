// A core with `identity/` and two auth mounts whose users the test names.
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { loginEngine, type Users } from "../../tokens/stage/login-engine.ts";

export const MOUNTS = [
  { path: "identity/", type: "identity" },
  { path: "auth/staff/", type: "open" },
  { path: "auth/guests/", type: "open" },
];

export function identityCore(users: Users, more: CoreOptions = {}): Promise<TestCore> {
  return aCore({ engines: [loginEngine(users)], mounts: MOUNTS, ...more });
}

export function login(core: TestCore, name: string, mount = "staff"): Promise<TestResponse> {
  return core.request({ method: "POST", path: `auth/${mount}/login/${name}`, token: null });
}

export function accessorOf(core: TestCore, mount = "staff"): string {
  const entry = core.thread.mounts.at("root", `auth/${mount}/`);
  if (!entry) throw new Error(`nothing is mounted at auth/${mount}/`);
  return entry.accessor;
}
