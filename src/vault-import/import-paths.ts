// sys/import: imports the data of a Vault or an OpenBao into this cluster.
import { systemPath, systemReads } from "#core/model/system-path.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { ImportService } from "./import-service.ts";

const ID = { id: text("ID of the plan.") };

/** @param service loads the import code, which most servers never need */
export function importPaths(service: () => Promise<ImportService>): AnyPath<unknown>[] {
  return [
    systemPath({
      rawBody: {},
      pattern: "import",
      access: "sudo",
      summary: "Convert the data of another Vault and return a plan. Does not change the cluster.",
      operations: {
        update: systemReads(async ({ request, token }) => ({
          data: await (await service()).prepare(request, token),
        })),
      },
    }),
    systemPath(ID, {
      // The body is ignored. Large imports need more time than the usual request limit.
      rawBody: {},
      pattern: "import/:id",
      changesAccess: true,
      access: "sudo",
      writeEffect: "destroys",
      summary: "Apply or discard converted data, or read the progress.",
      operations: {
        read: systemReads(async ({ fields }) => {
          const data = (await service()).progress(fields.id ?? "");
          if (!data) throw new VaultError("not_found", "import not found");
          return { data };
        }),
        update: systemReads(async (call) => {
          await (await service()).finish(call.fields.id ?? "", call.request, () => call.authorizeAgain());
        }),
        delete: systemReads(async ({ fields }) => {
          await (await service()).discard(fields.id ?? "");
        }),
      },
    }),
    systemPath(ID, {
      // Large imports need more time than the usual request limit.
      rawBody: {},
      pattern: "import/:id/changes",
      access: "sudo",
      summary: "List what changed in this cluster since the plan and would be overwritten.",
      operations: {
        read: systemReads(async ({ fields }) => ({
          data: { overwritten: await (await service()).changesSincePlan(fields.id ?? "") },
        })),
      },
    }),
  ];
}
