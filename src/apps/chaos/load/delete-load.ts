// Creates, deletes, reads and lists KV v2 secrets. Each is written once and deleted at most once, so a list
// counts as a read of every secret in its folder.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf, textsOf } from "#lib/client/json-text.ts";
import { dataOf, type Requester } from "../requester.ts";
import { inBatches } from "./in-batches.ts";
import {
  type Effect,
  expectStatus,
  type Load,
  type LoadContext,
  readOf,
  requireNumber,
  type Step,
} from "./step.ts";

const PER_FOLDER = 10;
/** Half of the reads go to the newest secrets, where they race with changes. */
const RECENT = 5;

/** A secret's number, from 1, is also its name and its value. */
export class DeleteLoad implements Load {
  readonly weight = 20;
  readonly #context: LoadContext;
  /** Only acknowledged writes, since any other could still follow the delete. */
  readonly #deletable: number[] = [];
  /** Where each delete was acknowledged. */
  readonly #deleted = new Map<number, string>();
  #created = 0;

  constructor(context: LoadContext) {
    this.#context = context;
  }

  next(_client: number, random: SeededRandom): Step {
    if (this.#created === 0 || random.chance(0.3)) return this.#create(++this.#created);
    const check = (secret: number): Step => (random.chance(0.5) ? this.#read(secret) : this.#list(secret));
    if (this.#deletable.length > 0 && random.chance(0.35)) {
      const [secret = 0] = this.#deletable.splice(random.below(this.#deletable.length), 1);
      return { ...this.#delete(secret), followUp: () => check(secret) };
    }
    const among = random.chance(0.5) ? Math.min(RECENT, this.#created) : this.#created;
    return check(this.#created - random.below(among));
  }

  finalReads(): Step[] {
    const length = Math.ceil(this.#created / PER_FOLDER);
    return Array.from({ length }, (_, folder) => this.#list(folder * PER_FOLDER + 1));
  }

  async verify(requester: Requester): Promise<void> {
    const { findings } = this.#context;
    await inBatches(this.#deleted, async ([secret, place]) => {
      const { status } = await requester.require(this.#read(secret).request, 404);
      findings.count("deletion");
      if (status !== 404) findings.violate("deletion", `${keyOf(secret)} is stored again after ${place}`);
    });
  }

  #create(secret: number): Step {
    const intendedEffect = writeOf(secret, secret);
    return {
      name: "kv create",
      check: "deletion",
      request: { method: "POST", path: this.#pathOf("data", secret), json: { data: { value: secret } } },
      intendedEffect,
      settle: (result) => {
        expectStatus(result, 200);
        this.#deletable.push(secret);
        return intendedEffect;
      },
    };
  }

  #delete(secret: number): Step {
    const intendedEffect = writeOf(secret, 0);
    return {
      name: "kv delete",
      check: "deletion",
      request: { method: "DELETE", path: this.#pathOf("metadata", secret) },
      intendedEffect,
      settle: (result, place) => {
        expectStatus(result, 200, 204);
        this.#deleted.set(secret, place);
        return intendedEffect;
      },
    };
  }

  #read(secret: number): Step {
    return {
      name: "kv read",
      check: "deletion",
      request: { method: "GET", path: this.#pathOf("data", secret) },
      settle: (result) => {
        expectStatus(result, 200, 404);
        if (result.status === 404) return readOf(keyOf(secret), 0);
        return readOf(keyOf(secret), requireNumber(objectOf(dataOf(result).data).value, "data.value"));
      },
    };
  }

  /** Lists the folder of `secret`. */
  #list(secret: number): Step {
    const { mount, findings } = this.#context;
    const folder = folderOf(secret);
    const secrets = Array.from({ length: PER_FOLDER }, (_, at) => firstInFolder(secret) + at);
    return {
      name: "kv list",
      check: "deletion",
      request: { method: "GET", path: `${mount}/metadata/${folder}`, query: [["list", "true"]] },
      settle: (result, place) => {
        expectStatus(result, 200, 404);
        const allowed = new Set(secrets.map(String));
        if (!textsOf(dataOf(result).keys).every((name) => allowed.delete(name)))
          findings.violate("deletion", `${folder}: ${place} returned an unknown or repeated key`);
        return undefined;
      },
      listed: (result) => {
        const names = textsOf(dataOf(result).keys);
        return secrets.map((one) => readOf(keyOf(one), names.includes(String(one)) ? one : 0));
      },
    };
  }

  #pathOf(route: string, secret: number): string {
    return `${this.#context.mount}/${route}/${keyOf(secret)}`;
  }
}

function firstInFolder(secret: number): number {
  return secret - ((secret - 1) % PER_FOLDER);
}

function folderOf(secret: number): string {
  return `secrets-${firstInFolder(secret)}/`;
}

function keyOf(secret: number): string {
  return folderOf(secret) + secret;
}

function writeOf(secret: number, value: number): Effect {
  return { key: keyOf(secret), kind: "write", expected: 0, value };
}
