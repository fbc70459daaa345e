// radius: users log in with passwords that a RADIUS server checks.
import { utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { isWithin } from "#sdk/framework/bound-cidrs.ts";
import { namesPath, scanNames } from "#sdk/framework/list-names.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { anyPolicies } from "#sdk/logical/fields/collections.ts";
import { secret, text } from "#sdk/logical/fields/scalars.ts";
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { grantablePolicies } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import { AccessRequest, MAX_NAME_BYTES, MAX_PASSWORD_BYTES } from "./access-request.ts";
import { type Config, configPath, type Radius, readConfig } from "./config.ts";

const fields = {
  username: text("Username at the RADIUS server."),
  password: secret("The password."),
};

const loginPaths = ["login", "login/:username*"].map((pattern) =>
  definePath<Radius>()(fields, {
    pattern,
    // The password may be a passcode, which the server consumes.
    isTransactional: false,
    printable: ["username"],
    access: "none",
    summary: "Log in with a username and a password that the RADIUS server checks.",
    operations: { update: writes(login, { summary: "Log in." }) },
  }),
);

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) {
      await mount.write("config", {
        host: config.host,
        port: config.port,
        secret: config.secret,
        unregistered_user_policies: listOf(config.unregistered_user_policies),
        dial_timeout: config.dial_timeout,
        read_timeout: config.read_timeout,
        nas_port: config.nas_port,
        nas_identifier: config.nas_identifier ?? "",
        ...tokenParameters(config),
      });
    }
    for await (const [name, record] of mount.data.records("user/")) {
      // The old server ignores this entry, or applies it only to logins with the same spelling.
      if (name !== name.toLowerCase())
        mount.stop(`users/${name}`, "Coffer would apply it to every spelling of the name; use lowercase");
      await mount.write(`users/${name}`, { policies: listOf(record.Policies) });
      mount.imported("RADIUS users");
    }
  },
  login: ({ metadata, internal, policies }) => ({
    username: metadata.username ?? "",
    password: internal.password ?? "",
    policies,
  }),
};

interface User {
  readonly policies: readonly string[];
}

const userRecord = jsonRecord<User>("radius-user", 1);
const FOLDER = "users/";

const userFields = {
  name: text("Username. Not case-sensitive."),
  policies: anyPolicies("Policies of the user."),
};

const userPaths: readonly AnyPath<Radius>[] = [
  namesPath<Radius>({
    pattern: "users",
    summary: "List users with individual policies.",
    list: ({ storage, fields: part }) => scanNames(storage, FOLDER, part),
  }),
  definePath<Radius>()(userFields, {
    pattern: "users/:name*",
    caseless: ["name"],
    printable: ["name"],
    summary: "Policies of a user.",
    exists: (_radius, { storage, fields: { name = "" } }) => storage.has(FOLDER + name),
    operations: {
      read: reads((_radius, { storage, fields: { name = "" } }) => {
        const policies = ownPoliciesOf(storage, name);
        return policies && { data: { policies } };
      }),
      update: writes((_radius, { storage, fields: { name, policies = [] } }) => {
        const granted = grantablePolicies(policies);
        storage.write(userRecord, `${FOLDER}${name}`, { policies: granted });
      }),
      delete: writes((_radius, { storage, fields: { name } }) => void storage.delete(`${FOLDER}${name}`)),
    },
  }),
];

function policiesOfAll(
  { cachedStorage }: Pick<ReadCall, "cachedStorage">,
  isListed: boolean,
): readonly string[] {
  const config = readConfig(cachedStorage);
  return [
    ...(config?.tokens.settings.policies ?? []),
    ...((!isListed && config?.unregisteredPolicies) || []),
  ];
}

const mappedLogins: readonly GrantedLogins[] = [
  {
    folder: "users",
    storedBelow: FOLDER,
    viewOf: ({ storage }) => storage,
    policiesOf: ownPoliciesOf,
    policiesOfAll,
    addsDefault: ({ cachedStorage }) => !readConfig(cachedStorage)?.tokens.settings.noDefaultPolicy,
    policiesOfLogin(views, name) {
      const own = ownPoliciesOf(views.storage, name);
      return [...policiesOfAll(views, own !== undefined), ...(own ?? []), "default"];
    },
  },
];

