// Parses the ARNs of IAM users and roles, and matches them against a role's constraints
// (docs.aws.amazon.com/IAM/latest/UserGuide/reference_identifiers.html).
import { MatchBudget } from "#lib/base/match-budget.ts";

export interface Principal {
  readonly partition: string;
  readonly account: string;
  readonly kind: "user" | "role";
  /** Without path. */
  readonly name: string;
  /** The session name of an assumed role. */
  readonly session: string;
}

/** The caller of an STS request. */
export interface Caller {
  readonly principal: Principal;
  readonly arn: string;
  /** Never reused, even for a user or role with the same name. */
  readonly uniqueId: string;
}

const ARN = /^arn:([\w-]+):(iam|sts)::(\d{12}):(user|role|assumed-role)\/([\x21-\x7e]+)$/;

/** `undefined`: neither a user nor a role, such as the account itself. */
export function principalOf(arn: string): Principal | undefined {
  const [, partition = "", service, account = "", type, rest = ""] = ARN.exec(arn) ?? [];
  const words = rest.split("/");
  if (type === "assumed-role") {
    const [name = "", session = ""] = words;
    return service === "sts" && words.length === 2
      ? { partition, account, kind: "role", name, session }
      : undefined;
  }
  const name = words.at(-1);
  if (service !== "iam" || !name) return undefined;
  return { partition, account, kind: type === "user" ? "user" : "role", name, session: "" };
}

/** Omits the path, which a session's ARN does not include. */
export function canonicalArn({ partition, account, kind, name }: Principal): string {
  return `arn:${partition}:iam::${account}:${kind}/${name}`;
}

export interface Bounds {
  /** ARNs without paths; those that end in `*` are compared with paths. */
  readonly arns: readonly string[];
  /** Unique IDs of the ARNs without `*`, matched instead of their names. `undefined`: names are matched. */
  readonly ids: readonly string[] | undefined;
}

/** @param fullArn looks up the ARN with its path in IAM. @returns the matching constraint, if any */
export async function boundThatHolds(
  { arns, ids }: Bounds,
  { principal, uniqueId }: Caller,
  fullArn: () => Promise<string>,
): Promise<string | undefined> {
  const canonical = canonicalArn(principal);
  const exact = ids ? ids.includes(uniqueId) : arns.includes(canonical);
  if (exact) return ids ? uniqueId : canonical;
  const { partition, account, kind } = principal;
  const ofAccount = `arn:${partition}:iam::${account}:`;
  const patterns = arns.filter((arn) => arn.endsWith("*") && arn.startsWith(ofAccount));
  const whole = patterns.find((pattern) => [`${ofAccount}*`, `${ofAccount}${kind}/*`].includes(pattern));
  if (whole !== undefined || patterns.length === 0) return whole;
  const full = await fullArn();
  const budget = new MatchBudget("the role's bound_iam_principal_arn");
  return patterns.find((pattern) => budget.matchesGlob(pattern, full));
}

/** Whether the role still has the constraint that matched. */
export function isStillBound({ arns, ids }: Bounds, bound: string): boolean {
  return ids?.includes(bound) || (arns.includes(bound) && (bound.endsWith("*") || !ids));
}
