// GitHub's REST API (docs.github.com/rest), as a login needs it: a token's owner, organizations, teams.
import { utf8Text } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { allPages, nextPageOf, type Page } from "#sdk/framework/next-page.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { EgressError, type EgressExchange, type EgressExchangeResponse } from "#sdk/logical/egress.ts";

const PUBLIC = "https://api.github.com";
const PER_PAGE = 100;
/** GitHub's minimum wait if it specifies none. */
const DEFAULT_WAIT_SECONDS = 60;

export interface Organization {
  readonly id: number;
  readonly login: string;
}

interface Team {
  readonly name: string;
  readonly slug: string;
  readonly organization: Organization;
}

export interface Member {
  readonly login: string;
  readonly organization: Organization;
  /** Names of the teams in that organization, and their short names where those differ. */
  readonly teams: readonly string[];
}

class GithubRejection extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export class GithubApi {
  readonly #egress: EgressExchange;
  readonly #url: URL;
  readonly #token: string | undefined;

  /** @param baseUrl "": github.com. @param token the user's */
  constructor(egress: EgressExchange, baseUrl: string, token?: string) {
    this.#egress = egress;
    this.#url = new URL(baseUrl || PUBLIC);
    this.#token = token;
  }

  /** @returns `undefined` when there is no such organization. @throws VaultError upstream_failed */
  async organization(name: string): Promise<Organization | undefined> {
    try {
      const { items } = await this.#read<Organization>(this.#target(`/orgs/${encodeURIComponent(name)}`));
      return items[0];
    } catch (error) {
      if (error instanceof GithubRejection && error.status === 404) return undefined;
      throw unanswered(error);
    }
  }

  /** The owner of the token, if a member. @throws VaultError invalid_credentials, upstream_failed */
  async memberOf(organizationId: number): Promise<Member | undefined> {
    try {
      const [user] = (await this.#read<{ login: string }>(this.#target("/user"))).items;
      const organizations = await this.#all<Organization>("/user/orgs");
      const organization = organizations.find(({ id }) => id === organizationId);
      if (!user || !organization) return undefined;
      const teams = (await this.#all<Team>("/user/teams"))
        .filter((team) => team.organization.id === organizationId)
        .flatMap(({ name, slug }) => [name, slug]);
      return { login: user.login, organization, teams: [...new Set(teams)] };
    } catch (error) {
      if (error instanceof GithubRejection && (error.status === 401 || error.status === 403))
        throw new VaultError("invalid_credentials", error.message);
      throw unanswered(error);
    }
  }

  #target(path: string): string {
    return withoutLastSlashes(this.#url.pathname) + path;
  }

  #all<T>(path: string): Promise<T[]> {
    return allPages(`${this.#target(path)}?per_page=${PER_PAGE}`, (target) => this.#read<T>(target));
  }

  /** One object counts as a list of one. */
  async #read<T>(target: string): Promise<Page<T>> {
    const response = await this.#egress.exchange({
      method: "GET",
      url: this.#url.origin + target,
      headers: {
        Accept: "application/vnd.github+json",
        ...(this.#token !== undefined && { Authorization: `Bearer ${this.#token}` }),
      },
    });
    const json = jsonIn(response.bytes);
    if (response.status === 200 && typeof json === "object" && json !== null)
      return { items: [json].flat() as T[], next: nextPageOf(response, target) };
    const reason = (json as { message?: unknown } | undefined)?.message ?? "no JSON";
    const message = plainReason(`GitHub responded with status ${response.status}: ${reason}`);
    const waitSeconds = rateLimitSeconds(response, message);
    if (waitSeconds === undefined) throw new GithubRejection(response.status, message);
    throw new VaultError("upstream_failed", `${message} (try again in ${waitSeconds} s)`, {
      headers: { "Retry-After": String(waitSeconds) },
    });
  }
}

/** `undefined` if the error is not a rate limit (docs.github.com/rest/using-the-rest-api). */
function rateLimitSeconds({ status, headers }: EgressExchangeResponse, message: string): number | undefined {
  const wanted = Number(headers["retry-after"]);
  const isSpent = headers["x-ratelimit-remaining"] === "0";
  const isLimit =
    status === 429 || (status === 403 && (wanted > 0 || isSpent || /rate limit/i.test(message)));
  if (!isLimit) return undefined;
  if (wanted > 0) return Math.ceil(wanted);
  // Both times are of GitHub's clock.
  const leftMs = Number(headers["x-ratelimit-reset"]) * 1000 - Date.parse(String(headers.date));
  return isSpent && leftMs > 0 ? Math.ceil(leftMs / 1000) : DEFAULT_WAIT_SECONDS;
}

function jsonIn(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(utf8Text(bytes));
  } catch {
    return undefined;
  }
}

function unanswered(error: unknown): unknown {
  if (!(error instanceof EgressError || error instanceof GithubRejection)) return error;
  return new VaultError("upstream_failed", error.message, { cause: error });
}
