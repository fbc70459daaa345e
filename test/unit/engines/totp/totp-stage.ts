// Shared by the tests of totp.
import { totpEngine } from "#engines/totp/totp-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** RFC 6238, appendix B: the ASCII digits 1 to 0, repeated to the length of the hash. */
export const RFC_KEYS = {
  SHA1: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ",
  SHA256: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZA",
  SHA512:
    "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQGEZDGNA",
} as const;

/** A core with totp at `totp/`. */
export function withTotp(): Promise<TestCore> {
  return aCore({ engines: [totpEngine], mounts: [{ path: "totp/", type: "totp" }] });
}

/** A core with one provided key, called `k`. */
export async function withKey(settings: object = {}): Promise<TestCore> {
  const core = await withTotp();
  const { status, errors } = await core.post("totp/keys/k", { key: RFC_KEYS.SHA1, ...settings } as never);
  if (status !== 204) throw new Error(`no key: ${errors.join()}`);
  return core;
}

export async function currentCode(core: TestCore, name = "k"): Promise<string> {
  return (await core.get(`totp/code/${name}`)).data.code;
}
