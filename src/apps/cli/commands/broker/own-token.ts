// A token that `broker run` creates, renews while the application runs, and revokes at exit.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { INVALID_TOKEN } from "#lib/base/permission-denied.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { HeldRequestError } from "#lib/client/held-request.ts";
import { type JsonObject, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { ignoreFailure } from "./policies.ts";

const TTL_SECONDS = 3600;
const RENEWAL_MS = (TTL_SECONDS * 1000) / 3;
/** The server lowers it to the maximum TTL, which renewals cannot exceed either. */
const LONGEST_TTL = "87600h";
/** The application does not wait for a cluster that is unavailable. */
export const CHECK = { timeoutMs: 1500, retries: 0 };
const RENEWAL = { retries: 5 };
/** Outlasts an election, without delaying the exit for long if the cluster does not respond. */
const REVOCATION = { timeoutMs: 5000, retries: 5 };
/** The status of a write that was forwarded to a leader that then failed. */
const OUTCOME_UNKNOWN = 409;
const REJECTIONS = [400, 403];

type TokenCall = Pick<Call<FlagSet>, "client" | "attempt" | "warn">;
type Patience = typeof CHECK | typeof RENEWAL;
type Outcome = "done" | "rejected" | "invalid token" | "unknown";

export interface TokenSpec {
  /** Shown in errors and warnings. */
  readonly purpose: string;
  /** Shown in the audit log. */
  readonly name: string;
  readonly policies: readonly string[];
  readonly meta?: Readonly<Record<string, string>> | undefined;
}

export interface UsableToken {
  readonly text: string;
  /** Uses this token. */
  readonly client: VaultClient;
}

/** @param stack revokes the token @throws CliError if it cannot be created */
export async function createOwnToken(
  call: TokenCall,
  stack: AsyncDisposableStack,
  { purpose, name, policies, meta }: TokenSpec,
): Promise<UsableToken> {
  const caller = await call.client();
  const failure = `Error creating a token for ${purpose}, with ${policies.join(", ")}`;
  const create = async (creator: VaultClient, settings: JsonObject): Promise<OwnToken> => {
    const json = { ttl: `${TTL_SECONDS}s`, display_name: name, ...settings };
    const request = { method: "POST", path: "auth/token/create", json, headers: uncached() };
    const response = await call.attempt(failure, creator.envelope(request));
    if (!response?.auth?.clientToken) throw new CliError("The server's response contains no token", 2);
    return new OwnToken(creator, response, (problem) =>
      call.warn(`Warning: the token for ${purpose} ${problem}, and expires within an hour.`),
    );
  };
  const adopt = async (token: OwnToken, settings: JsonObject): Promise<boolean> => {
    const renewal = await token.renew(CHECK);
    if (renewal === "rejected") return false;
    if (renewal === "done" && (await lacksRevokeAccessor(caller))) {
      // A token cannot query its capabilities without a policy for that, so revoke an equivalent one.
      const brief = { ...settings, ttl: "10s", display_name: `${name}-check` };
      const twin = await create(caller.with(CHECK), brief).catch(ignoreFailure);
      if ((await twin?.revoke(CHECK)) === "rejected") return false;
    }
    token.startRenewal();
    return true;
  };
  const settings = {
    policies,
    // This parameter also removes a `default` that is listed in `policies`.
    no_default_policy: !policies.includes("default"),
    limit_identity_policies: true,
    ...(meta && { meta }),
  };
  const token = stack.use(await create(caller, settings));
  for (const policy of policies)
    if (token.warnings.includes(`Policy ${JSON.stringify(policy)} does not exist`))
      call.warn(
        `Warning: the policy ${policy} does not exist, so ${purpose} cannot use it: "broker add" creates it.`,
      );
  if (await adopt(token, settings)) return token;
  if (!token.isReplaced) {
    // A child is revoked with its parent, so a parent with the caller's policies can control its lifetime.
    const parent = stack.use(await create(caller, { display_name: `${name}-parent` }).catch(ignoreFailure));
    if (parent && (await adopt(parent, {}))) {
      // A policy may limit the TTL, and a parent lacks the caller's policies of other namespaces.
      const child = await create(parent.client, { ...settings, ttl: LONGEST_TTL }).catch(ignoreFailure);
      if (child) return child;
      await parent[Symbol.asyncDispose]();
    }
  }
  // Not an error, because short runs work anyway.
  const remedy = token.isReplaced
    ? "an API proxy replaces it with its auto-auth token, so allow that token update on auth/token/renew-accessor and auth/token/revoke-accessor"
    : "allow update on auth/token/renew-self and auth/token/revoke-self in one of its policies";
  call.warn(
    `Warning: the token for ${purpose} cannot be both renewed and revoked, and expires in an hour: ${remedy}.`,
  );
  return token;
}

/** Uses the token's own permissions, or else its creator's permissions on the accessor. */
class OwnToken implements UsableToken, AsyncDisposable {
  readonly text: string;
  readonly client: VaultClient;
  readonly warnings: readonly string[];
  readonly #accessor: string;
  readonly #creator: VaultClient;
  readonly #warn: (problem: string) => void;
  /** The token that the server sees in requests of `client`, once a response has shown it. */
  #seenAccessor: string | undefined;
  /** Set while the token is in use. */
  #renewal: NodeJS.Timeout | undefined;

  constructor(creator: VaultClient, { auth, warnings }: Envelope, warn: (problem: string) => void) {
    this.text = auth?.clientToken ?? "";
    this.client = creator.with({ token: Secret.ofText(this.text), retries: 5 });
    this.warnings = warnings ?? [];
    this.#accessor = auth?.accessor ?? "";
    this.#creator = creator;
    this.#warn = warn;
  }

  /** An API proxy with `use_auto_auth_token = "force"` sends its own token instead. */
  get isReplaced(): boolean {
    return this.#seenAccessor !== undefined && this.#seenAccessor !== this.#accessor;
  }

  startRenewal(): void {
    // A failed renewal is retried before the token expires.
    const renew = async (): Promise<void> => {
      if ((await this.renew(RENEWAL)) === "rejected") this.#warn("was not renewed (request rejected)");
    };
    this.#renewal = setInterval(() => void renew(), RENEWAL_MS).unref();
  }

  /** If revocation fails, the token still expires. */
  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewal);
    const outcome = await this.revoke(REVOCATION);
    if (outcome === "rejected" && this.#renewal) this.#warn("was not revoked (request rejected)");
  }

  async revoke(patience: Patience): Promise<Outcome> {
    // revoke-self must not reach another token.
    if (this.#seenAccessor === undefined) await this.#sendAsSelf("lookup-self", CHECK);
    if (this.#seenAccessor === undefined) await this.#sendAsSelf("renew-self", CHECK);
    const isOurs = this.#seenAccessor === this.#accessor;
    const outcome = isOurs ? await this.#sendAsSelf("revoke-self", patience) : "rejected";
    return outcome === "rejected" ? await this.#sendAsCreator("revoke-accessor", patience) : outcome;
  }

  async renew(patience: Patience): Promise<Outcome> {
    const outcome = await this.#sendAsSelf("renew-self", patience);
    if (outcome !== "rejected" && !this.isReplaced) return outcome;
    return await this.#sendAsCreator("renew-accessor", patience);
  }

  async #sendAsSelf(action: string, patience: Patience): Promise<Outcome> {
    const { outcome, response } = await send(this.client.with(patience), action, {});
    const accessor = response?.auth?.accessor ?? response?.data?.accessor;
    if (typeof accessor === "string") this.#seenAccessor = accessor;
    return outcome;
  }

  async #sendAsCreator(action: string, patience: Patience): Promise<Outcome> {
    return (await send(this.#creator.with(patience), action, { accessor: this.#accessor })).outcome;
  }
}

/** False if the check fails for another reason than a denial, so that an outage does not delay the start. */
async function lacksRevokeAccessor(caller: VaultClient): Promise<boolean> {
  const path = "auth/token/revoke-accessor";
  try {
    const response = await caller.with(CHECK).post("sys/capabilities-self", { paths: [path] });
    return !textsOf(response?.data?.[path]).some((one) => one === "root" || one === "update");
  } catch (error) {
    return error instanceof ApiError && error.status === 403;
  }
}

async function send(
  client: VaultClient,
  action: string,
  json: JsonObject,
): Promise<{ readonly outcome: Outcome; readonly response?: Envelope | undefined }> {
  const method = action === "lookup-self" ? { method: "GET" } : { method: "POST", json };
  const request = { ...method, path: `auth/token/${action}`, headers: uncached(), repeatable: true };
  try {
    const response = await client.envelope(request).catch((error: unknown) => {
      if (error instanceof ApiError && error.status === OUTCOME_UNKNOWN) return client.envelope(request);
      throw error;
    });
    return { outcome: "done", response };
  } catch (error) {
    // A request that a control group holds has not run.
    if (error instanceof HeldRequestError) return { outcome: "rejected" };
    if (!(error instanceof ApiError && REJECTIONS.includes(error.status))) return { outcome: "unknown" };
    return { outcome: error.message.includes(INVALID_TOKEN) ? "invalid token" : "rejected" };
  }
}

/** A caching agent would give identical requests one response, and so several applications one token. */
function uncached() {
  return [["Coffer-Nonce", randomUuid()]] as const;
}
