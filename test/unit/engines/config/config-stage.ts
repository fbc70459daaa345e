// A core with an application `shop` and secrets beside it, for the tests of the engine config.
import { configEngine } from "#engines/config/config-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { Rules } from "#test/core-harness/simple-policies.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

export const CONFIG_MOUNT = { path: "config/", type: "config" };
const MOUNTS = [
  CONFIG_MOUNT,
  { path: "secret/", type: "kv", options: { version: "2" } },
  { path: "kv/", type: "kv" },
];

export async function aShop(options: CoreOptions = {}): Promise<TestCore> {
  const core = await aCore({ engines: [configEngine, kvEngine], mounts: MOUNTS, ...options });
  await succeed(core, "apps/shop", {});
  await succeed(core, "namespaces/shop/application", {});
  return core;
}

/** For `policyTexts`, so that the real policy engine decides. */
export function asHcl(policies: Readonly<Record<string, Rules>>): Record<string, string> {
  const textOf = (rules: Rules) =>
    Object.entries(rules)
      .map(([path, capabilities]) => `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`)
      .join("\n");
  return Object.fromEntries(Object.entries(policies).map(([name, rules]) => [name, textOf(rules)]));
}

/** A write below the mount that must not fail. */
export async function succeed(core: TestCore, path: string, body: Readonly<Record<string, unknown>>) {
  const response = await core.post(`config/${path}`, body);
  if (response.status >= 300) throw new Error(`${path}: ${response.status} ${response.errors}`);
  return response.data;
}

/** Edits and releases at once. @param place such as `shop/default/application` */
export async function release(
  core: TestCore,
  place: string,
  items: Readonly<Record<string, unknown>>,
  options: Readonly<Record<string, unknown>> = {},
) {
  await succeed(core, `draft/${place}`, { items });
  return succeed(core, `releases/${place}`, options);
}

/** What programs read. */
export async function read(core: TestCore, place: string, query: Readonly<Record<string, string>> = {}) {
  return (await core.request({ method: "GET", path: `config/data/${place}`, query })).data?.data;
}

/** A token with these permissions below the mount and elsewhere. */
export async function tokenFor(core: TestCore, ...policies: readonly string[]): Promise<string> {
  const { auth } = await core.post("auth/token/create", { policies, no_default_policy: true });
  return auth.client_token;
}
