// DR failover: sys/site/take-over, and Vault Enterprise's path for it. The node that receives the request
// serves it, since there is no leader.
import type { NamespaceRef } from "#core/model/services.ts";
import { type SystemReadCall, systemPath, systemReads } from "#core/model/system-path.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { nameList, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { boolean, secretText } from "#sdk/logical/fields/scalars.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Failover } from "../lineage/failover.ts";
import { missingWritesBody, type Viewer } from "../lineage/missing-writes-view.ts";
import { type NodeState, recentFailoverAtMs, type SiteNode } from "../lineage/plan-failover.ts";

export interface FailoverPathOptions {
  readonly failover: Pick<Failover, "site" | "look" | "execute" | "withdraw" | "missingWrites">;
  /** @throws VaultError unless these are enough unseal or recovery keys */
  readonly requireKeys: (keys: readonly string[]) => Promise<void>;
  /** Masks tokens and cubbyhole names in a path. */
  readonly withoutSecrets: (path: string) => string;
  /** Resolves the namespace of a path. */
  readonly placeOf: (request: Request, path: string) => Required<NamespaceRef> & { readonly path: string };
  readonly wallMs: () => number;
}

const WISHES = {
  lost: nameList("Names of the lost nodes of this site."),
  force: boolean("Fail over although the primary is still reachable."),
};
const TOKEN = {
  ...WISHES,
  dr_operation_token: secretText("The DR operation token, if the request has no token header."),
};
const KEYS = {
  ...WISHES,
  cancel: boolean("Cancel an interrupted failover, like DELETE on sys/site/take-over."),
  look: boolean("Only show the site's state, like GET on sys/site/take-over."),
  keys: { ...wholeTexts("A quorum of unseal or recovery keys."), sensitive: true },
};

export function failoverPaths(options: FailoverPathOptions): AnyPath<unknown>[] {
  const { failover, requireKeys, wallMs } = options;
  const update = systemReads(({ fields }: SystemReadCall<typeof TOKEN>) => execute(failover, fields));
  const look = async (): Promise<Response> => {
    const { site = "" } = failover;
    return { data: { site, ...viewOf(await failover.look(), wallMs()) } };
  };
  const cancel = async (): Promise<Response | undefined> => {
    const silent = (await failover.withdraw()).join(", ");
    const warning = `no response from ${silent}: the failover may still be pending there. Start and unseal each node that is not permanently lost, then cancel again`;
    return silent === "" ? undefined : { warnings: [warning] };
  };
  const declared = {
    access: "sudo",
    runsOn: "asked",
    withoutLeader: "always",
    callerToken: "dr_operation_token",
    // Policies cannot be changed without a leader, so one rule covers starting and canceling a failover.
    alsoPermittedBy: "sys/site/take-over",
  } as const;
  return [
    systemPath(TOKEN, {
      ...declared,
      pattern: "site/take-over",
      writeEffect: "destroys",
      summary: "Fail over to this node's site, or cancel an interrupted failover.",
      operations: {
        read: systemReads(look),
        update,
        delete: systemReads(cancel),
      },
    }),
    systemPath(TOKEN, {
      ...declared,
      pattern: "replication/dr/secondary/promote",
      writeEffect: "destroys",
      summary: "Promote this DR secondary to primary.",
      operations: { update },
    }),
    missingWritesPath(options),
    systemPath(KEYS, {
      pattern: "site/take-over/with-keys",
      access: "none",
      runsOn: "asked",
      carriesKeys: true,
      writeEffect: "destroys",
      summary: "Fail over with unseal or recovery keys instead of a token.",
      operations: {
        update: systemReads(async ({ fields }) => {
          await requireKeys(fields.keys ?? []);
          if (fields.cancel) return cancel();
          return fields.look ? look() : execute(failover, fields);
        }),
      },
    }),
  ];
}

function missingWritesPath({ failover, withoutSecrets, placeOf }: FailoverPathOptions): AnyPath<unknown> {
  return systemPath({
    pattern: "site/missing-writes",
    access: "sudo",
    runsOn: "asked",
    withoutLeader: "always",
    summary: "Writes of this node that were lost in a DR failover.",
    operations: {
      read: systemReads(async (call) => {
        const viewer = {
          acl: call.acl,
          withoutSecrets,
          listPathOf: listPaths(call, placeOf),
          isAuthorized: directRequests(call, placeOf),
        };
        return { data: missingWritesBody(await failover.missingWrites(), viewer) };
      }),
    },
  });
}

function directRequests(
  call: SystemReadCall,
  placeOf: FailoverPathOptions["placeOf"],
): Viewer["isAuthorized"] {
  const { requests } = call;
  return (operation, fullPath, parameters) => {
    const { path, ...namespace } = placeOf(call.request, fullPath);
    const target = {
      operation,
      path,
      namespace,
      isApprovalAssumed: true,
      ...(parameters && { parameters }),
    } as const;
    return isListOperation(operation) ? requests.listed(target) !== undefined : requests.check(target);
  };
}

/** A wildcard rule also matches folders that cannot be listed, such as `data/` in KV v2. */
function listPaths(call: SystemReadCall, placeOf: FailoverPathOptions["placeOf"]): Viewer["listPathOf"] {
  return (folder, operation) => {
    const place = placeOf(call.request, folder);
    const route = call.findRoute(place.path, place);
    if (!route) return undefined;
    const { type, options, path } = route.mount.entry;
    if (!isKvType(type) || options?.version !== "2")
      return route.match?.path.operations[operation] ? folder : undefined;
    const [, ...below] = route.relative.split("/");
    return below.length > 0 ? `${place.namespacePath}${path}metadata/${below.join("/")}` : undefined;
  };
}

async function execute(
  failover: Pick<Failover, "execute">,
  { lost = [], force = false }: SystemReadCall<typeof WISHES>["fields"],
): Promise<Response> {
  const { leader, copies, isRepeated, isApplying } = await failover.execute({ lost, force });
  const warnings = [
    ...(isRepeated ? ["this site is already the primary: an earlier request completed the failover"] : []),
    ...(isApplying ? [`${leader} is still applying its log, and accepts writes afterward`] : []),
    ...(copies.length === 0 ? [`only ${leader} has the data so far`] : []),
  ];
  return { data: { leader, copies: [...copies] }, ...(warnings.length > 0 && { warnings }) };
}

/** The site status that an operator needs to decide on a failover. */
function viewOf(nodes: readonly SiteNode[], wallMs: number): JsonObject {
  const heard = nodes.flatMap(({ state }) => state?.othersHeardMsAgo ?? []);
  return {
    nodes: nodes.map(({ nodeId, state }) => ({
      node_id: nodeId,
      answers: state !== undefined,
      ...bodyOf(state),
    })),
    recently_failed_over: recentFailoverAtMs(nodes, wallMs) !== undefined,
    other_sites_last_heard: heard.length === 0 ? null : formatRfc3339(wallMs - Math.min(...heard)),
  };
}

function bodyOf(state: NodeState | undefined): JsonObject {
  if (!state) return {};
  const { end, isLeading, leaderHeardMsAgo } = state;
  return {
    last_term: end.term,
    last_index: end.index,
    leads: isLeading,
    failover_pending: state.isPledged === true,
    leader_heard_ms_ago: leaderHeardMsAgo === undefined ? null : Math.round(leaderHeardMsAgo),
  };
}
