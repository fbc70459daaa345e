// -output-policy: the policy rule that allows a request.
import type { WireRequest } from "#lib/client/transport.ts";

type Request = Pick<WireRequest, "method" | "target" | "headers">;

/** Paths that need `sudo` in addition to the operation's capability. A test compares them with the routes. */
const SUDO_PATHS = [
  /^sys\/(auth\/.*|remount|audit(\/.*)?|raw(\/.*)?|rotate(\/(keyring|root))?|seal(-replaced-keys)?|step-down)$/,
  /^sys\/config\/(cors|auditing\/.*|ui\/headers(\/.*)?)$/,
  /^sys\/plugins\/(catalog\/.*|(pins|runtimes\/catalog)(\/.*)?)$/,
  /^sys\/(leases(\/(pause|release|lookup\/.*))?|(leases\/)?revoke-(prefix|force)\/.*)$/,
  /^sys\/(internal\/(inspect\/.*|ui\/activity)|import(\/.*)?|namespaces\/api-lock\/(un)?lock(\/.*)?)$/,
  /^sys\/(site\/(move|retire|take-over|missing-writes)|replication\/dr\/secondary\/promote)$/,
  /^sys\/storage\/raft\/snapshot-(force|auto\/(config(\/.*)?|snapshots|download))$/,
  /^auth\/token\/(accessors\/?|revoke-orphan)$/,
  /^identity\/entity\/merge$/,
  /\/root\/sign-self-issued$/,
];

/** The mount's type is unknown without a request, so the name has to identify a PKI mount. */
const PKI_ROOT = /^[^/]*pki[^/]*\/root$/;
const SNAPSHOT_RULE = 'path "sys/storage/raft/snapshot" {\n  capabilities = ["read"]\n}';
const AUTH_TUNING = /^sys\/mounts\/auth\/.+\/tune$/;

export function policyString(request: Request): string {
  const [path = "", query = ""] = request.target.replace(/^.*?\/v1\//, "").split("?");
  const capabilities = capabilitiesOf(request, new URLSearchParams(query));
  const decoded = decodeURIComponent(path);
  const isFolder = capabilities.includes("list") || capabilities.includes("scan");
  const name = isFolder && !decoded.endsWith("/") ? `${decoded}/` : decoded;
  const needsSudo =
    SUDO_PATHS.some((one) => one.test(name)) ||
    (request.method === "DELETE" && PKI_ROOT.test(name)) ||
    (capabilities.includes("update") && AUTH_TUNING.test(name));
  if (needsSudo) capabilities.push("sudo");
  const list = capabilities.map((capability) => `"${capability}"`).join(", ");
  const rule = `path ${JSON.stringify(name)} {\n  capabilities = [${list}]\n}`;
  return name === "sys/storage/raft/snapshot-auto/download" ? `${rule}\n${SNAPSHOT_RULE}` : rule;
}

function capabilitiesOf({ method, headers }: Request, query: URLSearchParams): string[] {
  if (query.get("list") === "true") return ["list"];
  if (method === "GET" && query.get("scan") === "true") return ["scan"];
  if (method === "GET" || method === "HEAD") return ["read"];
  if (method === "DELETE") return ["delete"];
  if (method === "PATCH") return ["patch"];
  return headers.some(([name]) => name === "X-Vault-Recover-Snapshot-Id")
    ? ["recover"]
    : ["create", "update"];
}
