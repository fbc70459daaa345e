// broker/use/:name: the path on which policies grant use of a service. It never returns a credential.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { allowsEveryReading, deniesSomeReading, namesRequest } from "#lib/broker/request-pattern.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { approvalStatus } from "../approvals/approval-status.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { digestOf, requireService } from "../services/service.ts";
import { usableServices } from "./usable.ts";
import { programOf, rememberedSeconds, requireAllowedUse, selectionOf } from "./use.ts";
import { listUses, noteUse } from "./used.ts";

/** As a method or path, it stands for every value: only a policy that lists none allows it. */
export const ANY_VALUE = "*";

export const useFields = {
  name: text("Name of the service."),
  host: { ...text("Host of the request: `api.github.com`, `example.com:8443`."), isCaseless: true },
  method: {
    ...text("HTTP method of the request."),
    isCaseless: true,
    interpretations: {
      areAllAllowed: (_patterns, method) => method !== ANY_VALUE,
      isAnyDenied: (_patterns, method) => method === ANY_VALUE,
    },
  },
  path: {
    ...text("Path of the request, without the query."),
    interpretations: {
      areAllAllowed: allowsEveryReading,
      isAnyDenied(patterns, path, textOf) {
        const method = textOf("method")?.toUpperCase();
        return deniesSomeReading(patterns, path, method === ANY_VALUE ? undefined : method);
      },
    },
  },
} satisfies Fields;

const usableFields = { services: textList("Return only these services. Default: all.") } satisfies Fields;

export const usePaths = [
  definePath<BrokerMount>()(useFields, {
    pattern: "use/:name",
    // Its sub-requests commit separately.
    isTransactional: false,
    summary: "Whether the caller may send a request to a service.",
    description:
      "Tokens with update on this path can use the service through a proxy. A policy can restrict `method` and `path` with `allowed_parameters`.",
    operations: {
      update: writes(decideUse, {
        summary: "Authorize one request. Proxies call this for their applications.",
      }),
    },
  }),
  definePath<BrokerMount>()(usableFields, {
    pattern: "usable",
    summary: "The services that the caller may use, with their placeholders.",
    operations: {
      read: reads(async (mount, call) => {
        const { cachedStorage, fields } = call;
        const services = await usableServices(mount, cachedStorage, call.subRequests(), fields.services);
        const shown = services.map(([name, { hosts, paths, place, placeName, placeholder, variables }]) => [
          name,
          { hosts, paths, placeholder, variables, place, place_name: placeName },
        ]);
        // The CLI of 0.7.0 requires this before it combines -policy with -service.
        return { data: { services: Object.fromEntries(shown), enforces_broker_services: true } };
      }),
    },
  }),
  definePath<BrokerMount>()({
    pattern: "uses",
    summary: "Service use by application over the last week.",
    operations: { read: reads((_mount, { storage }) => listUses(storage)) },
  }),
];

async function decideUse(mount: BrokerMount, call: WriteCall<typeof useFields>): Promise<Response> {
  const { caller, fields, cachedStorage, storage, nowMs } = call;
  const { name: service = "", host = "", method: given = "", path = "" } = fields;
  const program = programOf(caller);
  if (!selectionOf(caller)(service)) throw permissionDenied("the token is limited to other services");
  const use = { service, host, method: given.toUpperCase(), path };
  if (host === "" || given === "" || path === "") throwInvalid("host, method and path are required");
  if (!/^[\w-]{1,32}$/.test(given)) throwInvalid("method must be an HTTP method of at most 32 characters");
  const wanted = requireService(cachedStorage, service);
  requireAllowedUse(wanted, use);
  const approval = namesRequest(wanted.approve, use)
    ? await approvalStatus(mount, call, { program, use, source: wanted.source })
    : "allowed";
  if (typeof approval === "object") return { data: { approval: approval.asked } };
  noteUse(storage, program, use);
  const isOnce = approval === "allowed once" || caller?.hasCountedUses;
  const ttl = isOnce || !caller ? 0 : rememberedSeconds(caller, nowMs);
  // For proxy/fetch, which must know which settings allowed the request.
  return { data: { ttl, ...(call.request.parentId !== undefined && { digest: digestOf(wanted) }) } };
}
