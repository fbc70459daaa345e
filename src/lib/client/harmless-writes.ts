// Recognizes POST and PUT requests that can run twice without harm: lookups, renewals and computations. A
// client knows neither namespaces nor mounts, and a secret can have any name, so the body must fit too.
import type { WireRequest } from "./transport.ts";

export type SentRequest = Pick<WireRequest, "method" | "target" | "body">;

type FieldTest = (fields: readonly string[]) => boolean;

function only(...known: string[]): FieldTest {
  return (fields) => fields.every((field) => known.includes(field));
}

function batchOr(input: string): FieldTest {
  return (fields) => fields.includes(input) || fields.includes("batch_input");
}

const ROUTES: readonly (readonly [path: RegExp, fits: FieldTest])[] = [
  [/\/auth\/token\/(lookup|renew)(-self|-accessor)?$/, only("token", "accessor", "increment")],
  [/\/sys\/(leases\/lookup$|(leases\/)?renew(\/|$))/, only("lease_id", "increment")],
  [/\/sys\/(wrapping\/lookup|capabilities(-self|-accessor)?)$/, only("token", "accessor", "path", "paths")],
  [/\/sys\/(audit-hash|tools\/(hash|random))(\/|$)/, only("input", "algorithm", "format", "bytes", "source")],
  [
    /\/identity\/lookup\/(entity|group)$/,
    only("id", "name", "alias_id", "alias_name", "alias_mount_accessor"),
  ],
  [/\/identity\/oidc\/introspect$/, only("token", "client_id")],
  [/\/role\/[^/]+\/secret-id(-accessor)?\/lookup$/, only("secret_id", "secret_id_accessor")],
  [/\/(decrypt|rewrap)\/[^/]+$/, batchOr("ciphertext")],
  [/\/encrypt\/[^/]+$/, batchOr("plaintext")],
  // The sign routes of PKI and SSH issue certificates, and have no `input`.
  [/\/((sign|verify|hmac)\/[^/]+|hash)(\/[^/]+)?$/, batchOr("input")],
  [/\/datakey\/(plaintext|wrapped)\/[^/]+$/, only("context", "nonce", "bits", "key_version")],
];

export function isHarmlessWrite({ method, target, body }: SentRequest): boolean {
  if (method !== "POST" && method !== "PUT") return false;
  const [path = ""] = target.split("?");
  return ROUTES.some(([route, fits]) => {
    const fields = route.test(path) ? fieldsOf(body) : undefined;
    return fields !== undefined && fits(fields);
  });
}

/** @returns `undefined` for a stream, or a body that is not JSON */
function fieldsOf(body: SentRequest["body"]): string[] | undefined {
  if (body !== undefined && !(body instanceof Uint8Array)) return undefined;
  try {
    return Object.keys(JSON.parse(new TextDecoder().decode(body) || "{}") ?? {});
  } catch {
    return undefined;
  }
}
