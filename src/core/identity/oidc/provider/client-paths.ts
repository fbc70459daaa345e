// identity/oidc/client: the applications to which users log in.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { nameList, urlList } from "#sdk/logical/fields/collections.ts";
import { allowing } from "#sdk/logical/fields/field.ts";
import { choice, withDefault } from "#sdk/logical/fields/form.ts";
import { seconds, text, unsupported } from "#sdk/logical/fields/scalars.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "../../../model/system-path.ts";
import { DEFAULT_KEY, KEYS, readSettings, writeKey } from "../signing-key.ts";
import { listPath } from "./list-path.ts";
import { assignments, type Client, clients, deleteClient, distinct, saveClient } from "./provider-records.ts";

const DAY_SECONDS = 86_400;
const TYPES = ["confidential", "public"];
const FIELDS = {
  name: text("Name."),
  key: text('Name of the key that signs its tokens. Default: "default". Cannot be changed later.'),
  redirect_uris: allowing(urlList("Allowed redirect URIs. For loopback addresses, any port is accepted.")),
  assignments: allowing(
    nameList("Names of assignments. Their members can log in; allow_all allows every entity."),
  ),
  id_token_ttl: withDefault("24h", seconds("TTL of its identity tokens.")),
  access_token_ttl: withDefault("24h", seconds("TTL of its access tokens.")),
  client_type: choice(
    ["confidential", "public"],
    '"confidential" (the default) has a secret; "public" has none, and must use PKCE. Cannot be changed later.',
  ),
  authorization_code: unsupported(
    "every client uses this flow, so remove its assignments to block logins",
    true,
  ),
};
type WriteClient = SystemWriteCall<typeof FIELDS>;

export function clientPaths(keyWork: KeyWork): AnyPath<unknown>[] {
  return [
    listPath("oidc/client", clients, describe),
    systemPath(FIELDS, {
      pattern: "oidc/client/:name",
      keepsOmitted: true,
      changesAccess: true,
      takesBounds: true,
      summary: "Manage an OIDC client.",
      exists: (_engine, { storage, fields }) => clients.has(storage, fields.name ?? ""),
      operations: {
        read: systemReads(({ storage, fields }) => {
          const client = clients.read(storage, fields.name ?? "");
          if (!client) return undefined;
          const { secret } = client;
          return { data: { ...describe(client), ...(secret !== "" && { client_secret: secret }) } };
        }),
        update: systemWrites((call) => write(keyWork, call)),
        delete: systemWrites(({ storage, fields }) => void deleteClient(storage, fields.name ?? "")),
      },
    }),
  ];
}

/** Without the secret. */
function describe(client: Client): JsonObject {
  return {
    client_id: client.clientId,
    client_type: client.secret === "" ? "public" : "confidential",
    key: client.key,
    redirect_uris: client.redirectUris,
    assignments: client.assignments,
    id_token_ttl: client.idTokenSeconds,
    access_token_ttl: client.accessTokenSeconds,
  };
}

async function write(keyWork: KeyWork, call: WriteClient): Promise<undefined> {
  const { storage, fields } = call;
  const { name = "" } = fields;
  const before = clients.read(storage, name);
  const keyName = fields.key || before?.key || DEFAULT_KEY.name;
  if (before && before.key !== keyName) throwInvalid("key modification is not allowed");
  const key = readSettings(storage, keyName) ?? throwInvalid(`key ${JSON.stringify(keyName)} does not exist`);
  const after = {
    ...(before ?? newClient(fields.client_type || "confidential")),
    key: keyName,
    redirectUris: distinct(fields.redirect_uris?.map(requireAddress)) ?? before?.redirectUris ?? [],
    assignments: distinct(fields.assignments) ?? before?.assignments ?? [],
    idTokenSeconds:
      fields.id_token_ttl ?? before?.idTokenSeconds ?? Math.min(DAY_SECONDS, key.verificationSeconds),
    accessTokenSeconds: fields.access_token_ttl ?? before?.accessTokenSeconds ?? DAY_SECONDS,
  };
  if (before && fields.client_type && describe(before).client_type !== fields.client_type) {
    throwInvalid("client_type modification is not allowed");
  }
  const unknown = after.assignments.find((one) => !assignments.has(storage, one));
  if (unknown !== undefined) throwInvalid(`assignment ${JSON.stringify(unknown)} does not exist`);
  if (after.idTokenSeconds > key.verificationSeconds) {
    throwInvalid(
      "a client's id_token_ttl cannot be greater than the verification_ttl of the key it references",
    );
  }
  if (key === DEFAULT_KEY) await writeKey({ ...call, keyWork }, DEFAULT_KEY);
  if (!before) storage.touch(KEYS + keyName);
  assignments.touch(storage, after.assignments);
  saveClient(storage, name, after);
}

function newClient(type: string): Pick<Client, "clientId" | "secret"> {
  if (!TYPES.includes(type))
    throwInvalid(`invalid client_type ${JSON.stringify(type)}: ${TYPES.join(" or ")}`);
  return {
    clientId: randomBase62(32),
    secret: type === "public" ? "" : `hvo_secret_${randomBase62(64)}`,
  };
}

/** Schemes that a browser would run as a script in the web UI's origin, or would not open at all. */
const NO_PLACES = new Set(["javascript:", "data:", "vbscript:", "blob:", "about:", "file:"]);

function requireAddress(uri: string): string {
  if (URL.canParse(uri) && !NO_PLACES.has(new URL(uri).protocol)) return uri;
  throwInvalid(
    "redirect_uris contains an invalid address: use full URLs, such as https://app.example/callback",
  );
}
