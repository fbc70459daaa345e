// Serves a plugin's calls to its host: storage and system view. Errors are part of the response, since
// plugins treat gRPC errors as a lost connection.
import type { JsonObject, MessageInitShape } from "@bufbuild/protobuf";
import { utf8 } from "#lib/base/bytes.ts";
import { VAULT_VERSION } from "#lib/base/version.ts";
import * as pb from "#proto/plugin-backend_pb.js";
import { type Service, serves } from "../program/broker.ts";
import type { MountServices } from "./mount-services.ts";
import { nanoseconds, secondsOf, timestampOf } from "./plugin-port.ts";
import { type RotationJobs, rotationInfo } from "./rotation-jobs.ts";
import type { WalEntries } from "./wal-entries.ts";

/** Neither a secondary cluster nor a standby, on which plugins would not write. */
const NO_REPLICATION = 12_288;

/** The server's objects for the plugin of one mount. */
export interface MountParts {
  readonly services: MountServices;
  readonly walEntries: WalEntries;
  readonly rotations: RotationJobs;
}

export function hostServices({ services, walEntries, rotations }: MountParts): Record<string, Service> {
  return {
    "pb.Storage": storageService(services, walEntries),
    "pb.SystemView": { ...systemView(services), ...rotationService(rotations) },
    "pb.Events": {
      SendEvent: serves(pb.SendEventRequestSchema, pb.EmptySchema, ({ eventType, event }) => {
        const metadata = textsOf(event?.metadata ?? {});
        const { data_path: dataPath = "", ...more } = metadata;
        services.emitEvent({ type: eventType, dataPath, metadata: more });
        return {};
      }),
    },
    "pb.Observations": {
      RecordObservation: serves(pb.RecordObservationRequestSchema, pb.EmptySchema, () => ({})),
    },
  };
}

function textsOf(metadata: JsonObject): Record<string, string> {
  const texts = Object.entries(metadata).map(([name, value]) => [
    name,
    typeof value === "object" ? "" : String(value),
  ]);
  return Object.fromEntries(texts);
}

async function withErrorResponse<T extends object>(work: () => Promise<T> | T): Promise<T | { err: string }> {
  try {
    return await work();
  } catch (error) {
    return { err: error instanceof Error ? error.message : String(error) };
  }
}

function storageService({ storage }: MountServices, walEntries: WalEntries): Service {
  const list = async (prefix: string): Promise<string[]> => {
    // The prefix may end within a name.
    const folder = prefix.slice(0, prefix.lastIndexOf("/") + 1);
    const word = prefix.slice(folder.length);
    const names = await storage.list(folder);
    return names
      .filter((name) => name.startsWith(word) && !walEntries.isUnlisted(folder + name))
      .map((name) => name.slice(word.length));
  };
  return {
    Get: serves(pb.StorageGetArgsSchema, pb.StorageGetReplySchema, ({ key }) =>
      withErrorResponse(() => {
        const value = walEntries.isDeleted(key) ? undefined : storage.get(key);
        return value ? { entry: { key, value } } : {};
      }),
    ),
    Put: serves(pb.StoragePutArgsSchema, pb.StorageReplySchema, ({ entry }, tag) =>
      withErrorResponse(async () => {
        const key = entry?.key ?? "";
        walEntries.wrote(key, tag);
        await storage.put(key, Uint8Array.from(entry?.value ?? []));
        return {};
      }),
    ),
    Delete: serves(pb.StorageDeleteArgsSchema, pb.StorageReplySchema, ({ key }, tag) =>
      withErrorResponse(async () => {
        if (!walEntries.hold(key, tag)) await storage.delete(key);
        return {};
      }),
    ),
    List: serves(pb.StorageListArgsSchema, pb.StorageListReplySchema, ({ prefix }) =>
      withErrorResponse(async () => ({ keys: await list(prefix) })),
    ),
    // Called only by plugins built with OpenBao's SDK.
    ListPage: serves(pb.StorageListPageArgsSchema, pb.StorageListReplySchema, ({ prefix, after, limit }) =>
      withErrorResponse(async () => {
        const keys = (await list(prefix)).filter((key) => after === "" || key > after);
        return { keys: limit > 0 ? keys.slice(0, limit) : keys };
      }),
    ),
    IsTransactional: serves(pb.EmptySchema, pb.StorageIsTransactionalReplySchema, () => ({
      transactional: false,
    })),
  };
}

async function wrap(
  services: MountServices,
  { data, TTL, JWT: isSigned }: pb.ResponseWrapDataArgs,
): Promise<MessageInitShape<typeof pb.ResponseWrapInfoSchema>> {
  const { token, accessor, createdAtMs, creationPath } = await services.wrap({
    data: utf8(data),
    ttlSeconds: secondsOf(TTL),
    isSigned,
  });
  const format = isSigned ? "jwt" : "";
  return { TTL, token, accessor, creationTime: timestampOf(createdAtMs), creationPath, format };
}

