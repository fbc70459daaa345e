// Where a policy intentionally gets another verdict than in Vault. `npm run compare` accepts only these, and
// runs each example. The compatibility page is generated from this list.
import { policyText } from "#test/policies/acl-of.ts";
import { get, list, post, type Step } from "./step.ts";

export interface PolicyExample {
  readonly policy: string;
  readonly request: Step;
  /** Coffer's verdict. */
  readonly isAllowed: boolean;
}

interface PolicyDifference {
  readonly row: readonly [subject: string, vault: string, coffer: string];
  readonly examples: readonly PolicyExample[];
  /** Matches the findings of `policy-verdicts.ts` that it explains. */
  readonly findings?: RegExp;
}

type Rules = Record<string, string> | string;
const example =
  (isAllowed: boolean) =>
  (rules: Rules, request: Step): PolicyExample => ({
    policy: typeof rules === "string" ? rules : policyText(rules),
    request,
    isAllowed,
  });
const [allows, denies] = [example(true), example(false)];

const ROLE = "auth/approle/role/example";
const constrained = (constraints: string): string =>
  `path "${ROLE}" { capabilities = ["create", "update"]\n${constraints} }`;

/** The metadata of the entity that sends the examples. */
export const EXAMPLE_METADATA = { project: "shop/web", email: "a+b@example.com" };

/** Both servers give these verdicts. */
export const SHARED_VERDICTS: readonly PolicyExample[] = [
  allows({ "auth/approle/role/My*": "read" }, get("auth/approle/role/MyApp")),
  allows({ "sys/policies/acl/My*": "read" }, get("sys/policies/acl/MyApp")),
  allows({ "kv/a/+": "list", "kv/*": "read" }, list("kv/a/b/")),
  allows({ "kv/a/+": "list", "kv/a/*": "update" }, list("kv/a/b/")),
  allows({ "kv/*": "read", "kv/+/prod/*": "deny", "kv/+/prod/b/*": "read" }, get("kv/a/prod/b/c")),
  allows({ "kv/a": "read", "kv/{{user}}": "read" }, get("kv/a")),
  allows(constrained('allowed_parameters = { token_ttl = ["*m"] }'), post(ROLE, { token_ttl: "5m" })),
  allows(
    constrained('allowed_parameters = { token_policies = ["app"] }\ndenied_parameters = { policies = [] }'),
    post(ROLE, { token_policies: "app" }),
  ),
  denies({ "kv/{{identity.entity.metadata.email}}": "read" }, get("kv/a+b@example.com")),
];

