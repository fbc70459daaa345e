// sys/mounts and sys/auth: the same handlers for secrets engines and auth methods. Terraform recognizes a
// missing mount by Vault's error text.

import type { RawJson } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { MemberEncoder } from "#sdk/framework/encoded-members.ts";
import { object, textMap } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireNoneDenied } from "../model/acl.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { type MountEntry, PLUGIN_TYPE } from "../state/mount-entry.ts";
import type { MountedPlugin } from "../state/mounted-plugin.ts";
import { requireAllowedManagedKeys } from "./managed-key-rules.ts";
import { eventOfMount, mountInfo, shownPath } from "./mount-info.ts";
import { mountPath, requireFreeName } from "./mount-names.ts";
import type { MountRemoval } from "./mount-removal.ts";
import { CASE_SENSITIVE_ALIAS, newSettings, requireSettingsSize, withListingTime } from "./mount-settings.ts";
import type { MountUpgrade } from "./mount-upgrade.ts";
import type { Mounts } from "./mounts.ts";
import { requireBuiltinVersion } from "./plugins/catalog-paths.ts";
import type { PluginRegistry } from "./plugins/plugin-registry.ts";
import { readTuning, TUNING, warnAboutLists, writeTuning } from "./tune-paths.ts";

type Kind = MountEntry["kind"];

const FIELDS = {
  path: text('Mount path. Example: "aws/east"'),
  type: text('Engine type. Example: "kv"'),
  description: text("Description of the mount."),
  config: object("Settings of this mount."),
  options: textMap("Engine-specific options. Example: version=2"),
  local: boolean("Do not replicate the mount to other clusters."),
  seal_wrap: apiOnly(boolean("Accepted for compatibility. The barrier encrypts all data.")),
  external_entropy_access: apiOnly(boolean("Accepted for compatibility.")),
  plugin_name: text('Name of the plugin, if type is "plugin".'),
  plugin_version: text("Version of a registered plugin."),
  case_sensitive_alias: CASE_SENSITIVE_ALIAS,
};
type EnableCall = SystemWriteCall<typeof FIELDS>;
type TuneCall = SystemWriteCall<typeof TUNING>;

export interface MountPathOptions {
  mounts: Mounts;
  removal: MountRemoval;
  upgrade: MountUpgrade;
  logger?: Logger;
  /** Absent: all engines are built in. */
  plugins?: PluginRegistry;
}

export function mountPaths(options: MountPathOptions): AnyPath<unknown>[] {
  return [...pathsOf("secret", options), ...pathsOf("auth", options)];
}

function pathsOf(kind: Kind, options: MountPathOptions): AnyPath<unknown>[] {
  const { mounts } = options;
  const route = kind === "auth" ? "auth" : "mounts";
  const access = kind === "auth" ? "sudo" : "token";
  return [
    systemPath({
      dataAtTop: true,
      pattern: route,
      summary: kind === "auth" ? "List the auth methods." : "List the secrets engines.",
      operations: { read: systemReads(async (call) => listing(mounts, kind, call)) },
    }),
    systemPath(FIELDS, {
      dataAtTop: true,
      pattern: `${route}/:path*`,
      ...(kind === "auth" && { changesAccess: true }),
      takesBounds: true,
      access,
      enablesMount: kind,
      summary: "Enable, read or disable a mount.",
      operations: {
        read: systemReads((call) => readMounts(mounts, kind, call)),
        update: systemWrites((call) => enable(options, kind, call)),
        delete: systemWrites((call) => disable(options, kind, call)),
      },
    }),
    tunePath(kind, options, { pattern: `${route}/:path*/tune`, access }),
  ];
}

