// sys/key-status, sys/rotate and sys/rotate/config: manual and automatic rotation of the barrier's key.
import { formatDuration } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defaultTrue, integer, seconds } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { StateCache } from "../state/state-cache.ts";
import {
  DEFAULT_ROTATION,
  MAX_OPERATIONS,
  MIN_INTERVAL_SECONDS,
  MIN_OPERATIONS,
  ROTATION_KEY,
  type RotationConfig,
  readKeyring,
  rotateAtWill,
  rotationRecord,
} from "./rotation.ts";

const CONFIG = {
  enabled: defaultTrue("Enable automatic rotation."),
  max_operations: integer(`Number of encryptions before a rotation: ${MIN_OPERATIONS} to ${MAX_OPERATIONS}.`),
  interval: seconds("Maximum age of the key; at least 24 hours, 0 for no limit."),
};

export interface RotationDependencies extends Pick<CoreThread, "barrier" | "cache"> {
  /** Number of encryptions under the active term. */
  encryptions(term: number): number;
}

export function rotationPaths(dependencies: RotationDependencies): AnyPath<unknown>[] {
  return [
    systemPath({
      dataAtTop: true,
      pattern: "key-status",
      summary: "Status of the active barrier key.",
      operations: { read: systemReads((call) => keyStatus(dependencies, call)) },
    }),
    rotatePath("rotate", { dataAtTop: true }),
    rotatePath("rotate/keyring"),
    systemPath(CONFIG, {
      pattern: "rotate/config",
      keepsOmitted: true,
      summary: "Automatic rotation settings for the barrier key.",
      operations: {
        read: systemReads(() => ({ data: configBody(configOf(dependencies.cache)) })),
        update: systemWrites((call) => configure(dependencies, call)),
      },
    }),
  ];
}

/** Other threads load the new key when they read a record that it encrypted. */
function rotatePath(pattern: string, traits: { dataAtTop?: true } = {}): AnyPath<unknown> {
  return systemPath({
    ...traits,
    pattern,
    access: "sudo",
    writeEffect: "destroys",
    summary: "Rotate the barrier key.",
    operations: {
      update: systemWrites((call) => void rotateAtWill(call.transaction)),
    },
  });
}

function keyStatus({ encryptions }: RotationDependencies, call: SystemReadCall): Response {
  const keyring = readKeyring(call.transaction);
  const { term, installedAtMs } = keyring.active;
  keyring.wipe();
  return { data: { encryptions: encryptions(term), install_time: formatRfc3339(installedAtMs), term } };
}

function configOf(cache: StateCache): RotationConfig {
  return cache.read(rotationRecord, ROTATION_KEY).value ?? DEFAULT_ROTATION;
}

function configBody({ enabled, intervalSeconds, maxOperations }: RotationConfig): JsonObject {
  const interval = intervalSeconds === 0 ? 0 : formatDuration(intervalSeconds * 1000);
  return { enabled, interval, max_operations: maxOperations };
}

function configure(dependencies: RotationDependencies, call: SystemWriteCall<typeof CONFIG>): undefined {
  const before = configOf(dependencies.cache);
  const { enabled, max_operations, interval } = call.fields;
  if (max_operations !== undefined && (max_operations < MIN_OPERATIONS || max_operations > MAX_OPERATIONS)) {
    throwInvalid(`max_operations must be in the range [${MIN_OPERATIONS},${MAX_OPERATIONS}]`);
  }
  if (interval !== undefined && interval !== 0 && interval < MIN_INTERVAL_SECONDS) {
    throwInvalid("interval must be greater or equal to 24h0m0s");
  }
  call.transaction.write(rotationRecord, ROTATION_KEY, {
    enabled: enabled ?? before.enabled,
    maxOperations: max_operations ?? before.maxOperations,
    intervalSeconds: interval ?? before.intervalSeconds,
  });
  return undefined;
}
