// Tells snapshots of different clusters apart without their keys.
import { createReadStream } from "node:fs";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";

/**
 * The ciphertext of the record that `operator init` writes once. Restores and key rotations keep it.
 * @returns `undefined` if the file is not a readable snapshot
 */
export async function originOf(file: string): Promise<string | undefined> {
  const content = new ContentReader();
  const stream = createReadStream(file);
  let origin: string | undefined;
  const state = (part: Uint8Array): void => {
    origin = content
      .take(part)
      .find(({ key }) => key === CLUSTER_KEY)
      ?.value.toBase64();
    // The record is near the start of a file that may have gigabytes.
    if (origin !== undefined) throw new Error("found");
  };
  await readArchive(stream, { state }).catch(() => undefined);
  stream.destroy();
  return origin;
}
