// An engine with every kind of effect, over the model of a server.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { changesCredential, defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { defineExternalSecret, defineStoredSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { type AnyEngine, defineEngine } from "#sdk/logical/engine.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { AccountsPort } from "./account-server.ts";

const name = { name: text("Name.") };
const roleFields = {
  ...name,
  ttl: integer("Seconds."),
  max_ttl: integer("Seconds."),
  account: text("Fixed."),
};
interface Role {
  ttl: number;
  max_ttl: number;
  account: string;
}

interface Wanted {
  internal: { account: string };
  plan: { password: string };
  untilWallMs: number;
}

/** The parts that a test may change. */
export interface AccountsSubject {
  /** Called for each mount that a thread opens. */
  connect(context: MountContext): AccountsPort;
  /** The next random name or password. */
  random?: () => string;
  /** How often passwords change automatically. Default: never. */
  periodMs?: number;
  /** Whether a rejected password may be replaced. Default: no. */
  isResettable?: boolean;
  /** Whether notes cannot be revoked. */
  keepsNotes?: () => boolean;
  /** Throws to deny the renewal of accounts. */
  terms?: () => undefined;
}

export function accountsEngine(subject: AccountsSubject): AnyEngine {
  const { random = () => randomBase62(12), periodMs, keepsNotes = () => false } = subject;
  const account = defineExternalSecret<AccountsPort>()({
    name: "account",
    terms: () => subject.terms?.(),
    async create(server, { internal, plan, untilWallMs }: Wanted) {
      await server.create(internal.account, plan.password, untilWallMs);
      return { username: internal.account, password: plan.password };
    },
    exists: (server, internal) => server.has(internal.account),
    revoke: (server, internal) => server.drop(internal.account),
    renew: (server, internal, { untilWallMs }) => server.extend(internal.account, untilWallMs),
  });
  const note = defineStoredSecret<AccountsPort>({
    name: "note",
    revoke(_engine, { key }, { storage }) {
      if (keepsNotes()) throw new TypeError("a fault of the engine");
      storage.delete(String(key));
    },
  });
  const password = defineCredential<AccountsPort>({
    name: "static",
    apply: (server, role, { next }) => server.setPassword(role, next ? utf8Text(next.reveal()) : ""),
    isResettable: () => subject.isResettable === true,
    makeNext: () => Secret.ofText(random()),
    nextChange: (_engine, _role, { changedAtWallMs }) =>
      periodMs === undefined ? undefined : changedAtWallMs + periodMs,
  });
  const roleOf = (bytes: Uint8Array | undefined): Role =>
    bytes ? JSON.parse(utf8Text(bytes)) : { ttl: 0, max_ttl: 0, account: "" };
  return defineEngine<AccountsPort>({
    type: "accounts",
    kind: "secret",
    isTransactional: true,
    open: (context) => subject.connect(context),
    secrets: [account, note],
    credentials: [password],
    paths: [
      definePath<AccountsPort>()(roleFields, {
        pattern: "roles/:name",
        summary: "A role.",
        operations: {
          update: writes((_engine, { fields, storage }) => {
            const { ttl = 0, max_ttl = 0, account: fixed = "" } = fields;
            const role = new TextEncoder().encode(JSON.stringify({ ttl, max_ttl, account: fixed }));
            storage.put(`role/${fields.name}`, role);
          }),
        },
      }),
      definePath<AccountsPort>()({
        pattern: "config",
        summary: "How the server is reached.",
        operations: {
          update: writes((_engine, { credentials }) => void credentials.retryRejected("main")),
        },
      }),
      definePath<AccountsPort>()(name, {
        pattern: "creds/:name",
        summary: "An account.",
        operations: {
          read: makesSecret(account, {
            prepare(_engine, { fields, storage }) {
              const role = roleOf(storage.get(`role/${fields.name}`));
              const internal = { account: role.account || `v-${fields.name}-${random()}` };
              return {
                connection: "main",
                account: internal.account,
                ttlSeconds: role.ttl,
                maxTtlSeconds: role.max_ttl,
                renewable: true,
                internal,
                plan: { password: random() },
              };
            },
          }),
        },
      }),
      definePath<AccountsPort>()(name, {
        pattern: "notes/:name",
        summary: "A secret in the store.",
        operations: {
          read: writes((_engine, { fields, storage }) => {
            const key = `note/${random()}`;
            storage.put(key, new Uint8Array(1));
            const { ttl: ttlSeconds, max_ttl: maxTtlSeconds } = roleOf(storage.get(`role/${fields.name}`));
            return {
              data: { key },
              secret: { kind: "note", ttlSeconds, maxTtlSeconds, renewable: true, internal: { key } },
            };
          }),
        },
      }),
      definePath<AccountsPort>()(name, {
        pattern: "static/:name",
        summary: "A password that changes.",
        operations: {
          read: reads((_engine, { fields, credentials }) => {
            const found = credentials.find("static", fields.name ?? "");
            return found?.current && { data: { password: utf8Text(found.current.reveal()) } };
          }),
          update: changesCredential(password, {
            prepare: (_engine, { fields }: WriteCall<typeof name>) => ({
              name: fields.name ?? "",
              connection: "main",
              next: Secret.ofText(random()),
            }),
          }),
          delete: writes((_engine, { fields, credentials, warn }) => {
            const warning = credentials.release("static", fields.name ?? "");
            if (warning !== undefined) warn(warning);
          }),
        },
      }),
      definePath<AccountsPort>()(name, {
        pattern: "check/:name",
        summary: "Stores a name after the server was asked for it.",
        operations: {
          update: queriesExternal({
            ask: (server, { fields }: ReadCall<typeof name>) => server.has(fields.name ?? ""),
            commitOutcome: (_engine, isThere, { storage, fields }) => {
              storage.put(`checked/${fields.name}`, new Uint8Array(1));
              return { data: { is_there: isThere } };
            },
          }),
        },
      }),
    ],
  });
}