export const radiusEngine = defineEngine<Radius>({
  type: "radius",
  kind: "auth",
  isTransactional: true,
  grantedLogins: mappedLogins,
  paths: [configPath, ...userPaths, ...loginPaths],
  vaultImport,
  open: ({ egress }) => ({ egress, calls: new OncePerRequest() }),
  renew: renewLogin,
});

async function login(radius: Radius, call: WriteCall<typeof fields>): Promise<Response> {
  const { username = "", password: given } = call.fields;
  const password = given ? utf8Text(given.reveal()) : "";
  given?.wipe();
  return { auth: await grantFor(radius, call, { username, password }) };
}

interface Credentials {
  readonly username: string;
  readonly password: string;
}

async function grantFor(radius: Radius, call: ReadCall, credentials: Credentials): Promise<AuthGrant> {
  const { cachedStorage, storage, request } = call;
  const config = readConfig(cachedStorage) ?? throwInvalid("radius backend not configured");
  const { username, password } = credentials;
  if (username === "") throwInvalid("username cannot be empty");
  if (password === "") throwInvalid("password cannot be empty");
  if (Buffer.byteLength(username) > MAX_NAME_BYTES)
    throwInvalid(`username must have at most ${MAX_NAME_BYTES} bytes`);
  if (Buffer.byteLength(password) > MAX_PASSWORD_BYTES)
    throwInvalid(`password must have at most ${MAX_PASSWORD_BYTES} bytes`);
  const granted = config.tokens.settings;
  const { remoteAddress } = request.connection;
  // The server is not contacted for clients with other addresses.
  if (!isWithin(granted.boundCidrs, remoteAddress))
    throw permissionDenied("the client's address is not in token_bound_cidrs");
  const isRight = await radius.calls
    .run(request, () => isAccepted(radius, config, credentials), JSON.stringify(config))
    .catch(rejectLogin);
  if (!isRight) throw new VaultError("invalid_credentials", "access denied by the authentication server");
  const mapped = ownPoliciesOf(storage, username) ?? config.unregisteredPolicies;
  const policies = [...new Set([...granted.policies, ...mapped])];
  return {
    settings: { ...settingsAt(granted, remoteAddress), policies },
    displayName: username,
    metadata: { username, policies: mapped.join(",") },
    alias: { name: username, metadata: {} },
    renewable: true,
    // A renewal checks the server again, as in Vault: tokens of former users are not renewed.
    internal: { username, password, policies },
  };
}

async function isAccepted({ egress }: Radius, config: Config, credentials: Credentials): Promise<boolean> {
  const { host, port, readTimeoutSeconds } = config;
  const accessRequest = new AccessRequest(config, credentials);
  const exchange = egress.exchangeDatagrams({
    host,
    port,
    message: accessRequest.bytes,
    isResponse: (bytes) => accessRequest.isResponse(bytes),
    timeoutMs: readTimeoutSeconds * 1000,
  });
  const result = await exchange.catch((error: unknown) => {
    throw accessRequest.hasUnprovenResponse ? new EgressError("unusable answer", UNPROVEN) : error;
  });
  return accessRequest.isAccepted(result);
}

const UNPROVEN =
  "the RADIUS server's response has no Message-Authenticator: update the server, or set require_message_authenticator=false";

function rejectLogin(error: unknown): never {
  if (error instanceof EgressError) throw new VaultError("upstream_failed", error.message, { cause: error });
  throw error;
}

/** @throws VaultError when the password is no longer right, or the policies have changed */
async function renewLogin(radius: Radius, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const { policies, ...credentials } = internal as unknown as Credentials & {
    readonly policies: readonly string[];
  };
  const grant = await grantFor(radius, call, credentials);
  requireSamePolicies(policies, grant.settings.policies);
  return grant;
}

/** `undefined`: the user has no entry. */
function ownPoliciesOf(storage: ReadStorageView, username: string): readonly string[] | undefined {
  return storage.read(userRecord, FOLDER + username.toLowerCase())?.policies;
}
