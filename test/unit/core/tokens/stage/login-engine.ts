// An auth method that accepts every user in its table, with the settings written there.
import { VaultError } from "#lib/base/vault-error.ts";
import { DEFAULT_ROLE_TOKEN_SETTINGS } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant, TokenSettings } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, writes } from "#sdk/logical/path.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

/** Users by name, which a test may change between requests. */
export type Users = Record<string, Partial<TokenSettings> & Reported>;

/** Further facts that the login tells of the user. */
interface Reported {
  groups?: readonly string[];
  renewable?: boolean;
  about?: Readonly<Record<string, string>>;
}

const fields = { name: text("Who."), fail: text("Fail after the grant was made.") };

export function loginEngine(users: Users) {
  const grantOf = (name: string): AuthGrant | undefined => {
    const settings = users[name];
    return (
      settings && {
        settings: { ...DEFAULT_ROLE_TOKEN_SETTINGS, ...settings },
        displayName: name,
        metadata: { username: name },
        alias: { name, metadata: settings.about ?? {} },
        groupAliases: settings.groups ?? [],
        renewable: settings.renewable ?? true,
        internal: { name },
      }
    );
  };
  return defineEngine<null>({
    type: "open",
    kind: "auth",
    open: () => null,
    renew: (_engine, internal, call: ReadCall) => {
      usable(call.storage);
      return grantOf(String(internal.name));
    },
    paths: [
      definePath<null>()(fields, {
        pattern: "login/:name",
        access: "none",
        summary: "Log in.",
        operations: {
          update: writes<null, typeof fields>((_engine, call) => {
            const auth = grantOf(call.fields.name ?? "");
            if (!auth || call.fields.fail) throw new VaultError("invalid_request", "invalid username");
            return { auth };
          }),
        },
      }),
    ],
  });
}

/** Renewal gets the storage of the mount that made the token. */
function usable(storage: ReadStorageView): void {
  storage.get("anything");
}
