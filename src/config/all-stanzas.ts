// All types of blocks, for the documentation and for hints on unknown keys.
import type { StanzaShape } from "#lib/config-reader/key-table.ts";
import { STORE_TYPES } from "#physical/store-types.ts";
import { SEAL_TYPES } from "#seals/seal-types.ts";
import { AUDIT_DEVICE } from "./audit.ts";
import { INITIALIZE, INITIALIZE_RECOVERY, INITIALIZE_REQUEST } from "./initialize/initialize.ts";
import { KMS_LIBRARY } from "./kms-library.ts";
import { LISTENER_IN_FLIGHT, LISTENER_TELEMETRY } from "./listener/open-access.ts";
import { UNIX_LISTENER } from "./listener/unix-socket.ts";
import { TCP_LISTENER } from "./listener.ts";
import { SHAMIR_SEAL } from "./seal.ts";
import { KUBERNETES_REGISTRATION } from "./service-registration.ts";
import { RETRY_JOIN } from "./storage/retry-join.ts";
import { FILE_STORAGE, INMEM_STORAGE, RAFT_STORAGE } from "./storage.ts";
import { TELEMETRY } from "./telemetry.ts";
import { TOP_LEVEL } from "./top-level.ts";
import { USER_LOCKOUT } from "./user-lockout.ts";

export const ALL_STANZAS: readonly StanzaShape[] = [
  TOP_LEVEL,
  TCP_LISTENER,
  LISTENER_TELEMETRY,
  LISTENER_IN_FLIGHT,
  UNIX_LISTENER,
  RAFT_STORAGE,
  RETRY_JOIN,
  FILE_STORAGE,
  INMEM_STORAGE,
  ...Object.values(STORE_TYPES).map(({ shape }): StanzaShape => shape),
  SHAMIR_SEAL,
  ...Object.values(SEAL_TYPES).flatMap(({ shapes }): readonly StanzaShape[] => shapes),
  KMS_LIBRARY,
  TELEMETRY,
  KUBERNETES_REGISTRATION,
  USER_LOCKOUT,
  AUDIT_DEVICE,
  INITIALIZE,
  INITIALIZE_REQUEST,
  INITIALIZE_RECOVERY,
];
