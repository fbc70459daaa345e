// The files that annotations request, one per name after `agent-inject-secret-` or `agent-inject-template-`.
import { posix } from "node:path";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { type Annotations, nonEmpty, PREFIX } from "./annotations.ts";
import { Rejection } from "./rejection.ts";

/** In this order: `agent-inject-template-file-x` also begins with `agent-inject-template-`. */
const NAMING = ["agent-inject-secret-", "agent-inject-template-file-", "agent-inject-template-"];

const KEEPS_CASE = "preserve-secret-case";

export interface SecretFile {
  /** The directory, which is a volume. */
  readonly folder: string;
  /** The block `template` for the agent's configuration. */
  readonly template: object;
}

/** @throws Rejection */
export function secretFiles(annotations: Annotations): SecretFile[] {
  const contentsOf = defaultTemplate(annotations.text("agent-inject-default-template"));
  const names = new Set<string>();
  for (const [annotation, text] of annotations.below("")) {
    const beginning = NAMING.find((known) => annotation.startsWith(known));
    const name = beginning && annotation.slice(beginning.length);
    if (name && text.trim() !== "") names.add(name);
  }
  return [...names].map((name) => secretFile(annotations, name, contentsOf));
}

/** vault-k8s treats any other value as "false", and pods that rely on its file names must keep working. */
export function unclearCases(annotations: Annotations): string[] {
  return annotations.below(KEEPS_CASE).flatMap(([rest, text]) => {
    if (text === "" || parseBoolean(text) !== undefined) return [];
    return [`annotation ${PREFIX}${KEEPS_CASE}${rest} is treated as "false": write "true" to keep the case`];
  });
}

function secretFile(
  annotations: Annotations,
  name: string,
  contentsOf: (path: string) => string,
): SecretFile {
  const ofSecret = (setting: string): string => annotations.text(`${setting}-${name}`);
  const folder = annotations.has(`secret-volume-path-${name}`)
    ? ofSecret("secret-volume-path")
    : annotations.text("secret-volume-path");
  const written = ofSecret("agent-inject-template");
  const source = written === "" ? ofSecret("agent-inject-template-file") : "";
  const file = ofSecret("agent-inject-file");
  const ownCase = `${KEEPS_CASE}-${name}`;
  const keepsCase = parseBoolean(annotations.text(annotations.has(ownCase) ? ownCase : KEEPS_CASE)) ?? false;
  const perms = ofSecret("agent-inject-perms");
  if (!/^(0?[0-7]{3,4})?$/.test(perms)) {
    const advice = 'write an octal mode, such as "0440"';
    throw new Rejection("agent", `annotation ${PREFIX}agent-inject-perms-${name}: ${advice}`);
  }
  const contents = source === "" ? written || contentsOf(ofSecret("agent-inject-secret")) : "";
  return {
    folder,
    template: {
      destination:
        file === "" ? `${folder}/${keepsCase ? name : name.toLowerCase()}` : posix.join(folder, file),
      ...(contents !== "" && { contents }),
      left_delimiter: ofSecret("agent-template-left-delim") || "{{",
      right_delimiter: ofSecret("agent-template-right-delim") || "}}",
      ...nonEmpty({
        command: ofSecret("agent-inject-command"),
        source,
        perms,
      }),
      ...(ofSecret("error-on-missing-key") !== "" && {
        error_on_missing_key: annotations.flag(`error-on-missing-key-${name}`),
      }),
    },
  };
}

/** @returns a function that generates the template for a path */
function defaultTemplate(kind: string): (path: string) => string {
  switch (kind.toLowerCase()) {
    case "map":
      return (path) =>
        `{{ with secret "${path}" }}{{ range $k, $v := .Data }}{{ $k }}: {{ $v }}\n{{ end }}{{ end }}`;
    case "json":
      return (path) => `{{ with secret "${path}" }}{{ .Data | toJSON }}\n{{ end }}`;
    default:
      throw new Rejection(
        "agent",
        `invalid default template type: ${kind.toLowerCase()}`,
        "write map or json in agent-inject-default-template",
      );
  }
}
