import type { RawBody } from "#sdk/logical/path.ts";

interface RequestedPath {
  readonly path: string;
  readonly givenNamespace?: string | undefined;
}

/** The traits of paths that must be known before a request is complete. */
export interface PathLookup {
  supportsHead(requested: RequestedPath): boolean;
  /** Whether consecutive slashes are part of a value. */
  endsWithBase64(requested: RequestedPath): boolean;
  /** Undefined: the body is JSON or a form. */
  rawBodyOf(requested: RequestedPath, contentType: string | undefined): RawBody | undefined;
}
