// Sends a declared request through the pipeline, where it is authorized and audited like a client's.
import type { ClusterAddresses } from "#cluster/membership/network/addresses.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { Pipeline } from "#core/pipeline/pipeline.ts";
import { leadershipOf, serveWithProofOfLeadership } from "#core/pipeline/proof-of-leadership.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { parseBody } from "#http-api/parameters.ts";
import { writeOutcome } from "#http-api/write-response.ts";
import { DEFAULT_JSON_LIMITS } from "#lib/base/json/json-limits.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { canonicalPath } from "#lib/http/request-target.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { ownConnection } from "../request/requests-of-node.ts";
import type { EvaluatedRequest } from "./evaluate-request.ts";

type SentRequest = Pick<EvaluatedRequest, "operation" | "path" | "data"> & { readonly token: string };

/**
 * @param addWrites called before the commit, if the request writes
 * @returns the response's JSON body @throws VaultError
 */
export type SendRequest = (
  request: SentRequest,
  addWrites?: (transaction: Transaction) => void,
) => Promise<JsonObject>;

/** Longer than the generation of a large RSA key. */
const TIMEOUT_MS = 90_000;

export function requestSender(
  pipeline: Pick<Pipeline, "place" | "dispatch">,
  thread: Pick<CoreResources, "status" | "consensus" | "monotonicMs">,
  node: Pick<ClusterAddresses, "clusterAddr">,
): SendRequest {
  const leadership = leadershipOf(thread);
  const connection = ownConnection(node);
  const { monotonicMs } = thread;
  return async (sent, addWrites) => {
    const untilMs = monotonicMs() + TIMEOUT_MS;
    const request = { ...requestOf(sent), connection, remainingMs: () => untilMs - monotonicMs() };
    const result = await serveWithProofOfLeadership(leadership, request, (_, progress) =>
      pipeline.dispatch(
        pipeline.place(request),
        undefined,
        {
          beforeCommit({ transaction, hasExternalEffect }) {
            if (transaction.hasWrites && !hasExternalEffect) addWrites?.(transaction);
          },
        },
        progress,
      ),
    );
    const { status: code, body, contentType } = await writeOutcome(result);
    const text = body === undefined ? "" : await new Response(body).text();
    const parsed = text !== "" && contentType?.startsWith("application/json") ? JSON.parse(text) : {};
    if (code >= 400) throwInvalid(parsed.errors?.join("; ") || `the response has status ${code}`);
    return parsed;
  };
}

function requestOf({ operation, path: given, data, token }: SentRequest): Omit<Request, "connection"> {
  const path = canonicalPath(given.replace(/^\//, "").split("/").map(encodeURIComponent).join("/"));
  return {
    id: randomUuid(),
    // The pipeline tells a create from an update.
    operation: operation === "create" ? "update" : operation,
    path: isListOperation(operation) && !path.endsWith("/") ? `${path}/` : path,
    namespace: ROOT_NAMESPACE,
    parameters: parseBody(encodeJson(data), undefined, DEFAULT_JSON_LIMITS),
    token: token === "" ? undefined : Secret.ofText(token),
    headers: { get: () => undefined, names: () => [] },
  };
}
