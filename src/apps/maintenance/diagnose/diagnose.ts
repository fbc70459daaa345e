// Read-only checks for problems that a server would have with this configuration, environment and user.
import { existsSync, statfsSync } from "node:fs";
import { dirname, join } from "node:path";
import { inspectStore, storeSettings } from "#apps/server/consensus/open-store.ts";
import { requireAccess } from "#apps/server/disk/data-directory.ts";
import { auditFileProblems, declaredSchedules } from "#apps/server/main/node-settings.ts";
import { openSeals } from "#apps/server/main/open-seals.ts";
import { assertPortsFree } from "#apps/server/main/process.ts";
import { type LoadedConfig, loadConfigHere } from "#config/load-config.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { type Check, groupOf } from "#lib/base/check.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { type ConfigProblem, formatProblem } from "#lib/config-reader/config-problem.ts";
import { openFileLimit } from "#lib/process/platform.ts";
import { MissingTableError } from "#physical/missing-table.ts";
import type { SharedStoreSettings } from "#physical/store-types.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { describeLog, LOG_REJECTED } from "#storage/log/describe-log.ts";
import { LEASE_KEY } from "#storage/shared-log/shared-store.ts";

/** Each client needs a descriptor, and the state a few hundred. */
const FEW_FILES = 4096;
const FEW_BYTES = 1024 ** 3;
const FULL_PART = 0.9;

/** @param folder the data directory, if one is configured */
function checkMachine(folder: string | undefined): Check {
  return groupOf("Check Operating System", [
    checkFiles(),
    ...(folder === undefined ? [] : [checkSpace(folder)]),
  ]);
}

function checkFiles(): Check {
  const name = "Check Open File Limits";
  const limit = openFileLimit();
  if (limit === undefined) return { name, status: "skipped", message: "not available on this system" };
  const message = `${limit === Number.POSITIVE_INFINITY ? "any number of" : limit} files may be open`;
  if (limit >= FEW_FILES) return { name, status: "ok", message };
  return {
    name,
    status: "warn",
    message,
    advice: `Allow at least ${FEW_FILES}: LimitNOFILE= of systemd, or ulimit -n.`,
  };
}

function checkSpace(folder: string): Check {
  const name = "Check Disk Usage";
  let existing = folder;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { blocks, bavail, bsize } = statfsSync(existing);
  const freeBytes = bavail * bsize;
  const used = 1 - bavail / Math.max(1, blocks);
  const message =
    `${Math.round(used * 100)}% of the disk that holds ${folder} is used, ` +
    `${(freeBytes / FEW_BYTES).toFixed(1)} GiB is free`;
  if (freeBytes >= FEW_BYTES && used < FULL_PART) return { name, status: "ok", message };
  return {
    name,
    status: "warn",
    message,
    advice: "Free some space: a server whose disk is full rejects writes.",
  };
}

export const SKIPPABLE = ["listener", "storage", "autounseal"] as const;

export interface DiagnoseOptions {
  /** The values of -config. */
  readonly paths: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly skip: ReadonlySet<string>;
}

export async function diagnose(options: DiagnoseOptions): Promise<Check> {
  const { paths, environment, skip } = options;
  const loaded = loadConfigHere({ paths, environment });
  const { config } = loaded;
  const folder = config?.storage.path;
  const checks = [checkMachine(folder), configurationOf(loaded)];
  if (config) {
    checks.push(skip.has("storage") ? skipped("Check Storage") : await storageOf(config));
    checks.push(skip.has("listener") ? skipped("Start Listeners") : await checkListeners(config));
    checks.push(skip.has("autounseal") ? skipped("Check Seals") : await checkSeals(config));
    if (config.auditDevices.length > 0) checks.push(checkAuditDevices(config));
    checks.push(...checkSchedules(config));
  }
  return groupOf("Coffer Diagnose", checks);
}

function storageOf({ storage }: ServerConfig): Promise<Check> | Check {
  const shared = storeSettings(storage.sharedStore);
  return shared ? checkSharedStorage(shared) : checkStorage(storage.path);
}

function skipped(name: string): Check {
  return { name, status: "skipped", message: "as -skip says" };
}

export function configurationOf({ errors, warnings }: Pick<LoadedConfig, "errors" | "warnings">): Check {
  const checksOf = (problems: readonly ConfigProblem[], status: "fail" | "warn") =>
    problems.map((problem) => ({ name: "Setting", status, message: formatProblem(problem) }));
  const found = [...checksOf(errors, "fail"), ...checksOf(warnings, "warn")];
  return groupOf("Parse Configuration", found.length > 0 ? found : [{ name: "Settings", status: "ok" }]);
}

