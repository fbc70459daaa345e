// sys/plugins/reload: reopens mounts, which clears their caches and restarts plugin processes. Terraform
// calls it after changing the size of transit's cache.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../../model/system-path.ts";
import { type MountEntry, pathFromRoot, storedAt } from "../../state/mount-entry.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { Transactor } from "../../state/transactor.ts";
import { mountPath } from "../mount-names.ts";
import type { Mounts } from "../mounts.ts";

const SCOPE = text("Optional: global. Mounts are always reloaded on all nodes.");
const BY_NAME = {
  type: text("auth, database, secret or unknown."),
  name: text("Name of the plugin."),
  scope: SCOPE,
};
const BACKEND = {
  plugin: text("Reload all mounts of this plugin in this namespace."),
  mounts: textList("Reload these mounts. Example: transit/,auth/userpass/"),
  scope: SCOPE,
};
type BackendCall = SystemWriteCall<typeof BACKEND>;

interface PluginName {
  readonly name: string;
  /** Default: any. */
  readonly kind?: string | undefined;
}

interface ReloadOptions {
  readonly mounts: Mounts;
  readonly transactor: Transactor;
  /** Waits until the mount's new plugin process runs. */
  start(mount: { readonly namespace: string; readonly accessor: string }): Promise<void>;
}

export function pluginReloadPaths(options: ReloadOptions): AnyPath<unknown>[] {
  const { mounts } = options;
  return [
    systemPath(BACKEND, {
      pattern: "plugins/reload/backend",
      inNamespaces: true,
      summary: "Reload mounts, or all mounts of a plugin.",
      operations: { update: systemWrites((call) => reloadBackend(options, call)) },
    }),
    systemPath(BY_NAME, {
      pattern: "plugins/reload/:type/:name",
      inNamespaces: true,
      summary:
        "Reload all mounts of a plugin. In the root namespace, this includes external plugins in all namespaces.",
      operations: {
        update: systemWrites(async (call) => {
          const { type, name = "", scope } = call.fields;
          const kind = type === "unknown" ? undefined : type;
          const own = await mountsOf(mounts, call, { name, kind });
          const others = await mountsInOtherNamespaces(mounts, call, { name, kind });
          return reload(options, call, { listed: [...own, ...others], scope });
        }),
      },
    }),
  ];
}

async function reloadBackend(options: ReloadOptions, call: BackendCall): Promise<Response> {
  const { mounts } = options;
  const { plugin = "", mounts: paths = [], scope } = call.fields;
  if (plugin !== "" && paths.length > 0) throwInvalid("plugin and mounts cannot be set at the same time");
  if (plugin === "" && paths.length === 0) throwInvalid("plugin or mounts must be provided");
  const listed =
    plugin === ""
      ? paths.map((path) => mountAt(mounts, call, path))
      : await mountsOf(mounts, call, { name: plugin });
  return reload(options, call, { listed, scope });
}

function mountAt(mounts: Mounts, { request }: SystemWriteCall, path: string): MountEntry {
  const entry = mounts.at(request.namespace, mountPath(path));
  if (entry !== undefined) return entry;
  throwInvalid(`cannot fetch mount entry on ${JSON.stringify(path)}`);
}

async function mountsOf(
  mounts: Mounts,
  { transaction, request }: SystemWriteCall,
  { name, kind }: PluginName,
): Promise<MountEntry[]> {
  const kinds = (["secret", "auth"] as const).filter((one) => kind === undefined || one === kind);
  const entries = await Promise.all(kinds.map((one) => mounts.list(transaction, request.namespace, one)));
  return entries.flat().filter(({ type }) => type === name);
}

/** The catalog and its pins serve all namespaces, so an upgrade in the root namespace must reach them all. */
async function mountsInOtherNamespaces(
  mounts: Mounts,
  { transaction, request }: SystemWriteCall,
  { name, kind }: PluginName,
): Promise<MountEntry[]> {
  if (request.namespace !== ROOT_NAMESPACE) return [];
  return (await mounts.ofPlugins(transaction)).filter(
    (entry) =>
      storedAt(entry).namespace !== ROOT_NAMESPACE &&
      entry.type === name &&
      (kind ?? entry.kind) === entry.kind,
  );
}

