import type { CoreThread } from "../../state/core-thread.ts";
import { type AuditDevice, DISCARD_DEVICE, type Scheduler } from "../audit-device.ts";
import type { AuditPathRules } from "../audit-path-policy.ts";
import type { DeviceSettings, DeviceTarget } from "../device-settings.ts";
import { type AuditLink, openLink } from "./audit-link.ts";
import { declaredTarget, followLinks } from "./declared-file.ts";
import { FileDevice } from "./file-device.ts";
import { FileRotation, type FileRotationOptions, type RotationLimits } from "./file-rotation.ts";
import { LinkDevice } from "./link-device.ts";
import type { SyslogTarget } from "./socket-target.ts";
import { type ByteSink, StreamDevice } from "./stream-device.ts";
import type { AuditFiles } from "./torn-line.ts";

export interface DeviceFactoryOptions extends Pick<CoreThread, "monotonicMs" | "logger"> {
  clock: FileRotationOptions["clock"];
  rotationLock: SharedArrayBuffer;
  files: AuditFiles;
  stdout: ByteSink;
  stderr: ByteSink;
  /** A connection to this machine's syslog. */
  openSyslog(target: SyslogTarget): Promise<AuditLink>;
  scheduler: Scheduler;
  /** Rules for devices enabled through the API; devices of the configuration may write anywhere. */
  policy: AuditPathRules;
}

const SYSLOG_TIMEOUT_MS = 2000;

export class DeviceFactory {
  readonly #options: DeviceFactoryOptions;

  constructor(options: DeviceFactoryOptions) {
    this.#options = options;
  }

  /** Opens nothing yet. @param isDeclared it comes from the configuration file */
  make({ target: given, prefix }: DeviceSettings, isDeclared: boolean): AuditDevice {
    const target = isDeclared ? declaredTarget(given, this.#options.files) : given;
    if (target.kind === "discard") return DISCARD_DEVICE;
    if (target.kind === "file") return this.#file(target, prefix, isDeclared);
    if (target.kind === "socket") return this.#linked(target.writeTimeoutMs, () => openLink(target));
    if (target.kind === "syslog") {
      return this.#linked(SYSLOG_TIMEOUT_MS, () => this.#options.openSyslog(target));
    }
    return new StreamDevice(this.#options[target.kind], this.#options.scheduler);
  }

  /** The file that a device writes to, if any. */
  fileOf({ target: given }: DeviceSettings, isDeclared: boolean): string | undefined {
    const { files } = this.#options;
    const target = isDeclared ? declaredTarget(given, files) : given;
    if (target.kind !== "file") return undefined;
    try {
      return isDeclared ? followLinks(target.path, files) : target.path;
    } catch {
      // A broken link of one device must not hide the logs of the others.
      return target.path;
    }
  }

  #linked(timeoutMs: number, open: () => Promise<AuditLink>): AuditDevice {
    const { scheduler, monotonicMs } = this.#options;
    return new LinkDevice({ timeoutMs, scheduler, open, monotonicMs });
  }

  #file(target: Extract<DeviceTarget, { kind: "file" }>, prefix: string, isDeclared: boolean): AuditDevice {
    const { files, policy, monotonicMs, logger } = this.#options;
    const { path, mode, keepsMode } = target;
    const admit = () => (isDeclared ? followLinks(path, files) : policy.admit(path, prefix));
    const onRemoved = (file: string): void =>
      logger.warn("the audit file was moved or deleted: created a new one", { file });
    const rotation = target.rotation && this.#rotation(target.rotation, isDeclared);
    return new FileDevice({ mode, keepsMode, prefix, files, rotation, monotonicMs, admit, onRemoved });
  }

  /** Only the configuration can have logs deleted. Otherwise, a token could erase its own trail. */
  #rotation({ maxBytes, maxFiles }: RotationLimits, isDeclared: boolean): FileRotation {
    const { files, rotationLock: lock, clock, logger } = this.#options;
    return new FileRotation({ maxBytes, maxFiles: isDeclared ? maxFiles : 0, files, lock, clock, logger });
  }
}