function tunePath(
  kind: Kind,
  options: MountPathOptions,
  declared: { pattern: string; access: "sudo" | "token" },
): AnyPath<unknown> {
  const pathOf = ({ fields }: { fields: TuneCall["fields"] }) => storedPath(kind, `${fields.path}/`);
  return systemPath(TUNING, {
    ...declared,
    keepsOmitted: true,
    dataAtTop: true,
    takesBounds: true,
    summary: "Read or change the settings of a mount.",
    description: "Changing an auth method needs sudo on sys/auth/NAME/tune or sys/mounts/auth/NAME/tune.",
    operations: {
      read: systemReads((call) => readTuning(options.mounts, call, pathOf(call))),
      update: systemWrites((call) => writeTuning(options, call, pathOf(call))),
    },
  });
}

async function listing(
  mounts: Mounts,
  kind: Kind,
  call: { transaction: SystemWriteCall["transaction"]; request: { namespace: string } },
): Promise<Response> {
  const data: Record<string, RawJson> = {};
  const encoder = new MemberEncoder("mounts");
  for (const entry of await mounts.list(call.transaction, call.request.namespace, kind)) {
    data[shownPath(entry)] = await encoder.encode(mountInfo(entry, mounts.isMountable(kind, entry.type)));
  }
  return { data };
}

function storedPath(kind: Kind, path: string): string {
  return kind === "auth" ? `auth/${path}` : path;
}

function readMounts(mounts: Mounts, kind: Kind, call: SystemReadCall<typeof FIELDS>): Response {
  const path = `${withoutLastSlashes(call.fields.path ?? "")}/`;
  const entry = mounts.at(call.request.namespace, storedPath(kind, path));
  // Vault's Go client also reads auth methods at sys/mounts/auth/…, which needs no sudo.
  if (entry?.kind === "auth") requireNoneDenied(call, [`sys/${withoutLastSlashes(entry.path)}`]);
  if (entry) return { data: mountInfo(entry, mounts.isMountable(entry.kind, entry.type)) };
  const what = kind === "auth" ? "No auth engine at" : "No secret engine mount at";
  throwInvalid(`${what} ${path}`);
}

async function enable(options: MountPathOptions, kind: Kind, call: EnableCall): Promise<undefined> {
  const { mounts } = options;
  const { fields, transaction, request } = call;
  const path = mountPath(fields.path ?? "");
  if (kind === "secret") requireFreeName(path, "mount");
  const plugin = await requestedPlugin(options, kind, call);
  const { type, options: given } = plugin
    ? { type: typeName(fields), options: fields.options }
    : requestedType(kind, fields);
  if (!plugin) requireBuiltIn(options, kind, { type, fields });
  const config = withListingTime(newSettings(fields.config ?? {}), transaction.nowMs);
  requireSettingsSize({ description: fields.description ?? "", options: given ?? {}, config });
  requireAllowedManagedKeys(call, config);
  const problem =
    (plugin ? undefined : mounts.optionsProblem(kind, type, given ?? {})) ?? mounts.ttlsProblem(config);
  if (problem !== undefined) throwInvalid(problem);
  mounts.requireIdentityKey(transaction, request.namespace, config);
  await mounts.add(transaction, request.namespace, {
    namespacePath: request.namespacePath,
    path: storedPath(kind, path),
    kind,
    type,
    options: given ?? {},
    config,
    ...(plugin && { plugin }),
    ...(fields.description !== undefined && { description: fields.description }),
    ...(fields.local !== undefined && { local: fields.local }),
    ...(fields.seal_wrap !== undefined && { sealWrap: fields.seal_wrap }),
    ...(fields.external_entropy_access !== undefined && {
      externalEntropyAccess: fields.external_entropy_access,
    }),
  });
  warnAboutLists({ call, logger: options.logger }, storedPath(kind, path), fields.config ?? {});
  call.emitEvent(eventOfMount(kind, "enable"), { metadata: { mount_path: path, type } });
  return undefined;
}

/** With the type `plugin`, `plugin_name` is the type. */
function typeName(fields: EnableCall["fields"]): string {
  const named = fields.type === PLUGIN_TYPE ? fields.plugin_name : fields.type;
  return named ? named : throwInvalid("backend type must be specified as a string");
}

