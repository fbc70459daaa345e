import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type JwtConfig, readConfig } from "../jwt-config.ts";
import { type Role, readRole } from "../role.ts";
import { type LoginProgress, progressOf } from "./login-progress.ts";
import { type LoginState, openState } from "./login-state.ts";

/** Web UIs match this prefix. */
export const LOGIN_FAILED = "Vault login failed.";

export interface PendingLogin {
  readonly config: JwtConfig;
  readonly state: LoginState;
  readonly role: Role;
  readonly progress: LoginProgress | undefined;
}

/** @throws VaultError invalid_request when the state is not known, too old or used */
export function pendingLogin(storage: ReadStorageView, stateText: string, nowMs: number): PendingLogin {
  const config = readConfig(storage) ?? throwInvalid(`${LOGIN_FAILED} Could not load configuration.`);
  const state = openState(config, stateText, nowMs);
  const progress = state && progressOf(storage, state);
  if (!state || progress?.isOver) throwInvalid(`${LOGIN_FAILED} Expired or missing OAuth state.`);
  const role = readRole(storage, state.role) ?? throwInvalid(`${LOGIN_FAILED} Role could not be found.`);
  return { config, state, role, progress };
}
