// Uses up limited-use tokens. A request must consume exactly one use, even if it is resent to a new leader.
import { objectOf } from "#lib/client/json-text.ts";
import { expectStatus, type Load, type LoadContext, requireString, type Step } from "./step.ts";

interface LimitedToken {
  readonly secret: string;
  successes: number;
  /** Requests that may have consumed a use without succeeding. */
  doubts: number;
}

const USES = 3;

export class LimitedUseLoad implements Load {
  readonly weight = 5;
  readonly #context: LoadContext;
  /** By client, so that the requests of a token never overlap. */
  readonly #tokens = new Map<number, LimitedToken>();

  constructor(context: LoadContext) {
    this.#context = context;
  }

  next(client: number): Step {
    const token = this.#tokens.get(client);
    return token ? this.#use(client, token) : this.#create(client);
  }

  #create(client: number): Step {
    const json = { num_uses: USES, policies: ["default"], no_parent: true, ttl: "24h" };
    return {
      name: "limited-use token issue",
      check: "single-use",
      request: { method: "POST", path: "auth/token/create", json },
      settle: (result) => {
        expectStatus(result, 200);
        const secret = requireString(objectOf(result.body.auth).client_token, "token");
        this.#tokens.set(client, { secret, successes: 0, doubts: 0 });
        return undefined;
      },
    };
  }

  #use(client: number, token: LimitedToken): Step {
    const { findings } = this.#context;
    return {
      name: "limited-use token use",
      check: "single-use",
      // A proxy may resend a GET, which would consume another use.
      request: { method: "POST", path: "sys/tools/hash", json: { input: "YQ==" }, token: token.secret },
      settle: (result, place) => {
        expectStatus(result, 200, 403);
        findings.count("single-use");
        const isDenied = result.status === 403;
        if (isDenied ? token.successes + token.doubts < USES : ++token.successes > USES) {
          const what = isDenied ? `was denied after ${token.successes}` : `succeeded after ${USES}`;
          findings.violate("single-use", `${place} ${what} of ${USES} uses`);
        }
        if (isDenied || token.successes > USES) this.#tokens.delete(client);
        return undefined;
      },
      fail: ({ outcome }) => {
        if (outcome !== "not executed") token.doubts++;
      },
    };
  }
}
