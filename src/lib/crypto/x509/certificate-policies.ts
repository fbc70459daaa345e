// Validates a chain's certificate policies (RFC 5280 §6.1, RFC 9618). Any policy is acceptable here, so each
// level tracks only the policies that the next certificate may assert.
import { sameBytes } from "#lib/base/bytes.ts";
import { type Certificate, extensionValue } from "./certificate.ts";
import { type DerValue, derValue, derValues, oidText } from "./der.ts";

const ANY = "2.5.29.32.0";
/** Tags of PolicyConstraints. */
const REQUIRE_EXPLICIT = 0x80;
const INHIBIT_MAPPING = 0x81;

interface PolicyFacts {
  readonly policies: readonly string[];
  /** By the policy of the issuer's domain. */
  readonly mappings: ReadonlyMap<string, readonly string[]>;
  /** The number of further certificates after which a constraint applies. */
  readonly requireExplicit: number;
  readonly inhibitMapping: number;
  readonly inhibitAny: number;
}

/** @param chain leaf first and trust anchor last; the anchor's own constraints are ignored */
export function hasValidPolicies(chain: readonly Certificate[]): boolean {
  const path = chain.slice(0, -1).reverse();
  if (!path.some(({ extensions }) => extensionValue(extensions, "policyConstraints"))) return true;
  try {
    return hasExplicitPolicy(path);
  } catch {
    return false;
  }
}

function hasExplicitPolicy(path: readonly Certificate[]): boolean {
  let expected: ReadonlySet<string> = new Set([ANY]);
  const never = path.length + 1;
  let [requireExplicit, inhibitMapping, inhibitAny] = [never, never, never];
  for (const [at, certificate] of path.entries()) {
    const isLast = at === path.length - 1;
    const isSelfIssued = sameBytes(certificate.subject, certificate.issuer);
    const facts = factsOf(certificate);
    const valid = validPolicies(facts.policies, expected, inhibitAny > 0 || (isSelfIssued && !isLast));
    if (requireExplicit === 0 && valid.size === 0) return false;
    expected = mapped(valid, facts.mappings, inhibitMapping > 0);
    const step = isSelfIssued && !isLast ? 0 : 1;
    const next = (left: number, own: number) => Math.min(Math.max(0, left - step), own);
    requireExplicit = next(requireExplicit, facts.requireExplicit);
    inhibitMapping = next(inhibitMapping, facts.inhibitMapping);
    inhibitAny = next(inhibitAny, facts.inhibitAny);
    if (isLast) return requireExplicit > 0 || valid.size > 0;
  }
  return true;
}

function validPolicies(
  own: readonly string[],
  expected: ReadonlySet<string>,
  takesAny: boolean,
): ReadonlySet<string> {
  const named = own.filter((policy) => policy !== ANY && (expected.has(policy) || expected.has(ANY)));
  return new Set(takesAny && own.includes(ANY) ? [...named, ...expected] : named);
}

/** The policies that the next certificate may assert. */
function mapped(
  valid: ReadonlySet<string>,
  mappings: PolicyFacts["mappings"],
  isAllowed: boolean,
): ReadonlySet<string> {
  const policies = new Set(valid);
  for (const [policy, others] of mappings) {
    const isValid = policies.delete(policy) || valid.has(ANY);
    if (isAllowed && isValid) for (const other of others) policies.add(other);
  }
  return policies;
}

function factsOf({ extensions }: Certificate): PolicyFacts {
  const itemsOf = (type: Parameters<typeof extensionValue>[1]): DerValue[] => {
    const value = extensionValue(extensions, type);
    return value ? [...derValues(derValue(value).content)] : [];
  };
  const mappings = new Map<string, string[]>();
  for (const { content } of itemsOf("policyMappings")) {
    const [own = "", other = ""] = [...derValues(content)].map((policy) => oidText(policy.content));
    mappings.set(own, [...(mappings.get(own) ?? []), other]);
  }
  const constraints = itemsOf("policyConstraints");
  const numberOf = (tag: number) => countIn(constraints.find((one) => one.tag === tag)?.content);
  const inhibitAny = extensionValue(extensions, "inhibitAnyPolicy");
  return {
    policies: itemsOf("certificatePolicies").map(({ content }) => oidText(derValue(content).content)),
    mappings,
    requireExplicit: numberOf(REQUIRE_EXPLICIT),
    inhibitMapping: numberOf(INHIBIT_MAPPING),
    inhibitAny: countIn(inhibitAny && derValue(inhibitAny).content),
  };
}

function countIn(content: Uint8Array | undefined): number {
  return content ? Number(`0x${content.toHex()}`) : Number.POSITIVE_INFINITY;
}
