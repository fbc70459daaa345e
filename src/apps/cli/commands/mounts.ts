// Flags, bodies and tables of the commands for secrets engines and for auth methods, since both are mounts.
import { parseDurationSeconds } from "#lib/base/duration.ts";
import {
  durationFlag,
  type Flag,
  type FlagSet,
  type FlagValues,
  integerFlag,
  maybeFlag,
  namesFlag,
  pairsFlag,
  switchFlag,
  textFlag,
} from "#lib/base/flags/flag.ts";
import {
  definedMembers,
  isJsonObject,
  type Json,
  type JsonObject,
  numberOf,
  objectOf,
} from "#lib/client/json-text.ts";
import type { Call } from "../call.ts";
import { cleanPath } from "../input/paths.ts";
import { printTable, printValue } from "../output/print.ts";
import { plainText } from "../output/text.ts";

/** `system` or a negative duration selects the server's default TTL, as in Vault's client. */
function ttlFlag(help: string): Flag<string | undefined> {
  const flag = durationFlag(`${help} The default, "system", uses the server's setting.`);
  const isSystem = (text: string): boolean => text === "system" || parseDurationSeconds(text) === "negative";
  return { ...flag, parse: (text, earlier) => (isSystem(text) ? "system" : flag.parse(text, earlier)) };
}

/** Settings that `enable` takes and `tune` changes. */
export const configFlags = {
  "allowed-response-headers": namesFlag(
    "Response header that the mount is allowed to set. Repeatable or comma-separated.",
  ),
  "audit-non-hmac-request-keys": namesFlag(
    "Request key that audit devices do not hash. Repeatable or comma-separated.",
  ),
  "audit-non-hmac-response-keys": namesFlag(
    "Response key that audit devices do not hash. Repeatable or comma-separated.",
  ),
  "default-lease-ttl": ttlFlag("Default TTL of leases and tokens."),
  description: textFlag("Description of the mount."),
  "identity-token-key": textFlag(
    "Name of the key in identity/oidc/key that signs identity tokens of the mount.",
  ),
  "listing-visibility": textFlag("unauth: list the mount before login; hidden: do not list it.", {
    choices: ["unauth", "hidden"],
  }),
  "max-lease-ttl": ttlFlag("Maximum TTL of leases and tokens."),
  options: pairsFlag("Option specific to the type of the mount. Can be given multiple times."),
  "override-pinned-version": maybeFlag(
    "Use -plugin-version even if another version is pinned. Vault Enterprise only.",
  ),
  "passthrough-request-headers": namesFlag(
    "Request header that is passed to the mount. Repeatable or comma-separated.",
  ),
  "plugin-version": textFlag("Version of the plugin."),
  "trim-request-trailing-slashes": maybeFlag("Whether to trim trailing slashes from request paths."),
  version: integerFlag("Version of the engine, for types with several versions."),
};

export const enableFlags = {
  ...configFlags,
  "external-entropy-access": switchFlag("Allow the mount to use the server's external entropy source."),
  "force-no-cache": switchFlag("Disable caching for this mount."),
  local: switchFlag("Do not replicate the mount to other clusters."),
  path: textFlag("Path of the mount. The default is its type."),
  "plugin-name": textFlag("Name of the plugin in the catalog, when the type is plugin."),
  "seal-wrap": switchFlag("Accepted for compatibility with Vault. It has no effect."),
};

/** For secrets engines only. */
export const engineFlags = {
  "allowed-managed-keys": namesFlag(
    "Name of a managed key that the mount is allowed to use. Repeatable or comma-separated.",
  ),
  "delegated-auth-accessors": namesFlag(
    "Accessor of an auth method that may authenticate requests for the mount. Repeatable or comma-separated.",
  ),
};

export const tokenTypeFlag = {
  "token-type": textFlag(
    "Type of the tokens issued by logins: default-service, default-batch, service or batch.",
    {
      choices: ["default-service", "default-batch", "service", "batch"],
    },
  ),
};

type ConfigValues = { readonly [Name in keyof typeof configFlags]: (typeof configFlags)[Name]["absent"] } & {
  readonly "token-type"?: string | undefined;
} & Partial<FlagValues<typeof engineFlags>>;

/** A tune request that changes only the given settings. */
export function tuneBody(flags: ConfigValues): JsonObject {
  return {
    ...configBody(flags),
    ...definedMembers({ description: flags.description, options: optionsBody(flags) }),
  };
}

