// Reads the parameters of a write from its body. A large body is read only for an authorized caller, when the
// memory budget allows it, and up to the path's limit.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { andThen, isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { BodyBudget } from "#lib/http/body-budget.ts";
import type { Deadlines } from "#lib/http/deadlines.ts";
import type { Exchange } from "#lib/http/exchange.ts";
import { declaresLargeBody, goOn, waitForRoom } from "#lib/http/large-body.ts";
import {
  type BodyLimit,
  type BodyReading,
  checkDeclaredLength,
  declaredLength,
  hasBody,
  readBody,
} from "#lib/http/read-body.ts";
import { bodyTimedOut, hasOwnLimits } from "#lib/http/streamed-body.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import type { RequestLimits } from "./limits.ts";
import { parseBody } from "./parameters.ts";
import type { PathLookup } from "./path-lookup.ts";
import type { PickedHeaders } from "./request-headers.ts";

const MERGE_PATCH = "application/merge-patch+json";

/** The rules for a body of more than SMALL_BODY_BYTES. */
export interface LargeBodyRules {
  /** Called before the body is read. @throws VaultError: the caller may not write there */
  admit(request: Request): MaybePromise<BodyAdmission>;
}

export interface BodyAdmission {
  /** The path's size limit. Default: the listener's. */
  readonly limit?: BodyLimit;
  /** Shared with other bodies of the node. */
  readonly budget: BodyBudget;
}

export interface ReadBodyOptions {
  readonly limits: RequestLimits;
  /** The listener's limit. */
  readonly most: BodyLimit;
  /** Timeouts for bodies that Node does not limit: HTTP/2 bodies, and large ones once they are admitted. */
  readonly bodyDeadlines: Deadlines;
  /** Absent: all bodies are JSON or forms. */
  readonly paths?: Pick<PathLookup, "rawBodyOf">;
  /** Absent: large bodies get no special treatment. */
  readonly largeBodies?: LargeBodyRules;
}

export function readParameters(
  exchange: Exchange,
  { headers, request }: { headers: PickedHeaders; request: Request },
  options: ReadBodyOptions,
): MaybePromise<ReadonlyMap<string, Parameter> | "streamed"> {
  const { incoming } = exchange;
  const { path, operation } = request;
  if (path.endsWith("/")) throwInvalid("cannot write to a path ending in '/'");
  if (headers.contentEncoding !== undefined && headers.contentEncoding.toLowerCase() !== "identity") {
    throw new VaultError("unsupported_media_type", "request bodies must not be compressed");
  }
  if (operation === "patch") requireMergePatch(headers.contentType);
  const raw = options.paths?.rawBodyOf(request, headers.contentType);
  // Streaming paths have no time limit, even without a body.
  if (raw !== undefined && raw.field === undefined) {
    goOn(exchange);
    return "streamed";
  }
  // Not a shared constant: `OncePerRequest` keeps a result as long as its map exists.
  if (!hasBody(incoming)) return new Map();
  return wholeBodyOf(exchange, request, options, (bytes) =>
    raw?.field === undefined
      ? parseBody(bytes, headers.contentType, options.limits.json)
      : new Map([[raw.field, encodeBase64(bytes)]]),
  );
}

type Parse = (bytes: Uint8Array) => ReadonlyMap<string, Parameter>;

function wholeBodyOf(
  exchange: Exchange,
  request: Request,
  options: ReadBodyOptions,
  parse: Parse,
): MaybePromise<ReadonlyMap<string, Parameter>> {
  const { incoming } = exchange;
  const { most, largeBodies: rules } = options;
  checkDeclaredLength(incoming, most);
  const isDeclared = declaredLength(incoming) !== undefined;
  const isLarge = declaresLargeBody(exchange);
  if (!rules || (isDeclared && !isLarge)) return read(exchange, options, { limit: most, parse });
  const begin = () => beginLarge(exchange, { request, most, rules });
  if (!isLarge) return read(exchange, options, { limit: most, parse, grown: begin });
  return andThen(begin(), (limit) => read(exchange, options, { limit, parse }));
}

function read(
  exchange: Exchange,
  { bodyDeadlines }: ReadBodyOptions,
  reading: BodyReading<ReadonlyMap<string, Parameter>>,
): MaybePromise<ReadonlyMap<string, Parameter>> {
  goOn(exchange);
  const { incoming } = exchange;
  const body = readBody(incoming, reading);
  const isWatched = isPromise(body) && (incoming.httpVersionMajor === 2 || hasOwnLimits(incoming));
  return isWatched ? bodyDeadlines.within(body, bodyTimedOut) : body;
}

/** @returns how much of the body may be read now */
function beginLarge(
  exchange: Exchange,
  { request, most, rules }: { request: Request; most: BodyLimit; rules: LargeBodyRules },
): MaybePromise<BodyLimit> {
  return andThen(rules.admit(request), ({ limit: own = most, budget }) => {
    const limit = own.bytes < most.bytes ? own : most;
    checkDeclaredLength(exchange.incoming, limit);
    const bytes = declaredLength(exchange.incoming) ?? limit.bytes;
    return andThen(waitForRoom(exchange, bytes, budget), () => limit);
  });
}

function requireMergePatch(contentType: string | undefined): void {
  if (contentType?.split(";", 1)[0]?.trim().toLowerCase() === MERGE_PATCH) return;
  throw new VaultError("unsupported_media_type", `PATCH requires Content-Type of ${MERGE_PATCH}`);
}
