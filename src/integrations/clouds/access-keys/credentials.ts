// Access keys as rotatable credentials: those of existing users, and the engine's root key.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import { type CredentialKind, changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import type { Credential } from "#sdk/logical/effects/credentials.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { type AnyPath, definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { dueIntent, newIntent, nextChangeMs, overlapOf, requireIdle, rotationTime } from "./key-changes.ts";
import { surveyOf } from "./key-listing.ts";
import { type KeySurvey, ringOf, secretOf, wishOf } from "./key-ring.ts";
import { changeKeys, type UserKeys } from "./key-rotation.ts";
import { STATIC, staticRoles } from "./static-user-record.ts";

export interface KeyedMount {
  readonly context: MountContext;
}

type Views = Pick<WriteCall, "storage" | "cachedStorage" | "credentials">;

export interface KeyCredential<M> extends CredentialKind<M> {
  /** For the intent of a request. `undefined`: the keys cannot be listed. */
  survey(mount: M, name: string, views: Views): Promise<KeySurvey | undefined>;
}

const SURVEY_MS = 10_000;

/** Listing changes nothing, so a handler may do it. The rotation lists again, and reports any error. */
async function surveyBy(
  { storage, cachedStorage, credentials }: Views,
  keysOf: (externalCall: ExternalCall) => MaybePromise<UserKeys>,
): Promise<KeySurvey | undefined> {
  const limits = { signal: AbortSignal.timeout(SURVEY_MS), remainingMs: () => SURVEY_MS };
  try {
    const listing = await (await keysOf({ ...limits, storage, cachedStorage, credentials })).list();
    return listing && surveyOf(listing);
  } catch {
    return undefined;
  }
}

interface Change {
  readonly credential: Credential;
  readonly rotation: RotationSchedule | undefined;
  readonly overlapMs: number;
  readonly sparesOthers?: boolean;
}

async function apply(
  { context }: KeyedMount,
  keys: UserKeys,
  { credential, rotation, overlapMs, sparesOthers = false }: Change,
  externalCall: ExternalCall,
) {
  const { next, current } = credential;
  if (!next) return undefined;
  const ring = ringOf(current);
  const wish = dueIntent(wishOf(next), ring, { rotation, nowMs: context.wallMs() });
  return secretOf(
    await changeKeys(keys, { ring, wish, sparesOthers }, rotationTime(context, externalCall, overlapMs)),
  );
}

/** The access keys of static roles, by role name. */
export function staticUserCredential<M extends KeyedMount>(
  keysOf: (mount: M, username: string, externalCall: ExternalCall) => UserKeys,
): KeyCredential<M> {
  return {
    name: STATIC,
    survey(mount, name, views) {
      const { username = "" } = staticRoles.find(views.cachedStorage, name) ?? {};
      return surveyBy(views, (externalCall) => keysOf(mount, username, externalCall));
    },
    describedAt: (name) => [`static-roles/${name}`, `static-creds/${name}`],
    async apply(mount, name, credential, externalCall) {
      const role = staticRoles.find(externalCall.cachedStorage, name);
      if (!role) throw new RejectedCallError("refused", `there is no static role ${JSON.stringify(name)}`);
      const { rotation, username } = role;
      const overlapMs = overlapOf(ringOf(credential.current), rotation);
      return await apply(
        mount,
        keysOf(mount, username, externalCall),
        { credential, rotation, overlapMs },
        externalCall,
      );
    },
    makeNext: ({ context }) => newIntent(context, "tend"),
    nextChange(_mount, name, { cachedStorage, current, wallMs }) {
      const { rotation } = staticRoles.find(cachedStorage, name) ?? {};
      const ring = ringOf(current);
      return (
        rotation && nextChangeMs(ring, { rotation, overlapMs: overlapOf(ring, rotation), nowMs: wallMs })
      );
    },
  };
}

/** Kind and name of the credential with which an engine works. */
export const ROOT = "root";

/** Vault's automatic rotation fields, for mounts without a schedule. */
export const NO_AUTOMATIC_ROTATION = {
  rotation_period: 0,
  rotation_schedule: "",
  rotation_window: 0,
  rotation_policy: "",
  disable_automated_rotation: false,
};
/** Requests that are under way still use the old key. */
const ROOT_OVERLAP_MS = 60_000;

/** @param rotationOf the automatic rotation schedule; `undefined`: none */
export function rootKeyCredential<M extends KeyedMount>(
  keysOf: (mount: M, externalCall: ExternalCall) => Promise<UserKeys>,
  rotationOf: (cachedStorage: ReadStorageView) => RotationSchedule | undefined,
): KeyCredential<M> {
  return {
    name: ROOT,
    survey: (mount, _name, views) => surveyBy(views, (externalCall) => keysOf(mount, externalCall)),
    isOwnLogin: true,
    // The configuration path differs by engine.
    describedAt: () => ["config", "config/root", "config/client"],
    async apply(mount, _name, credential, externalCall) {
      const change = {
        credential,
        rotation: rotationOf(externalCall.cachedStorage),
        overlapMs: ROOT_OVERLAP_MS,
        sparesOthers: true,
      };
      return await apply(mount, await keysOf(mount, externalCall), change, externalCall);
    },
    makeNext: ({ context }) => newIntent(context, "tend"),
    nextChange: (_mount, _name, { cachedStorage, current, wallMs }) =>
      nextChangeMs(ringOf(current), {
        rotation: rotationOf(cachedStorage),
        overlapMs: ROOT_OVERLAP_MS,
        nowMs: wallMs,
      }),
  };
}

/** Vault's message. */
const NO_KEY = "Cannot call config/rotate-root when either access_key or secret_key is empty";

interface RootRotation<M> {
  /** Egress queue name. */
  readonly connection: string;
  readonly pattern?: string;
  /** The response field for the new key's ID; "": it is not returned. */
  readonly idMember?: string;
  /** Turns a key that is stored elsewhere into a credential. */
  readonly adopt?: (mount: M, call: Views) => void;
}

export function rotateRootPath<M extends KeyedMount>(
  credential: KeyCredential<M>,
  { connection, pattern = "config/rotate-root", idMember = "access_key", adopt }: RootRotation<M>,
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
          async prepare(mount, call: WriteCall<None>) {
            adopt?.(mount, call);
            const { credentials } = call;
            const root = credentials.find(ROOT, ROOT);
            if (!ringOf(root?.current).current) {
              throwInvalid(idMember === "access_key" ? NO_KEY : "config has no credentials yet");
            }
            requireIdle(root);
            const survey = await credential.survey(mount, ROOT, call);
            return { name: ROOT, connection, next: newIntent(mount.context, "rotate", survey) };
          },
          commitOutcome(_mount, { credentials, warn }) {
            const { current, candidate, survey } = ringOf(credentials.find(ROOT, ROOT)?.current);
            if (survey) warn("the rotation continues in the background");
            if (candidate) warn(`the new key ${candidate.id} is used as soon as the cloud accepts it`);
            return idMember === "" ? undefined : { data: { [idMember]: current?.id ?? "" } };
          },
        },
        { summary: "Replace the credentials that the mount uses. The new secret cannot be read." },
      ),
    },
  });
}
