// Redirects URLs of Vault's UI, which may be in bookmarks, tickets and wikis.

/** Redirect URLs of OIDC logins and the authorization endpoint of applications: both lead here. */
const UNCHANGED = /^(auth|identity)\/|\/identity\/oidc\/provider\/[^/]+\/authorize\/?$/;

type Routes = Readonly<Record<string, (rest: readonly string[]) => string>>;

const folder = (path: string): string => (path === "" ? "" : `${path.replace(/\/$/, "")}/`);

function secretOf([mount = "", part = "", ...rest]: readonly string[]): string {
  if (mount === "") return "secrets/";
  const base = `secrets/${folder(mount)}`;
  if (part === "kv") {
    const [name = "", view = ""] = rest;
    if (name === "list") return base + folder(view);
    if (view === "directory") return base + folder(name);
    return /^(create|configuration)$/.test(name) ? base : base + name;
  }
  if (part === "list") return base + folder(rest.join("/"));
  return /^(show|edit)$/.test(part) ? base + rest.join("/") : base;
}

const ID = /^[\da-f]{8}-/;

function accessOf([part = "", kind = "", ...rest]: readonly string[]): string {
  if (part === "leases") return `cluster/leases/${kind === "list" ? folder(rest.join("/")) : rest.join("/")}`;
  if (part === "mfa") return "access/identity/mfa";
  if (part === "namespaces") return "access/namespaces/";
  if (part === "identity") {
    const [id = ""] = rest;
    return `access/identity/${kind === "groups" ? "group" : "entity"}/${ID.test(id) ? `id/${id}` : "name/"}`;
  }
  return part === "" ? "access/" : `access/auth/${folder(part)}`;
}

const ROUTES: Routes = {
  secrets: secretOf,
  access: accessOf,
  policies: () => "policies/",
  policy: ([, name = ""]) => `policies/${name}`,
  storage: () => "cluster/",
  tools: () => "tools/",
};

/**
 * @param segments below /ui/, decoded
 * @returns the equivalent path; `undefined` if the URL is not one of Vault's UI
 */
export function redirectedPath([first, area = "", ...rest]: readonly string[]): string | undefined {
  if (first !== "vault" || UNCHANGED.test([area, ...rest].join("/"))) return undefined;
  return Object.hasOwn(ROUTES, area) ? ROUTES[area]?.(rest) : "";
}
