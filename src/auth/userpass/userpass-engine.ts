import { decodeBase64, EMPTY_BYTES, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { caselessRecords } from "#sdk/framework/caseless-records.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secret } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { requireShort } from "./password-hash.ts";
import { RejectionDelay } from "./rejection-delay.ts";
import {
  passwordPath,
  policiesPath,
  readUser,
  type User,
  type Userpass,
  userNameField,
  userPath,
  usersPath,
  writeUser,
} from "./user.ts";

// auth/<mount>/login/:username. Neither the response nor its timing reveals whether the name or the password
// was wrong (CVE-2025-6011), and the lockout counts both alike (CVE-2025-6010).
const loginFields = { username: userNameField, password: secret("The password.") };

const loginPath = definePath<Userpass>()(loginFields, {
  pattern: "login/:username",
  caseless: ["username"],
  access: "none",
  lockoutName: ({ username = "" }) => username,
  summary: "Log in with a password.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

async function login(userpass: Userpass, call: WriteCall<typeof loginFields>): Promise<Response> {
  const { storage, cachedStorage, fields, request } = call;
  const { username = "", password } = fields;
  const startedMs = performance.now();
  if (!password || password.length === 0) throwInvalid("missing password");
  requireShort(password);
  const user = readUser(storage, username);
  call.login?.rejectWhen(() => userpass.rejections.next(cachedStorage, startedMs));
  try {
    const isRight = await isPasswordOf(userpass, call, { password, user });
    if (!user || !isRight) throw new VaultError("invalid_credentials", "invalid username or password");
    await renewHash(userpass, call, { username, user, password });
  } finally {
    password.wipe();
  }
  return { auth: grantOf(username, user, request.connection.remoteAddress) };
}

interface Guess {
  password: Secret;
  user: User | undefined;
}

// Hashing is slow, so a login that is retried after a conflict reuses its first result.
const checked = new OncePerRequest();
const renewed = new OncePerRequest();

function isPasswordOf(userpass: Userpass, call: WriteCall, guess: Guess): Promise<boolean> {
  return checked.run(call.request, () => check(userpass, call, guess), guess.user?.passwordHash);
}

/**
 * While queued, the client may have disconnected, or parallel guesses may have locked the user out. Both are
 * cheaper to check than the password.
 */
async function check(
  { passwords, rejections }: Userpass,
  { login: turn, request }: WriteCall,
  { password, user }: Guess,
): Promise<boolean> {
  let startedMs = 0;
  const isRight = await passwords.verify(password, user?.passwordHash, async () => {
    requireAwaited(request);
    await turn?.requireOpen();
    startedMs = performance.now();
  });
  if (user) rejections.measured(user.passwordHash, performance.now() - startedMs);
  return isRight;
}

interface KnownUser {
  username: string;
  user: User;
  password: Secret;
}

/** Replaces an imported hash, or one of an outdated cost, while the password is known. */
async function renewHash(
  { passwords }: Userpass,
  { storage, request }: WriteCall,
  { username, user, password }: KnownUser,
): Promise<void> {
  if (passwords.isCurrent(user.passwordHash)) return;
  const passwordHash = await renewed.run(request, () => passwords.hash(password));
  const replacedHash = sha256Text(utf8(user.passwordHash));
  writeUser(storage, username, { ...user, passwordHash, replacedHash });
}

function grantOf(username: string, { settings }: User, address: string): AuthGrant {
  return {
    settings: settingsAt(settings, address),
    displayName: username,
    metadata: { username },
    alias: { name: username, metadata: {} },
    renewable: true,
    internal: { username, policies: settings.policies },
  };
}

/** Renews only while the user exists and has the same policies. */
function renewLogin(_userpass: Userpass, internal: JsonObject, call: ReadCall): AuthGrant | undefined {
  const { username, policies } = internal as { username: string; policies: readonly string[] };
  const user = readUser(call.storage, username);
  if (!user) return undefined;
  requireSamePolicies(policies, user.settings.policies);
  return grantOf(username, user, call.request.connection.remoteAddress);
}

const vaultImport: VaultImport = {
  async fill(mount) {
    for await (const [name, record] of caselessRecords(mount, "user/")) {
      const hash = utf8Text(decodeBase64(String(record.PasswordHash ?? "")) ?? EMPTY_BYTES);
      if (hash === "") {
        mount.skipped(
          `the user ${name}`,
          "its password is stored without a hash, as versions before 0.6 did: set it again",
        );
        continue;
      }
      await mount.write(`users/${encodeURI(name)}`, { ...tokenParameters(record), password_hash: hash });
      mount.imported("users");
    }
  },
  login: ({ name, policies }) => ({ username: name, policies }),
};

export const userpassEngine = defineEngine<Userpass>({
  type: "userpass",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [
    grantedRoles({
      folder: "users",
      storedBelow: "user/",
      area: "storage",
      // An alias may contain uppercase letters.
      read: (view, name) => readUser(view, name.toLowerCase()),
      storesAccounts: true,
    }),
  ],
  paths: [usersPath, userPath, passwordPath, policiesPath, loginPath],
  vaultImport,
  open: ({ passwords }) => ({ passwords, rejections: new RejectionDelay() }),
  renew: renewLogin,
});
