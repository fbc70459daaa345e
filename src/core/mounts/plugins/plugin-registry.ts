// The registered plugin versions and version pins.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { MountedPlugin } from "../../state/mounted-plugin.ts";
import {
  PINS_PREFIX,
  PLUGINS_PREFIX,
  type PluginId,
  type PluginPrograms,
  type PluginType,
  pinKey,
  pinRecord,
  pluginKey,
  pluginRecord,
  type RegisteredPlugin,
} from "../../state/plugin-registration.ts";
import type { StateCache } from "../../state/state-cache.ts";
import type { Transaction } from "../../state/transaction.ts";
import { pluginVersion } from "./registration.ts";

const MAX_PLUGINS = 10_000;
const byNumber = new Intl.Collator("en", { numeric: true });

export interface PluginRegistryOptions {
  readonly cache: StateCache;
  readonly programs: PluginPrograms;
  /** Why this restored copy is on hold, if it is. */
  readonly copyReason?: () => string | undefined;
}

export interface Pin {
  readonly name: string;
  readonly type: string;
  readonly version: string;
}

export class PluginRegistry {
  readonly #options: PluginRegistryOptions;

  constructor(options: PluginRegistryOptions) {
    this.#options = options;
  }

  find(plugin: PluginId): RegisteredPlugin | undefined {
    return this.#options.cache.read(pluginRecord, pluginKey(plugin)).value;
  }

  /** Sorted by type, name and version. */
  async all(transaction: Transaction): Promise<RegisteredPlugin[]> {
    const keys = await transaction.keys(PLUGINS_PREFIX, MAX_PLUGINS);
    const plugins = keys.flatMap((key) => this.#options.cache.read(pluginRecord, key).value ?? []);
    return plugins.sort((a, b) => order(a.type, b.type) || order(a.name, b.name) || byVersion(a, b));
  }

  /**
   * The version that serves a mount. It may change with a restart, since a pin applies immediately.
   * @param plugin with the version that the mount asks for; "": none
   */
  inUse({ type, name, version }: PluginId): RegisteredPlugin | undefined {
    return this.find({ type, name, version: version || (this.pinOf({ type, name }) ?? "") });
  }

  /** As `inUse`. @throws VaultError invalid_request when it is not registered */
  require(plugin: PluginId): RegisteredPlugin {
    const { name, version } = plugin;
    const which = version === "" ? name : `${name}, version=${version}`;
    return this.inUse(plugin) ?? throwInvalid(`plugin not found in the catalog: ${which}`);
  }

  /**
   * The plugin for a new mount. `undefined`: no plugin of this name is registered.
   * @param wanted the version that the client requests; "": none
   * @throws VaultError invalid_request
   */
  async forNewMount(
    transaction: Transaction,
    { type, name, version: wanted }: PluginId,
  ): Promise<MountedPlugin | undefined> {
    const preferred = await this.#preferredVersion(transaction, type, name);
    if (preferred === undefined) return undefined;
    const version = wanted === "" ? preferred : pluginVersion(wanted);
    const plugin = this.require({ type, name, version });
    // The check starts the plugin's process.
    const held = this.#options.copyReason?.();
    if (held !== undefined) throwInvalid(held);
    const { paths, version: own } = await this.#options.programs.check(plugin);
    return { version, running: { version: plugin.version || own, sha256: plugin.sha256 }, paths };
  }

  /** "" if a pinned or unversioned plugin exists. Otherwise the newest version, which the mount keeps. */
  async #preferredVersion(
    transaction: Transaction,
    type: PluginType,
    name: string,
  ): Promise<string | undefined> {
    if (this.inUse({ type, name, version: "" })) return "";
    const versions = (await this.all(transaction)).filter((one) => one.type === type && one.name === name);
    return versions.at(-1)?.version;
  }

  async add(transaction: Transaction, plugin: RegisteredPlugin): Promise<void> {
    const { programs } = this.#options;
    if (!programs.isEnabled) throwInvalid("could not set plugin, plugin directory is not configured");
    await programs.check(plugin);
    transaction.write(pluginRecord, pluginKey(plugin), plugin);
  }

  remove(transaction: Transaction, plugin: PluginId): void {
    const key = pluginKey(plugin);
    if (!transaction.has(key)) return;
    if (plugin.version !== "" && this.pinOf(plugin) === plugin.version)
      throwInvalid("cannot delete a pinned version");
    transaction.delete(key);
  }

  pinOf(plugin: Pick<PluginId, "type" | "name">): string | undefined {
    return this.#options.cache.read(pinRecord, pinKey(plugin)).value?.version;
  }

  async pins(transaction: Transaction): Promise<Pin[]> {
    const keys = await transaction.keys(PINS_PREFIX, MAX_PLUGINS);
    return keys.flatMap((key) => {
      const pin = this.#options.cache.read(pinRecord, key).value;
      const [type = "", name = ""] = key.slice(PINS_PREFIX.length).split("/");
      return pin ? [{ name: decodeURIComponent(name), type, version: pin.version }] : [];
    });
  }

  pin(transaction: Transaction, plugin: PluginId): void {
    const { type, name, version } = plugin;
    if (!transaction.has(pluginKey(plugin))) {
      const what = `${type} plugin ${JSON.stringify(name)} version ${version} does not exist`;
      throw new VaultError("invalid_request", `plugin not found in the catalog; ${what}`);
    }
    transaction.write(pinRecord, pinKey(plugin), { version });
  }

  unpin(transaction: Transaction, plugin: Pick<PluginId, "type" | "name">): void {
    if (transaction.has(pinKey(plugin))) transaction.delete(pinKey(plugin));
  }
}

function order(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** By precedence (https://semver.org): v1.2.0-rc1 comes before v1.2.0. */
function byVersion(a: RegisteredPlugin, b: RegisteredPlugin): number {
  const [[core, early], [otherCore, otherEarly]] = [partsOf(a.version), partsOf(b.version)];
  if (core !== otherCore) return byNumber.compare(core, otherCore);
  return early === "" || otherEarly === ""
    ? otherEarly.length - early.length
    : byNumber.compare(early, otherEarly);
}

function partsOf(version: string): [string, string] {
  const [, core = "", early = ""] = /^v?([\d.]*)(?:-([^+]*))?/.exec(version) ?? [];
  return [core, early];
}