/** Mounts that do not fit the request's own commit follow in further ones, before the response is sent. */
function reload(
  options: ReloadOptions,
  call: SystemWriteCall,
  { listed, scope = "" }: { readonly listed: readonly MountEntry[]; readonly scope: string | undefined },
): Response {
  const { mounts, transactor } = options;
  const { transaction, request } = call;
  if (scope !== "" && scope !== "global") throwInvalid("reload scope must be omitted or 'global'");
  const response = { data: { reload_id: request.id }, ...(scope === "global" && { status: 202 }) };
  const first = rewriteStep(mounts, transaction, listed, request.id);
  if (first.rewritten.length === 0) return { ...response, warnings: ["no plugins were reloaded"] };
  if (first.remaining.length === 0 && !first.rewritten.some(({ plugin }) => plugin)) return response;
  call.afterCommit(async () => {
    const warnings = await startPlugins(options, call, first.rewritten);
    for (let { remaining } = first; remaining.length > 0;) {
      const { result } = await transactor.run((next) => {
        call.authorizeAgain();
        return rewriteStep(mounts, next, remaining, request.id);
      }, transaction.note?.origin);
      warnings.push(...(await startPlugins(options, call, result.rewritten)));
      remaining = result.remaining;
    }
    return { ...response, warnings: [...new Set(warnings)] };
  });
  return response;
}

/** Every thread of every node reopens a mount whose record has a new version. */
function rewriteStep(
  mounts: Mounts,
  transaction: Transaction,
  listed: readonly MountEntry[],
  reloadId: string,
): { rewritten: MountEntry[]; remaining: readonly MountEntry[] } {
  transaction.extraBytes = MAX_EXTRA_BYTES;
  const rewritten: MountEntry[] = [];
  for (const [index, outdated] of listed.entries()) {
    if (transaction.isStepFull) return { rewritten, remaining: listed.slice(index) };
    // Writing back a listed entry could undo a disable, move or tune that committed since the listing.
    const { namespace, uuid } = storedAt(outdated);
    const atPath = mounts.forChange(transaction, namespace, outdated.path);
    const entry =
      atPath?.uuid === uuid ? atPath : mounts.byAccessor(transaction, namespace, outdated.accessor);
    if (!entry) continue;
    const { plugin } = entry;
    mounts.change(transaction, namespace, plugin ? { ...entry, plugin: { ...plugin, reloadId } } : entry);
    rewritten.push(entry);
  }
  return { rewritten, remaining: [] };
}

/** A new binary's access rules apply only once it has reported them. @returns a warning for each failure */
async function startPlugins(
  { start }: ReloadOptions,
  call: SystemWriteCall,
  entries: readonly MountEntry[],
): Promise<string[]> {
  const failures = entries
    .filter(({ plugin }) => plugin)
    .map((entry) => {
      const shownPath = visiblePath(call, entry);
      return start({ namespace: storedAt(entry).namespace, accessor: entry.accessor }).then(
        () => [],
        (error: Error) =>
          shownPath === undefined
            ? "the plugin of a mount is not running: see the server log"
            : `the plugin of ${shownPath} is not running: ${error.message}`,
      );
    });
  return (await Promise.all(failures)).flat();
}

/** @returns the mount's path from the request's namespace, if the caller may know it */
function visiblePath({ request, requests }: SystemWriteCall, entry: MountEntry): string | undefined {
  const path = pathFromRoot(entry).slice(request.namespacePath?.length ?? 0);
  const namespacePrefix = path.slice(0, -entry.path.length);
  const table = `${namespacePrefix}sys/${entry.kind === "auth" ? "auth" : "mounts"}`;
  return requests.reaches(path) || requests.check({ operation: "read", path: table }) ? path : undefined;
}
