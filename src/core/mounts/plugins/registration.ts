// Parses the registration of a plugin, as leniently as Vault does.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { keepFlag } from "#sdk/logical/fields/keep-flag.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { PluginType, RegisteredPlugin } from "../../state/plugin-registration.ts";

/** In the order of Vault's responses. */
export const PLUGIN_TYPES: readonly PluginType[] = ["auth", "database", "secret"];

export const REGISTRATION = {
  name: text('Name of the plugin. Example: "openldap"'),
  type: text("auth, database or secret."),
  version: text('Semantic version. Example: "v1.2.3"'),
  sha256: text("SHA-256 of the plugin's file, in hexadecimal."),
  command: text("Name of the file in the plugin directory."),
  args: textList("Arguments to pass to the plugin."),
  env: textList("Environment variables for the plugin, as NAME=value. Never returned."),
  env_set: keepFlag("env"),
  oci_image: apiOnly(text("Not supported: plugins do not run in containers.")),
  runtime: apiOnly(text("Not supported: plugins do not run in containers.")),
  oci: apiOnly(boolean("Not supported: plugins do not run in containers.")),
  download: apiOnly(boolean("Not supported: plugins are not downloaded.")),
};

type RegistrationFields = FieldValues<typeof REGISTRATION>;

export function registrationOf(given: RegistrationFields): RegisteredPlugin {
  const { name = "", type = "", version = "", sha256 = "", env = [] } = given;
  if (given.oci_image || given.runtime || given.oci)
    throwInvalid("plugins do not run in containers: omit oci_image and runtime");
  if (given.download)
    throwInvalid("plugins are not downloaded: put the file in each node's plugin directory");
  if (sha256 === "")
    throwInvalid("sha256 must be provided: the SHA-256 of the plugin's file, in hexadecimal");
  if (!/^[0-9a-f]{64}$/i.test(sha256)) throwInvalid("sha256: expected 64 hexadecimal digits");
  const nameless = env.findIndex((entry) => !/^[^=\0]+=/.test(entry));
  if (nameless >= 0) throwInvalid(`env: expected NAME=value in entry ${nameless + 1}`);
  return {
    type: pluginType(type),
    name,
    version: pluginVersion(version),
    ...commandOf(given),
    env,
    sha256: sha256.toLowerCase(),
  };
}

/** The environment may hold secrets, so another program does not inherit it. @throws VaultError */
export function withStoredEnv(plugin: RegisteredPlugin, stored?: RegisteredPlugin): RegisteredPlugin {
  if (stored?.command !== plugin.command)
    throwInvalid("env is missing: it is kept only for the same plugin version and command");
  return { ...plugin, env: stored.env };
}

/** Older clients append the arguments to the command. */
function commandOf({
  command = "",
  args = [],
}: RegistrationFields): Pick<RegisteredPlugin, "command" | "args"> {
  const [file = "", ...rest] = command.trim().split(/\s+/);
  if (file === "") throwInvalid("command must be provided: the name of a file in the plugin directory");
  if (rest.length > 0 && args.length > 0) throwInvalid("must not specify args in command and args field");
  if (file.startsWith("/") || file.split("/").includes("..")) {
    throwInvalid("command: expected the name of a file in the plugin directory, without its path");
  }
  return { command: file, args: rest.length > 0 ? rest : args };
}

export function pluginType(type: string): PluginType {
  const known = PLUGIN_TYPES.find((one) => one === type);
  return known ?? throwInvalid(`${JSON.stringify(type)} is not a supported plugin type`);
}

const VERSION = /^v?(\d+)(?:\.(\d+))?(?:\.(\d+))?(-[\dA-Za-z.-]+)?(\+[\dA-Za-z.-]+)?$/;

/** `1.2` becomes `v1.2.0`, and "" stays. @throws VaultError invalid_request */
export function pluginVersion(version: string): string {
  if (version === "") return "";
  const [, major, minor = "0", patch = "0", early = "", metadata = ""] = VERSION.exec(version) ?? [];
  if (major === undefined) throwInvalid(`version ${JSON.stringify(version)} is not a valid semantic version`);
  const whole = `v${major}.${minor}.${patch}${early}${metadata}`;
  if (metadata.slice(1).split(".").includes("builtin")) {
    throwInvalid(`version "${whole}" is not allowed because 'builtin' is a reserved metadata identifier`);
  }
  return whole;
}
