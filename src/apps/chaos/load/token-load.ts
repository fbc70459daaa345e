// Creates, uses and revokes tokens. Once its revocation is acknowledged, a token must be denied everywhere.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { objectOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { dataOf, type Requester } from "../requester.ts";
import { inBatches } from "./in-batches.ts";
import type { LoginRole } from "./login-role.ts";
import {
  expectStatus,
  type Load,
  type LoadContext,
  requireNumber,
  requireString,
  type Step,
} from "./step.ts";
import { type FoundToken, TokenLedger } from "./token-ledger.ts";

interface Token {
  readonly name: string;
  readonly secret: string;
  readonly accessor: string;
  /** Half of its TTL has passed then, so a denial no longer proves a loss. */
  readonly agedAtMs: number;
  /** A revocation was sent, whatever its outcome. */
  isDoomed: boolean;
  /** The request that acknowledged its revocation. */
  revokedBy?: string;
}

/** Only the latest tokens are used. */
const IN_USE = 30;
const FINAL_READS = 5;
/** A standby of Vault or OpenBao may not have a new token yet. */
const MAX_DENIALS = 4;

export class TokenLoad implements Load {
  weight = 18;
  readonly #context: LoadContext;
  readonly #role: LoginRole;
  readonly #tokens: Token[] = [];
  readonly #ledger = new TokenLedger();
  readonly #ownsTokenStore: boolean;
  #requests = 0;

  /** @param ownsTokenStore true in a scratch namespace, where the run may also create and list tokens */
  constructor(context: LoadContext, role: LoginRole, ownsTokenStore: boolean) {
    this.#context = context;
    this.#role = role;
    this.#ownsTokenStore = ownsTokenStore;
  }

  async prepare(requester: Requester): Promise<void> {
    await this.#role.create(requester);
    if (this.#ownsTokenStore || !(await this.#isLookupDenied(requester))) return;
    this.weight = 0;
    this.#context.findings.skip("revocation", "the default policy denies auth/token/lookup-self");
  }

  /** Outside a scratch namespace, the default policy is the operator's. Its denial would look like a loss. */
  async #isLookupDenied(requester: Requester): Promise<boolean> {
    const { body } = await requester.require(this.#role.login());
    const token = textOf(objectOf(body.auth).client_token);
    if (token === "") return false;
    const request = { method: "GET", path: "auth/token/lookup-self", token };
    let denials = 0;
    const result = await requester.retry(request, ({ status }) => status !== 403 || ++denials >= MAX_DENIALS);
    return result.status === 403 && !result.reason.includes("invalid token");
  }

  next(_client: number, random: SeededRandom): Step {
    const token = this.#tokens.at(-1 - random.below(Math.min(IN_USE, this.#tokens.length)));
    if (token === undefined || random.chance(0.3))
      return this.#create(this.#ownsTokenStore && random.chance(0.7));
    return token.revokedBy === undefined && random.chance(0.5) ? this.#revoke(token) : this.#lookUp(token);
  }

  finalReads(): Step[] {
    const revoked = this.#tokens.filter(({ revokedBy }) => revokedBy !== undefined);
    return revoked.slice(-FINAL_READS).map((token) => this.#lookUp(token));
  }

  async verify(requester: Requester): Promise<void> {
    if (!this.#ownsTokenStore) return;
    const query = [["list", "true"]] as const;
    const list = await requester.require({ method: "GET", path: "auth/token/accessors", query }, 404);
    const revoked = new Set(this.#tokens.flatMap((token) => (token.isDoomed ? [token.accessor] : [])));
    const found = await inBatches(textsOf(dataOf(list).keys), async (accessor): Promise<FoundToken[]> => {
      // The list can still contain a revoked token while it is being deleted.
      if (this.#ledger.isKnown(accessor) && !revoked.has(accessor)) return [{ accessor, request: undefined }];
      const lookup = {
        method: "POST",
        path: "auth/token/lookup-accessor",
        json: { accessor },
        readOnly: true,
      };
      const result = await requester.require(lookup, 400, 403, 404);
      const { request } = objectOf(dataOf(result).meta);
      return result.status === 200 ? [{ accessor, request: request?.toString() }] : [];
    });
    for (const token of this.#tokens) if (mayBeGone(token)) this.#ledger.maybeGone(token.accessor);
    this.#ledger.compare(found.flat(), this.#context.findings);
  }

  #create(isDirect: boolean): Step {
    const request = String(++this.#requests);
    const json = { meta: { request }, policies: ["default"], no_parent: true, ttl: "1h" };
    const sentAtMs = performance.now();
    return {
      name: isDirect ? "token create" : "login",
      check: "revocation",
      request: isDirect ? { method: "POST", path: "auth/token/create", json } : this.#role.login(),
      settle: (result) => {
        expectStatus(result, 200);
        const auth = objectOf(result.body.auth);
        const secret = requireString(auth.client_token, "token");
        const accessor = requireString(auth.accessor, "accessor");
        const agedAtMs = sentAtMs + (requireNumber(auth.lease_duration, "lease_duration") * 1000) / 2;
        this.#ledger.created(request, accessor);
        this.#tokens.push({ name: `token-${request}`, secret, accessor, agedAtMs, isDoomed: false });
        return undefined;
      },
      fail: ({ outcome }) => {
        if (outcome !== "not executed") this.#ledger.maybeCreated(request);
      },
    };
  }

  #revoke(token: Token): Step {
    token.isDoomed = true;
    return {
      name: "token revoke",
      check: "revocation",
      request: { method: "POST", path: "auth/token/revoke-self", token: token.secret },
      settle: (result, place) => {
        expectStatus(result, 204, 403);
        if (result.status === 403) return undefined;
        token.revokedBy ??= place;
        this.#ledger.revoked(token.accessor);
        return undefined;
      },
      followUp: () => this.#lookUp(token),
    };
  }

  #lookUp(token: Token): Step {
    const { findings } = this.#context;
    // Read before the request is sent: a lookup that overlaps the revocation may succeed.
    const { name, revokedBy } = token;
    return {
      name: "token lookup",
      check: "revocation",
      request: { method: "GET", path: "auth/token/lookup-self", token: token.secret },
      settle: (result, place) => {
        expectStatus(result, 200, 403);
        if (revokedBy !== undefined) findings.count("revocation");
        if (result.status === 200 && revokedBy !== undefined)
          findings.violate("revocation", `${name}: ${place} succeeded after ${revokedBy}`);
        if (result.status === 403 && !mayBeGone(token))
          findings.violate("linearizability", `${name}: ${place} was denied, but the token is valid`);
        return undefined;
      },
    };
  }
}

function mayBeGone({ isDoomed, agedAtMs }: Token): boolean {
  return isDoomed || performance.now() > agedAtMs;
}
