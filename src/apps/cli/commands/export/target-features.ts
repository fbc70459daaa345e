// The key types and policy features that the target of an export lacks. Its response is no reliable check: a
// transit backup has its type as a number that the products assign differently, so a restore can create a
// broken key, and Vault Community Edition accepts a control group without enforcing it.
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { dataOf } from "./export-item.ts";
import { EXACT_MATCHING, namesOfSet, SLASHES } from "./exported-settings.ts";

interface Product {
  readonly name: string;
  /** Key types, fields of policies and roles, and the capabilities and keys of policy rules. */
  readonly lacks: readonly string[];
}

/** Without them, a standby responds with an error status. */
const ANY_NODE = [
  ["standbyok", "true"],
  ["perfstandbyok", "true"],
] as const;

const FILTER = "list_scan_response_keys_filter_path";
const FILTER_WITHOUT_LIST = `${FILTER} without the list capability`;
/** Every template value but an ID can contain a slash. */
const FREE_TEXT_TEMPLATE = /\{\{\s*identity\.[^}]*(?:\.name\s*\}\}|metadata\.)/;
const TEMPLATES_WITHOUT_SLASHES = `${SLASHES}=false`;
const LIST_RULES = [FILTER, "pagination_limit"];
const ADDED_IN_OPENBAO_2_7 = ["ML-DSA"];
/** OpenBao 2.7 has control groups, but can drop one when it merges rules for the same path. */
const NOT_IN_OPENBAO = [
  "hmac",
  "recover",
  "subscribe",
  "subscribe_event_types",
  "control_group",
  FILTER_WITHOUT_LIST,
  "serial_number_source",
  "require_csr",
];
const NOT_IN_VAULT = [
  "ML-DSA",
  "xchacha20-poly1305",
  "scan",
  ...LIST_RULES,
  "expiration",
  TEMPLATES_WITHOUT_SLASHES,
  "allowed_ip_sans_cidr",
  "not_after_bound",
  "not_before",
];
const NOT_EVERYWHERE = new Set([EXACT_MATCHING, ...NOT_IN_OPENBAO, ...NOT_IN_VAULT]);

export class TargetFeatures {
  readonly #target: VaultClient;
  #product: Promise<Product> | undefined;

  constructor(target: VaultClient) {
    this.#target = target;
  }

  /** @param type of a transit or PKI key @returns why the target cannot take it; `undefined`: it can */
  async reasonAgainstKey(type: string): Promise<string | undefined> {
    const missing = await this.#missing([/^ml-?dsa/.test(type) ? "ML-DSA" : type]);
    return missing && `${missing.name} cannot use Coffer's ${missing.lacks[0]} keys`;
  }

  /** @returns why the target cannot take the policy; `undefined`: it can */
  reasonAgainstPolicy(policy: JsonObject): Promise<string | undefined> {
    const text = String(policy.policy ?? "");
    const limitsTemplates = !policy[SLASHES] && FREE_TEXT_TEMPLATE.test(text);
    return this.#reasonAgainst([
      ...featuresOf(text),
      ...namesOfSet(policy),
      ...(limitsTemplates ? [TEMPLATES_WITHOUT_SLASHES] : []),
    ]);
  }

  /** @returns why the target cannot enforce the PKI role; `undefined`: it can */
  async reasonAgainstRole(role: JsonObject): Promise<string | undefined> {
    const reason = await this.reasonAgainstKey(String(role.key_type));
    return reason ?? (await this.#reasonAgainst(namesOfSet(role)));
  }

  async #reasonAgainst(features: readonly string[]): Promise<string | undefined> {
    const missing = await this.#missing(features);
    return missing && `${missing.name} does not support Coffer's ${missing.lacks.join(", ")}`;
  }

  async #missing(features: readonly string[]): Promise<Product | undefined> {
    if (!features.some((feature) => NOT_EVERYWHERE.has(feature))) return undefined;
    this.#product ??= productOf(this.#target.with({ namespace: "" }));
    const { name, lacks } = await this.#product;
    const missing = lacks.filter((feature) => features.includes(feature));
    return missing.length > 0 ? { name, lacks: missing } : undefined;
  }
}

function featuresOf(policy: string): string[] {
  return new HclReader(parseHcl(policy)).blocks("path", 1).flatMap(({ object }) => {
    const rule = new HclReader(object);
    const capabilities = rule.texts("capabilities") ?? [];
    const features = [...capabilities, ...object.items.map(({ keys }) => keys[0].name)];
    // Every legacy `policy` value includes `list` or `deny`.
    const takesFilter = rule.text("policy") || capabilities.includes("list") || capabilities.includes("deny");
    return rule.text(FILTER) && !takesFilter ? [...features, FILTER_WITHOUT_LIST] : features;
  });
}

async function productOf(target: VaultClient): Promise<Product> {
  const { coffer_version: coffer } = dataOf(await target.read("sys/seal-status"));
  if (typeof coffer === "string") return { name: `Coffer ${coffer}`, lacks: [] };
  const health = dataOf(await target.read("sys/health", ANY_NODE));
  const version = String(health.version ?? "");
  const notInVault = isBefore(version, 1, 21) ? NOT_IN_VAULT : [...NOT_IN_VAULT, EXACT_MATCHING];
  if (health.enterprise === true || version.includes("+ent"))
    return { name: "Vault Enterprise", lacks: notInVault };
  // OpenBao's versions start at 2.0, and it does not report an edition.
  if ("enterprise" in health || isBefore(version, 2, 0))
    return { name: "Vault Community Edition", lacks: [...notInVault, "control_group"] };
  const later = isBefore(version, 2, 7) ? ADDED_IN_OPENBAO_2_7 : [];
  return { name: `OpenBao ${version}`, lacks: [...NOT_IN_OPENBAO, ...later] };
}

function isBefore(version: string, major: number, minor: number): boolean {
  const [givenMajor = 0, givenMinor = 0] = version.match(/\d+/g)?.map(Number) ?? [];
  return givenMajor < major || (givenMajor === major && givenMinor < minor);
}
