// The tables of docs/reference/configuration.md, made from the very declarations that the server reads by.
import { ALL_STANZAS } from "#config/all-stanzas.ts";
import type { KeyRule, StanzaShape } from "#lib/config-reader/key-table.ts";
import { DescribedOnce } from "../../docs/described-once.ts";

export const BEGIN = "<!-- Made from the key tables in src/config; `npm run generate` renews it. -->";
export const END = "<!-- end of the made part -->";

export function renderTables(): string {
  return [
    BEGIN,
    "",
    stanzaSections(ALL_STANZAS, "###", ["Parameter", "Description", "Default", "Variable", "SIGHUP"]),
    "## Ignored parameters",
    "",
    "Coffer accepts these parameters so that Vault and OpenBao configurations start, and logs a note for each.",
    "",
    ...table(["Parameters", "Stanza", "Reason"], others("ignored")),
    "## Rejected parameters",
    "",
    "These parameters prevent startup. An empty string counts as unset, except for `when`.",
    "The value `false` is accepted for `disable_per_mount_metrics` and `tls_acme_disable_…`. A Unix listener also rejects",
    "`tls_require_and_verify_client_cert` and `x_forwarded_for_reject_…` unless they are `false`, and the other proxy settings.",
    "",
    ...table(["Parameters", "Stanza", "Reason"], others("refused")),
    END,
  ].join("\n");
}

/** @param head the first columns of `usedRow` */
export function stanzaSections(
  stanzas: readonly StanzaShape[],
  level: string,
  head: readonly string[],
): string {
  const described = new DescribedOnce(head, 3);
  const blocks = stanzas.flatMap(({ title, description, keys }) => {
    const heading = title === "" ? "Top level" : `\`${title}\``;
    const used = Object.entries(keys).filter(([, rule]) => rule.use === "used" && !rule.isReadElsewhere);
    const rows = used.map((key) => usedRow(key).slice(0, head.length));
    return [`${level} ${heading}`, description, ...described.describe(heading, rows)];
  });
  return `${blocks.join("\n\n")}\n`;
}

/** One row for all keys that one reason holds for, in one block or in several alike. */
function others(use: KeyRule["use"]): string[][] {
  const blocks = new Map<string, string[]>();
  for (const { title, keys } of ALL_STANZAS) {
    const some = Object.entries(keys).filter(([, rule]) => rule.use === use);
    for (const [why, rules] of Map.groupBy(some, ([, { description: says }]) => says)) {
      const row = JSON.stringify([rules.map(([key]) => `\`${key}\``).join(", "), why]);
      blocks.set(row, [...(blocks.get(row) ?? []), title === "" ? "top level" : `\`${title}\``]);
    }
  }
  return [...blocks].map(([row, titles]) => {
    const [keys, why] = JSON.parse(row) as [string, string];
    return [keys, titles.join(", "), why];
  });
}

function usedRow([key, rule]: [string, KeyRule]): string[] {
  return [
    `\`${key}\`${rule.secret === true ? " (secret)" : ""}`,
    rule.description,
    rule.defaultValue === undefined
      ? ""
      : /^["[\d]|^(?:true|false)/.test(rule.defaultValue)
        ? `\`${rule.defaultValue}\``
        : rule.defaultValue,
    variables(rule),
    rule.reloads === true ? "yes" : "",
  ];
}

function variables({ environment, flag }: KeyRule): string {
  const own = (environment?.names ?? []).map((name) => `VAULT_${name}`);
  const names = [...own, ...(environment?.foreign ?? [])].map((name) => `\`${name}\``).join(", ");
  const fills = environment?.wins === "under the file" ? " (fallback)" : "";
  const asFlag = flag === undefined ? "" : `${names === "" ? "" : ", "}\`-${flag}\``;
  return `${names}${fills}${asFlag}`;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  if (rows.length === 0) return [];
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line), ""];
}
