// The members of the cluster for operators: sys/storage/raft/*, sys/ha-status, sys/step-down and
// sys/replication/*.
import { redacted } from "#core/model/redacted.ts";
import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "#core/model/system-path.ts";
import type { WriteOrigin } from "#core/state/write-note.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { apiOnly, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MembershipOperations } from "../membership-operations.ts";
import { DISABLED } from "../replication-status.ts";
import { serverId } from "./join-paths.ts";

const SERVER = {
  server_id: text("The member's name."),
  dr_operation_token: apiOnly(text("Accepted and ignored.")),
};

const SUCCESSOR = { server_id: text("The next leader. Default: any healthy voter.") };

export function raftPaths(cluster: MembershipOperations): AnyPath<unknown>[] {
  const configuration = systemReads(async () => ({ data: await cluster.configuration() }));
  return [
    systemPath({
      pattern: "storage/raft/configuration",
      summary: "The members of the cluster.",
      // Vault has POST for DR secondaries, and accepts it on every cluster.
      operations: { read: configuration, update: configuration },
    }),
    systemPath({
      dataAtTop: true,
      pattern: "ha-status",
      summary: "The nodes of the cluster, as seen by the active node.",
      operations: { read: systemReads(async () => ({ data: await cluster.haStatus() })) },
    }),
    memberPath("remove-peer", "Remove a member.", (id, origin) => cluster.removePeer(id, origin)),
    memberPath("promote", "Promote a member to voter.", (id, origin) => cluster.promote(id, origin)),
    memberPath("demote", "Demote a member to non-voter.", (id, origin) => cluster.demote(id, origin)),
    systemPath(SUCCESSOR, {
      pattern: "step-down",
      access: "sudo",
      writeEffect: "destroys",
      summary: "Transfer leadership to another node.",
      operations: {
        update: systemReads(async ({ fields }) => {
          await cluster.stepDown(fields.server_id);
        }),
      },
    }),
  ];
}

function memberPath(
  name: string,
  summary: string,
  act: (id: string, origin?: WriteOrigin) => Promise<void>,
): AnyPath<unknown> {
  return systemPath(SERVER, {
    pattern: `storage/raft/${name}`,
    writeEffect: "destroys",
    summary,
    operations: {
      update: systemReads(async (call) => {
        await act(serverId(call.fields.server_id), call.transaction.note?.origin);
      }),
    },
  });
}

/**
 * Each node reports its own site. Vault Community returns `mode`, Vault Enterprise one status per replication
 * type, and clients look for either.
 */
export function replicationPaths(cluster: MembershipOperations): AnyPath<unknown>[] {
  const path = (
    name: string,
    summary: string,
    read: (request: Request) => Promise<JsonObject>,
  ): AnyPath<unknown> =>
    systemPath({
      pattern: `replication/${name}status`,
      access: "none",
      runsOn: "asked",
      summary,
      operations: { read: systemReads(async ({ request }) => ({ data: await read(request) })) },
    });
  return [
    path("", "Replication between the sites of the cluster.", async (request) => {
      const dr = redacted(await cluster.replication(), request);
      return { mode: dr.mode ?? "", dr, performance: DISABLED };
    }),
    path("dr/", "Status of disaster recovery (DR) replication.", async (request) =>
      redacted(await cluster.replication(), request),
    ),
    path("performance/", "Always disabled: all sites have all data.", async () => DISABLED),
  ];
}

const CONFIGURATION = {
  cleanup_dead_servers: boolean("Remove dead members."),
  last_contact_threshold: withDefault(
    "10s",
    seconds("Time without contact after which a member is considered unhealthy."),
  ),
  dead_server_last_contact_threshold: withDefault(
    "24h",
    seconds("Time without contact after which a member is considered dead."),
  ),
  max_trailing_logs: withDefault(
    1000,
    integer("Number of log entries by which a healthy member can lag behind the leader."),
  ),
  min_quorum: integer("Minimum number of voters that dead server cleanup keeps."),
  server_stabilization_time: withDefault(
    "10s",
    seconds("Time for which a new member must be healthy before it becomes a voter."),
  ),
  disable_upgrade_migration: apiOnly(boolean("Accepted: members of a newer version are not preferred.")),
};

type ConfigureCall = SystemWriteCall<typeof CONFIGURATION>;

export function autopilotPaths(cluster: MembershipOperations): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "storage/raft/autopilot/state",
      summary: "The health of the members, as seen by autopilot.",
      operations: {
        read: systemReads(async (call) => ({ data: await cluster.autopilotState(call.transaction) })),
      },
    }),
    systemPath(CONFIGURATION, {
      pattern: "storage/raft/autopilot/configuration",
      keepsOmitted: true,
      summary: "Autopilot's settings.",
      operations: {
        read: systemReads((call) => ({ data: cluster.autopilotSettings(call.transaction) })),
        update: systemWrites((call) => configure(cluster, call)),
      },
    }),
  ];
}

function configure(cluster: MembershipOperations, { fields, transaction }: ConfigureCall): undefined {
  const ms = (value: number | undefined): number | undefined =>
    value === undefined ? undefined : value * 1000;
  for (const name of ["max_trailing_logs", "min_quorum"] as const) {
    if ((fields[name] ?? 0) < 0) throw new VaultError("invalid_request", `${name} must not be negative`);
  }
  cluster.changeAutopilot(transaction, {
    cleansUpDeadServers: fields.cleanup_dead_servers,
    lastContactMs: ms(fields.last_contact_threshold),
    deadMs: ms(fields.dead_server_last_contact_threshold),
    maxTrailingLogs: fields.max_trailing_logs,
    minQuorum: fields.min_quorum,
    stabilizationMs: ms(fields.server_stabilization_time),
    disablesUpgradeMigration: fields.disable_upgrade_migration,
  });
  return undefined;
}
