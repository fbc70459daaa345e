// Login for an application that uses this server as OpenID Connect provider: logs in if necessary and
// redirects back.
import { useEffect, useState } from "preact/hooks";
import { ApiError, send } from "../../api/client.ts";
import { type JsonObject, textOf } from "../../api/json.ts";
import { revokeUnlessKept, session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { Failure, LoadingOrFailure } from "../../parts/notice.tsx";
import { StartFrame } from "../../parts/start-frame.tsx";
import { useStore } from "../../state/store.ts";
import { useAction, useLoaded } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { Login } from "./login.tsx";

export function ApplicationLogin({ application }: { application: Application }) {
  const person = useStore(session);
  const provider = useLoaded(() => requireProvider(application), []);
  /** Set if the application requires a more recent login. */
  const [oldToken, setOldToken] = useState(application.wantsLogin ? person?.token : undefined);
  const [mayTell, setMayTell] = useState(!application.wantsConsent);
  const { error, run } = useAction();
  const isIn = person !== undefined && !person.isOver && person.token !== oldToken;
  const goesBack = provider.value === true && isIn && mayTell;
  useEffect(() => {
    if (!goesBack) return;
    void run(async () => {
      const back = await responseFor(application);
      if (back === "log in again") {
        setOldToken(person.token);
        return;
      }
      await revokeUnlessKept();
      window.location.replace(back);
    });
  }, [goesBack, person?.token]);
  const text = application.place && fill(t.logInForApplication, { place: application.place });
  return (
    <StartFrame title={t.logIn} text={text}>
      {!provider.value && <LoadingOrFailure error={provider.error} />}
      {provider.value && !isIn && <Login />}
      {provider.value && isIn && !mayTell && (
        <Button
          class="primary"
          text={fill(t.goOnAs, { name: person.name })}
          onClick={() => setMayTell(true)}
        />
      )}
      <Failure error={error} />
      {goesBack && error !== undefined && (
        <Button text={t.logInAsOther} onClick={() => setOldToken(person.token)} />
      )}
    </StartFrame>
  );
}

export interface Application {
  /** Name of the OIDC provider. */
  readonly provider: string;
  /** The parameters of the application's request. */
  readonly asked: Readonly<Record<string, string>>;
  /** Host of the redirect URL, which is shown to the user; empty if there is none. */
  readonly place: string;
  /** Whether a new login is required even if there is a session. */
  readonly wantsLogin: boolean;
  readonly wantsConsent: boolean;
}

const ADDRESS = /^\/ui\/vault\/(?:.+\/)?identity\/oidc\/provider\/([^/]+)\/authorize\/?$/;

/** @returns `undefined` if the URL is not such a request */
export function applicationIn({
  pathname,
  search,
}: Pick<Location, "pathname" | "search">): Application | undefined {
  const provider = ADDRESS.exec(pathname)?.[1];
  if (provider === undefined) return undefined;
  const asked = Object.fromEntries(new URLSearchParams(search));
  const prompts = (asked.prompt ?? "").toLowerCase().split(" ");
  const back = asked.redirect_uri ?? "";
  return {
    provider: decodeURIComponent(provider),
    asked,
    place: URL.canParse(back) ? new URL(back).host || new URL(back).protocol : "",
    wantsLogin: prompts.includes("login") || prompts.includes("select_account"),
    wantsConsent: prompts.includes("consent"),
  };
}

/** @throws ApiError 404 if the provider does not exist, so that the user does not log in for nothing */
async function requireProvider({ provider }: Application): Promise<true> {
  const path = `identity/oidc/provider/${provider}/.well-known/openid-configuration`;
  await send({ method: "GET", path, token: "", isQuiet: true });
  return true;
}

/** Errors for an unknown client or redirect URL, after which the user must not be redirected. */
const STAY = new Set(["invalid_client_id", "invalid_redirect_uri"]);

/**
 * Requests the authorization code.
 * @returns the redirect URL with the response, or that the user must log in again
 * @throws if the user cannot be redirected
 */
async function responseFor({ provider, asked }: Application): Promise<string | "log in again"> {
  const path = `identity/oidc/provider/${provider}/authorize`;
  try {
    const { data } = await send({ method: "POST", path, body: asked, isQuiet: true });
    return addressBack(asked, { code: textOf(data.code) });
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const [code, description] = [textOf(error.body.error), textOf(error.body.error_description)];
    if (code === "max_age_violation") return "log in again";
    if (code === "") throw error;
    if (STAY.has(code) || !asked.redirect_uri) throw new Error(description);
    return addressBack(asked, { error: code, error_description: description });
  }
}

function addressBack({ redirect_uri: back = "", state }: Application["asked"], response: JsonObject): string {
  const address = new URL(back);
  for (const [name, value] of Object.entries(response)) address.searchParams.set(name, textOf(value));
  if (state !== undefined) address.searchParams.set("state", state);
  return address.href;
}
