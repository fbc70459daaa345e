// An instance as EC2 knows it (API_DescribeInstances), and whether a role is bound to it.
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

/** Constraints on an instance. Empty lists constrain nothing. */
export interface InstanceBounds {
  /** "": the region of its identity document. */
  readonly region: string;
  readonly accounts: readonly string[];
  readonly images: readonly string[];
  readonly instances: readonly string[];
  readonly subnets: readonly string[];
  readonly networks: readonly string[];
  /** ARNs of instance profiles and their roles. A trailing "*" matches a prefix. */
  readonly profiles: readonly string[];
  readonly roles: readonly string[];
}

export interface Instance {
  readonly id: string;
  readonly account: string;
  readonly image: string;
  readonly subnet: string;
  readonly network: string;
  /** ARN; "": it has none. */
  readonly profile: string;
  readonly tags: ReadonlyMap<string, string>;
}

/** @param xml the DescribeInstances response for one ID. @throws VaultError unless it is running */
export function instanceIn(xml: string, id: string): Instance {
  const [item, another] = [...xml.matchAll(/<instanceId>([^<]*)<\/instanceId>/g)].map(([, found]) => found);
  if (item !== id || another !== undefined) throwInvalid("the instance was not found in EC2");
  const state = /<instanceState>[\s\S]*?<name>([^<]*)<\/name>/.exec(xml)?.[1];
  if (state !== "running") throwInvalid("instance is not in 'running' state");
  return {
    id,
    account: xmlText(xml, "ownerId") ?? "",
    image: xmlText(xml, "imageId") ?? "",
    subnet: xmlText(xml, "subnetId") ?? "",
    network: xmlText(xml, "vpcId") ?? "",
    profile: /<iamInstanceProfile>\s*<arn>([^<]*)<\/arn>/.exec(xml)?.[1] ?? "",
    tags: tagsIn(xml),
  };
}

function tagsIn(xml: string): Map<string, string> {
  // Network interfaces have separate tags.
  const own = xml.replaceAll(/<networkInterfaceSet>[\s\S]*?<\/networkInterfaceSet>/g, "");
  const set = /<tagSet>([\s\S]*?)<\/tagSet>/.exec(own)?.[1] ?? "";
  const items = set.matchAll(/<key>([^<]*)<\/key>\s*<value>([^<]*)<\/value>/g);
  return new Map([...items].map(([, key = "", value = ""]) => [plainText(key), plainText(value)]));
}

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

function plainText(xml: string): string {
  return xml.replaceAll(/&(amp|lt|gt|quot|apos);/g, (_, name: string) => ENTITIES[name] ?? "");
}

/** @param roleOf looks up the role of the instance profile in IAM */
export async function requireBounds(
  instance: Instance,
  bounds: InstanceBounds,
  roleOf: () => Promise<string>,
): Promise<void> {
  const facts: readonly (readonly [name: string, allowed: readonly string[], found: string])[] = [
    ["bound_account_id", bounds.accounts, instance.account],
    ["bound_ami_id", bounds.images, instance.image],
    ["bound_ec2_instance_id", bounds.instances, instance.id],
    ["bound_subnet_id", bounds.subnets, instance.subnet],
    ["bound_vpc_id", bounds.networks, instance.network],
  ];
  for (const [name, allowed, found] of facts) {
    if (allowed.length > 0 && !allowed.includes(found)) rejectFor(name);
  }
  const { profiles, roles } = bounds;
  if (profiles.length > 0 && !isAmong(profiles, instance.profile))
    rejectFor("bound_iam_instance_profile_arn");
  if (roles.length === 0) return;
  if (instance.profile === "" || !isAmong(roles, await roleOf())) rejectFor("bound_iam_role_arn");
}

function rejectFor(bound: string): never {
  throwInvalid(`Error validating instance: it does not satisfy the role's ${bound}`);
}

/** ARN paths may contain "*", so only a trailing one is a wildcard. */
function isAmong(bounds: readonly string[], arn: string): boolean {
  return bounds.some((bound) =>
    bound.endsWith("*") ? arn !== "" && arn.startsWith(bound.slice(0, -1)) : arn === bound,
  );
}
