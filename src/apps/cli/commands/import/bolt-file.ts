// Reads a bucket from the bbolt file of a stopped Vault server with Raft storage. The newer valid one of the
// two meta pages points to the root bucket (bbolt's page.go and meta.go).
import { type FileHandle, open } from "node:fs/promises";

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const PAGE_HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const BRANCH = 0x01;
const IS_BUCKET = 0x01;
const COPY_AGAIN = "if it is a copy, stop the old server and copy it again";

interface Element {
  readonly flags: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

export class BoltFile implements AsyncDisposable {
  readonly #file: FileHandle;
  readonly #path: string;
  #pageBytes = 4096;

  private constructor(file: FileHandle, path: string) {
    this.#path = path;
    this.#file = file;
  }

  static async open(path: string): Promise<BoltFile> {
    return new BoltFile(await open(path, "r"), path);
  }

  /** Yields a bucket's pairs in key order. @throws Error if the file is not a bbolt database */
  async *bucket(name: string): AsyncGenerator<readonly [key: Buffer, value: Buffer]> {
    for await (const { flags, key, value } of this.#walk(await this.#root())) {
      if ((flags & IS_BUCKET) === 0 || key.toString() !== name) continue;
      const root = Number(value.readBigUInt64LE(0));
      // A small bucket is stored inline.
      const inside = root === 0 ? this.#elements(value.subarray(PAGE_HEADER_BYTES)) : this.#walk(root);
      for await (const element of inside) yield [element.key, element.value];
      return;
    }
    throw new Error(`the database has no bucket ${name}: is the old server still running?`);
  }

  async #root(): Promise<number> {
    const first = await this.#read(0, 4096);
    this.#pageBytes = first.readUInt32LE(PAGE_HEADER_BYTES + 8);
    const metas: { root: number; transaction: bigint }[] = [];
    for (const page of [0, 1]) {
      const meta = (await this.#read(page * this.#pageBytes, 4096)).subarray(PAGE_HEADER_BYTES);
      if (meta.readUInt32LE(0) !== MAGIC || meta.readUInt32LE(4) !== VERSION) continue;
      if (checksum(meta.subarray(0, 56)) !== meta.readBigUInt64LE(56)) continue;
      metas.push({ root: Number(meta.readBigUInt64LE(16)), transaction: meta.readBigUInt64LE(48) });
    }
    const newest = metas.sort((a, b) => Number(b.transaction - a.transaction))[0];
    if (!newest) throw new Error("it is not a Vault integrated storage database");
    return newest.root;
  }

  async *#walk(number: number): AsyncGenerator<Element> {
    const at = number * this.#pageBytes;
    const page = await this.#read(at, this.#pageBytes);
    // A page that a copy left blank would otherwise count as empty.
    if (page.readBigUInt64LE(0) !== BigInt(number))
      throw new Error(`${this.#path} is damaged at page ${number}: ${COPY_AGAIN}`);
    const more = page.readUInt32LE(12);
    const bytes = more === 0 ? page : await this.#read(at, (1 + more) * this.#pageBytes);
    if ((page.readUInt16LE(8) & BRANCH) === 0) {
      yield* this.#elements(bytes);
      return;
    }
    for (let index = 0; index < page.readUInt16LE(10); index++) {
      const element = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
      yield* this.#walk(Number(bytes.readBigUInt64LE(element + 8)));
    }
  }

  *#elements(page: Buffer): Generator<Element> {
    for (let index = 0; index < page.readUInt16LE(10); index++) {
      const element = PAGE_HEADER_BYTES + index * ELEMENT_BYTES;
      const keyAt = element + page.readUInt32LE(element + 4);
      const valueAt = keyAt + page.readUInt32LE(element + 8);
      yield {
        flags: page.readUInt32LE(element),
        key: page.subarray(keyAt, valueAt),
        value: page.subarray(valueAt, valueAt + page.readUInt32LE(element + 12)),
      };
    }
  }

  async #read(position: number, length: number): Promise<Buffer> {
    const buffer = Buffer.alloc(length);
    const { bytesRead } = await this.#file.read(buffer, 0, length, position);
    if (bytesRead < length) throw new Error(`${this.#path} is truncated: ${COPY_AGAIN}`);
    return buffer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}

/** 64-bit FNV-1a. */
function checksum(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