export const POLICY_DIFFERENCES: readonly PolicyDifference[] = [
  {
    row: [
      "Parameter constraints",
      "Compares names and values as written",
      "Compares their meaning: `60m` is `1h`, the policy `ADMIN` is `admin`, and `policies` is `token_policies`",
    ],
    examples: [
      denies(constrained('denied_parameters = { token_ttl = ["1h"] }'), post(ROLE, { token_ttl: "60m" })),
      allows(
        constrained('allowed_parameters = { policies = ["app"] }'),
        post(ROLE, { token_policies: "app" }),
      ),
    ],
  },
  {
    row: ["An empty string for a duration with allowed values", "Allows it", "Denies it"],
    examples: [
      denies(constrained('allowed_parameters = { token_ttl = ["1h"] }'), post(ROLE, { token_ttl: "" })),
    ],
  },
  {
    row: [
      "A template value contains `/`",
      "Applies the rule",
      "Needs [a policy option](../concepts/identity.md#templated-policies), which `coffer import` sets",
    ],
    examples: [denies({ "kv/{{identity.entity.metadata.project}}": "read" }, get("kv/shop/web"))],
  },
  {
    row: [
      "A `deny` on `kv/+/prod/*` beside a rule for `kv/*`",
      "Applies `kv/*`",
      "Applies the [`deny`](../concepts/policies.md#deny-rules)",
    ],
    examples: [denies({ "kv/*": "read", "kv/+/prod/*": "deny" }, get("kv/a/prod/b"))],
  },
  {
    row: ["A request differs from a `deny` rule only in case", "Ignores the rule before 2.2", "Denies it"],
    examples: [denies({ "kv/*": "read", "kv/a": "deny" }, get("kv/A"))],
  },
  {
    row: ["A `deny` rule's template has no value", "Ignores the rule", "Denies the paths of all values"],
    examples: [denies({ "kv/*": "read", "kv/{{identity.entity.metadata.none}}": "deny" }, get("kv/a"))],
  },
  {
    row: ["Listing `kv/a/` with rules for `kv/*` and `kv/a/*`", "Can apply `kv/*`", "Applies `kv/a/*`"],
    examples: [
      denies({ "kv/*": "list", "kv/a/*": "read" }, list("kv/a/")),
      allows({ "kv/*": "deny", "kv/a/*": "list" }, list("kv/a/")),
    ],
  },
  {
    row: [
      "Listing `kv/a/` with rules for `kv/*` and `kv/+`",
      "Applies `kv/+`",
      "Allows it if either has `list` and neither denies it",
    ],
    examples: [
      allows({ "kv/*": "list", "kv/+": "read" }, list("kv/a/")),
      denies({ "kv/*": "deny", "kv/+": "list" }, list("kv/a/")),
    ],
  },
  {
    row: [
      "A [case-insensitive name](../concepts/policies.md#case-insensitive-names), or an ignored trailing slash",
      "Checks only the path as written",
      "Also applies the rules for the stored name",
    ],
    examples: [
      denies(
        { "auth/approle/role/*": "read", "auth/approle/role/myapp": "deny" },
        get("auth/approle/role/MyApp"),
      ),
      denies({ "sys/policies/acl/a/*": "read" }, get("sys/policies/acl/a/")),
    ],
  },
  {
    row: [
      "The first write of a PKI, SSH, AWS, Consul or RabbitMQ role, a TOTP key, and some configurations",
      "Needs `update`",
      "Needs `create` or `update`",
    ],
    examples: [allows({ "pki/roles/*": "create" }, post("pki/roles/example", {}))],
    findings:
      /^POST ((pki|ssh|aws|consul|rabbitmq)\/(static-)?roles\/\S+|totp\/keys\/\S+|(aws|nomad|rabbitmq)\/config\/lease|consul\/config\/access|(kubernetes|alicloud)\/config|auth\/aws\/config\/identity): only Coffer (allows a new object with create|declares createSupported)/,
  },
  {
    row: [
      "`sys/plugins/pins`, `sys/plugins/runtimes/catalog`, `sys/storage/raft/snapshot-force`",
      "Does not always need `sudo`",
      "Needs `sudo`",
    ],
    examples: [denies({ "sys/plugins/pins": "read" }, get("sys/plugins/pins"))],
    findings:
      /^\w+ sys\/(plugins\/(pins|runtimes\/catalog)|storage\/raft\/snapshot-force)\S*: only (Vault allows .* with \w+$|Coffer declares sudo)/,
  },
  // Vault Community has only stubs of the following routes, but applies policies to them.
  {
    row: ["`sys/namespaces/api-lock`", "Needs `update`", "Also needs `sudo`"],
    examples: [denies({ "sys/namespaces/api-lock/*": "update" }, post("sys/namespaces/api-lock/lock/a", {}))],
    findings: /^POST sys\/namespaces\/api-lock\/\S+: only Vault allows a new object with update$/,
  },
  {
    row: ["Writing or testing a managed key that does not exist", "Needs `create`", "Needs `update`"],
    examples: [denies({ "sys/managed-keys/*": "create" }, post("sys/managed-keys/pkcs11/example", {}))],
    findings:
      /^POST sys\/managed-keys\/\S+: only (Coffer allows a new object with update|Vault allows a new object with create)/,
  },
  {
    row: [
      "`sys/control-group/request`",
      "Needs `update`",
      "Allows the requester and approvers, unless denied",
    ],
    examples: [allows({ "kv/a": "read" }, post("sys/control-group/request", {}))],
    findings: /^POST sys\/control-group\/request: only Coffer allows a new object with (?!deny)/,
  },
  {
    row: ["`sys/replication/dr/secondary/promote`", "Needs a DR operation token", "Needs `sudo`"],
    examples: [],
    findings:
      /^POST sys\/replication\/dr\/secondary\/promote: only (Vault declares unauthenticated|Coffer declares sudo)$/,
  },
];
