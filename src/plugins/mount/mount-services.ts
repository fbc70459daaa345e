// The services that the server offers to the plugin of one mount. Implemented in `apps/server`.
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { EntitySchema, GroupSchema } from "#proto/plugin-backend_pb.js";
import type { IdentityToken, IdentityTokenRequest } from "#sdk/logical/mount-context.ts";

export interface PluginStorage {
  get(key: string): Uint8Array | undefined;
  /** Resolves when a majority has stored the write. @throws if this node is no longer the leader */
  put(key: string, value: Uint8Array): Promise<void>;
  delete(key: string): Promise<void>;
  /** Names below a prefix that is empty or ends in `/`; folders end in `/`. Sorted by bytes. */
  list(prefix: string): Promise<readonly string[]>;
}

export interface PluginEvent {
  /** Such as `kv-v2/data-write`. */
  readonly type: string;
  /** Relative to the mount. */
  readonly dataPath: string;
  readonly metadata: Readonly<Record<string, string>>;
}

export interface WrappingRequest {
  /** A JSON object. */
  readonly data: Uint8Array;
  readonly ttlSeconds: number;
  /** Return the token as a signed JWT. */
  readonly isSigned: boolean;
}

export interface WrappedData {
  readonly token: string;
  readonly accessor: string;
  readonly createdAtMs: number;
  readonly creationPath: string;
}

export interface MountServices {
  readonly storage: PluginStorage;
  /** The server's records of the mount's rotation jobs. */
  readonly rotations: PluginStorage;
  wallMs(): number;
  limits(): { readonly defaultTtlSeconds: number; readonly maxTtlSeconds: number };
  /** The mount is being disabled. */
  isClosing(): boolean;
  /** @throws VaultError if the policy does not exist */
  makePassword(policy: string): string;
  entityOf(id: string): MessageInitShape<typeof EntitySchema> | undefined;
  groupsOf(entityId: string): readonly MessageInitShape<typeof GroupSchema>[];
  emitEvent(event: PluginEvent): void;
  /** Stores data in the cubbyhole of a new single-use token. */
  wrap(wanted: WrappingRequest): Promise<WrappedData>;
  identityToken(wanted: IdentityTokenRequest): Promise<IdentityToken>;
  cluster(): { readonly name: string; readonly id: string };
}

/** Plugins recognize this text and leave the work to the leader. */
export const READ_ONLY = "cannot write to readonly storage";

const NO_STORAGE: PluginStorage = {
  get: () => undefined,
  put: () => Promise.reject(new Error(READ_ONLY)),
  delete: () => Promise.reject(new Error(READ_ONLY)),
  list: async () => [],
};

/** For a plugin that is started only to check it. */
export const NO_SERVICES: MountServices = {
  storage: NO_STORAGE,
  rotations: NO_STORAGE,
  wallMs: () => 0,
  limits: () => ({ defaultTtlSeconds: 0, maxTtlSeconds: 0 }),
  isClosing: () => false,
  makePassword: () => "",
  entityOf: () => undefined,
  groupsOf: () => [],
  emitEvent: () => {},
  wrap: () => Promise.reject(new Error(READ_ONLY)),
  identityToken: () => Promise.reject(new Error(READ_ONLY)),
  cluster: () => ({ name: "", id: "" }),
};
