// GitHub's REST API as docs.github.com/rest describes it: users with their organisations and teams, in pages that the header Link joins.
import {
  type FakeRequest,
  type FakeResponse,
  FakeVault,
  type FakeVaultOptions,
} from "#test/fakes/fake-vault.ts";

export interface GithubTeam {
  readonly name: string;
  readonly slug: string;
  /** Name of the organisation. */
  readonly organization: string;
}

export interface GithubUser {
  readonly login: string;
  readonly token: string;
  /** Names of organisations. */
  readonly organizations: readonly string[];
  readonly teams: readonly GithubTeam[];
}

/** GitHub allows 100; a small page shows whether the client paginates. */
const PAGE = 2;

export class FakeGithub implements AsyncDisposable {
  readonly users: GithubUser[] = [];
  /** Their ids by name. */
  readonly organizations = new Map<string, number>();
  /** `down`, or a response to all requests. */
  fault: "down" | FakeResponse | undefined;
  #server: FakeVault | undefined;

  static async start(users: readonly GithubUser[] = [], options: FakeVaultOptions = {}): Promise<FakeGithub> {
    const github = new FakeGithub();
    github.users.push(...users);
    for (const name of users.flatMap(({ organizations }) => organizations)) {
      if (!github.organizations.has(name)) github.organizations.set(name, 100 + github.organizations.size);
    }
    github.#server = await FakeVault.start((request) => github.#respond(request), options);
    return github;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  get requests(): readonly FakeRequest[] {
    return this.#server?.requests ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond({ url: target, headers }: FakeRequest): FakeResponse {
    if (this.fault === "down") return { status: 503, json: { message: "Unicorn!" } };
    if (this.fault) return this.fault;
    // Requests without it are rejected by the real one.
    if (!headers["user-agent"])
      return { status: 403, json: { message: "Request forbidden by administrative rules." } };
    const url = new URL(target, this.address);
    const path = url.pathname.replace(/^(\/api(\/v3|\.github\.com))+/, "");
    const [, named] = /^\/orgs\/([^/]+)$/.exec(path) ?? [];
    if (named !== undefined) return this.#organization(decodeURIComponent(named));
    const [, token] = /^(?:bearer|token) (.+)$/i.exec(headers.authorization ?? "") ?? [];
    const user = this.users.find((one) => one.token === token);
    if (!user) return { status: 401, json: { message: "Bad credentials" } };
    const { login, organizations, teams } = user;
    if (path === "/user") return { json: { login, id: 1, type: "User" } };
    if (path === "/user/orgs")
      return this.#page(
        url,
        organizations.map((name) => this.#describe(name)),
      );
    if (path !== "/user/teams") return { status: 404, json: { message: "Not Found" } };
    const described = teams.map(({ organization, ...team }, at) => ({
      id: at + 1,
      ...team,
      organization: this.#describe(organization),
    }));
    return this.#page(url, described);
  }

  #organization(name: string): FakeResponse {
    const known = [...this.organizations.keys()].find((one) => one.toLowerCase() === name.toLowerCase());
    return known === undefined
      ? { status: 404, json: { message: "Not Found" } }
      : { json: this.#describe(known) };
  }

  #describe(name: string): { login: string; id: number | undefined } {
    return { login: name, id: this.organizations.get(name) };
  }

  #page(url: URL, all: readonly object[]): FakeResponse {
    const page = Number(url.searchParams.get("page") ?? 1);
    const next = new URL(url);
    next.searchParams.set("page", String(page + 1));
    const hasMore = all.length > page * PAGE;
    return {
      json: all.slice((page - 1) * PAGE, page * PAGE),
      ...(hasMore && { headers: { link: `<${next.href}>; rel="next"` } }),
    };
  }
}
