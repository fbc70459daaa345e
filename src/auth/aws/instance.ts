// An instance as EC2 knows it (API_DescribeInstances), and whether a role is bound to it.
import { textIn, type Xml, xmlAt, xmlElements } from "#integrations/clouds/xml-text.ts";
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
export function instanceIn(xml: Xml, id: string): Instance {
  const reservations = xmlElements(xml, "reservationSet").flatMap((set) => xmlAt(set, ["item"]));
  const [reservation] = reservations;
  const [item, another] = reservations.flatMap((one) => xmlAt(one, ["instancesSet", "item"]));
  if (!reservation || !item || another || textAt(item, "instanceId") !== id)
    throwInvalid("the instance was not found in EC2");
  if (textAt(item, "instanceState", "name") !== "running") throwInvalid("instance is not in 'running' state");
  return {
    id,
    account: textAt(reservation, "ownerId"),
    image: textAt(item, "imageId"),
    subnet: textAt(item, "subnetId"),
    network: textAt(item, "vpcId"),
    profile: textAt(item, "iamInstanceProfile", "arn"),
    tags: new Map(xmlAt(item, ["tagSet", "item"]).map((tag) => [textAt(tag, "key"), textAt(tag, "value")])),
  };
}

/** Network interfaces have their own owner, subnet, VPC and tags, so only the exact path counts. */
const textAt = (xml: Xml, ...path: string[]): string => xmlAt(xml, path).map(textIn)[0] ?? "";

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
