// Logs in at an OIDC provider in a popup, so that this tab keeps its state. The provider redirects the popup
// to the web UI's origin, where it forwards the response.
import { backoffMs } from "#lib/base/backoff.ts";
import { ApiError, type Call, send } from "../../api/client.ts";
import { type JsonObject, numberOf, objectOf, textOf } from "../../api/json.ts";
import { withNamespace } from "../../state/namespace.ts";
import { fill, t } from "../../texts/texts.ts";

const CHANNEL = "coffer-provider";
const NONCE_BYTES = 20;

/** Shown while the user logs in at the provider. */
export interface AtProvider {
  readonly address: string;
  /** The user code of the device flow. */
  readonly code: string;
}

export function newNonce(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

interface Login {
  /** The namespace of the auth method. */
  readonly at: string;
  readonly mount: string;
  /** Empty for the default role. */
  readonly role: string;
  readonly show: (waiting: AtProvider) => void;
  /** Aborted when the user leaves the form. */
  readonly signal: AbortSignal;
}

/** @returns `auth` of the response. @throws the signal's reason */
export async function logInAtProvider({ at, mount, role, show, signal }: Login): Promise<JsonObject> {
  const nonce = newNonce();
  const path = `auth/${mount}/oidc`;
  const asked = { method: "POST", path: `${path}/auth_url`, token: "", at, isQuiet: true, signal } as const;
  const [redirect = "", ofVault] = redirectsTo(mount, at);
  const begin = (redirect_uri: string) =>
    send({ ...asked, body: { role, redirect_uri, client_nonce: nonce } }).then((response) => response.data);
  let data = await begin(redirect);
  if (!data.auth_url && ofVault !== undefined) data = await begin(ofVault);
  const address = textOf(data.auth_url);
  if (address === "") throw new Error(fill(t.redirectNotAllowed, { redirect }));
  // Listens before the popup opens, in case the provider redirects immediately.
  const response = data.poll_interval
    ? poll(
        { path: `${path}/poll`, body: { state: textOf(data.state), client_nonce: nonce }, at, signal },
        numberOf(data.poll_interval),
      )
    : brought(new URL(address).searchParams.get("state") ?? "", signal).then(async (query) => {
        const finish = { ...query, client_nonce: nonce };
        return send({ method: "GET", path: `${path}/callback`, query: finish, token: "", at, isQuiet: true });
      });
  show({ address, code: textOf(data.user_code) });
  window.open(address, "_blank", "noopener,popup,width=520,height=720");
  return objectOf((await response).body.auth);
}

/** In a namespace, includes the URI of Vault's UI, which roles and providers may have registered. */
function redirectsTo(mount: string, at: string): readonly string[] {
  const address = `${window.location.origin}/ui/vault/auth/${mount}/oidc/callback`;
  return at === "" ? [address] : [address, address + withNamespace({}, at)];
}

type Query = Readonly<Record<string, string>>;

function brought(state: string, signal: AbortSignal): Promise<Query> {
  const channel = new BroadcastChannel(CHANNEL);
  return new Promise<Query>((resolve, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason));
    channel.onmessage = ({ data }: MessageEvent<Query>) => {
      if (data.state === state) resolve(data);
    };
  }).finally(() => channel.close());
}

async function poll(
  asked: Pick<Call, "path" | "body" | "at" | "signal">,
  firstSeconds: number,
): ReturnType<typeof send> {
  const polling = { firstMs: firstSeconds * 1000, maxMs: Infinity };
  let slowdowns = 0;
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, backoffMs(slowdowns + 1, polling)));
    asked.signal?.throwIfAborted();
    try {
      return await send({ method: "POST", ...asked, token: "", isQuiet: true });
    } catch (error) {
      const [pending] = (error instanceof ApiError && PENDING.exec(error.message)) || [];
      if (pending === undefined) throw error;
      if (pending === "slow_down") slowdowns++;
    }
  }
}

/** The provider's responses until the user has logged in. */
const PENDING = /authorization_pending|slow_down/;

const CALLBACK = /^\/ui\/vault\/auth\/.+\/oidc\/callback$/;

/** In the popup: sends the response in the URL to the waiting tab. */
export function forwardResponse(): boolean {
  if (!CALLBACK.test(window.location.pathname)) return false;
  const { namespace: _, ...query } = Object.fromEntries(new URLSearchParams(window.location.search));
  window.history.replaceState(null, "", "/ui/");
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage(query);
  channel.close();
  window.close();
  return true;
}
