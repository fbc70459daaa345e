// The credential broker's policies for applications, their proxies, and the users who start them. Unless it
// is root, a token can only create tokens with its own policies.

export const DEFAULT_MOUNT = "broker";
export const PROXY_POLICY = "broker-proxy";
/** Token metadata with comma-separated service names. It only narrows what the token's policies allow. */
export const SERVICES_METADATA = "broker_services";
/** In one request. The server checks the author of each against the source of every other. */
export const MAX_COMBINED_SERVICES = 16;
export const TOO_MANY_SERVICES = `one request can use at most ${MAX_COMBINED_SERVICES} services`;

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
export function scopedName(name: string, mount: string): string {
  return `${name}@${mount.replaceAll("/", "-")}`.toLowerCase();
}

export class PolicyNameError extends Error {}

interface BrokerPolicy {
  readonly name: string;
  readonly text: string;
  /** Existing ones are kept, since an operator may have changed them. */
  readonly isMissing: boolean;
}

/**
 * The policies of the application, the proxy and the user. A token with both of the first two can read the
 * credential, so users get the last one instead.
 *
 * @param read returns the text of a policy, if it exists
 * @throws PolicyNameError
 */
export async function brokerPolicies(
  mount: string,
  service: string,
  read: (name: string) => Promise<string | undefined>,
): Promise<readonly BrokerPolicy[]> {
  const wanted = [
    [usePolicyOf(service), `/use/${service}`, { [`${mount}/use/${service}`]: "update", ...OF_OWN_TOKEN }],
    [PROXY_POLICY, "/proxy/*", { [`${mount}/proxy/*`]: "update", ...OF_OWN_TOKEN }],
    [
      "broker-run",
      "/usable",
      { [`${mount}/usable`]: "read", [`${mount}/ca`]: "read", "auth/token/create": "update" },
    ],
  ] as const;
  const policies: BrokerPolicy[] = [];
  for (const [usual, suffix, rights] of wanted) {
    const stateOf = async (name: string) => {
      const policy = await read(name);
      if (policy === undefined) return "missing";
      requireSameCase(name, policy, mount + suffix);
      return isForOtherMount(policy, mount, suffix) ? "taken" : "usable";
    };
    const first = await stateOf(usual);
    const name = first === "taken" ? scopedName(usual, mount) : usual;
    const state = name === usual ? first : await stateOf(name);
    if (state === "taken")
      throw new PolicyNameError(
        `The policies ${usual} and ${name} belong to other mounts: choose another mount path`,
      );
    policies.push({ name, text: policyText(rights), isMissing: state === "missing" });
  }
  return policies;
}

/** Policy names ignore case, so `Shop` would get the policy of `shop`. */
function requireSameCase(name: string, policy: string, path: string): void {
  const paths = policy.split('"').filter((text) => text.toLowerCase() === path.toLowerCase());
  if (paths.length > 0 && !paths.includes(path))
    throw new PolicyNameError(
      `The policy ${name.toLowerCase()} is for ${paths[0]}: names must differ in more than case`,
    );
}

function isForOtherMount(policy: string, mount: string, suffix: string): boolean {
  const paths = policy.split('"').filter((text) => text.toLowerCase().endsWith(suffix.toLowerCase()));
  return paths.length > 0 && !paths.some((path) => path === mount + suffix || path.includes("+"));
}

function policyText(rights: Readonly<Record<string, string>>): string {
  const rules = Object.entries(rights).map(
    ([path, capability]) => `path "${path}" { capabilities = ["${capability}"] }\n`,
  );
  return rules.join("");
}
