// Stores the cached responses. Removing a token also removes all responses to requests with that token.
// Beyond its limits the least recently used responses are removed.
import { namespaceInPath } from "#lib/client/renewal.ts";
import { fullPath } from "./cached-request.ts";
import { type CachedResponse, sizeOf } from "./cached-response.ts";
import type { Revocation } from "./revocation.ts";

export interface CacheLimits {
  readonly maxResponses: number;
  readonly maxBytes: number;
}

export class CachedResponses {
  readonly #limits: CacheLimits;
  readonly #onForgotten: () => void;
  /** By key; the most recently used one is last. */
  readonly #responses = new Map<string, CachedResponse>();
  /** Responses that contain a new token, keyed by that token. */
  readonly #tokens = new Map<string, CachedResponse>();
  #bytes = 0;

  constructor(limits: CacheLimits, onForgotten: () => void) {
    this.#onForgotten = onForgotten;
    this.#limits = limits;
  }

  values(): Iterable<CachedResponse> {
    return this.#responses.values();
  }

  has(cached: CachedResponse): boolean {
    return this.#responses.get(cached.request.key) === cached;
  }

  hasToken(token: string): boolean {
    return this.#tokens.has(token);
  }

  /** Marks the response as used, and the responses with the tokens that it depends on. */
  use(key: string): CachedResponse | undefined {
    const found = this.#responses.get(key);
    for (let cached = found; cached !== undefined; cached = this.#tokens.get(cached.parent ?? "")) {
      this.#responses.delete(cached.request.key);
      this.#responses.set(cached.request.key, cached);
    }
    return found;
  }

  add(cached: CachedResponse): void {
    const { key } = cached.request;
    const earlier = this.#responses.get(key);
    if (earlier !== undefined) this.forget(earlier);
    this.#responses.set(key, cached);
    if (cached.grant.kind === "token") this.#tokens.set(cached.grant.id, cached);
    this.#bytes += sizeOf(cached);
    this.use(key);
    for (const oldest of this.#responses.values()) {
      if (this.#responses.size <= this.#limits.maxResponses && this.#bytes <= this.#limits.maxBytes) break;
      this.forget(oldest);
    }
  }

  /** Also removes all responses that depend on this one. */
  forget(cached: CachedResponse): void {
    if (!this.has(cached)) return;
    this.#responses.delete(cached.request.key);
    this.#bytes -= sizeOf(cached);
    if (cached.grant.kind === "token") this.forgetToken(cached.grant.id);
    this.#onForgotten();
  }

  /** Removes the response that contains the token, and all responses to requests that used it. */
  forgetToken(token: string): void {
    const own = this.#tokens.get(token);
    this.#tokens.delete(token);
    if (own !== undefined) this.forget(own);
    this.forgetWhere(({ parent }) => parent === token);
  }

  forgetWhere(isGone: (cached: CachedResponse) => boolean): void {
    for (const cached of [...this.#responses.values()].filter(isGone)) this.forget(cached);
  }

  revoke({ kind, value }: Revocation): void {
    if (value === "") return;
    switch (kind) {
      case "lease":
        this.forgetWhere(({ grant }) => grant.kind === "lease" && grant.id === value);
        break;
      case "lease prefix":
        this.forgetWhere(({ grant, request: { namespace, path } }) => {
          const id = grant.kind === "lease" ? namespaceInPath(path, grant.id) + grant.id : path;
          // As on the server, a prefix matches whole path segments.
          return `${fullPath(namespace, id)}/`.startsWith(value.endsWith("/") ? value : `${value}/`);
        });
        break;
      case "accessor":
        this.forgetWhere(({ grant }) => grant.accessor === value);
        break;
      case "token alone":
        for (const cached of this.#responses.values())
          if (cached.parent === value && cached.grant.kind === "token") cached.parent = undefined;
        this.forgetToken(value);
        break;
      case "token":
        this.forgetToken(value);
    }
  }
}
