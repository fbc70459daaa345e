// Policies for applications, their proxies, and the users who start them. Unless it is root, a token can only
// create tokens with its own policies.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { textOf, textsOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";

export const DEFAULT_MOUNT = "broker";
export const PROXY_POLICY = "broker-proxy";

export function usePolicyOf(service: string): string {
  return `broker-use-${service}`;
}

/** Paths to renew and revoke a token. They expose no secrets. */
const OF_OWN_TOKEN = {
  "auth/token/lookup-self": "read",
  "auth/token/renew-self": "update",
  "auth/token/revoke-self": "update",
};

/** The policy name to use if the usual one belongs to another mount. */
function scopedName(name: string, mount: string): string {
  return `${name}@${mount.replaceAll("/", "-")}`.toLowerCase();
}

/**
 * The policies to create, by name. Existing ones are kept, since an operator may have changed them. A token
 * with both of the first two can read the credential, so users get the last one instead.
 */
export async function missingPolicies(
  call: Call<FlagSet>,
  mount: string,
  service: string,
): Promise<ReadonlyMap<string, string>> {
  const wanted = [
    [usePolicyOf(service), `/use/${service}`, { [`${mount}/use/${service}`]: "update", ...OF_OWN_TOKEN }],
    [PROXY_POLICY, "/proxy/*", { [`${mount}/proxy/*`]: "update", ...OF_OWN_TOKEN }],
    [
      "broker-run",
      "/usable",
      { [`${mount}/usable`]: "read", [`${mount}/ca`]: "read", "auth/token/create": "update" },
    ],
  ] as const;
  const missing = new Map<string, string>();
  for (const [usual, suffix, rights] of wanted) {
    const stateOf = async (name: string) => {
      const found = await call.read(`Error reading the policy ${name}`, `sys/policies/acl/${name}`);
      if (found === undefined) return "missing";
      const policy = textOf(found.data?.policy);
      requireSameCase(name, policy, mount + suffix);
      return isForOtherMount(policy, mount, suffix) ? "taken" : "usable";
    };
    const first = await stateOf(usual);
    const name = first === "taken" ? scopedName(usual, mount) : usual;
    const state = name === usual ? first : await stateOf(name);
    if (state === "taken")
      throw new CliError(
        `The policies ${usual} and ${name} belong to other mounts: choose another mount path`,
      );
    if (state === "missing") missing.set(name, policyText(rights));
  }
  return missing;
}

/** Policy names ignore case, so `Shop` would get the policy of `shop`. */
function requireSameCase(name: string, policy: string, path: string): void {
  const paths = policy.split('"').filter((text) => text.toLowerCase() === path.toLowerCase());
  if (paths.length > 0 && !paths.includes(path))
    throw new CliError(
      `The policy ${name.toLowerCase()} is for ${paths[0]}: names must differ in more than case`,
    );
}

function isForOtherMount(policy: string, mount: string, suffix: string): boolean {
  const paths = policy.split('"').filter((text) => text.toLowerCase().endsWith(suffix.toLowerCase()));
  return paths.length > 0 && !paths.some((path) => path === mount + suffix || path.includes("+"));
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

function policyText(rights: Readonly<Record<string, string>>): string {
  const rules = Object.entries(rights).map(
    ([path, capability]) => `path "${path}" { capabilities = ["${capability}"] }\n`,
  );
  return rules.join("");
}
