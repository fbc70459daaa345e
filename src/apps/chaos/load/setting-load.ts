// Changes a setting of AppRole roles and reads it through every address.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { dataOf } from "../requester.ts";
import { type Register, Registers } from "./register.ts";
import {
  type Effect,
  expectStatus,
  type Load,
  type LoadContext,
  readOf,
  requireNumber,
  type Step,
} from "./step.ts";

const SLOTS = 2;
const MAX_WRITES = 40;

export class RoleLoad implements Load {
  readonly weight = 5;
  readonly #mount: string;
  readonly #registers = new Registers<Register>(MAX_WRITES, (index) => ({
    key: `role-${index}`,
    values: [],
  }));
  #values = 0;

  constructor({ mount }: LoadContext) {
    this.#mount = mount;
  }

  next(_client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    if (random.chance(0.4)) return this.#read(register);
    const value = ++this.#values;
    register.values.push(value);
    const intendedEffect: Effect = { key: register.key, kind: "write", expected: 0, value };
    return {
      name: "role write",
      check: "configuration",
      request: { method: "POST", path: this.#pathOf(register), json: { secret_id_num_uses: value } },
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
      name: "role read",
      check: "configuration",
      request: { method: "GET", path: this.#pathOf(register) },
      settle: (result) => {
        expectStatus(result, 200, 404);
        if (result.status === 404) return readOf(register.key, 0);
        return readOf(register.key, requireNumber(dataOf(result).secret_id_num_uses, "secret_id_num_uses"));
      },
    };
  }

  #pathOf({ key }: Register): string {
    return `auth/${this.#mount}/role/${key}`;
  }
}
