import type { Stats } from "node:fs";
import { stat } from "node:fs/promises";
import { isJsonObject, type JsonObject, parseJson } from "#lib/client/json-text.ts";
import { type ArchiveVisitor, readArchive } from "#storage/snapshot/read-archive.ts";
import { CliError, type FailureCode } from "../../cli-error.ts";
import { fileFault } from "../../input/text.ts";

/** @throws CliError */
export async function findFile(path: string, exitCode: FailureCode): Promise<Stats> {
  return await stat(path).catch((error: Error) => {
    throw new CliError(`Error opening snapshot file: open ${path}: ${fileFault(error)}`, exitCode, error);
  });
}

export interface CheckedArchive {
  readonly meta: JsonObject;
  readonly stateBytes: number;
  /** Whether the server sealed the checksums; only the cluster can verify that. */
  readonly hasSealedSums: boolean;
}

/** Checks that the archive is complete. Servers check its content. @throws Error that says what is wrong */
export async function checkArchive(
  archive: AsyncIterable<Uint8Array>,
  visitor: ArchiveVisitor = {},
): Promise<CheckedArchive> {
  const { meta: text, stateBytes, sealedSums } = await readArchive(archive, visitor);
  const meta = parseJson(text);
  if (!isJsonObject(meta)) throw new Error("meta.json is not a JSON object");
  return { meta, stateBytes, hasSealedSums: sealedSums !== undefined };
}
