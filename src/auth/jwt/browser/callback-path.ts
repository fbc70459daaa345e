// auth/<mount>/oidc/callback: gets the provider's response from the client or directly from the browser.
import { utf8 } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { mountOfRedirect } from "#sdk/framework/redirect-uris.ts";
import { apiOnly, longText } from "#sdk/logical/fields/form.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { grantOf, type Identity } from "../identity.ts";
import { readConfig } from "../jwt-config.ts";
import { ProviderRejection } from "../provider.ts";
import type { Jwt } from "../role.ts";
import { saveProgress } from "./login-progress.ts";
import { isClientOf } from "./login-state.ts";
import { LOGIN_FAILED, type PendingLogin, pendingLogin } from "./pending-login.ts";
import { identityBy, type LoginProof } from "./provider-claims.ts";

/** Stands for the code that the provider has posted. */
const POSTED_CODE = "no_code";
/** Provider codes and tokens have hundreds to thousands of characters. */
const MAX_POSTED_LENGTH = 64 * 1024;

const callbackFields = {
  state: text("OAuth state from auth_url."),
  code: secretText("The provider's code."),
  id_token: secretText("ID token, if the provider returns one."),
  client_nonce: secretText("The client_nonce that was sent to auth_url."),
  error: text("Error code from the provider."),
  error_description: text("Error description from the provider."),
  error_uri: longText("URL of the provider's error documentation."),
  iss: text("Issuer identifier of the provider. The signed token contains the same value."),
  session_state: apiOnly(text("Not used.")),
  scope: apiOnly(text("Not used.")),
  confirmation: text("The user has confirmed a login with a direct callback."),
};
type Call = WriteCall<typeof callbackFields>;

const HEADERS = {
  // No script can run here, whatever the provider's response contains.
  "Content-Security-Policy":
    "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
};
const PAGE_HEADERS: readonly string[] = Object.keys(HEADERS);
const STYLE =
  "body{font:1rem/1.5 system-ui;max-width:32rem;margin:4rem auto;padding:0 1rem}button{font:inherit}";

