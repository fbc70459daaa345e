// Entries of an audit log, as a device writes them.

export interface Written {
  readonly at: number | string;
  readonly path: string;
  readonly who?: string;
  readonly type?: string;
  readonly operation?: string;
  readonly entity?: string;
  readonly namespace?: string;
  readonly more?: object;
}

/** @param more further members, such as `response` or `error_code` */
export function entryLine({ at, path, who = "userpass-anna", more, ...rest }: Written): string {
  const { type = "response", operation = "read", entity = "e-1", namespace } = rest;
  const entry = {
    time: new Date(at).toISOString(),
    type,
    auth: { client_token: "hmac-sha256:t", accessor: "hmac-sha256:a", display_name: who, entity_id: entity },
    request: {
      operation,
      mount_point: path.startsWith("auth/") ? path.split("/").slice(0, 2).join("/").concat("/") : "kv/",
      mount_type: "kv",
      client_token: "hmac-sha256:t",
      client_token_accessor: "hmac-sha256:a",
      namespace: { id: "x", ...(namespace && { path: namespace }) },
      path,
      data: { pin: "a value in clear" },
      remote_address: "10.0.0.1",
    },
    response: { data: { pin: "a value in clear" } },
    ...more,
  };
  return `${JSON.stringify(entry)}\n`;
}