function systemView(services: MountServices): Service {
  const flag = (value: () => boolean) => serves(pb.EmptySchema, pb.FlagSchema, () => ({ value: value() }));
  const never = flag(() => false);
  const { limits, cluster } = services;
  return {
    DefaultLeaseTTL: serves(pb.EmptySchema, pb.TTLReplySchema, () => ({
      TTL: nanoseconds(limits().defaultTtlSeconds),
    })),
    MaxLeaseTTL: serves(pb.EmptySchema, pb.TTLReplySchema, () => ({
      TTL: nanoseconds(limits().maxTtlSeconds),
    })),
    Tainted: flag(() => services.isClosing()),
    CachingDisabled: never,
    MlockEnabled: never,
    LocalMount: never,
    ReplicationState: serves(pb.EmptySchema, pb.ReplicationStateReplySchema, () => ({
      state: NO_REPLICATION,
    })),
    PluginEnv: serves(pb.EmptySchema, pb.PluginEnvReplySchema, () => ({
      pluginEnvironment: { vaultVersion: VAULT_VERSION },
    })),
    ClusterInfo: serves(pb.EmptySchema, pb.ClusterInfoReplySchema, () => {
      const { name, id } = cluster();
      return { clusterName: name, clusterId: id };
    }),
    EntityInfo: serves(pb.EntityInfoArgsSchema, pb.EntityInfoReplySchema, ({ entityId }) =>
      withErrorResponse(() => {
        const entity = services.entityOf(entityId);
        return entity ? { entity } : {};
      }),
    ),
    GroupsForEntity: serves(pb.EntityInfoArgsSchema, pb.GroupsForEntityReplySchema, ({ entityId }) =>
      withErrorResponse(() => ({ groups: [...services.groupsOf(entityId)] })),
    ),
    GeneratePasswordFromPolicy: serves(
      pb.GeneratePasswordFromPolicyRequestSchema,
      pb.GeneratePasswordFromPolicyReplySchema,
      ({ policyName }) => ({ password: services.makePassword(policyName) }),
    ),
    ResponseWrapData: serves(pb.ResponseWrapDataArgsSchema, pb.ResponseWrapDataReplySchema, (asked) =>
      withErrorResponse(async () => ({ wrapInfo: await wrap(services, asked) })),
    ),
    GenerateIdentityToken: serves(
      pb.GenerateIdentityTokenRequestSchema,
      pb.GenerateIdentityTokenResponseSchema,
      async ({ audience, ttl }) => {
        const { token, ttlSeconds } = await services.identityToken({ audience, ttlSeconds: Number(ttl) });
        return { token, ttl: BigInt(ttlSeconds) };
      },
    ),
  };
}

/** For these calls, errors are gRPC errors, since plugins check nothing else. */
function rotationService(rotations: RotationJobs): Service {
  const register = (job: pb.RotationJobInput | undefined) =>
    rotations.register({
      path: job?.path ?? "",
      cron: job?.rotationSchedule ?? "",
      windowSeconds: Number(job?.rotationWindow ?? 0),
      periodSeconds: Number(job?.rotationPeriod ?? 0),
      policy: job?.rotationPolicy ?? "",
      firstAtMs: Number(job?.migratedLegacyNextRotationTime ?? 0) * 1000,
    });
  return {
    RegisterRotationJob: serves(
      pb.RegisterRotationJobRequestSchema,
      pb.RegisterRotationJobResponseSchema,
      async ({ job }) => ({ rotationId: (await register(job)).id }),
    ),
    RegisterRotationJobWithResponse: serves(
      pb.RegisterRotationJobRequestSchema,
      pb.RegisterRotationJobWithResponseReplySchema,
      async ({ job }) => ({ info: rotationInfo(await register(job)) }),
    ),
    DeregisterRotationJob: serves(pb.DeregisterRotationJobRequestSchema, pb.EmptySchema, async ({ req }) => {
      await rotations.deregister(req?.reqPath ?? "");
      return {};
    }),
    GetRotationInformation: serves(
      pb.RotationInfoRequestSchema,
      pb.RotationInfoReplySchema,
      async ({ mountPath }) => {
        const job = await rotations.find(mountPath);
        if (!job) throw new Error(`no rotation is registered for ${mountPath}`);
        const { nextVaultRotation: expireTime, lastVaultRotation: issueTime } = rotationInfo(job);
        return {
          issueTime,
          expireTime,
          ttl: BigInt(Math.max(0, Math.round((job.dueAtMs - rotations.wallMs()) / 1000))),
        };
      },
    ),
  };
}