async function checkListeners({ listeners, addresses }: ServerConfig): Promise<Check> {
  const checks: Check[] = [];
  for (const { address, tls, socket } of listeners) {
    if (socket) continue;
    const place = formatHostPort(address);
    checks.push(await portCheck(`Create Listener ${place}`, [address]));
    checks.push(
      tls
        ? { name: `Check Listener TLS ${place}`, status: "ok" }
        : {
            name: `Check Listener TLS ${place}`,
            status: "warn",
            message: "TLS is disabled: tokens and secrets are sent in plain text",
            advice: "Set tls_cert_file and tls_key_file, unless a proxy on this machine terminates TLS.",
          },
    );
  }
  checks.push({ name: "Determine Redirect Address", status: "ok", message: addresses.apiAddr });
  return groupOf("Start Listeners", checks);
}

function checkAuditDevices(config: ServerConfig): Check {
  const name = "Check Audit Devices";
  try {
    const message = auditFileProblems(config).join("; ");
    if (message === "") return { name, status: "ok" };
    return { name, status: "warn", message, advice: "Requests fail unless another audit device can write." };
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
}

function checkSchedules(config: ServerConfig): Check[] {
  const name = "Check Snapshot Schedules";
  try {
    return declaredSchedules(config).size > 0 ? [{ name, status: "ok" }] : [];
  } catch (error) {
    return [{ name, status: "fail", message: (error as Error).message }];
  }
}

async function portCheck(name: string, places: readonly { host: string; port: number }[]): Promise<Check> {
  try {
    await assertPortsFree(places);
    return { name, status: "ok" };
  } catch (error) {
    const advice =
      "If the server is already running, add -skip=listener. Otherwise stop the process that uses the port.";
    return { name, status: "fail", message: (error as Error).message, advice };
  }
}

/** Checks that each seal can wrap and unwrap a key. */
async function checkSeals(config: ServerConfig): Promise<Check> {
  const name = "Check Seals";
  try {
    const { seals } = await openSeals(
      { ...config, seals: config.seals.map(withoutKeyGeneration) },
      SILENT_LOGGER,
    );
    if (seals.length === 0)
      return { name, status: "ok", message: "the server is unsealed manually with key shares (shamir)" };
    const checks = seals.map(async ({ name: own, seal }): Promise<Check> => {
      const health = await seal.checkHealth();
      await seal.close();
      const title = `Check Autounseal ${own}`;
      return health.healthy
        ? { name: title, status: "ok" }
        : { name: title, status: "fail", message: health.reason };
    });
    return groupOf(name, await Promise.all(checks));
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
}

/** A diagnosis must not replace a lost HSM key. */
function withoutKeyGeneration(seal: ServerConfig["seals"][number]): ServerConfig["seals"][number] {
  return seal.options.type === "pkcs11" ? { ...seal, options: { ...seal.options, makesKeys: false } } : seal;
}

/** @param folder the data directory; absent: in-memory storage */
function checkStorage(folder: string | undefined): Check {
  const name = "Check Storage";
  if (folder === undefined)
    return {
      name,
      status: "warn",
      message: "nothing is stored on disk",
      advice: 'Use storage "raft" { path = … }.',
    };
  try {
    if (existsSync(folder)) requireAccess(folder);
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
  const log = join(folder, "log");
  if (!existsSync(log))
    return { name, status: "ok", message: `${folder} is empty: a new server will start there` };
  return groupOf(name, [checkLog(log)]);
}

function checkLog(directory: string): Check {
  const name = "Check Raft Log";
  try {
    for (const line of describeLog(new NodeDisk(), directory))
      if (line.startsWith(LOG_REJECTED))
        return {
          name,
          status: "fail",
          message: line,
          advice: "Run vault operator raft log to see where it is damaged.",
        };
    return { name, status: "ok" };
  } catch (error) {
    return { name, status: "fail", message: (error as Error).message };
  }
}

async function checkSharedStorage(settings: SharedStoreSettings): Promise<Check> {
  const name = `Check Storage ${settings.kind}`;
  try {
    const store = await inspectStore(settings);
    const lease = await store.get(LEASE_KEY);
    const risks = (await store.durabilityRisks?.().catch(() => undefined)) ?? [];
    await store.close();
    if (risks.length > 0)
      return { name, status: "warn", message: `it can lose acknowledged writes: ${risks.join("; ")}` };
    const message = lease
      ? "it responds, and contains a cluster"
      : "it responds, and is empty: a new cluster will start there";
    return { name, status: "ok", message };
  } catch (error) {
    const { message } = error as Error;
    return { name, status: error instanceof MissingTableError ? "ok" : "fail", message };
  }
}
