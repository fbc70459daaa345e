// Policies that change constantly, read as text and by their effect on a token.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { dataOf, type Requester } from "../requester.ts";
import { type Register, Registers } from "./register.ts";
import { type Effect, expectStatus, type Load, readOf, type Step } from "./step.ts";

const SLOTS = 3;
/** The first policies are deleted sooner, so that a short run tests deletion too. */
const WRITES = { first: 2, max: 40 };
/** The token has this many policies before they exist. Later ones are only read as text. */
const ATTACHED = 500;

interface PolicyRegister extends Register {
  /** The number of writes before its deletion. */
  readonly lifetime: number;
  /** Writes that are in flight, or whose outcome is unknown. */
  unsettled: number;
}

export class PolicyLoad implements Load {
  readonly weight = 10;
  readonly #registers = new Registers<PolicyRegister>(Number.POSITIVE_INFINITY, (index) => ({
    key: nameOf(index),
    values: [],
    lifetime: Math.min(WRITES.max, WRITES.first + index),
    unsettled: 0,
  }));
  #token = "";
  #values = 0;
  /** Vault and OpenBao load the policy again for each path of a capabilities request. */
  #isEvaluationAtomic = false;

  async prepare(requester: Requester): Promise<void> {
    this.#isEvaluationAtomic = requester.isCoffer;
    const policies = Array.from({ length: ATTACHED }, (_, index) => nameOf(index));
    const json = { policies, ttl: "24h" };
    const { body } = await requester.require({ method: "POST", path: "auth/token/create", json });
    this.#token = textOf(objectOf(body.auth).client_token);
  }

  next(_client: number, random: SeededRandom): Step {
    const register = this.#registers.at(random.below(SLOTS));
    if (random.chance(0.5)) return random.chance(0.3) ? readText(register) : this.#readEffect(register);
    if (register.values.length < register.lifetime) return this.#change(register, ++this.#values);
    register.isRetired = true;
    // A proxy may resend a DELETE. That is harmless only if no write can take effect between the copies.
    return register.unsettled === 0 ? this.#change(register, 0) : this.#readEffect(register);
  }

  finalReads(): Step[] {
    return this.#registers.current.map((register) => this.#readEffect(register));
  }

  /** @param value 0 deletes the policy */
  #change(register: PolicyRegister, value: number): Step {
    const { key } = register;
    const intendedEffect: Effect = { key, kind: "write", expected: 0, value };
    const path = `sys/policies/acl/${key}`;
    const policy = `path "${key}/${value}" { capabilities = ["read"] }`;
    if (value !== 0) register.values.push(value);
    register.unsettled++;
    return {
      name: value === 0 ? "policy delete" : "policy write",
      check: "configuration",
      request: value === 0 ? { method: "DELETE", path } : { method: "POST", path, json: { policy } },
      intendedEffect,
      settle: (result) => {
        expectStatus(result, 200, 204);
        register.unsettled--;
        return intendedEffect;
      },
      fail: ({ outcome }) => {
        if (outcome === "not executed") register.unsettled--;
      },
      followUp: () => this.#readEffect(register),
    };
  }

  /** Each value allows a different path. */
  #readEffect(register: PolicyRegister): Step {
    if (this.#registers.all.length > ATTACHED) return readText(register);
    const { key } = register;
    const candidates = [...register.values];
    const wasChanging = register.unsettled > 0;
    const paths = [0, ...candidates].map((value) => `${key}/${value}`);
    return {
      name: "policy evaluation",
      check: "configuration",
      request: { method: "POST", path: "sys/capabilities-self", json: { paths }, token: this.#token },
      settle: (result) => {
        expectStatus(result, 200);
        const data = dataOf(result);
        const allowed = candidates.filter((value) => textsOf(data[`${key}/${value}`]).includes("read"));
        const hasNewer = register.values.length > candidates.length;
        // A newer version may allow a path that this request did not ask about.
        if (allowed.length === 0 && hasNewer) return undefined;
        const overlapsChange = wasChanging || hasNewer;
        if (allowed.length !== 1 && overlapsChange && !this.#isEvaluationAtomic) return undefined;
        // No version allows two paths, so -1 makes the history fail.
        return readOf(key, allowed.length > 1 ? -1 : (allowed[0] ?? 0));
      },
    };
  }
}

function nameOf(index: number): string {
  return `policy-${index}`;
}

function readText({ key }: Register): Step {
  return {
    name: "policy read",
    check: "configuration",
    request: { method: "GET", path: `sys/policies/acl/${key}` },
    settle: (result) => {
      expectStatus(result, 200, 404);
      const [, value = -1] = /\/(\d+)"/.exec(textOf(dataOf(result).policy)) ?? [];
      return readOf(key, result.status === 404 ? 0 : Number(value));
    },
  };
}
