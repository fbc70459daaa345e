// Okta as its APIs for log-ins, users and factors describe it (developer.okta.com/docs/reference/api/authn, /users, /factors). It gives
// lists in pages, and takes no request without the organisation's token where that is needed.
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

export type FactorResult = "WAITING" | "SUCCESS" | "REJECTED" | "TIMEOUT";

export interface OktaUser {
  readonly login: string;
  readonly email?: string;
  readonly password: string;
  readonly groups?: readonly string[];
  /** What the app on the user's phone says, one answer for each question; the last one stays. Absent: there is no app. */
  readonly phone?: readonly FactorResult[];
  /** The code that another app shows. */
  readonly passcode?: string;
  /** The phone shows three numbers, and the user has to tap this one. */
  readonly number?: number;
  /** Of a right password, in place of what follows from the factors. */
  readonly status?: string;
}

const PAGE = 2;

export class FakeOkta implements AsyncDisposable {
  readonly apiToken = "token-of-the-organisation";
  readonly users: OktaUser[] = [];
  /** How often phones were asked, also while users thought. */
  questions = 0;
  #server: FakeVault | undefined;

  static async start(users: readonly OktaUser[]): Promise<FakeOkta> {
    const okta = new FakeOkta();
    okta.users.push(...users);
    okta.#server = await FakeVault.start((request) => okta.#respond(request));
    return okta;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond(request: FakeRequest): FakeResponse {
    const url = new URL(request.url, this.address);
    const parts = url.pathname.slice("/api/v1/".length).split("/").map(decodeURIComponent);
    if (parts[0] === "authn") return this.#authenticate(request, parts);
    if (request.headers.authorization !== `SSWS ${this.apiToken}`) {
      return rejection(401, "E0000011", "Invalid token provided");
    }
    const [, id, kind, factor, action] = parts;
    if (id === undefined) return { json: this.#search(url.searchParams.get("filter") ?? "") };
    const user = this.users.find(({ login }) => idOf(login) === id);
    if (!user) return rejection(404, "E0000007", `Not found: Resource not found: ${id} (User)`);
    if (kind === "groups") return this.#groupsOf(user, url);
    if (factor === undefined) return { json: factorsOf(user) };
    if (action !== "verify") return { json: { factorResult: this.#ask(user) } };
    const href = `${this.address}/api/v1/users/${id}/factors/${factor}/transactions/t1`;
    return { json: { factorResult: "WAITING", _links: { poll: { href } } } };
  }

  /** `profile.login eq "ann"` */
  #search(filter: string): object[] {
    const [, field, value = '""'] = /^profile\.(login|email) eq (".*")$/.exec(filter) ?? [];
    const wanted = JSON.parse(value);
    return this.users
      .filter((user) => (field === "email" ? user.email : user.login) === wanted)
      .map(({ login }) => ({ id: idOf(login), status: "ACTIVE", profile: { login } }));
  }

  #groupsOf({ login, groups = [] }: OktaUser, url: URL): FakeResponse {
    const from = Number(url.searchParams.get("after") ?? 0);
    const page = groups.slice(from, from + PAGE).map((name) => ({ id: `g-${name}`, profile: { name } }));
    const next = `${this.address}/api/v1/users/${idOf(login)}/groups?after=${from + PAGE}`;
    const links = [
      `<${url.href}>; rel="self"`,
      ...(groups.length > from + PAGE ? [`<${next}>; rel="next"`] : []),
    ];
    return { json: page, headers: { link: links.join(", ") } };
  }

  #authenticate({ body }: FakeRequest, [, , factorId]: readonly string[]): FakeResponse {
    const { username, password, stateToken, passCode } = JSON.parse(body);
    if (factorId !== undefined) return this.#verify(stateToken, factorId, passCode);
    const user = this.users.find((one) => one.login === username && one.password === password);
    if (!user) return rejection(401, "E0000004", "Authentication failed");
    const factors = factorsOf(user);
    const status = user.status ?? (factors.length > 0 ? "MFA_REQUIRED" : "SUCCESS");
    const embedded = { user: { id: idOf(user.login) }, ...(factors.length > 0 && { factors }) };
    return { json: { status, stateToken: `state-${user.login}`, _embedded: embedded } };
  }

  #verify(state: string, factorId: string, passCode: string | undefined): FakeResponse {
    const user = this.users.find(({ login }) => state === `state-${login}`);
    if (!user) return rejection(401, "E0000011", "Invalid token provided");
    const success = { status: "SUCCESS", _embedded: { user: { id: idOf(user.login) } } };
    if (factorId === "totp") {
      return passCode === user.passcode
        ? { json: success }
        : rejection(403, "E0000068", "Invalid Passcode/Answer");
    }
    const factorResult = this.#ask(user);
    if (factorResult === "SUCCESS") return { json: success };
    const challenge =
      user.number === undefined ? {} : { _embedded: { challenge: { correctAnswer: user.number } } };
    const factor = { id: factorId, factorType: "push", provider: "OKTA", ...challenge };
    const embedded = { user: { id: idOf(user.login) }, factor };
    return { json: { status: "MFA_CHALLENGE", factorResult, stateToken: state, _embedded: embedded } };
  }

  #ask({ phone = [] }: OktaUser): FactorResult {
    const response = phone[Math.min(this.questions, phone.length - 1)] ?? "TIMEOUT";
    this.questions++;
    return response;
  }
}

function idOf(login: string): string {
  return `id-${login}`;
}

function factorsOf({ phone, passcode }: OktaUser): object[] {
  return [
    ...(passcode === undefined
      ? []
      : [{ id: "totp", factorType: "token:software:totp", provider: "GOOGLE" }]),
    ...(phone === undefined ? [] : [{ id: "push", factorType: "push", provider: "OKTA", status: "ACTIVE" }]),
  ];
}

function rejection(status: number, errorCode: string, errorSummary: string): FakeResponse {
  return { status, json: { errorCode, errorSummary } };
}