const ENTITIES: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};
const escaped = (text: string): string => text.replace(/[&<>"']/g, (letter) => ENTITIES[letter] ?? "");

export const callbackPath = definePath<Jwt>()(callbackFields, {
  pattern: "oidc/callback",
  // The provider consumes the authorization code.
  isTransactional: false,
  access: "none",
  responseHeaders: PAGE_HEADERS,
  summary: "OIDC callback that receives the provider's response.",
  operations: {
    read: writes(callback, { summary: "Finish a login." }),
    update: writes(takePosted, { summary: "Receive the provider's form_post response." }),
  },
});

async function callback(jwt: Jwt, call: Call): Promise<Response> {
  const { storage, fields, nowMs, request } = call;
  const login = pendingLogin(storage, fields.state ?? "", nowMs);
  if (login.role.browser.callbackMode === "direct") return await directCallback(jwt, call, login);
  const { state, role } = login;
  if (fields.error) rejectAsProvider(jwt.logger, fields);
  if (!isClientOf(state, fields.client_nonce ?? "")) throwInvalid("invalid client_nonce");
  const identity = await jwt.asked.run(request, () => identityBy(jwt, login, broughtBy(call, login)));
  saveProgress(storage, state, { isOver: true });
  return { auth: grantOf(identity, role, request.connection.remoteAddress) };
}

function broughtBy({ fields }: Call, { progress }: PendingLogin): LoginProof {
  const { posted } = progress ?? {};
  const code = fields.code === POSTED_CODE || !fields.code ? posted?.code : fields.code;
  if (code) return { kind: "code", code };
  if (posted?.idToken) return { kind: "id token", idToken: posted.idToken };
  throwInvalid(`${LOGIN_FAILED} No code or id_token received.`);
}

/** The browser calls this directly and gets HTML; the client polls for the token. */
async function directCallback(jwt: Jwt, call: Call, login: PendingLogin): Promise<Response> {
  const { storage, fields, request } = call;
  const { state, role, progress } = login;
  if (progress?.identity || progress?.failure)
    throwInvalid(`${LOGIN_FAILED} Expired or missing OAuth state.`);
  if (role.browser.isConfirmed && !fields.confirmation && !fields.error) {
    const { address, userCode = "" } = state;
    const { state: stateText = "", code = "" } = fields;
    return confirmationPage({ role: state.role, address, userCode }, { state: stateText, code });
  }
  try {
    if (fields.error) rejectAsProvider(jwt.logger, fields);
    const identity = await jwt.asked.run(request, () => identityBy(jwt, login, broughtBy(call, login)));
    saveProgress(storage, state, { isOver: false, identity });
    return successPage();
  } catch (error) {
    if (!(error instanceof VaultError) || error.code !== "invalid_request") throw error;
    // Stored so that the polling client gets the error too.
    saveProgress(storage, state, { isOver: false, failure: error.message });
    return failurePage(error.message);
  }
}

const PROVIDER_ERRORS: readonly string[] = [
  ...["invalid_request", "unauthorized_client", "access_denied", "unsupported_response_type"],
  ...["invalid_scope", "server_error", "temporarily_unavailable"],
];

/** Echoes only the errors of RFC 6749 §4.1.2.1: a link could inject any other text. */
function rejectAsProvider(logger: Logger, fields: Call["fields"]): never {
  const error = (fields.error ?? "").trim().toLowerCase();
  const description = JSON.stringify((fields.error_description ?? "").slice(0, 500));
  logger.warn("the OpenID provider rejected a login", {
    error: JSON.stringify(error.slice(0, 100)),
    description,
  });
  const isKnown = PROVIDER_ERRORS.includes(error);
  throwInvalid(
    `${LOGIN_FAILED} ${isKnown ? error : "An unknown error occurred during OIDC authentication. Check server logs for details."}`,
  );
}

/** Stores the posted response, and redirects the browser to the web UI, which fetches the token. */
function takePosted(_jwt: Jwt, { storage, fields, nowMs }: Call): Response {
  if (readConfig(storage)?.responseMode !== "form_post")
    throw new VaultError("unsupported_operation", "the provider posts to this path only with form_post");
  const { state: stateText = "", code = "", id_token: idToken = "" } = fields;
  if (code.length + idToken.length > MAX_POSTED_LENGTH)
    return failurePage("The provider's response is too long.");
  const login = loginOrMessage(storage, stateText, nowMs);
  if (typeof login === "string") return failurePage(login);
  const { state } = login;
  saveProgress(storage, state, { isOver: false, posted: { code, idToken } });
  const mount = mountOfRedirect(state.redirectUri);
  // The CLI posts what it received, and then fetches the token.
  if (mount === undefined) return successPage();
  const query = new URLSearchParams({ state: stateText, code: POSTED_CODE });
  return forwardingPage(`/ui/vault/auth/${mount}/oidc/callback?${query}`);
}

function loginOrMessage(storage: Call["storage"], stateText: string, nowMs: number): PendingLogin | string {
  try {
    return pendingLogin(storage, stateText, nowMs);
  } catch (error) {
    if (error instanceof VaultError) return error.message;
    throw error;
  }
}

function successPage(): Response {
  return page(200, "You are logged in", "<p>You can close this window and return to your application.</p>");
}

/** @param path of this server */
function forwardingPage(path: string): Response {
  const address = escaped(path);
  const refresh = `<meta http-equiv="refresh" content="0;url=${address}">`;
  return page(200, "Logging in", `${refresh}<p><a href="${address}">Continue</a></p>`);
}

function failurePage(message: string): Response {
  return page(400, "Login failed", `<p>${escaped(message)}</p>`);
}

/** @param fields of the provider's response, which the confirmation resubmits */
function confirmationPage(
  login: { role: string; address: string; userCode: string },
  fields: Readonly<Record<string, string>>,
): Response {
  const inputs = Object.entries({ ...fields, confirmation: "yes" }).map(
    ([name, value]) => `<input type="hidden" name="${escaped(name)}" value="${escaped(value)}">`,
  );
  return page(
    200,
    "Is this your login?",
    `<p>Someone at <b>${escaped(login.address)}</b> is trying to log in as you, with the role <b>${escaped(login.role)}</b>.</p>
<p>Confirm only if you started this login yourself, and your terminal shows the code <b>${escaped(login.userCode)}</b>.</p>
<form method="get">${inputs.join("")}<button>Yes, log me in</button></form>`,
  );
}

function page(status: number, title: string, content: string): Response {
  const html = `<!doctype html><html lang="en"><meta charset="utf-8"><title>${title}</title><style>${STYLE}</style><h1>${title}</h1>${content}</html>\n`;
  return { status, headers: HEADERS, raw: { contentType: "text/html; charset=utf-8", body: utf8(html) } };
}

/** Clients keep polling while the error has this suffix (RFC 8628 §3.5). */
const PENDING = "authorization_pending";
const UNFINISHED: readonly string[] = [PENDING, "slow_down"];

const pollFields = {
  state: text("OAuth state, as returned by auth_url."),
  client_nonce: secretText("The client_nonce of the request for auth_url."),
};

/** auth/<mount>/oidc/poll: a client without a browser asks whether the user has logged in elsewhere. */
export const pollPath = definePath<Jwt>()(pollFields, {
  pattern: "oidc/poll",
  // The provider consumes the device code.
  isTransactional: false,
  access: "none",
  summary: "The token of a login with callback_mode=direct or device.",
  operations: { update: writes(poll, { summary: "Check whether the user has logged in." }) },
});

async function poll(jwt: Jwt, call: WriteCall<typeof pollFields>): Promise<Response> {
  const { storage, fields, nowMs, request } = call;
  const login = pendingLogin(storage, fields.state ?? "", nowMs);
  const { state, role, progress } = login;
  if (!isClientOf(state, fields.client_nonce ?? "")) throwInvalid("invalid client_nonce");
  if (progress?.failure !== undefined) throwInvalid(progress.failure);
  const identity =
    state.deviceCode === undefined
      ? progress?.identity
      : await jwt.asked.run(request, () => identityAtDevice(jwt, login, state.deviceCode ?? ""));
  if (!identity) throwInvalid(PENDING);
  saveProgress(storage, state, { isOver: true });
  return { auth: grantOf(identity, role, request.connection.remoteAddress) };
}

async function identityAtDevice(jwt: Jwt, login: PendingLogin, code: string): Promise<Identity> {
  try {
    return await identityBy(jwt, login, { kind: "device code", code });
  } catch (error) {
    if (!(error instanceof ProviderRejection)) throw error;
    throwInvalid(UNFINISHED.includes(error.code) ? error.code : `authorization failed: ${error.code}`);
  }
}
