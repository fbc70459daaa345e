// Tokens that are created, got by a login, looked up and revoked. A token is a register of its own: there, or not.

import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import type { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import { inBatches } from "./in-batches.ts";
import type { Effect, Load, Step } from "./step.ts";
import { type FoundToken, TokenLedger } from "./token-ledger.ts";

interface LiveToken {
  readonly secret: string;
  readonly accessor: string;
  readonly value: number;
}

const USERS = "chaos-users";
const USER = "chaos";
const PASSWORD = "chaos-chaos";
/** Of those that live, the last ones are used. */
const IN_USE = 30;
const LOGINS = 0.1;

export class TokenLoad implements Load {
  readonly weight = 18;
  readonly #root: HttpClient;
  readonly #live: LiveToken[] = [];
  readonly #ledger = new TokenLedger();
  #values = 0;

  constructor(root: HttpClient) {
    this.#root = root;
  }

  async prepare(): Promise<void> {
    (await this.#root.put(`/v1/sys/auth/${USERS}`, { type: "userpass" })).expect(204);
    (await this.#root.put(`/v1/auth/${USERS}/users/${USER}`, { password: PASSWORD })).expect(204);
  }

  next(_client: number, random: SeededRandom): Step {
    const chosen = this.#live[Math.max(0, this.#live.length - 1 - random.below(IN_USE))];
    if (chosen === undefined || random.chance(0.3)) {
      return random.chance(LOGINS) ? this.#login() : this.#create();
    }
    return random.chance(0.25) ? this.#revoke(chosen) : lookUp(chosen);
  }

  async problems(): Promise<readonly string[]> {
    const { keys } = (await this.#root.list("/v1/auth/token/accessors")).expect(200).data;
    const found = await inBatches(keys as string[], async (accessor): Promise<FoundToken[]> => {
      const response = await this.#root.put("/v1/auth/token/lookup-accessor", { accessor });
      if (response.status === 403 || response.status === 404) return [];
      const { meta, path } = response.expect(200).data;
      const isLogin = path === `auth/${USERS}/login/${USER}`;
      return [{ accessor, made: isLogin ? "login" : meta?.made }];
    });
    return this.#ledger.problems(found.flat());
  }

  #create(): Step {
    const value = ++this.#values;
    const body = { meta: { made: String(value) }, policies: ["default"], no_parent: true };
    return this.#make("token create", value, { path: "/v1/auth/token/create", body });
  }

  #login(): Step {
    const body = { password: PASSWORD };
    return this.#make("login", ++this.#values, { path: `/v1/auth/${USERS}/login/${USER}`, body });
  }

  #make(name: string, value: number, how: { path: string; body: unknown }): Step {
    const made = name === "login" ? name : String(value);
    return {
      name,
      call: { method: "POST", ...how },
      settle: ({ outcome, response }) => {
        if (outcome === "unknown") this.#ledger.maybeMade(made);
        if (outcome !== "answered") return undefined;
        const { client_token: secret, accessor } = (response as HttpResponse).expect(200).json.auth;
        this.#ledger.made(made, accessor);
        this.#live.push({ secret, accessor, value });
        return { key: keyOf(value), kind: "cas", expected: 0, value };
      },
    };
  }

  #revoke(token: LiveToken): Step {
    const { secret, accessor, value } = token;
    const intendedEffect: Effect = { key: keyOf(value), kind: "write", expected: 0, value: 0 };
    return {
      name: "token revoke",
      token: secret,
      call: { method: "POST", path: "/v1/auth/token/revoke-self" },
      intendedEffect,
      settle: ({ outcome, response }) => {
        if (outcome === "unknown") this.#ledger.maybeRevoked(accessor);
        if (outcome !== "answered") return undefined;
        const isGone = (response as HttpResponse).expect(204, 403).status === 403;
        this.#ledger.revoked(accessor);
        this.#live.splice(this.#live.indexOf(token), this.#live.includes(token) ? 1 : 0);
        return isGone ? { ...intendedEffect, kind: "read" } : intendedEffect;
      },
    };
  }
}

function lookUp({ secret, value }: LiveToken): Step {
  return {
    name: "token lookup",
    token: secret,
    call: { method: "GET", path: "/v1/auth/token/lookup-self" },
    settle: ({ outcome, response }) => {
      if (outcome !== "answered") return undefined;
      const { status } = (response as HttpResponse).expect(200, 403);
      return { key: keyOf(value), kind: "read", expected: 0, value: status === 200 ? value : 0 };
    },
  };
}

function keyOf(value: number): string {
  return `token-${value}`;
}
