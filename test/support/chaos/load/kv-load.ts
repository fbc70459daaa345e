// Clients of kv version 2 that read, write, and change what they have read (check-and-set), on a few shared keys.
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import { inBatches } from "./in-batches.ts";
import { type Register, Registers, type Seen } from "./register.ts";
import type { Load, Step } from "./step.ts";

const SLOTS = 5;
const MAX_WRITES = 150;

export class KvLoad implements Load {
  readonly weight = 70;
  readonly #root: HttpClient;
  readonly #mount: string;
  readonly #registers = new Registers("kv", MAX_WRITES);
  #values = 0;

  constructor(root: HttpClient, mount = "chaos-kv") {
    this.#root = root;
    this.#mount = mount;
  }

  async prepare(): Promise<void> {
    (await this.#root.put(`/v1/sys/mounts/${this.#mount}`, { type: "kv", options: { version: "2" } })).expect(
      204,
    );
    // All versions are kept, and looked at in the end.
    (await this.#root.put(`/v1/${this.#mount}/config`, { max_versions: 10 * MAX_WRITES })).expect(204);
  }

  next(client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    const seen = register.seen.get(client);
    if (seen === undefined || random.chance(0.5)) return this.#read(client, register);
    return this.#write(client, register, random.chance(0.7) ? seen : undefined);
  }

  #read(client: number, register: Register): Step {
    const { key } = register;
    return {
      name: "kv read",
      call: { method: "GET", path: `/v1/${this.#mount}/data/${key}` },
      settle: ({ outcome, status, response }) => {
        if (outcome !== "answered") return undefined;
        if (status !== 200 && status !== 404) throw new Error(`a kv read is answered ${response?.text}`);
        const value: number = status === 404 ? 0 : response?.data.data.value;
        const version: number = status === 404 ? 0 : response?.data.metadata.version;
        register.seen.set(client, { value, version });
        return { key, kind: "read", expected: 0, value };
      },
    };
  }

  async problems(): Promise<readonly string[]> {
    return (await inBatches(this.#registers.all, (register) => this.#problemsOf(register))).flat();
  }

  #write(client: number, register: Register, onto: Seen | undefined): Step {
    const { key } = register;
    const value = ++this.#values;
    register.values.push(value);
    const intendedEffect = { key, kind: onto ? "cas" : "write", expected: onto?.value ?? 0, value } as const;
    const options = onto && { cas: onto.version };
    return {
      name: onto ? "kv check-and-set" : "kv write",
      call: { method: "POST", path: `/v1/${this.#mount}/data/${key}`, body: { data: { value }, options } },
      intendedEffect,
      settle: ({ outcome, status, response }) => {
        if (outcome === "unknown") return undefined;
        if (outcome === "answered" && status === 200) {
          const { version } = response?.data ?? {};
          if (register.acknowledged.has(version))
            throw new Error(`${key}: version ${version} is given twice`);
          register.acknowledged.set(version, value);
          register.seen.set(client, { value, version });
          return intendedEffect;
        }
        register.rejected.add(value);
        const isMismatch = onto && status === 400 && response?.text.includes("check-and-set");
        if (outcome === "answered" && !isMismatch)
          throw new Error(`a kv write is answered ${response?.text}`);
        register.seen.delete(client);
        return undefined;
      },
    };
  }

  /** Each version holds one write, each write is at most one version, and those acknowledged are where they were said to be. */
  async #problemsOf({ key, acknowledged, rejected }: Register): Promise<readonly string[]> {
    const metadata = await this.#root.get(`/v1/${this.#mount}/metadata/${key}`);
    const versions =
      metadata.status === 404 ? [] : Object.keys(metadata.expect(200).data.versions).map(Number);
    const stored = new Map<number, number>();
    for (const version of versions) {
      const response = await this.#root.get(`/v1/${this.#mount}/data/${key}?version=${version}`);
      stored.set(version, response.expect(200).data.data.value);
    }
    return versionProblems({ key, stored, acknowledged, rejected });
  }
}

export interface StoredVersions {
  readonly key: string;
  /** Value by version, all that there are. */
  readonly stored: ReadonlyMap<number, number>;
  readonly acknowledged: ReadonlyMap<number, number>;
  /** Values whose clients were told that they are not written. */
  readonly rejected: ReadonlySet<number>;
}

export function versionProblems({ key, stored, acknowledged, rejected }: StoredVersions): string[] {
  const problems: string[] = [];
  for (const [version, value] of acknowledged) {
    const found = stored.get(version);
    if (found !== value) problems.push(`${key}: version ${version} is ${found}, acknowledged was ${value}`);
  }
  const values = [...stored.values()];
  for (const [at, value] of values.entries()) {
    if (values.indexOf(value) !== at) problems.push(`${key}: ${value} is written twice`);
    if (rejected.has(value)) problems.push(`${key}: ${value} is written though refused`);
  }
  return problems;
}
