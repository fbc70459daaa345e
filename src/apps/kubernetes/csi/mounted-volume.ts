// Updates one mounted volume while its pod runs: when a secret changes, and when a credential or certificate
// is due. The driver alone would refresh only after minutes, or never without rotation.
import { stat } from "node:fs/promises";
import { Backoff } from "#apps/agent/process/backoff.ts";
import { ChangeWatch, WATCHED_REFRESH_MS } from "#apps/agent/secrets/change-watch.ts";
import type { Logger } from "#lib/base/logger.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import type { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import type { MountRequest } from "./mount-request.ts";
import type { PodLogin, PodLogins } from "./pod-logins.ts";
import { readFiles, type VolumeFile } from "./volume-files.ts";
import { replaceFiles, shownFolder } from "./volume-writer.ts";

export type FileVersion = Pick<VolumeFile, "path" | "version">;

export interface MountedVolumeOptions {
  readonly logins: PodLogins;
  readonly versionKey: HmacSha256Key;
  readonly logger: Logger;
  /** The login or its credentials may have changed. */
  readonly onLooked: () => void;
  readonly onEnded: () => void;
}

/** The poll interval if events are unavailable or denied. Also bounds how late a deleted pod is noticed. */
const LOOK_MS = 60_000;
/** The driver writes the first files after it gets the response. */
const FIRST_WAIT_MS = 500;
/** The driver may overwrite this process's files with older ones that it fetched earlier. */
const CROSSED_MS = 2000;

export class MountedVolume implements Disposable {
  readonly #options: MountedVolumeOptions;
  /** The driver's path, which this process shares if the pods directory is mounted. */
  readonly #path: string;
  readonly #watch: ChangeWatch;
  #request: MountRequest;
  #versions: readonly FileVersion[];
  /** The versions last sent to the driver. */
  #sent: readonly FileVersion[];
  /** What this process wrote last. */
  #written: { readonly folder: string; readonly versions: readonly FileVersion[] } | undefined;
  readonly #backoff = new Backoff(FIRST_WAIT_MS, LOOK_MS);
  /** When to check whether the driver has written older files. */
  #checkAtMs = Number.POSITIVE_INFINITY;
  /** Until this monotonic time, events replace the polling. */
  #stableUntilMs = 0;
  #isRunning = false;
  #isAsked = false;
  #hasEnded = false;
  #timer: NodeJS.Timeout | undefined;
  #followed: unknown;

