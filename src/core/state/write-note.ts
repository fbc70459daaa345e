// What a log entry records about its origin while the cluster has a DR secondary. After a failover, the list
// of lost writes is built from these notes, so that an operator can repeat revocations. No secret values.
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { KeyArea } from "#storage/key-areas.ts";
import type { MountEntry } from "./mount-entry.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "./token-entry.ts";

/** The path that the barrier authenticates with an encrypted note. */
export const REQUEST_NOTE = "log/request";

export interface WriteTarget {
  /** `token_accessor`, `lease_id`, or the name of a parameter. */
  readonly type: string;
  readonly id: string;
  /** For a token: the role that issued it. */
  readonly role?: string;
}

/** Older notes have only `path` and `accessor`. */
export interface RequestNote {
  /** Includes the namespace. "": no request path is known. */
  readonly path: string;
  /** The accessor of the caller's token. */
  readonly accessor: string;
  readonly operation?: string;
  readonly namespace?: string;
  readonly targets?: readonly WriteTarget[];
  /** The end of the request's ID, which tells several commits of one request from repeated requests. */
  readonly requestId?: string;
}

/** A transaction's writes, decrypted; `undefined` deletes. */
export interface NotedWrites {
  readonly after: ReadonlyMap<string, Uint8Array | undefined>;
  readonly before: (key: string) => Uint8Array | undefined;
}

export interface WriteOrigin {
  /** Absent: the server's own work. */
  readonly request?: Pick<Request, "namespacePath" | "path"> & {
    readonly operation: string;
    readonly id?: string;
  };
  readonly accessor?: string | undefined;
  readonly targets?: readonly WriteTarget[];
}

/** Bulk revocations exceed this, and are repeated by their path. */
const MAX_TARGETS = 100;
const MAX_ID_LENGTH = 256;
const TOKENS = tokenKey("");
const LEASES = "lease/" satisfies `${KeyArea}/`;
/** Parameters that identify an object. Only these are recorded, because others may hold secrets. */
const IDENTIFIERS = [
  ...["id", "name", "path", "from", "to", "versions", "serial_number", "secret_id_accessor", "server_id"],
  ...["entity_id", "entity_ids", "from_entity_ids", "to_entity_id", "canonical_id", "mount_accessor"],
  ...["method_id", "method_name", "key_name", "service_account_names", "plugin", "mounts"],
];
/** Taken from a response even if the path has no such parameter. */
const ISSUED = ["serial_number", "secret_id_accessor"];

export interface HandledRequest {
  readonly operation: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly path: { readonly fields: Fields };
  readonly route: { readonly match?: { readonly captured: ReadonlyMap<string, unknown> } | undefined };
}

export class WriteNote {
  #origin: WriteOrigin = {};
  readonly #named = new Map<string, WriteTarget>();
  #operation: string | undefined;

  constructor(origin: WriteOrigin) {
    this.attribute(origin);
  }

  /** Pass the result to each further transaction of the request. */
  get origin(): WriteOrigin {
    return this.#origin;
  }

  /** For a transaction that learns its origin from what it reads. */
  attribute(origin: WriteOrigin): void {
    this.#origin = origin;
    for (const { type, id } of origin.targets ?? []) this.add(type, id);
  }

  /** Lists an automatic rotation, whose key or password the new primary cannot reproduce. */
  attributeRotation(
    { namespacePath = "", path: mountPath }: Pick<MountEntry, "namespacePath" | "path">,
    path: string,
  ): void {
    this.attribute({ request: { namespacePath, path: mountPath + path, operation: "rotate" } });
  }

  add(type: string, id: string): void {
    if (id !== "" && id.length <= MAX_ID_LENGTH && this.#named.size < MAX_TARGETS)
      this.#named.set(`${type}=${id}`, { type, id });
  }

  /** Takes the identifiers from the response, or else from the request. */
  handled(request: HandledRequest, response: Response | undefined): void {
    this.#operation = request.operation;
    for (const type of IDENTIFIERS) {
      const isParameter = isTargetParameter(request, type);
      if (!isParameter && !ISSUED.includes(type)) continue;
      const value = response?.data?.[type] ?? (isParameter ? request.fields[type] : undefined);
      for (const id of [value].flat())
        if (typeof id === "string" || typeof id === "number") this.add(type, String(id));
    }
  }

  /** @returns `undefined` for background work, which the new primary repeats automatically */
  of(writes: NotedWrites): RequestNote | undefined {
    const { request, accessor = "" } = this.#origin;
    if (!request) return tokenUseIn(writes);
    const { namespacePath: namespace = "", path } = request;
    const targets = [...this.#named.values(), ...targetsIn(writes).take(MAX_TARGETS - this.#named.size)];
    return {
      path: namespace + path,
      accessor,
      operation: this.#operation ?? request.operation,
      ...(namespace !== "" && { namespace }),
      ...(targets.length > 0 && { targets }),
      ...(request.id && { requestId: request.id.slice(-8) }),
    };
  }
}

function isTargetParameter({ path: { fields }, route }: HandledRequest, name: string): boolean {
  // The path is recorded already, and masked where it is private.
  if (!fields[name] || fields[name].sensitive || route.match?.captured.has(name)) return false;
  // The name of an alias can be a credential, such as an AppRole role ID.
  return name !== "name" || !fields.mount_accessor;
}

function* targetsIn({ after, before }: NotedWrites): Generator<WriteTarget> {
  for (const [key, value] of after) {
    if (key.startsWith(LEASES))
      yield { type: "lease_id", id: key.slice(key.indexOf("/", LEASES.length) + 1) };
    const token = key.startsWith(TOKENS) && (value ?? before(key));
    if (token) yield tokenTarget(tokenRecord.decode(token));
  }
}

/** A use of a limited-use token is committed separately, before its request runs. */
function tokenUseIn({ after, before }: NotedWrites): RequestNote | undefined {
  for (const [key, value] of after) {
    const now = value && key.startsWith(TOKENS) ? tokenRecord.decode(value) : undefined;
    const stored = now && now.usesLeft !== 0 && before(key);
    if (!now || !stored) continue;
    const { usesLeft, isLastUse } = tokenRecord.decode(stored);
    if (usesLeft === now.usesLeft && isLastUse === now.isLastUse) continue;
    const { accessor, namespacePath: namespace = "" } = now;
    return { path: "", accessor, operation: "use", namespace, targets: [tokenTarget(now)] };
  }
  return undefined;
}

function tokenTarget({ accessor, role, metadata }: TokenEntry): WriteTarget {
  const name = role ?? metadata?.role_name ?? metadata?.role;
  return { type: "token_accessor", id: accessor, ...(name && { role: name.slice(0, MAX_ID_LENGTH) }) };
}
