// KV v2 clients that read, write and check-and-set a few shared keys.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf } from "#lib/client/json-text.ts";
import { dataOf, type Requester, type Result } from "../requester.ts";
import { inBatches } from "./in-batches.ts";
import { type Register, Registers } from "./register.ts";
import {
  expectStatus,
  isServer503,
  type Load,
  type LoadContext,
  readOf,
  requireNumber,
  type Step,
} from "./step.ts";

const SLOTS = 5;
const MAX_WRITES = 150;

interface Version {
  readonly value: number;
  readonly version: number;
}

interface KvRegister extends Register {
  /** What each client saw last. */
  readonly seen: Map<number, Version>;
  /** Values by version, as clients were told. */
  readonly acknowledged: Map<number, number>;
  /** Values whose write was reported as not executed. */
  readonly rejected: Set<number>;
}

export class KvLoad implements Load {
  readonly weight = 70;
  readonly #context: LoadContext;
  readonly #registers = new Registers<KvRegister>(MAX_WRITES, (index) => ({
    key: `kv-${index}`,
    values: [],
    seen: new Map(),
    acknowledged: new Map(),
    rejected: new Set(),
  }));
  #values = 0;

  constructor(context: LoadContext) {
    this.#context = context;
  }

  /** Keeps all versions for `verify`. */
  async prepare(requester: Requester): Promise<void> {
    const path = `${this.#context.mount}/config`;
    await requester.require({ method: "POST", path, json: { max_versions: 10 * MAX_WRITES } });
  }

  next(client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    const seen = register.seen.get(client);
    if (seen === undefined || random.chance(0.5)) return this.#read(register, client);
    return this.#write(client, register, random.chance(0.7) ? seen : undefined);
  }

  finalReads(): Step[] {
    return this.#registers.current.map((register) => this.#read(register, 0));
  }

  /** Each write is at most one version, and each acknowledged one is the version that its response named. */
  async verify(requester: Requester): Promise<void> {
    const { findings } = this.#context;
    for (const { key, acknowledged, rejected } of this.#registers.all) {
      const stored = await this.#storedVersions(requester, key);
      for (const [version, value] of acknowledged) {
        if (stored.get(version) === value) continue;
        findings.violate("linearizability", `${key}: the acknowledged version ${version} is lost`);
      }
      const values = [...stored.values()];
      for (const [at, value] of values.entries()) {
        if (values.indexOf(value) !== at)
          findings.violate("linearizability", `${key}: value ${value} was written twice`);
        if (rejected.has(value))
          findings.violate("not-executed", `${key}: value ${value} is stored, but its write was rejected`);
      }
    }
  }

  async #storedVersions(requester: Requester, key: string): Promise<Map<number, number>> {
    const { mount } = this.#context;
    const metadata = await requester.require({ method: "GET", path: `${mount}/metadata/${key}` }, 404);
    const stored = new Map<number, number>();
    await inBatches(Object.keys(objectOf(dataOf(metadata).versions)), async (version) => {
      const query = [["version", version]] as const;
      const result = await requester.require({ method: "GET", path: `${mount}/data/${key}`, query }, 404);
      if (result.status === 200) stored.set(Number(version), Number(objectOf(dataOf(result).data).value));
    });
    return stored;
  }

  #read({ key, seen }: KvRegister, client: number): Step {
    return {
      name: "kv read",
      check: "linearizability",
      request: { method: "GET", path: `${this.#context.mount}/data/${key}` },
      settle: (result) => {
        const found = versionIn(result);
        seen.set(client, found);
        return readOf(key, found.value);
      },
    };
  }

  #write(client: number, register: KvRegister, onto: Version | undefined): Step {
    const { mount, findings } = this.#context;
    const { key, seen, acknowledged, rejected } = register;
    const value = ++this.#values;
    register.values.push(value);
    const intendedEffect = { key, kind: onto ? "cas" : "write", expected: onto?.value ?? 0, value } as const;
    const json = { data: { value }, ...(onto && { options: { cas: onto.version } }) };
    return {
      name: onto ? "kv check-and-set" : "kv write",
      check: "linearizability",
      request: { method: "POST", path: `${mount}/data/${key}`, json },
      intendedEffect,
      settle: (result) => {
        if (onto && result.status === 400 && result.reason.includes("check-and-set")) {
          rejected.add(value);
          seen.delete(client);
          return undefined;
        }
        expectStatus(result, 200);
        const version = requireNumber(dataOf(result).version, "version");
        if (acknowledged.has(version))
          findings.violate("linearizability", `${key}: two writes were acknowledged as version ${version}`);
        acknowledged.set(version, value);
        seen.set(client, { value, version });
        return intendedEffect;
      },
      fail: (result) => {
        if (result.outcome === "not executed") rejected.add(value);
        if (isServer503(result)) findings.count("not-executed");
      },
    };
  }
}

function versionIn(result: Result): Version {
  expectStatus(result, 200, 404);
  if (result.status === 404) return { value: 0, version: 0 };
  const { data, metadata } = dataOf(result);
  return {
    value: requireNumber(objectOf(data).value, "data.value"),
    version: requireNumber(objectOf(metadata).version, "metadata.version"),
  };
}
