import { leasePaths } from "#core/leases/lease-paths.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import { wrappingPaths } from "#core/wrapping/wrapping-paths.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";

/** With `sys/wrapping/*`, `sys/leases/*`, the secret `kv/a`, and a login for ada at `auth/staff/`. */
export async function wrappingCore(audit?: AuditLog): Promise<TestCore> {
  // The paths need services of the core, and are first read by a request.
  const paths: AnyPath<unknown>[] = [];
  const system = {
    type: "system",
    kind: "secret",
    isBuiltIn: true,
    isTransactional: true,
    paths,
    open: () => undefined,
  } as const;
  const core = await aCore({
    engines: [system, cubbyholeEngine, kvEngine, loginEngine({ ada: { ttlSeconds: 3600 } })],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "cubbyhole/", type: "cubbyhole" },
      { path: "kv/", type: "kv" },
      { path: "kv2/", type: "kv", options: { version: "2" } },
      { path: "auth/staff/", type: "open" },
    ],
    policies: {
      default: { "sys/wrapping/unwrap": ["update"] },
      "response-wrapping": { "cubbyhole/response": ["read"], "sys/wrapping/unwrap": ["update"] },
    },
    ...(audit && { audit }),
  });
  const { tokens, wrapping, wrappingJwt: jwt, controlGroups } = core.thread;
  paths.push(
    ...wrappingPaths({
      wrapping,
      tokens: tokens.forWrapping,
      jwt,
      release: (...held) => controlGroups.release(...held),
    }),
  );
  paths.push(...leasePaths([tokens.leases]));
  await core.post("kv/a", { pass: "s3cret" });
  return core;
}

/** Reads `kv/a` wrapped. @returns `wrap_info` */
export async function wrapped(core: TestCore, wrapTtlSeconds = 60, headers = {}) {
  const { body } = await core.request({ method: "GET", path: "kv/a", wrapTtlSeconds, headers });
  return body.wrap_info;
}