  constructor(
    path: string,
    request: MountRequest,
    files: readonly FileVersion[],
    options: MountedVolumeOptions,
  ) {
    const { logger } = options;
    this.#path = path;
    this.#request = request;
    this.#versions = versionsOf(files);
    this.#sent = this.#versions;
    this.#options = options;
    this.#watch = new ChangeWatch({
      logger,
      onChanged: (concerns) => {
        const paths = this.#request.files.map(({ question }) => question.path);
        if (paths.some((one) => concerns({ kind: "read", path: one, query: "" }))) this.look();
      },
      onDenied: () => {
        this.#login.kept.forget();
        this.look();
      },
    });
    void this.#follow();
  }

  get request(): MountRequest {
    return this.#request;
  }

  /** The versions of the current files. */
  get versions(): readonly FileVersion[] {
    return this.#versions;
  }

  /** Records a new request from the driver, which will write these files. */
  use(request: MountRequest, files: readonly FileVersion[]): void {
    this.#request = request;
    this.#versions = versionsOf(files);
    this.#sent = this.#versions;
    // The driver's files may be older than those that this process wrote.
    if (this.#written) this.#stableUntilMs = 0;
    void this.#follow();
  }

  look(): void {
    this.#isAsked = true;
    if (!this.#isRunning && !this.#hasEnded) void this.#run();
  }

  [Symbol.dispose](): void {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    this.#watch[Symbol.dispose]();
  }

  get #login(): PodLogin {
    return this.#options.logins.of(this.#request);
  }

  /** A subscription lasts only as long as its token. */
  async #follow(): Promise<void> {
    try {
      const client = await this.#login.kept.client();
      if (this.#hasEnded) return;
      this.#lookIn(this.#nextMs());
      if (client === this.#followed) return;
      this.#followed = client;
      await this.#watch.use(client);
    } catch {
      this.#stableUntilMs = 0;
      this.#lookIn(this.#backoff.next());
    }
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let waitMs = LOOK_MS;
    while (this.#isAsked && !this.#hasEnded) {
      this.#isAsked = false;
      clearTimeout(this.#timer);
      waitMs = await this.#try();
    }
    this.#isRunning = false;
    this.#lookIn(waitMs);
  }

  /** @returns when to check again. Never rejects */
  async #try(): Promise<number> {
    const { logins, versionKey, logger, onEnded, onLooked } = this.#options;
    const { pod } = this.#request;
    const facts = { namespace: pod.namespace, pod: pod.name };
    this.#stableUntilMs = 0;
    try {
      if (await isGone(this.#path)) {
        this[Symbol.dispose]();
        await logins.end(this.#request);
        onEnded();
        return 0;
      }
      this.#checkAtMs = Number.POSITIVE_INFINITY;
      const files = await readFiles(this.#request, this.#login, versionKey);
      const hasWritten = await this.#update(files);
      if (hasWritten === undefined) return this.#backoff.next();
      if (hasWritten) logger.info("updated the files of a volume", facts);
      this.#backoff.reset();
      const stableMs = Math.min(WATCHED_REFRESH_MS, ...files.map((file) => file.stableMs ?? 0));
      this.#stableUntilMs = performance.now() + stableMs;
      onLooked();
      void this.#follow();
      return this.#nextMs();
    } catch (error) {
      logger.warn("could not update the files of a volume, will try again", {
        ...facts,
        reason: reasonInOneLine(error),
      });
      return this.#backoff.next();
    }
  }

  /** @returns whether the files changed; `undefined` until the driver has written any */
  async #update(files: readonly VolumeFile[]): Promise<boolean | undefined> {
    if (this.#written) {
      const isOwn = (await shownFolder(this.#path)) === this.#written.folder;
      this.#versions = isOwn ? this.#written.versions : this.#sent;
    }
    const versions = versionsOf(files);
    if (JSON.stringify(versions) === JSON.stringify(this.#versions)) return false;
    const folder = await replaceFiles(this.#path, files);
    if (folder === undefined) return undefined;
    this.#written = { folder, versions };
    this.#versions = versions;
    this.#checkAtMs = Date.now() + CROSSED_MS;
    return true;
  }

  #nextMs(): number {
    const { kept, secrets } = this.#login;
    const questions = this.#request.files.map(({ question }) => question);
    const renewAtMs = kept.renewAtMs ?? Number.POSITIVE_INFINITY;
    const dueAtMs = Math.min(secrets.dueAtMs(questions), renewAtMs, this.#checkAtMs);
    return Math.min(Math.max(dueAtMs - Date.now(), 0), LOOK_MS);
  }

  #lookIn(ms: number): void {
    clearTimeout(this.#timer);
    if (!this.#hasEnded) this.#timer = setTimeout(() => void this.#lookIfDue(), ms);
  }

  /** Each read is audited, so an idle volume only checks that its pod still exists. */
  async #lookIfDue(): Promise<void> {
    const exists = !(await isGone(this.#path).catch(() => true));
    if (this.#hasEnded) return;
    const isStable = this.#watch.isActive && performance.now() < this.#stableUntilMs;
    const waitMs = exists && isStable ? this.#nextMs() : 0;
    if (waitMs > 0) this.#lookIn(waitMs);
    else this.look();
  }
}

/** Only a missing directory means that the pod is gone. @throws Error for an unreadable disk, for example */
async function isGone(path: string): Promise<boolean> {
  try {
    await stat(path);
    return false;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return true;
    throw error;
  }
}

function versionsOf(files: readonly FileVersion[]): readonly FileVersion[] {
  return files.map(({ path, version }) => ({ path, version }));
}
