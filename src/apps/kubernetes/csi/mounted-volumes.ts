// The volumes of a node's pods, and the state that a restarted provider resumes. Pod tokens are saved in a
// file next to the socket, but only if that directory is in memory and accessible only to root.
import { lstatSync, readFileSync, renameSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import type { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import { type MountRequest, readMountRequest } from "./mount-request.ts";
import { type FileVersion, MountedVolume } from "./mounted-volume.ts";
import type { PodLogins, SavedPodLogin } from "./pod-logins.ts";

export interface MountedVolumesOptions {
  /** A Unix socket path. */
  readonly endpoint: string;
  readonly logins: PodLogins;
  readonly versionKey: HmacSha256Key;
  readonly logger: Logger;
}

export interface Mount {
  readonly path: string;
  /** As the driver sent them, to be read again by the next provider. */
  readonly attributes: string;
  readonly permission: string;
}

interface SavedVolume extends Mount, SavedPodLogin {
  readonly versions: readonly FileVersion[];
}

const FILE = "coffer-volumes.json";
/** https://man7.org/linux/man-pages/man2/statfs.2.html */
const TMPFS = 0x01021994;
const TOKENS = "csi.storage.k8s.io/serviceAccount.tokens";
const SAVE_MS = 200;

export class MountedVolumes implements Disposable {
  readonly #options: MountedVolumesOptions;
  readonly #volumes = new Map<string, { readonly mount: Mount; readonly volume: MountedVolume }>();
  /** By the paths of the volumes. */
  readonly #resuming = new Map<string, { readonly saved: SavedVolume; readonly done: Promise<void> }>();
  #hasEnded = false;
  readonly #file: string;
  /** The content of the state file. */
  #saved = "";
  #timer: NodeJS.Timeout | undefined;

  constructor(options: MountedVolumesOptions) {
    this.#options = options;
    this.#file = join(dirname(options.endpoint), FILE);
  }

  /** Tracks the files that the driver is writing. Volumes that this process cannot see are left to it. */
  keep(mount: Mount, request: MountRequest, files: readonly FileVersion[]): MountedVolume | undefined {
    if (!isDirectory(mount.path)) return undefined;
    const known = this.#volumes.get(mount.path)?.volume;
    known?.use(request, files);
    const onLooked = () => this.#saveSoon();
    const onEnded = () => {
      this.#volumes.delete(mount.path);
      this.#saveSoon();
    };
    const options = { ...this.#options, onLooked, onEnded };
    const volume = known ?? new MountedVolume(mount.path, request, files, options);
    this.#volumes.set(mount.path, { mount, volume });
    this.#saveSoon();
    return volume;
  }

  /** Resumes the previous provider's state. */
  resume(): void {
    for (const saved of this.#read()) {
      const done = this.#resume(saved).finally(() => this.#resuming.delete(saved.path));
      this.#resuming.set(saved.path, { saved, done });
    }
  }

  /** Callers wait for this, or a pod would get a new login and new credentials. */
  async resumed(path: string): Promise<void> {
    await this.#resuming.get(path)?.done;
  }

  async #resume(saved: SavedVolume): Promise<void> {
    const { logins, logger } = this.#options;
    try {
      const request = readMountRequest(saved.attributes, saved.permission);
      await logins.resume(request, saved);
      if (this.#hasEnded) return;
      const volume = this.keep(saved, request, saved.versions);
      if (volume) volume.look();
      else await logins.end(request);
    } catch (error) {
      const reason = reasonInOneLine(error);
      logger.warn("could not restore a pod's login: it logs in again at the driver's next request", {
        reason,
      });
    }
  }

  [Symbol.dispose](): void {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    this.#save();
    for (const { volume } of this.#volumes.values()) volume[Symbol.dispose]();
    this.#volumes.clear();
  }

  #saveSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#save();
    }, SAVE_MS);
  }

  /** A failure, such as a full file system, must not crash the provider. */
  #save(): void {
    try {
      this.#write();
    } catch (error) {
      const reason = reasonInOneLine(error);
      const message = "could not save the logins of pods: they log in again after a restart of the provider";
      this.#options.logger.warn(message, { reason });
    }
  }

  #write(): void {
    const folder = dirname(this.#file);
    if (!isDirectory(folder) || statfsSync(folder).type !== TMPFS) return;
    const known = [...this.#volumes.values()].flatMap(({ mount, volume }): SavedVolume[] => {
      const saved = this.#options.logins.savedOf(volume.request);
      return saved ? [{ ...withoutTokens(mount), ...saved, versions: volume.versions }] : [];
    });
    const text = JSON.stringify([...known, ...this.#resuming.values().map(({ saved }) => saved)]);
    if (text === this.#saved) return;
    const draft = `${this.#file}.${process.pid}`;
    rmSync(draft, { force: true });
    writeFileSync(draft, text, { mode: 0o600, flag: "wx" });
    renameSync(draft, this.#file);
    this.#saved = text;
  }

  #read(): readonly SavedVolume[] {
    const found = lstatSync(this.#file, { throwIfNoEntry: false });
    if (!found?.isFile()) return [];
    try {
      this.#saved = readFileSync(this.#file, "utf8");
      return JSON.parse(this.#saved) as SavedVolume[];
    } catch {
      return [];
    }
  }
}

function isDirectory(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Kubernetes issues new service account tokens. */
function withoutTokens({ path, attributes, permission }: Mount): Mount {
  const { [TOKENS]: _tokens, ...others } = JSON.parse(attributes) as Record<string, string>;
  return { path, attributes: JSON.stringify(others), permission };
}
