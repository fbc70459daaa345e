// Okta's Authentication API (developer.okta.com/docs/reference/api/authn): password, MFA, groups.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { allPages, nextPageOf, type Page } from "#sdk/framework/next-page.ts";
import { oktaAddress } from "#sdk/framework/okta-address.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { EgressError, type EgressExchange } from "#sdk/logical/egress.ts";
import type { Config } from "./config.ts";

/** Okta rejected the login. The message is for the user. */
export class OktaRejection extends Error {}

export interface OktaCredentials {
  readonly username: string;
  readonly password: string;
  /** "": a notification is sent. */
  readonly passcode: string;
  /** "": any. */
  readonly provider: string;
  /** By default, a renewal skips MFA, which the login has already passed. */
  readonly isRenewal: boolean;
  /** Called with the number to tap when the phone shows several. */
  onNumber(response: number): Promise<void>;
}

export interface OktaWaiting {
  readonly egress: EgressExchange;
  readonly pause: Pause;
  /** How long the client still waits. */
  remainingMs(): number;
}

interface Factor {
  readonly id: string;
  readonly factorType: string;
  readonly provider: string;
  readonly _embedded?: { readonly challenge?: { readonly correctAnswer?: number } };
}

interface Transaction {
  readonly status: string;
  readonly stateToken?: string;
  readonly factorResult?: string;
  readonly _embedded?: {
    readonly user?: { readonly id: string };
    readonly factors?: readonly Factor[];
    readonly factor?: Factor;
  };
}

const POLL_MS = 1000;
const PROVIDERS = ["OKTA", "GOOGLE"];
const CODES = "token:software:totp";
/** The password was right, but Okta requires more. */
const WANTS_MORE = new Set(["MFA_REQUIRED", "MFA_ENROLL", "MFA_ENROLL_ACTIVATE"]);

/** @returns the user's Okta groups. @throws OktaRejection, EgressError */
export async function logInAtOkta(
  waiting: OktaWaiting,
  config: Config,
  credentials: OktaCredentials,
): Promise<readonly string[]> {
  const api = new OktaApi(waiting.egress, config);
  const { username, password, isRenewal } = credentials;
  const first = await api.post("/api/v1/authn", { username, password });
  const isEnough =
    WANTS_MORE.has(first.status) && (config.bypassesMfa || (isRenewal && !config.requiresMfaOnRenewal));
  const last =
    first.status === "MFA_REQUIRED" && !isEnough ? await confirm(api, waiting, first, credentials) : first;
  const userId = last._embedded?.user?.id ?? first._embedded?.user?.id;
  if (!isEnough && last.status !== "SUCCESS" && last.status !== "PASSWORD_WARN")
    throw rejectionOf(last.status);
  if (userId === undefined) throw new EgressError("unusable answer", "Okta did not return the user");
  return config.apiToken === "" ? [] : api.groupsOf(userId);
}

function rejectionOf(status: string): OktaRejection {
  return new OktaRejection(
    status.startsWith("MFA_ENROLL")
      ? "okta authentication failed: you must complete MFA enrollment to continue"
      : plainReason(`okta authentication failed (${status})`),
  );
}

async function confirm(
  api: OktaApi,
  { pause, remainingMs }: OktaWaiting,
  { stateToken, _embedded: { factors = [] } = {} }: Transaction,
  { passcode, provider, onNumber }: OktaCredentials,
): Promise<Transaction> {
  const factor = chosenFactor(factors, passcode, provider);
  const path = `/api/v1/authn/factors/${encodeURIComponent(factor.id)}/verify`;
  const body = { stateToken: stateToken ?? "", ...(factor.factorType === CODES && { passCode: passcode }) };
  let isAnnounced = false;
  for (;;) {
    const state = await api.post(path, body);
    if (state.status !== "MFA_CHALLENGE") return state;
    if (state.factorResult !== "WAITING") throw notConfirmed(state.factorResult);
    const number = state._embedded?.factor?._embedded?.challenge?.correctAnswer;
    if (number !== undefined && !isAnnounced) {
      isAnnounced = true;
      await onNumber(number);
    }
    if (remainingMs() <= POLL_MS) throw notConfirmed("TIMEOUT");
    await pause(POLL_MS);
  }
}

function notConfirmed(result: string | undefined): OktaRejection {
  return new OktaRejection(
    result === "REJECTED"
      ? "multi-factor authentication denied"
      : "failed to complete multi-factor authentication",
  );
}

/** A passcode in the request takes precedence over a notification. @throws OktaRejection */
function chosenFactor(factors: readonly Factor[], passcode: string, provider: string): Factor {
  const known = factors.filter((one) => (provider === "" ? PROVIDERS : [provider]).includes(one.provider));
  const codes = known.find(({ factorType }) => factorType === CODES);
  const push = known.find((one) => one.factorType === "push" && one.provider === "OKTA");
  if (codes && passcode !== "") return codes;
  if (push) return push;
  throw new OktaRejection(
    codes
      ? "'totp' passcode parameter is required to perform MFA"
      : "Okta Verify Push or TOTP or Google TOTP factor is required in order to perform MFA",
  );
}

class OktaApi {
  readonly #egress: EgressExchange;
  readonly #address: string;
  readonly #token: string;

  constructor(egress: EgressExchange, config: Config) {
    this.#egress = egress;
    this.#address = oktaAddress(config);
    this.#token = config.apiToken;
  }

  /** Omits the organization's API token, which would allow a login without the password. */
  async post(path: string, body: JsonObject): Promise<Transaction> {
    const sent = utf8(JSON.stringify(body));
    const headers = { Accept: "application/json", "Content-Type": "application/json" };
    const request = { method: "POST", url: this.#address + path, headers, body: sent } as const;
    const response = await this.#egress.exchange(request).finally(() => sent.fill(0));
    return jsonOf(response.status, response.bytes) as unknown as Transaction;
  }

  async groupsOf(userId: string): Promise<readonly string[]> {
    const first = `/api/v1/users/${encodeURIComponent(userId)}/groups`;
    const groups = await allPages(first, (target) => this.#page(target));
    return groups.map(({ profile }) => profile.name);
  }

  async #page(target: string): Promise<Page<{ readonly profile: { readonly name: string } }>> {
    const headers = { Accept: "application/json", Authorization: `SSWS ${this.#token}` };
    const response = await this.#egress.exchange({ method: "GET", url: this.#address + target, headers });
    const json = jsonOf(response.status, response.bytes);
    if (!Array.isArray(json))
      throw new EgressError("unusable answer", "Okta did not return a list of groups");
    return { items: json, next: nextPageOf(response, target) };
  }
}

/** @throws OktaRejection for errors about the user, EgressError for the rest */
function jsonOf(status: number, bytes: Uint8Array): unknown {
  const json = parsed(utf8Text(bytes));
  if (status < 300 && json) return json;
  const { errorSummary, errorCode } = (json ?? {}) as { errorSummary?: unknown; errorCode?: unknown };
  const reason = plainReason(`${errorSummary ?? "no reason given"} (${errorCode ?? status})`);
  // An invalid API token is an error of the administrators, not of the user.
  if (status >= 400 && status < 500 && status !== 429 && errorCode !== "E0000011")
    throw new OktaRejection(`okta authentication failed: ${reason}`);
  throw new EgressError("unusable answer", `Okta responded with status ${status}: ${reason}`);
}

function parsed(text: string): object | undefined {
  try {
    const json: unknown = JSON.parse(text);
    return typeof json === "object" && json !== null ? json : undefined;
  } catch {
    return undefined;
  }
}