/** The settings that were given, by their API names, without `description`, `options` and `version`. */
function configBody(flags: ConfigValues): JsonObject {
  return definedMembers({
    default_lease_ttl: flags["default-lease-ttl"],
    max_lease_ttl: flags["max-lease-ttl"],
    listing_visibility: flags["listing-visibility"],
    token_type: flags["token-type"],
    allowed_response_headers: list(flags["allowed-response-headers"]),
    audit_non_hmac_request_keys: list(flags["audit-non-hmac-request-keys"]),
    audit_non_hmac_response_keys: list(flags["audit-non-hmac-response-keys"]),
    passthrough_request_headers: list(flags["passthrough-request-headers"]),
    plugin_version: flags["plugin-version"],
    identity_token_key: flags["identity-token-key"],
    trim_request_trailing_slashes: flags["trim-request-trailing-slashes"],
    override_pinned_version: flags["override-pinned-version"],
    allowed_managed_keys: list(flags["allowed-managed-keys"]),
    delegated_auth_accessors: list(flags["delegated-auth-accessors"]),
  });
}

/** `undefined` when neither options nor a version were given. */
function optionsBody(flags: ConfigValues): JsonObject | undefined {
  const options =
    flags.version === undefined ? flags.options : { ...flags.options, version: String(flags.version) };
  return Object.keys(options).length === 0 ? undefined : options;
}

/** A single empty string clears the list. */
function list(texts: readonly string[] = []): readonly string[] | undefined {
  if (texts.length === 0) return undefined;
  return texts.length === 1 && texts[0] === "" ? [] : texts;
}

interface NewMount {
  readonly type: string;
  /** Without leading and trailing slashes. */
  readonly path: string;
  readonly body: JsonObject;
}

export function newMount(type: string, flags: FlagValues<typeof enableFlags> & ConfigValues): NewMount {
  const plugin = flags["plugin-name"];
  const realType = type === "plugin" && plugin !== undefined ? plugin : type;
  return {
    type: realType,
    path: cleanPath(flags.path ?? realType),
    body: {
      type: realType,
      description: flags.description ?? "",
      config: { ...configBody(flags), force_no_cache: flags["force-no-cache"] },
      local: flags.local,
      seal_wrap: flags["seal-wrap"],
      external_entropy_access: flags["external-entropy-access"],
      ...definedMembers({ options: optionsBody(flags), plugin_version: flags["plugin-version"] }),
    },
  };
}

interface MountTableOptions {
  readonly detailed: boolean;
  readonly kind: "secrets" | "auth";
}

type Column = readonly [title: string, cell: (mount: JsonObject) => Json | undefined];

const SHORT: readonly Column[] = [
  ["Type", ({ type }) => type],
  ["Accessor", ({ accessor }) => accessor],
  ["Description", ({ description }) => description],
];
const VERSION: Column = ["Version", ({ plugin_version }) => plugin_version];

const DETAILED = (kind: MountTableOptions["kind"]): readonly Column[] => [
  ["Plugin", ({ type }) => type],
  ["Accessor", ({ accessor }) => accessor],
  ["Default TTL", (mount) => ttlText(mount, "default_lease_ttl")],
  ["Max TTL", (mount) => ttlText(mount, "max_lease_ttl")],
  kind === "auth"
    ? ["Token Type", ({ config }) => objectOf(config).token_type]
    : ["Force No Cache", ({ config }) => objectOf(config).force_no_cache],
  ["Replication", ({ local }) => (local === true ? "local" : "replicated")],
  ["Seal Wrap", ({ seal_wrap }) => seal_wrap],
  ["External Entropy Access", ({ external_entropy_access }) => external_entropy_access],
  ["Options", ({ options }) => options ?? {}],
  ["Description", ({ description }) => description],
  ["UUID", ({ uuid }) => uuid],
  VERSION,
  ["Running Version", ({ running_plugin_version }) => running_plugin_version],
  ["Running SHA256", ({ running_sha256 }) => running_sha256],
  ["Deprecation Status", ({ deprecation_status }) => deprecation_status],
];

/** Vault's client prints this field even if the server does not return it. */
function withDeprecation(mounts: JsonObject): JsonObject {
  const entries = Object.entries(mounts).map(([path, mount]) => [
    path,
    isJsonObject(mount) ? { deprecation_status: "", ...mount } : mount,
  ]);
  return Object.fromEntries(entries) as JsonObject;
}

/** Prints the mounts as a short table, or with `detailed` with all details. */
export async function printMounts(
  call: Call<FlagSet>,
  mounts: JsonObject,
  { detailed, kind }: MountTableOptions,
): Promise<undefined> {
  if (call.format !== "table") return await printValue(call, withDeprecation(mounts));
  const columns = detailed ? DETAILED(kind) : kind === "auth" ? [...SHORT, VERSION] : SHORT;
  const rows = Object.keys(mounts)
    .sort()
    .map((path) => [path, ...columns.map(([, cell]) => plainText(cell(objectOf(mounts[path])) ?? ""))]);
  printTable(call, [["Path", ...columns.map(([title]) => title)], ...rows]);
}

function ttlText({ type, config }: JsonObject, name: string): Json | undefined {
  if (type === "system" || type === "cubbyhole") return "";
  const ttl = objectOf(config)[name];
  return (numberOf(ttl) ?? 0) === 0 ? "system" : ttl;
}
