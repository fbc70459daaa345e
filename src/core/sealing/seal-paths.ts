// sys/init, sys/seal-status, sys/unseal and sys/seal: bare bodies, served by sealed nodes, too.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { pemList } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { redacted } from "../model/redacted.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { initRequest } from "./init-request.ts";
import { isClusterInitialized, type NodePort } from "./node-port.ts";
import type { UnsealProgress } from "./seal-manager.ts";
import { SELF_INIT_PENDING } from "./self-init-record.ts";

const INIT = {
  secret_shares: integer("Number of unseal keys to create."),
  secret_threshold: integer("Number of unseal keys required to unseal."),
  stored_shares: apiOnly(integer("Accepted and ignored.")),
  pgp_keys: pemList("PGP keys to encrypt the unseal keys with."),
  recovery_shares: integer("Number of recovery keys to create, with auto-unseal."),
  recovery_threshold: integer("Number of recovery keys required for an operation."),
  recovery_pgp_keys: pemList("PGP keys to encrypt the recovery keys with."),
  recovery_unseals: boolean("Allow recovery keys to unseal, in case the seal is lost."),
  root_token_pgp_key: text("PGP key to encrypt the root token with."),
};
const UNSEAL = {
  key: secretText("An unseal key, in hexadecimal or base64."),
  reset: boolean("Discard the keys that were entered."),
  migrate: boolean("Enter the key for a seal migration."),
  recovery: boolean("Enter a recovery key to unseal, because the seal is lost."),
};

const INITIALIZES_ITSELF = "this node is configured for self-initialization: see its log";

/** These paths act on the node itself. The pipeline proposes no write for them, so all count as reads. */
const NODE = { access: "none", runsOn: "asked", whenSealed: "serve", anyCase: true } as const;

export function sealPaths(node: NodePort): AnyPath<unknown>[] {
  return [
    systemPath(INIT, {
      ...NODE,
      pattern: "init",
      writeEffect: "runs",
      summary: "Initialize the cluster, or read whether it is initialized.",
      operations: {
        read: systemReads(async () => bare({ initialized: await isClusterInitialized(node) })),
        update: systemReads((call) => init(node, call)),
      },
    }),
    systemPath({
      ...NODE,
      pattern: "seal-status",
      summary: "Whether the node is sealed, and the progress of unsealing.",
      operations: {
        read: systemReads(async ({ request }) => bare(redacted(await sealStatus(node), request))),
      },
    }),
    systemPath(UNSEAL, {
      ...NODE,
      pattern: "unseal",
      summary: "Enter one unseal key.",
      operations: { update: systemReads((call) => unseal(node, call)) },
    }),
    systemPath({
      ...NODE,
      seals: true,
      withoutLeader: "with-stale-reads",
      pattern: "seal",
      access: "sudo",
      writeEffect: "destroys",
      summary: "Seal the node.",
      operations: {
        update: systemReads(async () => {
          await node.seal();
        }),
      },
    }),
  ];
}

function bare(data: JsonObject): Response {
  return { data, bare: true };
}

async function init(node: NodePort, call: SystemReadCall<typeof INIT>): Promise<Response> {
  if (node.isSelfInitPending()) throwInvalid(SELF_INIT_PENDING);
  if (node.sealConfig()) throw alreadyInitialized();
  if (node.facts.initializesItself) {
    if (!(await node.requestSelfInit())) throwInvalid(INITIALIZES_ITSELF);
    // The configuration declares the recovery keys and the way to log in.
    return bare({ keys: [], keys_base64: [], root_token: "" });
  }
  const { unsealsItself, sealType: type } = node.facts;
  const made = await node.prepareInit(initRequest(call.fields, { unsealsItself, type }));
  await node.commitInit(made);
  const { shares, rootToken } = made;
  if (!unsealsItself) return bare({ keys: shares.hex, keys_base64: shares.base64, root_token: rootToken });
  const recovery = shares.hex.length > 0 && {
    recovery_keys: shares.hex,
    recovery_keys_base64: shares.base64,
  };
  return bare({ keys: [], keys_base64: [], ...recovery, root_token: rootToken });
}

export function alreadyInitialized(): VaultError {
  return new VaultError("invalid_request", "Vault is already initialized");
}

async function unseal(node: NodePort, call: SystemReadCall<typeof UNSEAL>): Promise<Response> {
  const { key, reset, migrate, recovery } = call.fields;
  if (reset) await node.resetUnseal();
  else if (key) await node.submitKey(key, recovery ? "recover" : migrate ? "migrate" : "unseal");
  else {
    const message = "'key' must be specified in request body as JSON, or 'reset' set to true";
    throwInvalid(message);
  }
  return bare(redacted(await sealStatus(node), call.request));
}

const NO_PROGRESS = { entered: 0, nonce: "", isMigrating: false };

async function sealStatus(node: NodePort): Promise<JsonObject> {
  const { facts } = node;
  const isSealed = node.isSealed();
  const progress: UnsealProgress = isSealed ? await node.progress() : NO_PROGRESS;
  const config = node.sealConfig() ?? progress.joining;
  const cluster = node.cluster();
  const isPending = node.isSelfInitPending();
  const warning = isPending ? SELF_INIT_PENDING : !config && facts.initializesItself && INITIALIZES_ITSELF;
  return {
    type: config?.type ?? facts.sealType,
    initialized: config !== undefined && !isPending,
    // `vault status` serves as a readiness probe, and its exit code depends only on this field.
    sealed: isSealed || isPending,
    t: config?.threshold ?? 0,
    n: config?.shares ?? 0,
    progress: progress.entered,
    nonce: progress.nonce,
    version: facts.vaultVersion,
    build_date: facts.buildDate,
    migration: progress.isMigrating,
    ...(cluster && { cluster_name: cluster.name, cluster_id: cluster.id }),
    recovery_seal: facts.unsealsItself,
    ...(facts.unsealsItself && { recovery_seal_type: "shamir" }),
    storage_type: facts.storageType,
    removed_from_cluster: await node.removedFromCluster(),
    coffer_version: facts.cofferVersion,
    ...(warning && { warnings: [warning] }),
  };
}

// sys/seal-backend-status: whether the seal could unseal this node now.
export function sealBackendPath(node: NodePort): AnyPath<unknown> {
  return systemPath({
    pattern: "seal-backend-status",
    access: "none",
    runsOn: "asked",
    whenSealed: "serve",
    summary: "Whether the seal of this node can be used.",
    operations: { read: systemReads(async () => ({ data: await backendStatus(node), bare: true })) },
  });
}

async function backendStatus(node: NodePort): Promise<JsonObject> {
  const { backends, hasWrappedAll } = await node.sealCondition();
  const health = (failingForMs: number | undefined): JsonObject => ({
    healthy: failingForMs === undefined,
    ...(failingForMs !== undefined && {
      unhealthy_since: formatRfc3339(node.wallMs() - Math.round(failingForMs)),
    }),
  });
  const failing = backends.flatMap(({ failingForMs, isDisabled }) =>
    isDisabled ? [] : (failingForMs ?? []),
  );
  return {
    ...health(failing.length === 0 ? undefined : Math.max(...failing)),
    fully_wrapped: hasWrappedAll,
    backends: backends.map(({ name, failingForMs, isDisabled }) => ({
      name,
      ...health(failingForMs),
      configured: true,
      disabled: isDisabled,
    })),
  };
}
