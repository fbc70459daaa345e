import fs from "node:fs";
import { resolveAuditPath } from "#core/audit/audit-path-policy.ts";
import { FileDevice } from "#core/audit/devices/file-device.ts";
import type { FileRotation } from "#core/audit/devices/file-rotation.ts";
import type { AuditFiles } from "#core/audit/devices/torn-line.ts";

/** Settings that a test changes. */
export interface FileDeviceOverrides {
  files?: Partial<AuditFiles>;
  rotation?: FileRotation;
  mode?: number;
  keepsMode?: boolean;
  prefix?: string;
  monotonicMs?: () => number;
  onRemoved?: (path: string) => void;
}

export function fileDevice(path: string, overrides: FileDeviceOverrides = {}): FileDevice {
  const files = { ...fs, ...overrides.files };
  return new FileDevice({
    mode: overrides.mode ?? 0o600,
    keepsMode: overrides.keepsMode ?? false,
    prefix: overrides.prefix ?? "",
    files,
    rotation: overrides.rotation,
    monotonicMs: overrides.monotonicMs ?? (() => 0),
    onRemoved: overrides.onRemoved ?? (() => {}),
    admit: () => resolveAuditPath(path, files),
  });
}

/** As node:fs would throw it. */
export function errno(code: string): Error {
  return Object.assign(new Error(`write failed: ${code}`), { code });
}
