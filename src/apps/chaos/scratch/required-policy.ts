// The ACL policy that a run needs. It cannot be used to gain access to anything outside the scratch prefix.
import { SUBSCRIBE_PATH } from "../load/subscriber.ts";
import { PREFIX, type ScratchKindName } from "./scratch-kind.ts";

export interface PolicyOptions {
  readonly kind: ScratchKindName;
  readonly namespace: string;
  readonly isCoffer: boolean;
  readonly stepsDown: boolean;
}

type Rule = readonly [path: string, capabilities: readonly string[], parameters?: Record<string, string[]>];

const ANY = `${PREFIX}*`;

const NAMESPACE_RULES: readonly Rule[] = [
  ["sys/namespaces/", ["list"]],
  [`sys/namespaces/${ANY}`, ["update", "delete"]],
  [ANY, ["create", "read", "update", "delete", "list", "sudo"]],
];

const MOUNT_RULES: readonly Rule[] = [
  ["sys/mounts", ["read"]],
  ["sys/auth", ["read"]],
  [`sys/mounts/${ANY}`, ["update", "delete"], { type: ["kv"], options: [], description: [] }],
  [
    `sys/auth/${ANY}`,
    ["update", "delete", "sudo"],
    { type: ["approle"], description: [], user_lockout_config: [] },
  ],
  [ANY, ["create", "read", "update", "delete", "list"]],
  [
    `auth/${ANY}`,
    ["create", "read", "update"],
    { token_ttl: [], token_num_uses: [], secret_id_num_uses: [], num_uses: [] },
  ],
];

export function requiredPolicy({ kind, namespace, isCoffer, stepsDown }: PolicyOptions): string {
  const events: Rule[] = isCoffer ? [[SUBSCRIBE_PATH, ["read"]]] : [];
  const rules = kind === "namespace" ? NAMESPACE_RULES : [...MOUNT_RULES, ...events];
  if (!stepsDown) return rules.map(ruleText).join("");
  const prefix = namespace === "" ? "" : `${namespace}/`;
  const all: Rule[] = [
    ...rules.map(([path, ...rest]): Rule => [prefix + path, ...rest]),
    ["sys/step-down", ["update", "sudo"]],
  ];
  const note = prefix && "# Write this policy in the root namespace, where sys/step-down is.\n";
  return note + all.map(ruleText).join("");
}

function ruleText([path, capabilities, parameters]: Rule): string {
  const list = (names: readonly string[]): string => `[${names.map((name) => `"${name}"`).join(", ")}]`;
  const allowed = Object.entries(parameters ?? {}).map(
    ([name, values]) => `    "${name}" = ${list(values)}\n`,
  );
  const constraint = parameters ? `  allowed_parameters = {\n${allowed.join("")}  }\n` : "";
  return `path ${JSON.stringify(path)} {\n  capabilities = ${list(capabilities)}\n${constraint}}\n`;
}
