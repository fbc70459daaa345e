// Finds the broker's policies on the server.

import type { FlagSet } from "#lib/base/flags/flag.ts";
import { brokerPolicies, PolicyNameError, scopedName } from "#lib/broker/broker-policies.ts";
import { textOf, textsOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";

/** The policies to create, by name. */
export async function missingPolicies(
  call: Call<FlagSet>,
  mount: string,
  service: string,
): Promise<ReadonlyMap<string, string>> {
  const policies = await brokerPolicies(mount, service, async (name) => {
    const found = await call.read(`Error reading the policy ${name}`, `sys/policies/acl/${name}`);
    return found && textOf(found.data?.policy);
  }).catch((error: unknown) => {
    throw error instanceof PolicyNameError ? new CliError(error.message) : error;
  });
  return new Map(policies.filter(({ isMissing }) => isMissing).map(({ name, text }) => [name, text]));
}

/** @returns a function from a policy's usual name to the name that it has for this mount */
export async function policyNamer(call: Call<FlagSet>, mount: string): Promise<(usual: string) => string> {
  const token = (await call.read("", "auth/token/lookup-self").catch(ignoreFailure))?.data;
  const held = [...textsOf(token?.policies), ...textsOf(token?.identity_policies)];
  // Users hold the policies that they pass on. Administrators need the list, whichever policies they hold.
  const listed = await call.list("", "sys/policies/acl").catch(ignoreFailure);
  const known = new Set([...held, ...textsOf(listed?.data?.keys)]);
  return (usual) => (known.has(scopedName(usual, mount)) ? scopedName(usual, mount) : usual);
}

/** For a lookup that the caller's policies need not allow. */
export function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof CliError)) throw error;
}
