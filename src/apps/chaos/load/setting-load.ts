// Changes a setting of AppRole roles or of entities, and reads it through every address.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { type JsonObject, objectOf } from "#lib/client/json-text.ts";
import { dataOf } from "../requester.ts";
import { type Register, Registers } from "./register.ts";
import {
  type Effect,
  expectStatus,
  type Load,
  readOf,
  requireNumber,
  requireString,
  type Step,
} from "./step.ts";

const SLOTS = 2;
const MAX_WRITES = 40;

/** Records in which a number can be stored. */
interface SettingKind {
  readonly name: string;
  /** With a trailing slash. */
  readonly folder: string;
  readonly bodyOf: (value: number) => JsonObject;
  readonly valueIn: (data: JsonObject) => number;
}

export function rolesOf(mount: string): SettingKind {
  return {
    name: "role",
    folder: `auth/${mount}/role/`,
    bodyOf: (value) => ({ secret_id_num_uses: value }),
    valueIn: (data) => requireNumber(data.secret_id_num_uses, "secret_id_num_uses"),
  };
}

export const ENTITIES: SettingKind = {
  name: "entity",
  folder: "identity/entity/name/",
  bodyOf: (value) => ({ metadata: { value: String(value) } }),
  valueIn: (data) => Number(requireString(objectOf(data.metadata).value, "metadata")),
};

export class SettingLoad implements Load {
  readonly weight = 5;
  readonly #kind: SettingKind;
  readonly #registers = new Registers<Register>(MAX_WRITES, (index) => ({
    key: `${this.#kind.name}-${index}`,
    values: [],
  }));
  #values = 0;

  constructor(kind: SettingKind) {
    this.#kind = kind;
  }

  next(_client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    if (random.chance(0.4)) return this.#read(register);
    const value = ++this.#values;
    register.values.push(value);
    const intendedEffect: Effect = { key: register.key, kind: "write", expected: 0, value };
    return {
      name: `${this.#kind.name} write`,
      check: "configuration",
      request: { method: "POST", path: this.#pathOf(register), json: this.#kind.bodyOf(value) },
      intendedEffect,
      settle: (result) => {
        expectStatus(result, 200, 204);
        return intendedEffect;
      },
      followUp: () => this.#read(register),
    };
  }

  finalReads(): Step[] {
    return this.#registers.current.map((register) => this.#read(register));
  }

  #read(register: Register): Step {
    return {
      name: `${this.#kind.name} read`,
      check: "configuration",
      request: { method: "GET", path: this.#pathOf(register) },
      settle: (result) => {
        expectStatus(result, 200, 404);
        if (result.status === 404) return readOf(register.key, 0);
        return readOf(register.key, this.#kind.valueIn(dataOf(result)));
      },
    };
  }

  #pathOf({ key }: Register): string {
    return this.#kind.folder + key;
  }
}
