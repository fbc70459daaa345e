import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

const ALL = ["create", "read", "update", "delete", "list"] as const;

/** A core whose policy `tok` allows everything with tokens, and `reader` reading and changing roles. */
export function roleCore(): Promise<TestCore> {
  const policies = {
    tok: { "auth/token/*": ALL },
    reader: { "auth/token/roles/*": ["read", "update"] as const },
    a: {},
    b: {},
  };
  return aCore({ policies });
}

export function putRole(core: TestCore, name: string, body: object): Promise<TestResponse> {
  return core.post(`auth/token/roles/${name}`, { ...body });
}

/** Makes a token by a role. */
export function makeBy(core: TestCore, role: string, body: object, token?: string): Promise<TestResponse> {
  return core.post(`auth/token/create/${role}`, { ...body }, token);
}
