// A template's file is replaced when its content changes, unless a secret's value breaks its syntax.
import { readFile } from "node:fs/promises";
import type { Logger } from "#lib/base/logger.ts";
import { type CommandServer, runCommand } from "../process/run-command.ts";
import type { TemplateSettings } from "../settings/template-blocks.ts";
import { formatProblem, isBrokenByValues, type OutputOrigin } from "./format-check.ts";
import { removeLeaseMarker, writeLeaseMarker } from "./lease-marker.ts";
import { replaceFile } from "./replace-file.ts";
import type { WriteBatches } from "./write-batches.ts";

export interface WriteOptions {
  readonly hasLeasedCertificate?: boolean;
  /** Without it, the format is not checked. */
  readonly origin?: OutputOrigin | undefined;
}

/** The file was written, but its command failed. */
export class CommandError extends Error {}

export class TemplateFile {
  readonly #settings: TemplateSettings;
  readonly #logger: Logger;
  readonly #server: CommandServer;
  readonly #batches: WriteBatches;

  /**
   * @param server for the template's command
   * @param batches shared by all templates
   */
  constructor(settings: TemplateSettings, server: CommandServer, logger: Logger, batches: WriteBatches) {
    this.#settings = settings;
    this.#server = server;
    this.#logger = logger;
    this.#batches = batches;
  }

  /** Runs the command after a change. @throws Error that names the file */
  async write(output: Uint8Array, options: WriteOptions = {}): Promise<void> {
    const { destination, command } = this.#settings;
    const batch = this.#batches.current();
    const hasChanged = await batch.add(this.#replace(output, options));
    if (!hasChanged || command === undefined) return;
    const run = (): Promise<void> => runCommand(command, this.#server);
    await batch.runCommand(JSON.stringify(command), run).catch((error) => {
      throw new CommandError(`${destination}: its command failed: ${(error as Error).message}`, {
        cause: error,
      });
    });
  }

  /** @returns whether the content changed */
  async #replace(output: Uint8Array, { hasLeasedCertificate, origin }: WriteOptions): Promise<boolean> {
    const { destination } = this.#settings;
    const fault = origin && formatProblem(destination, output);
    if (fault && (await this.#isGoodNow()) && isBrokenByValues(destination, output, origin)) {
      const remedy = "Escape the secret's value with toJSON, or set check_format = false in template_config";
      throw new Error(`${destination}: the new content ${fault}; the previous file is kept. ${remedy}`);
    }
    const warn = (message: string): void => this.#logger.warn(message);
    const fail = (error: Error): never => {
      throw new Error(`${destination} cannot be written: ${error.message}`, { cause: error });
    };
    // In this order, a crash never leaves a leased certificate without its marker.
    if (hasLeasedCertificate) await writeLeaseMarker(destination, this.#settings).catch(fail);
    const hasChanged = await replaceFile(destination, output, this.#settings, warn).catch(fail);
    if (!hasLeasedCertificate) await removeLeaseMarker(destination);
    if (!hasChanged) return false;
    this.#logger.info("wrote", { file: destination });
    if (fault) this.#logger.warn(`${destination} ${fault}`);
    return true;
  }

  async #isGoodNow(): Promise<boolean> {
    const { destination } = this.#settings;
    const content = await readFile(destination).catch(() => undefined);
    return content !== undefined && content.length > 0 && formatProblem(destination, content) === undefined;
  }
}
