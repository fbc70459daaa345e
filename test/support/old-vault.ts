// Real data of a Vault for tests of imports, and more of them as the Vault itself would have written them.
import assert from "node:assert/strict";
import { createReadStream, readFileSync } from "node:fs";
import { concatBytes, decodeBase64, EMPTY_BYTES, encodeBase64, setUint32At, utf8 } from "#lib/base/bytes.ts";
import { seal } from "#lib/crypto/aes-gcm.ts";
import { KEYRING, VaultBarrier, type VaultRotation } from "#sdk/vault-format/vault-barrier.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import type { UnsealedServer } from "#test/server/unsealed-server.ts";
import { rootKeyOfShares } from "#vault-import/reader/root-key.ts";
import { EntryReader, type VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { jsonOf, type StoredJson } from "#vault-import/reader/stored-vault.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";

export const ARCHIVES = "test/integration/server/testdata";

export function withLength(keys: object): Uint8Array {
  const text = utf8(JSON.stringify(keys));
  const length = new Uint8Array(4);
  setUint32At(length, 0, text.length);
  return concatBytes(length, text);
}

interface Written {
  readonly init: { readonly keys_base64: readonly string[]; readonly root_token: string };
  // biome-ignore lint/suspicious/noExplicitAny: the lists differ from archive to archive
  readonly [name: string]: any;
}

export const writtenTo = (name: string): Written =>
  JSON.parse(readFileSync(`${ARCHIVES}/${name}.json`, "utf8"));

export const NEWEST = "vault-2.0.1";

export async function entriesOf(name: string): Promise<VaultEntry[]> {
  const entries: VaultEntry[] = [];
  const reader = new EntryReader();
  await readArchive(createReadStream(`${ARCHIVES}/${name}.snap`), {
    state: (part) => void entries.push(...reader.take(part.slice())),
  });
  return entries;
}

/** Plans an import of these entries of the newest archive. */
export async function planEntries(
  { root }: Pick<UnsealedServer, "root">,
  kept: readonly VaultEntry[],
  keys = {},
) {
  const { keys_base64: shares } = writtenTo(NEWEST).init;
  const body = concatBytes(withLength({ shares, format: "entries", ...keys }), ...kept.map(encodeEntry));
  const plan = (await root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).json;
  return (plan as { data: Record<string, unknown> }).data;
}

/** Imports these entries of the newest archive. */
export async function bringEntries(
  server: Pick<UnsealedServer, "root">,
  kept: readonly VaultEntry[],
  keys = {},
) {
  const { id, ...shown } = await planEntries(server, kept, keys);
  assert.deepEqual(shown.obstacles, []);
  (await server.root.put(`/v1/sys/import/${id}`, {})).expect(204);
  return shown;
}

/** The newest archive, to which records can be added. */
export class OldVault {
  readonly #entries: Map<string, Uint8Array>;
  readonly #barrier: VaultBarrier;
  readonly #rootKey: Uint8Array;

  private constructor(entries: Map<string, Uint8Array>, barrier: VaultBarrier, rootKey: Uint8Array) {
    this.#entries = entries;
    this.#barrier = barrier;
    this.#rootKey = rootKey;
  }

  static async open(): Promise<OldVault> {
    const entries = new Map((await entriesOf(NEWEST)).map(({ key, value }) => [key, value]));
    const read = (key: string) => entries.get(key);
    const shares = writtenTo(NEWEST)
      .init.keys_base64.slice(0, 2)
      .map((text) => decodeBase64(text) ?? EMPTY_BYTES);
    const rootKey = rootKeyOfShares(shares, read) ?? EMPTY_BYTES;
    const barrier = VaultBarrier.unlock(rootKey, read(KEYRING) ?? EMPTY_BYTES);
    if (!barrier) throw new Error("the keys do not open the archive");
    return new OldVault(entries, barrier, rootKey);
  }

  get entries(): VaultEntry[] {
    return [...this.#entries].map(([key, value]) => ({ key, value }));
  }

  put(key: string, record: unknown): void {
    this.putBytes(key, utf8(JSON.stringify(record)));
  }

  putBytes(key: string, record: Uint8Array): void {
    const [term, secret] = [...this.#barrier.keys].at(-1) ?? [0, EMPTY_BYTES];
    this.#write(key, record, secret, term);
  }

  /** @returns undefined if there is no such entry */
  json(key: string): StoredJson | undefined {
    const stored = this.#entries.get(key);
    return stored && jsonOf(this.#barrier.open(key, stored) ?? EMPTY_BYTES);
  }

  delete(key: string): void {
    this.#entries.delete(key);
  }

  changeMount(table: "core/mounts" | "core/auth", path: string, fields: object): void {
    const { entries, ...others } = this.json(table);
    const changed = entries.map((one: StoredJson) => (one.path === path ? { ...one, ...fields } : one));
    this.put(table, { ...others, entries: changed });
  }

  rotates(RotationConfig: VaultRotation): void {
    const Keys = [...this.#barrier.keys].map(([Term, key]) => ({ Term, Value: encodeBase64(key) }));
    this.#write(KEYRING, utf8(JSON.stringify({ Keys, RotationConfig })), this.#rootKey, 0);
  }

  #write(key: string, record: Uint8Array, secret: Uint8Array, term: number): void {
    const head = new Uint8Array([0, 0, 0, 0, 2]);
    setUint32At(head, 0, term);
    this.#entries.set(key, concatBytes(head, seal(secret, record, utf8(key))));
  }

  /** @param records by their names below the mount */
  mount(
    table: "core/mounts" | "core/auth",
    type: string,
    records: Readonly<Record<string, unknown>>,
    path = type,
  ): void {
    const { entries, ...others } = this.json(table);
    const folder = table === "core/auth" ? "auth" : "logical";
    const uuid = `made-${folder}-${type}`;
    const mount = { path: `${path}/`, type, uuid, accessor: `${folder}_${type}`, config: {} };
    this.put(table, { ...others, entries: [...entries, mount] });
    for (const [name, record] of Object.entries(records)) this.put(`${folder}/${uuid}/${name}`, record);
  }
}
