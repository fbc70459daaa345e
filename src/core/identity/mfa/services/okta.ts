// Okta's Factors API: a push notification to the app Okta Verify.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { oktaAddress } from "#sdk/framework/okta-address.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { jsonOf, type ServiceCalls } from "./service-calls.ts";
import { MfaRejection, type OktaMethod, type VerificationInput } from "./service-method.ts";

/** @throws FactorRejection, EgressError */
export async function verifyOkta(
  calls: ServiceCalls,
  method: OktaMethod,
  { username }: VerificationInput,
): Promise<void> {
  const field = method.byPrimaryEmail ? "profile.email" : "profile.login";
  const filter = new URLSearchParams({ filter: `${field} eq ${JSON.stringify(username)}`, limit: "2" });
  const [user, ...others] = listOf(await call(calls, method, "GET", `/api/v1/users?${filter}`));
  if (!user || others.length > 0) {
    throw new MfaRejection(`Okta has ${user ? "several users" : "no user"} with this name`);
  }
  const factors = `/api/v1/users/${encodeURIComponent(String(user.id))}/factors`;
  const push = listOf(await call(calls, method, "GET", factors)).find(
    ({ factorType, status = "ACTIVE" }) => factorType === "push" && status === "ACTIVE",
  );
  if (!push) throw new MfaRejection("Okta: this user has no push factor");
  const verify = `${factors}/${encodeURIComponent(String(push.id))}/verify`;
  const started = (await call(calls, method, "POST", verify)) as JsonObject;
  const links = started._links as { readonly poll?: { readonly href?: string } } | undefined;
  const result = await calls.until(() => resultOf(calls, method, started, links?.poll?.href));
  if (result !== "SUCCESS") throw new MfaRejection(`Okta: the login was not confirmed (${result})`);
}

/** @param poll the link that Okta returned. Only its path is used, at the configured address */
async function resultOf(
  calls: ServiceCalls,
  method: OktaMethod,
  started: JsonObject,
  poll: string | undefined,
): Promise<string | undefined> {
  if (started.factorResult !== "WAITING") return plainReason(String(started.factorResult));
  if (poll === undefined || !URL.canParse(poll)) {
    throw new EgressError("unusable answer", "Okta's response has no link to poll for the result");
  }
  const { pathname, search } = new URL(poll);
  const { factorResult } = (await call(calls, method, "GET", pathname + search)) as JsonObject;
  return factorResult === "WAITING" ? undefined : plainReason(String(factorResult));
}

async function call(
  calls: ServiceCalls,
  method: OktaMethod,
  verb: "GET" | "POST",
  path: string,
): Promise<unknown> {
  const response = await calls.send({
    method: verb,
    url: oktaAddress(method) + path,
    headers: {
      Accept: "application/json",
      "Content-Type": "application/json",
      Authorization: `SSWS ${method.apiToken}`,
    },
    ...(verb === "POST" && { body: "{}" }),
  });
  const json = jsonOf("Okta", response);
  if (response.status < 300) return json;
  const reason = plainReason(`Okta returned ${response.status}: ${json.errorSummary ?? ""}`);
  throw new EgressError("unusable answer", reason);
}

function listOf(value: unknown): readonly JsonObject[] {
  return Array.isArray(value) ? value : [];
}
