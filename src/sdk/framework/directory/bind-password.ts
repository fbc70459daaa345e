// Rotates the password of the Bind DN, on request or automatically. Afterward only Coffer knows it.
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type CredentialKind, changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { Credential, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type AnyPath, definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { nextRotationMs, type RotationSchedule } from "../rotation-schedule.ts";
import { changeBindPassword, type PasswordSchema } from "./password.ts";
import type { DirectorySettings } from "./settings.ts";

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
    async apply({ egress }, _name, { next, current, previous }, externalCall) {
      const { directory } = readConfig(externalCall.cachedStorage) ?? {};
      if (!next || !directory)
        throw new RejectedCallError("refused", "the directory is no longer configured");
      const passwords = valuesOf({ next, current, previous }, directory);
      const change = { passwords, next: textOf(next), timeMs: externalCall.remainingMs() };
      await orRejected(changeBindPassword(egress, directory, change));
    },
    makeNext: ({ makePassword }, _name, { cachedStorage }) =>
      Secret.ofText(makePassword(readConfig(cachedStorage)?.directory.password_policy ?? "")),
    nextChange(_mount, _name, { cachedStorage, changedAtWallMs, wallMs }) {
      const { rotation, directory } = readConfig(cachedStorage) ?? {};
      if (!rotation || directory?.disable_automated_rotation) return undefined;
      return nextRotationMs(rotation, { changedAtMs: changedAtWallMs, nowMs: wallMs });
    },
  };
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
  given: string | undefined,
): void {
  const isKnown = credentials.find(BIND, BIND) !== undefined;
  if (directory.binddn === "" || directory.bindpass === "") {
    credentials.delete(BIND, BIND);
    return;
  }
  if (given !== undefined || !isKnown)
    credentials.put(BIND, BIND, { connection: DIRECTORY, value: Secret.ofText(directory.bindpass) });
  credentials.reschedule(BIND, BIND);
}

/** The passwords that may be valid: the current one and, during a rotation, the next. */
export function bindPasswords(credentials: ReadCredentials, directory: DirectorySettings): string[] {
  return valuesOf(credentials.find(BIND, BIND), directory);
}

type Values = Pick<Credential, "current" | "next" | "previous">;

/** The configured password is current until a rotation completes. An interrupted one may have applied. */
function valuesOf(credential: Values | undefined, { bindpass }: DirectorySettings): string[] {
  const { current, next, previous } = credential ?? {};
  const others = [next, previous].flatMap((password) => (password ? textOf(password) : []));
  return [current ? textOf(current) : bindpass, ...others];
}

function textOf(password: Secret): string {
  return utf8Text(password.reveal());
}
