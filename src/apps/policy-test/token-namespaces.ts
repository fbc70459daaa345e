// Finds the namespace of a logged token, which only the entry of an allowed request names.

import { type Members, membersOf, textOf } from "#core/activity/activity-event.ts";
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { prefixesOf } from "#lib/base/slashes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";

export const MAX_NAMESPACE_DEPTH = 64;
const MAX_CLIENTS = 20_000;
const MAX_REMEMBERED_LENGTH = 512;
/** Stands for a namespace that does not contain the request. */
const ELSEWHERE = "(another namespace)/";

export class TokenNamespaces {
  readonly #withPolicies: ReadonlySet<string>;
  readonly #byClient = new BoundedCache<string, string>(MAX_CLIENTS);

  /** @param withPolicies the paths of the namespaces that have policy files */
  constructor(withPolicies: ReadonlySet<string>) {
    this.#withPolicies = withPolicies;
  }

  /** @param granting a policy that allowed the request @returns the possible paths, the likeliest last */
  candidates(entry: Members, granting: Members, wasDenied: boolean): string[] {
    const request = membersOf(entry.request);
    const [namespace, client] = [membersOf(request.namespace), textOf(request.client_id)];
    const named = namedIn(granting, namespace);
    if (named !== undefined) this.#remember(client, named);
    const known = named ?? this.#byClient.get(client);
    if (known !== undefined) return [known];
    const [auth, path] = [membersOf(entry.auth), textOf(namespace.path)];
    if (client === clientIdIn(ROOT_NAMESPACE, auth)) return [""];
    if (client === clientIdIn(textOf(namespace.id), auth)) return [path];
    const above = ["", ...prefixesOf(path, MAX_NAMESPACE_DEPTH)];
    if (!wasDenied) return above;
    const others = [...this.#withPolicies].filter((one) => !above.includes(one));
    // Only Coffer logs an error code, and only its client IDs are certain enough to rule out a namespace.
    const isRuledOut = entry.error_code !== undefined && client !== "" && !auth.entity_id;
    return [...others, ...(isRuledOut ? [ELSEWHERE, ...above.slice(1, -1)] : above)];
  }

  #remember(client: string, path: string): void {
    if (client !== "" && client.length + path.length <= MAX_REMEMBERED_LENGTH)
      this.#byClient.set(client, path);
  }
}

function namedIn(
  { namespace_id: id, namespace_path: path }: Members,
  namespace: Members,
): string | undefined {
  if (id === ROOT_NAMESPACE || textOf(path) !== "") return textOf(path);
  return id !== undefined && id === namespace.id ? textOf(namespace.path) : undefined;
}

/** The logged `client_id` of a token without an entity. */
function clientIdIn(namespaceId: string, { token_policies: policies }: Members): string | undefined {
  if (!Array.isArray(policies)) return undefined;
  return encodeBase64(sha256(`${policies.map(textOf).sort().join("\x7f")}\0${namespaceId}`));
}
