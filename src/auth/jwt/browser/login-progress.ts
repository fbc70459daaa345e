// The record of a browser login: whether its single-use state is spent, and what the client can fetch.
import { removeExpired } from "#sdk/framework/remove-over.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { Identity } from "../identity.ts";
import type { Jwt } from "../role.ts";
import type { LoginState } from "./login-state.ts";

export interface LoginProgress {
  readonly untilMs: number;
  readonly isOver: boolean;
  /** Posted by the provider. The client then fetches the token with only the state. */
  readonly posted?: { readonly code: string; readonly idToken: string };
  /** Set by a direct callback: the polling client gets a token for this identity. */
  readonly identity?: Identity;
  /** Why a direct callback has failed. */
  readonly failure?: string;
}

const progressRecord = jsonRecord<LoginProgress>("jwt-browser-login", 1);
const LOGINS = "browser-login/";

export function progressOf(storage: ReadStorageView, { id }: LoginState): LoginProgress | undefined {
  return storage.read(progressRecord, LOGINS + id);
}

export function saveProgress(
  storage: StorageView,
  { id, untilMs }: LoginState,
  progress: Omit<LoginProgress, "untilMs">,
): void {
  storage.write(progressRecord, LOGINS + id, { ...progress, untilMs });
}

/** Deletes the records of expired login states. */
export function tidyLogins(
  _jwt: Jwt,
  { storage, nowMs }: MountViews,
  after: string | undefined,
): Promise<string | undefined> {
  const step = { folder: LOGINS, record: progressRecord, after };
  return removeExpired(storage, step, ({ untilMs }) => untilMs <= nowMs);
}
