// Derives the chart's values.schema.json from values.yaml, so that Helm rejects what the chart would ignore.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";

type Schema = Readonly<Record<string, unknown>>;

const VALUES = join(import.meta.dirname, "../../deploy/helm/coffer/values.yaml");

/** The templates compare these as text. In any other switch, the string "false" would count as true. */
const TEXT_SWITCH = { enum: [true, false, "true", "false", "-", null] };
const TRUE_OR_DASH = { enum: [true, false, "-", null] };
const COUNT = { type: ["integer", "string", "null"], minimum: 0, pattern: "^[0-9]+$" };
/** Maps whose keys belong to Kubernetes or to the user, although their default has some. */
const FREE_FORM = /\.(resources|labels)$/;

const EXCEPTIONS: Readonly<Record<string, Schema>> = {
  "global.tlsDisable": TEXT_SWITCH,
  "injector.enabled": TRUE_OR_DASH,
  "server.authDelegator.readServiceAccounts": TRUE_OR_DASH,
  "server.checkConfig": TEXT_SWITCH,
  "server.dataStorage.ephemeral": { enum: [true, false, "true", "false", null] },
  "server.ha.replicas": COUNT,
  "server.quorumGuard.enabled": TEXT_SWITCH,
  "server.snapshotBucket": { type: ["object", "null"] },
  "server.spread": { enum: ["-", "hosts", "zones", "preferred", "", null] },
  "server.terminationGracePeriodSeconds": COUNT,
  "server.updateStrategyType": { enum: ["RollingUpdate", "OnDelete", "", null] },
  "ui.enabled": TEXT_SWITCH,
};

/** Values that no template reads, and that can only ask for what the chart does anyway. */
const IMPLIED: Readonly<Record<string, Schema>> = {
  // A parent chart's condition for this one.
  "": { enabled: { const: true } },
  "server.dataStorage": { enabled: { const: true } },
  "server.ha": { enabled: { const: true } },
  "server.ha.raft": { enabled: { const: true }, setNodeId: { const: true } },
  "server.service": { enabled: { const: true }, port: { const: 8200 }, targetPort: { const: 8200 } },
  "server.serviceAccount": { create: { const: true }, name: { const: "" } },
};

export function chartSchema(): string {
  const values = parse(readFileSync(VALUES, "utf8"));

  function schemaOf(value: unknown, path: string): Schema {
    if (path in EXCEPTIONS) return EXCEPTIONS[path] ?? {};
    if (path.endsWith(".image")) return schemaOf(values.image, "image");
    if (value === "-") return TEXT_SWITCH;
    if (typeof value === "boolean") return { type: ["boolean", "null"] };
    // As in Vault's chart, many lists and maps can also be text.
    if (Array.isArray(value)) return { type: ["array", "string", "null"] };
    if (typeof value !== "object" || value === null) return { type: ["string", "number", "null"] };
    const members = Object.entries(value);
    if (members.length === 0 || FREE_FORM.test(path)) return { type: ["object", "string", "null"] };
    const known = members.map(([name, member]) => [name, schemaOf(member, path ? `${path}.${name}` : name)]);
    return {
      type: ["object", "null"],
      // A parent chart shares its global values, so a template checks those.
      additionalProperties: path === "global",
      properties: { ...Object.fromEntries(known), ...IMPLIED[path] },
    };
  }

  const schema = { $schema: "https://json-schema.org/draft/2020-12/schema", ...schemaOf(values, "") };
  return `${JSON.stringify(schema)}\n`;
}