/** A registered plugin overrides a built-in engine of the same name, except for `kv`, as in Vault. */
async function requestedPlugin(
  { plugins }: MountPathOptions,
  kind: Kind,
  { fields, transaction }: EnableCall,
): Promise<MountedPlugin | undefined> {
  const name = typeName(fields);
  const version = fields.plugin_version || String(fields.config?.plugin_version ?? "");
  if (!plugins || /^kv(-v[12])?$/.test(name) || /\bbuiltin\b/.test(version)) return undefined;
  return plugins.forNewMount(transaction, { type: kind, name, version });
}

function requireBuiltIn(
  options: MountPathOptions,
  kind: Kind,
  { type, fields }: { type: string; fields: EnableCall["fields"] },
): void {
  requireMountable(options.mounts, kind, type);
  for (const version of [fields.plugin_version, fields.config?.plugin_version]) {
    requireBuiltinVersion({ kind, type }, version);
  }
}

/** `kv-v2` means kv with an option. */
function requestedType(
  kind: Kind,
  fields: EnableCall["fields"],
): { type: string; options: Readonly<Record<string, string>> | undefined } {
  const named = typeName(fields);
  const versioned = kind === "secret" && /^kv-v([12])$/.exec(named);
  if (!versioned && kind === "secret" && named !== "kv" && fields.options?.version) {
    throwInvalid(`secrets engine "${named}" does not allow setting a version`);
  }
  if (!versioned) return { type: named, options: fields.options };
  return { type: "kv", options: { ...fields.options, version: versioned[1] ?? "1" } };
}

/** Engines of Vault and OpenBao that Coffer's catalog does not have. */
const NOT_YET: Readonly<Record<Kind, string>> = {
  auth: "saml",
  secret: "keymgmt spiffe transform",
};
/** The subset that HashiCorp also publishes as plugin binaries. */
const AS_PLUGINS: Readonly<Record<Kind, string>> = {
  auth: "cf kerberos oci",
  secret: "ad gcpkms mongodbatlas terraform",
};

function requireMountable(mounts: Mounts, kind: Kind, type: string): void {
  if (mounts.isMountable(kind, type)) return;
  if (kind === "auth" && type === "token") throwInvalid("token credential backend cannot be instantiated");
  if (["system", "cubbyhole", "identity"].includes(type))
    throwInvalid(`mount type of "${type}" is not mountable`);
  const knows = (names: string) => names.split(" ").includes(type);
  const plugin = `vault-plugin-${kind === "auth" ? "auth" : "secrets"}-${type}`;
  const hint = knows(NOT_YET[kind])
    ? " is not supported by Coffer yet"
    : knows(AS_PLUGINS[kind])
      ? `: register HashiCorp's ${plugin} first (vault plugin register)`
      : "";
  throwInvalid(`plugin not found in the catalog: ${type}${hint}`);
}

const WAITS_FOR_LEASES =
  "The mount is disabled but keeps its path until its leases are revoked: an external system is " +
  "unreachable or rejects the revocation. See sys/leases?type=irrevocable and sys/leases/revoke-force.";

const STILL_DELETES =
  "The mount is disabled and its data is still being deleted. Failures are retried and logged on the active node.";

function disable({ mounts, removal }: MountPathOptions, kind: Kind, call: EnableCall): undefined {
  const path = mountPath(call.fields.path ?? "");
  if (kind === "secret") requireFreeName(path, "unmount");
  if (kind === "auth" && path === "token/") throwInvalid("token credential backend cannot be disabled");
  const { namespace } = call.request;
  const entry = mounts.at(namespace, storedPath(kind, path));
  if (!entry) return undefined;
  const job = removal.begin(call.transaction, namespace, entry);
  call.emitEvent(eventOfMount(kind, "disable"), { metadata: { mount_path: path, type: entry.type } });
  call.afterCommit(async () => {
    const isDone = await removal.finished(job);
    return isDone ? undefined : { warnings: [mounts.hasLeases(entry) ? WAITS_FOR_LEASES : STILL_DELETES] };
  });
  return undefined;
}
