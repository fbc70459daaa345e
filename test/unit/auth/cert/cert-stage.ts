// Shared by the tests of cert.

import { certEngine } from "#auth/cert/cert-engine.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { Issued } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

/** A core with cert at `auth/cert/`. */
export function withCert(engine: AnyEngine = certEngine): Promise<TestCore> {
  const own = { "auth/token/*": ["read", "update"] } as const;
  const mounts = [{ path: "auth/cert/", type: "cert" }];
  return aCore({ engines: [engine], mounts, policies: { default: own, web: own } });
}

export async function saveRole(core: TestCore, name: string, body: object): Promise<void> {
  const { status, errors } = await core.post(`auth/cert/certs/${name}`, { ...body });
  if (status !== 204) throw new Error(`${status}: ${errors.join()}`);
}

/** @param shown the client's certificate, then the CAs that it sends */
export function login(core: TestCore, shown: readonly Issued[], body: object = {}): Promise<TestResponse> {
  return core.request({
    method: "POST",
    path: "auth/cert/login",
    body: { ...body },
    token: null,
    certificates: shown.map(({ der }) => der),
  });
}

export function renew(core: TestCore, token: string, shown: readonly Issued[]): Promise<TestResponse> {
  return core.request({
    method: "POST",
    path: "auth/token/renew-self",
    token,
    certificates: shown.map(({ der }) => der),
  });
}
