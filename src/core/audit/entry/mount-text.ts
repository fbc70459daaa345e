// The members that describe a mount, cached with its entry.
import type { MountEntry } from "../../state/mount-entry.ts";

export interface MountText {
  /** Members of `request`, each followed by a comma. */
  request: string;
  /** Members of `response`, without a comma after the last. */
  response: string;
  clearRequestKeys: ReadonlySet<string>;
  clearResponseKeys: ReadonlySet<string>;
}

const NO_MOUNT: MountText = {
  request: "",
  response: "",
  clearRequestKeys: new Set(),
  clearResponseKeys: new Set(),
};

export class MountTexts {
  readonly #version: string;
  readonly #known = new WeakMap<MountEntry, MountText>();

  /** @param version of all built-in engines */
  constructor(version: string) {
    this.#version = JSON.stringify(version);
  }

  of(mount: MountEntry | undefined): MountText {
    if (!mount) return NO_MOUNT;
    const known = this.#known.get(mount);
    if (known) return known;
    const made = this.#describe(mount);
    this.#known.set(mount, made);
    return made;
  }

  #describe(mount: MountEntry): MountText {
    const point = `"mount_point":${JSON.stringify(mount.path)},"mount_type":${JSON.stringify(mount.type)},"mount_accessor":${JSON.stringify(mount.accessor)}`;
    const { plugin } = mount;
    const version = plugin ? JSON.stringify(plugin.running.version) : this.#version;
    const program = plugin
      ? `,"mount_running_sha256":"${plugin.running.sha256}","mount_is_external_plugin":true`
      : "";
    const kind = `"mount_class":"${mount.kind}"${program}`;
    return {
      request: `${point},"mount_running_version":${version},${kind},`,
      response: `${point},"mount_running_plugin_version":${version},${kind}`,
      clearRequestKeys: new Set(mount.config.auditNonHmacRequestKeys),
      clearResponseKeys: new Set(mount.config.auditNonHmacResponseKeys),
    };
  }
}
