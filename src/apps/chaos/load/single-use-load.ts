// Issues single-use credentials, redeems each through all addresses concurrently, and tries again later.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf } from "#lib/client/json-text.ts";
import { dataOf, type Request, type Requester, type Result } from "../requester.ts";
import type { LoginRole } from "./login-role.ts";
import { expectStatus, type Load, type LoadContext, requireString, type Step } from "./step.ts";

interface Kind {
  readonly name: string;
  readonly issue: () => Request;
  readonly secretIn: (result: Result) => unknown;
  readonly redeem: (secret: string) => Request;
}

/** How many of the latest credentials are tried again, which reaches across a failover. */
const RETRIED = 20;

export class SingleUseLoad implements Load {
  readonly weight = 9;
  readonly #context: LoadContext;
  readonly #role: LoginRole;
  readonly #kinds: readonly Kind[];
  readonly #redemptions: Step[] = [];
  #issued = 0;

  /** @param role only this load uses it @param mayWrap true in a scratch namespace */
  constructor(context: LoadContext, role: LoginRole, mayWrap: boolean) {
    this.#context = context;
    this.#role = role;
    const headers = [["X-Vault-Wrap-TTL", "5m"]] as const;
    this.#kinds = [
      {
        name: "wrapping token",
        issue: () =>
          mayWrap && this.#issued % 2 === 0
            ? { method: "POST", path: "sys/wrapping/wrap", json: { a: 1 }, headers }
            : { method: "GET", path: `${context.mount}/config`, headers },
        secretIn: ({ body }) => objectOf(body.wrap_info).token,
        redeem: (token) => ({ method: "POST", path: "sys/wrapping/unwrap", token }),
      },
      {
        name: "single-use token",
        issue: () => role.login(),
        secretIn: ({ body }) => objectOf(body.auth).client_token,
        redeem: (token) => ({ method: "GET", path: "auth/token/lookup-self", token }),
      },
      {
        name: "secret ID",
        issue: () => role.generateSecretId({ num_uses: 1 }),
        secretIn: (result) => dataOf(result).secret_id,
        redeem: (secretId) => role.login(secretId),
      },
    ];
  }

  async prepare(requester: Requester): Promise<void> {
    await this.#role.create(requester, { token_num_uses: 1 });
  }

  next(_client: number, random: SeededRandom): Step {
    const earlier = this.#redemptions[random.below(this.#redemptions.length)];
    if (earlier && random.chance(0.4)) return earlier;
    const kind = this.#kinds[this.#issued++ % this.#kinds.length] as Kind;
    let redemption: Step | undefined;
    return {
      name: `${kind.name} issue`,
      check: "single-use",
      request: kind.issue(),
      settle: (result) => {
        expectStatus(result, 200);
        redemption = this.#redeem(kind, requireString(kind.secretIn(result), kind.name));
        if (this.#redemptions.push(redemption) > RETRIED) this.#redemptions.shift();
        return undefined;
      },
      followUp: () => redemption,
    };
  }

  finalReads(): Step[] {
    return this.#redemptions.slice(-this.#kinds.length);
  }

  #redeem({ name, redeem }: Kind, secret: string): Step {
    const { findings } = this.#context;
    let firstUse: string | undefined;
    return {
      name: `${name} use`,
      check: "single-use",
      request: redeem(secret),
      settle: (result, place) => {
        expectStatus(result, 200, 400, 403);
        if (firstUse !== undefined) findings.count("single-use");
        if (result.status !== 200) return undefined;
        if (firstUse !== undefined) findings.violate("single-use", `${place} succeeded after ${firstUse}`);
        firstUse ??= place;
        return undefined;
      },
    };
  }
}
