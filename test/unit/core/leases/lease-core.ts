import { leasePaths } from "#core/leases/lease-paths.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";

export interface LeaseCore {
  core: TestCore;
  /** @returns the token of a login at `auth/<mount>/login/<name>` */
  login(mount: string, name: string): Promise<string>;
}

/** With `sys/leases/*`, and logins for ada and ben at `auth/staff/` and `auth/staff2/`. */
export async function leaseCore(policyTexts?: Readonly<Record<string, string>>): Promise<LeaseCore> {
  // The paths need services of the core, and are first read by a request.
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, loginEngine({ ada: { ttlSeconds: 3600 }, ben: { ttlSeconds: 3600 } })],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "auth/staff/", type: "open" },
      { path: "auth/staff2/", type: "open" },
    ],
    ...(policyTexts
      ? { policyTexts }
      : { policies: { default: { "auth/token/create": ["update"], "sys/leases/lookup": ["update"] } } }),
  });
  const { tokens, effectServices } = core.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  return {
    core,
    async login(mount, name) {
      const path = `auth/${mount}/login/${name}`;
      return (await core.request({ method: "POST", path, token: null })).auth.client_token;
    },
  };
}
