// A request that can be shown as a shell command.

export interface RepeatableRequest {
  readonly method: "GET" | "LIST" | "SCAN" | "POST" | "PATCH" | "DELETE";
  /** Below /v1/, decoded. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  /** Fields of the body whose values are not secret. By default those that contain settings in all APIs. */
  readonly open?: readonly string[] | undefined;
  /** Whether a POST creates its path, which needs the capability `create` instead of `update`. */
  readonly isCreation?: boolean;
  /** Requests a wrapping token with this TTL. */
  readonly wrapTtl?: string;
  /** A command of the `vault` program, if there is a better one than read, write, list and delete. */
  readonly command?: string;
}
