// Rotates the password of the Bind DN, on request or automatically. Afterward only Coffer knows it.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type CredentialKind, changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { Credential, LoginTarget, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type AnyPath, definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { nextRotationMs, type RotationSchedule } from "../rotation-schedule.ts";
import type { BindOrder } from "./bind-order.ts";
import { changeBindPassword, type PasswordSchema, withinTime } from "./password.ts";
import { bindWith, type SearchedDirectory, withSomeServer } from "./server.ts";
import { type DirectorySettings, serversOf } from "./settings.ts";

const BIND = "bind";
/** All LDAP work shares one queue. */
export const DIRECTORY = "directory";

export interface DirectoryMount {
  readonly egress: Egress;
  readonly makePassword: MountContext["makePassword"];
}

export interface DirectoryConfig {
  readonly directory: DirectorySettings & PasswordSchema;
  readonly rotation: RotationSchedule;
}

export type ReadConfig = (cachedStorage: ReadStorageView) => DirectoryConfig | undefined;

export function bindCredential<M extends DirectoryMount>(readConfig: ReadConfig): CredentialKind<M> {
  return {
    name: BIND,
    isOwnLogin: true,
    describedAt: () => ["config"],
    async apply({ egress }, _name, credential, externalCall) {
      const { next, current } = credential;
      const { directory } = readConfig(externalCall.cachedStorage) ?? {};
      if (!next || !directory || !hasAccount(directory))
        throw new RejectedCallError("refused", "the directory is no longer configured");
      const passwords = valuesOf(credential, directory);
      const change = { passwords, next: textOf(next), timeMs: externalCall.remainingMs() };
      const outcome = await orRejected(changeBindPassword(egress, directory, change));
      return isRotating({ current, next }) ? outcome : undefined;
    },
    login: {
      serversOf: (_name, cachedStorage) => readConfig(cachedStorage)?.directory.url,
      async logIn({ egress }, _name, password, { cachedStorage, credentials, remainingMs }) {
        const { directory } = readConfig(cachedStorage) ?? {};
        if (!directory) return "failed";
        // A rotation is complete where it is made. A fallback ends when the servers in daily use agree.
        const url = (isRotating(credentials.find(BIND, BIND)) && directory.rotation_url) || directory.url;
        const isIn = await withSomeServer(
          egress,
          withinTime({ ...directory, url }, remainingMs()),
          (server) => bindWith(server, directory, textOf(password)),
        );
        return isIn ? "accepted" : "rejected";
      },
    },
    makeNext: ({ makePassword }, _name, { cachedStorage }) =>
      Secret.ofText(makePassword(readConfig(cachedStorage)?.directory.password_policy ?? "")),
    nextChange(_mount, _name, { cachedStorage, changedAtWallMs, wallMs }) {
      const { rotation, directory } = readConfig(cachedStorage) ?? {};
      if (!rotation || !hasAccount(directory) || directory?.disable_automated_rotation) return undefined;
      return nextRotationMs(rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
    },
  };
}

function isRotating(credential: Pick<Credential, "current" | "next"> | undefined): boolean {
  const { current, next } = credential ?? {};
  return next !== undefined && textOf(next) !== (current && textOf(current));
}

/** A change that the directory rejects had no effect. */
export async function orRejected<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof EgressError) || error.failure !== "refused") throw error;
    throw new RejectedCallError("refused", error.message, { cause: error });
  }
}

/** @param missing the error message when there is no password to rotate */
export function rotateBindPath<M extends DirectoryMount>(
  credential: CredentialKind<M>,
  readConfig: ReadConfig,
  { pattern, missing }: { pattern: string; missing: string },
): AnyPath<M> {
  type None = Record<never, never>;
  return definePath<M>()({
    pattern,
    writeEffect: "destroys",
    summary: "Rotate the root credentials.",
    operations: {
      update: changesCredential<M, None>(
        credential,
        {
          prepare({ makePassword }, { cachedStorage }: WriteCall<None>) {
            const directory = readConfig(cachedStorage)?.directory;
            if (!directory?.binddn || !directory.bindpass) throwInvalid(missing);
            const next = Secret.ofText(makePassword(directory.password_policy));
            return { name: BIND, connection: DIRECTORY, next };
          },
        },
        { summary: "Rotate the password of binddn. The new password cannot be read." },
      ),
    },
  });
}

/** Call after a configuration change. @param given the password sent with it */
export function keepBindPassword(
  { credentials }: Pick<WriteCall, "credentials">,
  { directory }: DirectoryConfig,
  before: DirectoryConfig | undefined,
  given: string | undefined,
): void {
  const known = credentials.find(BIND, BIND);
  const isUsed = hasAccount(directory);
  // Rotated passwords are retained while the mount has no account, since nobody else knows them.
  if (!isUsed && !(known?.previous || known?.next || known?.retained)) {
    credentials.delete(BIND, BIND);
    return;
  }
  if (given !== undefined || !known || isUsed !== hasAccount(before?.directory)) {
    const login = before && { before: targetOf(before.directory), after: targetOf(directory) };
    const value = Secret.ofText(isUsed ? directory.bindpass : "");
    credentials.put(BIND, BIND, { connection: DIRECTORY, value, ...(login && { login }) });
  }
  credentials.reschedule(BIND, BIND);
}

function hasAccount(directory: DirectorySettings | undefined): boolean {
  return directory !== undefined && directory.binddn !== "" && directory.bindpass !== "";
}

function targetOf(directory: DirectorySettings): LoginTarget {
  return { account: directory.binddn, servers: serversOf(directory) };
}

/** The settings, with the passwords that may be valid. */
export function withBindPasswords(
  credentials: ReadCredentials,
  directory: DirectorySettings,
  bindOrder: BindOrder,
): SearchedDirectory {
  return {
    ...directory,
    bindOrder,
    bindPasswords: valuesOf(credentials.find(BIND, BIND), directory),
    onOtherPassword: (accepted) => credentials.reportLogin?.(BIND, BIND, accepted),
  };
}

/** The configured password is current until a rotation completes. An interrupted one may have applied. */
function valuesOf(credential: Credential | undefined, { bindpass }: DirectorySettings): string[] {
  const { current, next, previous, retained = [] } = credential ?? {};
  const others = [next, previous, ...retained].flatMap((password) => (password ? textOf(password) : []));
  return [...new Set([(current && textOf(current)) || bindpass, ...others])];
}

function textOf(password: Secret): string {
  return utf8Text(password.reveal());
}
