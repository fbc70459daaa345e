// rabbitmq: dynamic RabbitMQ users.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { leasePath, leaseTerms } from "#sdk/framework/lease-path.ts";
import { type ApiCall, afterFirstStep, isFound, unlessAbsent } from "#sdk/framework/server-api.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import {
  callRabbitMq,
  connectionPath,
  nameOf,
  RABBITMQ,
  type RabbitMqMount,
  requireConnection,
  userPath,
} from "./connection.ts";
import { type RoleRecord, roleFields, rolePaths, storedRoles } from "./role-paths.ts";

/** Stored with the lease. */
interface UserFacts extends JsonObject {
  readonly username: string;
}

interface UserPlan {
  readonly role: RoleRecord;
  readonly password: string;
}

/** Matches names from the default template. */
const MADE_NAME = /-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

const nameFields = { name: text("Name of the role.") };

const user = defineExternalSecret<RabbitMqMount>()({
  name: "creds",
  terms: (_mount, _facts: UserFacts, cachedStorage) => leaseTerms(cachedStorage),
  async create(
    mount,
    { internal: { username }, plan }: { internal: UserFacts; plan: UserPlan },
    externalCall,
  ) {
    const { role, password } = plan;
    const connection = requireConnection(externalCall.cachedStorage);
    const call = (one: ApiCall) => callRabbitMq(mount, connection, one, externalCall);
    const path = userPath(username);
    // A template may produce an existing user's name, whose password would change.
    if (await isFound(call({ method: "GET", path })))
      throw new RejectedCallError("taken", `RabbitMQ already has a user ${JSON.stringify(username)}`);
    await call({ method: "PUT", path, body: { password, tags: role.tags } });
    await afterFirstStep(async () => {
      for (const one of grantsOf(username, role)) await call(one);
    });
    return { username, password };
  },
  exists: (mount, { username }, externalCall) =>
    isFound(
      callRabbitMq(
        mount,
        requireConnection(externalCall.cachedStorage),
        { method: "GET", path: userPath(username) },
        externalCall,
      ),
    ),
  listing: {
    connections: () => [RABBITMQ],
    async names(mount, _connection, externalCall) {
      const call = { method: "GET", path: "/api/users?columns=name" } as const;
      const users = await callRabbitMq(
        mount,
        requireConnection(externalCall.cachedStorage),
        call,
        externalCall,
      );
      return (users as { name: string }[]).map(({ name }) => name).filter((name) => MADE_NAME.test(name));
    },
  },
  revoke(mount, { username }, externalCall) {
    const call = { method: "DELETE", path: userPath(username) } as const;
    return unlessAbsent(
      callRabbitMq(mount, requireConnection(externalCall.cachedStorage), call, externalCall),
    );
  },
});

const credsPath = definePath<RabbitMqMount>()(nameFields, {
  pattern: "creds/:name",
  summary: "Generate credentials for a role.",
  operations: {
    read: makesSecret(
      user,
      { prepare },
      { summary: "Create a user. It is deleted when its lease expires or is revoked." },
    ),
  },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const connection = mount.data.json("config/connection");
    if (connection) await mount.write("config/connection", { ...connection, verify_connection: false });
    const lease = mount.data.json("config/lease");
    if (lease)
      await mount.write("config/lease", { ttl: secondsOf(lease.ttl), max_ttl: secondsOf(lease.max_ttl) });
    for await (const [name, record] of mount.data.records("role/")) {
      await mount.write(`roles/${name}`, parametersOf(roleFields, record));
      mount.imported("RabbitMQ roles");
    }
  },
  lease(type, { username }) {
    if (type !== "creds" || !username) return undefined;
    return { secret: "creds", internal: { username }, server: { connection: RABBITMQ, account: username } };
  },
};

export const rabbitmqEngine = defineEngine<RabbitMqMount>({
  type: "rabbitmq",
  kind: "secret",
  isTransactional: true,
  paths: [connectionPath, leasePath(), ...rolePaths, credsPath],
  secrets: [user],
  vaultImport,
  open: (context) => ({ context }),
});

async function prepare(
  { context }: RabbitMqMount,
  { cachedStorage, fields: { name = "" }, caller }: WriteCall<typeof nameFields>,
) {
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throwInvalid(`unknown role: ${name}`);
  const connection = requireConnection(cachedStorage);
  const displayName = caller?.displayName ?? "";
  const username = await nameOf(connection, { displayName, role: name }, context.wallMs());
  return {
    connection: RABBITMQ,
    account: username,
    ...leaseTerms(cachedStorage),
    renewable: true,
    internal: { username },
    plan: { role, password: context.makePassword(connection.passwordPolicy) },
  };
}

function grantsOf(username: string, { vhosts, topics }: RoleRecord): ApiCall[] {
  const put = (kind: string, vhost: string, body: object): ApiCall => ({
    method: "PUT",
    path: `/api/${kind}/${encodeURIComponent(vhost)}/${encodeURIComponent(username)}`,
    body,
  });
  return [
    ...Object.entries(vhosts).map(([vhost, rights]) => put("permissions", vhost, rights)),
    ...Object.entries(topics).flatMap(([vhost, exchanges]) =>
      Object.entries(exchanges).map(([exchange, rights]) =>
        put("topic-permissions", vhost, { exchange, ...rights }),
      ),
    ),
  ];
}
