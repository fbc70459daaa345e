// Describes a failed request as scripts parse it ("Code: 403. Errors:"), with advice on the next step.
import { unescape as percentDecoded } from "node:querystring";
import { INVALID_TOKEN, PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";

export interface FailureContext {
  readonly program: string;
  readonly lacksToken: boolean;
  /** The flags that a suggested command needs to reach the same server and namespace. */
  readonly target: Readonly<Record<string, string | undefined>>;
}

/** Whether the server or the network caused the error. Any other error is a bug of the command line. */
export function isFailure(error: unknown): error is ApiError | TransportError {
  return error instanceof ApiError || error instanceof TransportError;
}

export function describeFailure(error: ApiError | TransportError, context: FailureContext): string {
  if (error instanceof ApiError) return describeResponse(error, context);
  return `${error.method} "${error.url}": ${error.reason}${adviceFor(error)}`;
}

function describeResponse(error: ApiError, context: FailureContext): string {
  const raw = error.rawBody !== undefined && error.rawBody.trim() !== "";
  const lines = ["Error making API request.", "", `URL: ${error.method} ${error.url}`];
  lines.push(`Code: ${error.status}. ${raw ? "Raw Message" : "Errors"}:`, "");
  if (raw) lines.push(error.rawBody ?? "");
  for (const reason of error.errors) lines.push(`* ${reason.trimEnd()}`);
  if (error.warnings.length > 0) lines.push("WARNING! The following warnings were returned from Vault:", "");
  for (const warning of error.warnings) lines.push(`  * ${warning}`);
  const advice = adviceOn(error, context);
  if (advice !== undefined) lines.push("", advice);
  return lines.join("\n");
}

interface Facts extends FailureContext {
  readonly status: number;
  readonly reason: string;
  readonly method: string;
  /** Below /v1/. */
  readonly path: string;
}

/** The policy `default` allows these paths. */
const OWN_TOKEN_PATH = /^(auth\/token\/\w+|sys\/capabilities)-self$/;

/** Without the flags of the failed command, the suggested one would go to another server or namespace. */
function suggested({ program, target }: FailureContext, words: string, ...args: readonly string[]): string {
  return `"${commandLine(`${program} ${words}`, target, ...args)}"`;
}

/** For a command that does not apply to the namespace. */
function suggestedAtServer(context: FailureContext, words: string): string {
  return suggested({ ...context, target: { address: context.target.address } }, words);
}

/** Advice on the next step. The first match is shown. */
const ADVICE: readonly (readonly [fits: (facts: Facts) => boolean, advice: (facts: Facts) => string])[] = [
  [({ path }) => path.startsWith("v1/"), () => "Omit /v1 in addresses and paths: it is added automatically."],
  [
    ({ status, lacksToken }) => status === 403 && lacksToken,
    (facts) => `No token was sent: log in with ${suggested(facts, "login")}, or set VAULT_TOKEN.`,
  ],
  [
    // Any other reason comes from an enabled method.
    ({ status, reason, path }) =>
      status === 403 && reason.includes(PERMISSION_DENIED) && /^auth\/.+\/login(\/|$)/.test(path),
    (facts) =>
      `Is a method enabled at "${facts.path.replace(/^auth\/(.+)\/login.*/, "$1")}"? ${suggested(facts, "auth list")} shows the enabled methods.`,
  ],
  [
    ({ status, reason }) => status === 403 && reason.includes(INVALID_TOKEN),
    () => "The token was rejected: it may be mistyped, expired or revoked.",
  ],
  [
    // Older servers give no further detail for an invalid token.
    ({ status, path }) => status === 403 && OWN_TOKEN_PATH.test(path),
    () => 'The token was rejected: it may be mistyped, expired or revoked, or lack the policy "default".',
  ],
  [
    ({ reason }) => reason.includes("namespace not found"),
    (facts) =>
      `${suggestedAtServer(facts, "namespace list")} shows the namespaces. Check -namespace and VAULT_NAMESPACE.`,
  ],
  [
    ({ reason }) => /nothing is mounted at|no handler for route/.test(reason),
    (facts) => `${suggested(facts, "secrets list")} shows the available paths.`,
  ],
  [
    ({ status, reason }) => status === 403 && reason.includes(PERMISSION_DENIED),
    (facts) =>
      `${suggested(facts, "token capabilities", percentDecoded(facts.path))} shows the permissions of your token.`,
  ],
  [
    ({ status, method, reason }) => status === 404 && method === "PATCH" && reason === "",
    ({ program }) => `The secret does not exist yet: create it with "${program} kv put".`,
  ],
  [
    ({ reason }) => reason.includes("HTTP request to an HTTPS server"),
    () => "The server uses TLS: use an https:// address.",
  ],
  [
    ({ reason, path }) => reason === "no data provided" && path.includes("/data/"),
    ({ program }) =>
      `Use "${program} kv put" for secrets with versions: the API expects the fields under "data".`,
  ],
  [
    ({ reason }) => /not initiali[sz]ed/.test(reason),
    (facts) => `Is it a new cluster? Initialize it with ${suggestedAtServer(facts, "operator init")}.`,
  ],
  [
    ({ status, reason }) => status === 503 && reason.includes("sealed"),
    (facts) =>
      `${suggestedAtServer(facts, "status")} shows whether it must be initialized (${suggestedAtServer(facts, "operator init")}) or unsealed (${suggestedAtServer(facts, "operator unseal")}). Another node may be available.`,
  ],
  [
    ({ reason }) => reason.includes("active cluster node not found"),
    () =>
      "The cluster has no leader. A majority of voters must be running: retry in a moment, or check their logs.",
  ],
  [
    ({ reason }) => reason.includes("plugin not found in the catalog"),
    (facts) =>
      `The name may be misspelled or not supported by Coffer: ${suggestedAtServer(facts, "plugin list")} shows the available plugins.`,
  ],
  [
    ({ status, reason }) => status === 404 && reason.includes("unsupported path"),
    () => "The server does not have this path. It may not be available in Coffer yet.",
  ],
  [
    ({ status }) => status === 409,
    () => "It is unknown whether the write was committed: read the data before you retry.",
  ],
];

function adviceOn(error: ApiError, context: FailureContext): string | undefined {
  const facts: Facts = {
    ...context,
    status: error.status,
    reason: error.rawBody ?? [...error.errors, ...error.warnings].join("\n"),
    method: error.method,
    path: /\/v1\/([^?]*)/.exec(error.url)?.[1] ?? "",
  };
  return ADVICE.find(([fits]) => fits(facts))?.[1](facts);
}

const WHERE = "is -address or VAULT_ADDR correct?";

function adviceFor({ reason, code }: TransportError): string {
  if (reason.startsWith("server gave HTTP response"))
    return " (use an http:// address, or enable TLS on the server)";
  if (reason.includes("unknown authority")) return " (specify its CA with -ca-cert or VAULT_CACERT)";
  if (code === "ECONNREFUSED" || code === "ENOENT") return ` (is the server running, and ${WHERE})`;
  if (["ENOTFOUND", "EAI_AGAIN", "ECONNRESET", "BAD_ANSWER"].includes(code)) return ` (${WHERE})`;
  if (code === "TIMEOUT") return " (set VAULT_CLIENT_TIMEOUT to wait longer)";
  return "";
}
