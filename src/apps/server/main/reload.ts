// SIGHUP: validates the configuration, applies what can change while the server runs, and reports the result.
import { isDeepStrictEqual } from "node:util";
import type { LoadedConfig } from "#config/load-config.ts";
import { reloadedListeners } from "#config/running-listeners.ts";
import { sanitizedConfig } from "#config/sanitized.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { RunningSettings } from "#config/setting-changes.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import type { RunningLog } from "../logging/start-logging.ts";
import { auditFileProblems, auditSettings } from "./node-settings.ts";
import type { ReloadedSettings, RunningServer } from "./running-server.ts";
import { reportChanges, reportProblems } from "./start-report.ts";

interface ReloaderOptions {
  /** The configuration at startup. */
  readonly loaded: LoadedConfig;
  readonly config: ServerConfig;
  readonly load: () => LoadedConfig;
  /** Called if a reload leaves no setting rejected or waiting for a restart. */
  readonly onApplied: (loaded: LoadedConfig) => void;
  /** Called if it applies some settings, but not all. */
  readonly onPartlyApplied: () => void;
  readonly server: Pick<RunningServer, "reload">;
  readonly log: Pick<RunningLog, "logger" | "reload">;
}

export class Reloader {
  readonly #options: ReloaderOptions;
  readonly #settings: RunningSettings;
  /** From the last valid configuration. */
  #accepted: ReloadedSettings;

  constructor(options: ReloaderOptions) {
    const { config, loaded } = options;
    this.#options = options;
    this.#settings = new RunningSettings({ config, settings: loaded.settings });
    this.#accepted = prepare(config, loaded, config);
  }

  /** Never rejects. Calls must not overlap. */
  async reload(): Promise<void> {
    const { load, server, log } = this.#options;
    const { logger } = log;
    try {
      const found = load();
      const errors = this.#accept(found);
      // Even with the previous settings, rotated logs are reopened and renewed certificates are read.
      log.reload(this.#accepted.config.log);
      reportProblems(found, logger);
      for (const error of errors) logger.error(`not reloaded: ${error}`);
      const sealOutcome = await server.reload(this.#accepted, errors.length === 0, logger);
      const { config, settings } = found;
      if (!config || errors.length > 0) return;
      const changes = this.#settings.reloaded({ config, settings }, sealOutcome);
      // Self-initialization concerns only a node without data.
      const isInEffect = changes.needsRestart.every((path) => path.startsWith("initialize."));
      if (isInEffect && sealOutcome !== "rejected") this.#options.onApplied(found);
      else if (changes.applied.length > 0) this.#options.onPartlyApplied();
      reportChanges(changes, logger);
    } catch (error) {
      logger.error("reload failed", { reason: (error as Error).message });
    }
  }

  /** @returns why the configuration is invalid */
  #accept(found: LoadedConfig): readonly string[] {
    if (!found.config) return found.errors.map(formatProblem);
    try {
      this.#accepted = prepare(found.config, found, this.#accepted.config);
      return [];
    } catch (error) {
      return [(error as Error).message];
    }
  }
}

/** Runs before a reload, so that no part of an invalid configuration is applied. @throws Error */
function prepare(config: ServerConfig, loaded: LoadedConfig, running: ServerConfig): ReloadedSettings {
  assertAuditFilesOpen(config, running);
  const listeners = reloadedListeners(running.listeners, config);
  return {
    config: { ...config, listeners, addresses: running.addresses },
    configuration: sanitizedConfig(config, loaded),
    audit: auditSettings(config),
  };
}

/**
 * Requests fail without a working audit device. An unchanged device that is broken does not block a reload,
 * unless the reload removes all others. @throws Error
 */
function assertAuditFilesOpen(config: ServerConfig, { auditDevices: running }: ServerConfig): void {
  const { auditDevices: devices } = config;
  const all = auditFileProblems(config);
  const leavesOnlyBroken = devices.length < running.length && all.length === devices.length;
  const changed = devices.filter((device) => !running.some((one) => isDeepStrictEqual(one, device)));
  const problems = leavesOnlyBroken ? all : auditFileProblems({ ...config, auditDevices: changed });
  if (problems.length > 0) throw new Error(problems.join("; "));
}
