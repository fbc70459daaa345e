// `agent generate-config`: a first configuration for a program that reads secrets from its environment.
import { writeFile } from "node:fs/promises";
import { type FlagSet, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, textsOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { openTokenHelper } from "../../token-helper.ts";
import { findSecret } from "../kv/secret-path.ts";

/** Below a path that ends in `*`. */
const MAX_SECRETS = 1000;

const generateConfig = defineCommand({
  summary: "Generate a configuration for the agent",
  usage: "[options] [FILE]",
  description: [
    "Generates an agent configuration that runs an application with secrets as environment variables, " +
      "one for each field of the secrets at the given paths. The file is agent.hcl unless another name " +
      "is specified. It contains no secret values.",
    "The agent uses the token that `login` stored, which is suitable for testing only: configure another auth method for production.",
  ],
  examples: [
    [
      "Run ./my-app with all secrets under secret/my-app:",
      'agent generate-config -type=env-template -exec="./my-app -v" -path="secret/my-app/*"',
    ],
  ],
  flags: {
    type: textFlag('Type of configuration. Only "env-template" is supported.', { choices: ["env-template"] }),
    path: textsFlag(
      "Path of a key-value secret. A trailing /* selects all secrets under it. Can be given multiple times.",
    ),
    exec: textFlag('Command to run, with its arguments. The default is "env", which prints the variables.'),
  },
  output: "plain",
  predict: ["file"],
  async run(call) {
    const { type, path: paths, exec = "env" } = call.flags;
    if (type !== undefined && type !== "env-template")
      throw new CliError(`"${type}" is not a supported configuration type: use -type=env-template`);
    if (paths.length === 0) throw new CliError('specify the secrets, for example -path="secret/my-app"');
    const secrets: SecretFields[] = [];
    for (const path of paths) secrets.push(...(await fieldsAt(call, cleanPath(path))));
    const { origin } = await call.client();
    const tokenFile = (await openTokenHelper(call.terminal)).path;
    const text = agentConfiguration({
      address: origin,
      tokenFile,
      command: exec.trim().split(/\s+/),
      secrets,
    });
    const file = call.argument(0) || "agent.hcl";
    await writeFile(file, text).catch((error: Error) => {
      throw new CliError(`could not write ${file}: ${error.message}`, 2, error);
    });
    call.say(`Successfully generated "${file}" configuration file!`);
    call.warn(
      "Warning: the generated file uses 'token_file' authentication method, which is not suitable for production environments.",
    );
  },
});

async function fieldsAt(call: Call<FlagSet>, path: string): Promise<SecretFields[]> {
  if (path.endsWith("/*")) return await fieldsBelow(call, path.slice(0, -2));
  if (path.includes("*")) throw new CliError(`-path can contain * only as its last segment: ${path}`);
  const secret = await findSecret(call, withoutData(path), undefined);
  const apiPath = secret.apiPath("data");
  const data = (await call.readExisting("Error reading", apiPath))?.data;
  const fields = secret.isVersioned ? data?.data : data;
  if (!isJsonObject(fields)) throw new CliError(`no secret exists at ${apiPath}`, 2);
  return [{ path: apiPath, isVersioned: secret.isVersioned, fields: Object.keys(fields).sort() }];
}

async function fieldsBelow(call: Call<FlagSet>, folder: string): Promise<SecretFields[]> {
  const found: SecretFields[] = [];
  const folders = [withoutData(folder)];
  for (let at = folders.shift(); at !== undefined; at = folders.shift()) {
    const listed = (await findSecret(call, at, undefined)).apiPath("metadata");
    const keys = (await call.list("Error listing", listed))?.data?.keys;
    for (const name of textsOf(keys)) {
      if (name.endsWith("/")) folders.push(`${at}/${name.slice(0, -1)}`);
      else found.push(...(await fieldsAt(call, `${at}/${name}`)));
      if (found.length > MAX_SECRETS)
        throw new CliError(`there are more than ${MAX_SECRETS} secrets under ${folder}`);
    }
  }
  return found;
}

/** Accepts paths with and without `data/`: `findSecret` adds it where the engine needs it. */
function withoutData(path: string): string {
  return path.replace(/^([^/]+)\/(?:data|metadata)\//, "$1/");
}

export const group: CommandGroup = {
  description: "Logs in automatically, and provides secrets as files or environment variables.",
  examples: [],
  entries: { "generate-config": generateConfig },
};

interface SecretFields {
  /** API path, which contains `data/` in an engine of version 2. */
  readonly path: string;
  readonly isVersioned: boolean;
  readonly fields: readonly string[];
}

interface WantedConfiguration {
  readonly address: string;
  readonly tokenFile: string;
  readonly command: readonly string[];
  readonly secrets: readonly SecretFields[];
}

/** A JSON string is also a valid HCL string. */
const quoted = (text: string): string => JSON.stringify(text);

function agentConfiguration({ address, tokenFile, command, secrets }: WantedConfiguration): string {
  const variables = secrets.flatMap(({ path, isVersioned, fields }) =>
    fields.map((field) => ({
      name: variableName(path, field),
      contents: template(path, isVersioned, field),
    })),
  );
  const texts = withOwnNames(variables).map(
    ({ name, contents }) => `env_template ${quoted(name)} {
  contents             = ${quoted(contents)}
  error_on_missing_key = true
}
`,
  );
  return `auto_auth {
  method {
    type = "token_file"

    config {
      token_file_path = ${quoted(tokenFile)}
    }
  }
}

template_config {
  static_secret_render_interval = "5m"
  exit_on_retry_failure         = true
}

vault {
  address = ${quoted(address)}
}

${texts.join("")}
exec {
  command                   = [${command.map(quoted).join(", ")}]
  restart_on_secret_changes = "always"
  restart_stop_signal       = "SIGTERM"
}
`;
}

/** `FOO_PASSWORD` for the field `password` of `secret/data/foo`. */
function variableName(path: string, field: string): string {
  const words = [path.slice(path.lastIndexOf("/") + 1), field].join("_").split(/[^\p{L}\p{N}]+/u);
  return words
    .filter((word) => word !== "")
    .join("_")
    .toUpperCase();
}

/** Secrets in different folders may have the same name, but variable names must be unique. */
function withOwnNames<T extends { readonly name: string }>(variables: readonly T[]): T[] {
  const seen = new Map<string, number>();
  return variables.map((variable) => {
    const count = (seen.get(variable.name) ?? 0) + 1;
    seen.set(variable.name, count);
    return count === 1 ? variable : { ...variable, name: `${variable.name}_${count}` };
  });
}

function template(path: string, isVersioned: boolean, field: string): string {
  const data = isVersioned ? ".Data.data" : ".Data";
  const value = /^[\p{L}_][\p{L}\p{N}_]*$/u.test(field)
    ? `${data}.${field}`
    : `index ${data} ${JSON.stringify(field)}`;
  return `{{ with secret ${JSON.stringify(path)} }}{{ ${value} }}{{ end }}`;
}
