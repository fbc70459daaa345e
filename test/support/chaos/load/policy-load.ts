// Policies that change all the time, read as text and by what they allow: a change must count on every node at once.

import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import type { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import { type Register, Registers } from "./register.ts";
import type { Effect, Load, Step } from "./step.ts";

const SLOTS = 3;
const MAX_WRITES = 40;
/** The token is made for so many policies before they exist. */
const MAX_POLICIES = 500;

export class PolicyLoad implements Load {
  readonly weight = 12;
  readonly #root: HttpClient;
  readonly #registers = new Registers("chaos-policy", MAX_WRITES);
  #token = "";
  #values = 0;

  constructor(root: HttpClient) {
    this.#root = root;
  }

  async prepare(): Promise<void> {
    const policies = Array.from({ length: MAX_POLICIES }, (_, at) => `chaos-policy-${at}`);
    const made = await this.#root.put("/v1/auth/token/create", { policies });
    this.#token = made.expect(200).json.auth.client_token;
  }

  next(_client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    return random.pick([
      () => readText(register),
      () => this.#readEffect(register),
      () => this.#readEffect(register),
      () => this.#write(register),
      () => (random.chance(0.3) ? this.#delete(register) : this.#write(register)),
    ])();
  }

  async problems(): Promise<readonly string[]> {
    return [];
  }

  #write(register: Register): Step {
    const value = ++this.#values;
    register.values.push(value);
    const policy = `path "${pathOf(register, value)}" { capabilities = ["read"] }`;
    return change("policy write", register, value, { method: "PUT", body: { policy } });
  }

  #delete(register: Register): Step {
    return change("policy delete", register, 0, { method: "DELETE" });
  }

  /** Each value allows a path of its own. */
  #readEffect(register: Register): Step {
    const candidates = [...register.values];
    const paths = [0, ...candidates].map((value) => pathOf(register, value));
    const { key } = register;
    return {
      name: "policy's effect",
      token: this.#token,
      call: { method: "POST", path: "/v1/sys/capabilities-self", body: { paths } },
      settle: ({ outcome, response }) => {
        if (outcome !== "answered") return undefined;
        const { data } = (response as HttpResponse).expect(200);
        const allowed = candidates.filter((value) => data[pathOf(register, value)].includes("read"));
        if (allowed.length > 1) throw new Error(`${key} allows what ${allowed.join(" and ")} allow`);
        // It may allow what was written after we had asked for the others.
        if (allowed.length === 0 && register.values.length > candidates.length) return undefined;
        return { key, kind: "read", expected: 0, value: allowed[0] ?? 0 };
      },
    };
  }
}

function pathOf({ key }: Register, value: number): string {
  return `${key}/${value}`;
}

function change(
  name: string,
  { key }: Register,
  value: number,
  how: { method: string; body?: unknown },
): Step {
  const intendedEffect: Effect = { key, kind: "write", expected: 0, value };
  return {
    name,
    call: { path: `/v1/sys/policies/acl/${key}`, ...how },
    intendedEffect,
    settle: ({ outcome, response }) => {
      if (outcome !== "answered") return undefined;
      response?.expect(204);
      return intendedEffect;
    },
  };
}

function readText({ key }: Register): Step {
  return {
    name: "policy read",
    call: { method: "GET", path: `/v1/sys/policies/acl/${key}` },
    settle: ({ outcome, response }) => {
      if (outcome !== "answered") return undefined;
      const { status, data } = (response as HttpResponse).expect(200, 404);
      const value = status === 404 ? 0 : Number(/\/(\d+)"/.exec(data.policy)?.[1]);
      return { key, kind: "read", expected: 0, value };
    },
  };
}
