// Reads one file of a ZIP archive, with the decompression built into browsers and Node.js.
import {
  configure,
  ERR_INVALID_CRC32,
  type FileEntry,
  Uint8ArrayReader,
  ZipReader,
} from "@zip.js/zip.js/lib/zip-core-custom.js";
import { checkLimit, LIMITS } from "./limits.ts";
import { UnreadableFile } from "./secret-file.ts";

// Browsers unpack each chunk completely, to up to 1,000 times its size.
configure({ useWebWorkers: false, chunkSize: 16 * 1024 });

export function isZip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3 && bytes[3] === 4;
}

/** @returns the names of all files, and the first of the wanted ones that is there @throws UnreadableFile */
export async function unzip(
  bytes: Uint8Array<ArrayBuffer>,
  wanted: readonly string[],
): Promise<{ readonly name?: string; readonly content?: Uint8Array; readonly names: readonly string[] }> {
  const names: string[] = [];
  const found = new Map<string, FileEntry>();
  try {
    // Names are only shown, never used as paths.
    const reader = new ZipReader(new Uint8ArrayReader(bytes), { filenameValidation: "tolerant" });
    for await (const entry of reader.getEntriesGenerator()) {
      names.push(entry.filename);
      if (!entry.directory && wanted.includes(entry.filename)) found.set(entry.filename, entry);
    }
    const [file] = wanted.flatMap((name) => found.get(name) ?? []);
    if (!file) return { names };
    if (file.encrypted) throw new UnreadableFile("not valid", "password-protected ZIP is not supported");
    // The reader stops as soon as a file exceeds its declared size.
    checkLimit(file.uncompressedSize, LIMITS.text);
    const content = new Uint8Array(await file.arrayBuffer({ checkCrc32: true }));
    return { name: file.filename, names, content };
  } catch (error) {
    if (error instanceof UnreadableFile) throw error;
    throw new UnreadableFile(
      "not valid",
      (error as Error).message === ERR_INVALID_CRC32 ? "checksum" : undefined,
    );
  }
}
