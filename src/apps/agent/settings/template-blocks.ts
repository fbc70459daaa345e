// template and env_template: templates for files and environment variables.
import { parseDurationMs } from "#lib/base/duration.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { unfit } from "#lib/base/hcl/convert-hcl.ts";
import type { HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { toFileMode } from "#lib/config-reader/convert-value.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { type CommandSettings, readTemplateCommand, TEMPLATE_COMMAND_KEYS } from "./template-command.ts";

export interface TemplateText {
  /** Either a file, or the template itself. */
  readonly source: string | undefined;
  readonly contents: string | undefined;
  readonly leftDelimiter: string | undefined;
  readonly rightDelimiter: string | undefined;
  readonly errorOnMissingKey: boolean | undefined;
  /** Disabled functions; `*` matches any text. */
  readonly deniedFunctions: readonly string[];
  /** Whether an error may stop the agent. */
  readonly isErrorFatal: boolean;
  /** Restricts the `file` function to this directory. */
  readonly sandboxPath: string | undefined;
}

export interface TemplateSettings extends TemplateText {
  readonly destination: string;
  /** `undefined` keeps those of the existing file; a new one gets `newPermissions`. */
  readonly permissions: number | undefined;
  readonly newPermissions?: number;
  readonly user: string;
  readonly group: string;
  readonly keepsBackup: boolean;
  readonly makesFolders: boolean;
  readonly command: CommandSettings | undefined;
  /** Waits until there was no change for `minMs`, but at most `maxMs`. */
  readonly wait: WaitSettings | undefined;
}

export interface WaitSettings {
  readonly minMs: number;
  readonly maxMs: number;
}

export interface EnvTemplateSettings extends TemplateText {
  readonly name: string;
}

const TEXT_KEYS = {
  source: used("Template file."),
  contents: used("Inline template, instead of `source`."),
  left_delimiter: used("Left action delimiter.", { defaultValue: '"{{"' }),
  right_delimiter: used("Right action delimiter.", { defaultValue: '"}}"' }),
  error_on_missing_key: used(
    "If `true`, reading a missing field is an error, even in `if` or `or`. If `false`, a missing field is printed as `<no value>`.",
    { defaultValue: "printing a missing field is an error" },
  ),
  error_fatal: used(
    "If `false`, rendering errors in this template never stop the agent, regardless of `template_config`.",
    {
      defaultValue: "true",
    },
  ),
  function_denylist: used("Functions to disallow; `*` is a wildcard."),
  function_blacklist: used("Deprecated alias of `function_denylist`."),
  sandbox_path: used("Restrict the `file` function to this directory."),
};

export const TEMPLATE = {
  title: "template",
  description: "Renders a file with secrets.",
  keys: {
    ...TEXT_KEYS,
    destination: used("Path of the rendered file."),
    perms: used("File mode, at most 0777.", {
      defaultValue: "the existing file's, or 0640 (0644 in a Kubernetes pod)",
    }),
    user: used("File owner, as a name or ID."),
    group: used("File group."),
    uid: used("Owner UID."),
    gid: used("Owner GID."),
    backup: used("Keep the previous file as `.bak`.", { defaultValue: "false" }),
    create_dest_dirs: used("Create missing directories.", { defaultValue: "true" }),
    ...TEMPLATE_COMMAND_KEYS,
    wait: used('A block with `min` and `max`, or a string such as `"5s:20s"`.'),
  },
} satisfies StanzaShape;

export const WAIT = {
  title: "template.wait",
  description: "Batches changes before the file is written. The first rendering is not delayed.",
  keys: {
    enabled: used("`false` disables waiting.", { defaultValue: "true" }),
    min: used("Write after this long without a change."),
    max: used("Maximum total wait.", { defaultValue: "4 times min" }),
  },
} satisfies StanzaShape;

export const ENV_TEMPLATE = {
  title: 'env_template "NAME"',
  description: "An environment variable for the `exec` process.",
  keys: TEXT_KEYS,
} satisfies StanzaShape;

export function readTemplates(root: Stanza<"template">): readonly TemplateSettings[] {
  const blocks = root.blocks("template").flatMap(withoutLabels);
  return blocks.flatMap((block, index) => {
    const place = { block, name: `template[${index}]`, field: "template" };
    return root.child(TEMPLATE, place, readTemplate) ?? [];
  });
}

/** Vault Agent ignores labels, as in `template "db" {}` or `{"template": {"db": {}, "cache": {}}}`. */
function withoutLabels(block: HclBlock): HclBlock[] {
  const { items } = block.object;
  const labeled = items.flatMap(({ keys, assigned, value }) =>
    !assigned && value.kind === "object" && !Object.hasOwn(TEMPLATE.keys, keys[0].name)
      ? [{ ...block, object: value }]
      : [],
  );
  return labeled.length > 0 && labeled.length === items.length ? labeled : [block];
}

type TemplateStanza = Stanza<keyof (typeof TEMPLATE)["keys"]>;

function readTemplate(stanza: TemplateStanza): TemplateSettings | undefined {
  const destination = stanza.word("destination");
  const uid = stanza.integer("uid", { min: 0 });
  const gid = stanza.integer("gid", { min: 0 });
  const rest = {
    ...readText(stanza),
    // As in Vault Agent, 0 means the default.
    permissions: stanza.value("perms", toFileMode) || undefined,
    // The application's container usually runs as another user, and only the pod can reach its volumes.
    ...(isInPod(stanza.context.environment) && { newPermissions: 0o644 }),
    user: stanza.word("user") ?? String(uid ?? ""),
    group: stanza.word("group") ?? String(gid ?? ""),
    keepsBackup: stanza.flag("backup") ?? false,
    makesFolders: stanza.flag("create_dest_dirs") ?? true,
    command: readTemplateCommand(stanza),
    wait: readWait(stanza),
  };
  if (destination === undefined && !stanza.isWrong("destination")) stanza.error("destination", "is missing");
  return destination === undefined ? undefined : { destination, ...rest };
}

/**
 * Kubernetes sets the first variable in every container, and injectors pass the configuration in the second.
 */
function isInPod(environment: TemplateStanza["context"]["environment"]): boolean {
  return (environment.exactly("KUBERNETES_SERVICE_HOST") ?? environment.find("CONFIG")) !== undefined;
}

function readWait(template: TemplateStanza): WaitSettings | undefined {
  const times = template.value("wait", (value) => (value.kind === "string" ? toTimes(value) : ""));
  if (template.isWrong("wait")) return undefined;
  if (times) return waitOf(times.split(":").map(Number));
  // The last of several blocks is used, as in consul-template.
  const block = template.blocks("wait").at(-1);
  if (block === undefined) return undefined;
  return template.child(WAIT, { block, name: "wait", field: "wait" }, (stanza) => {
    const isEnabled = stanza.flag("enabled") ?? true;
    const given = [stanza.durationMs("min"), stanza.durationMs("max")];
    return isEnabled ? waitOf(given) : undefined;
  });
}

function waitOf([minMs = 0, maxMs = 4 * minMs]: readonly (number | undefined)[]): WaitSettings {
  return { minMs, maxMs: Math.max(maxMs, minMs) };
}

/** `5s` or `5s:20s`, as in consul-template. @returns the same in milliseconds. @throws HclError */
function toTimes(value: HclValue & { readonly kind: "string" }): string {
  const times = value.value.split(":").map((text) => parseDurationMs(text.trim()));
  if (times.length <= 2 && times.every((time) => typeof time === "number")) return times.join(":");
  throw unfit(value, 'must be a block with min and max, or a string such as "5s:20s"');
}

export function readEnvTemplates(root: Stanza<"env_template">): readonly EnvTemplateSettings[] {
  const seen = new Set<string>();
  return root.blocks("env_template", 1).map((block, index) => {
    const [name = ""] = block.labels;
    const reason = rejectionOf(name, seen);
    if (reason !== undefined) root.context.problems.error(block.position, "env_template", reason);
    seen.add(name);
    const place = { block, name: `env_template[${index}]`, field: "env_template" };
    return { name, ...root.child(ENV_TEMPLATE, place, readText) };
  });
}

function rejectionOf(name: string, seen: ReadonlySet<string>): string | undefined {
  if (name === "" || /[=\0]/.test(name)) return "must be labeled with a valid environment variable name";
  return seen.has(name) ? "has the same name as an earlier one" : undefined;
}

function readText(stanza: Stanza<keyof typeof TEXT_KEYS>): TemplateText {
  const source = stanza.word("source");
  const written = stanza.text("contents");
  // Generated configurations often set both, and leave one empty.
  const contents = source !== undefined && written === "" ? undefined : written;
  if (source === undefined && contents === undefined && !stanza.isWrong("contents"))
    stanza.error("contents", "is missing: set contents to the template, or source to its file");
  if (source !== undefined && contents !== undefined)
    stanza.error("contents", "cannot be combined with source");
  return {
    source,
    contents,
    leftDelimiter: stanza.text("left_delimiter"),
    rightDelimiter: stanza.text("right_delimiter"),
    errorOnMissingKey: stanza.flag("error_on_missing_key"),
    isErrorFatal: stanza.flag("error_fatal") ?? true,
    deniedFunctions: [
      ...(stanza.words("function_denylist") ?? []),
      ...(stanza.words("function_blacklist") ?? []),
    ],
    sandboxPath: stanza.word("sandbox_path"),
  };
}
