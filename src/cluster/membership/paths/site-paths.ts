// sys/site: the sites of the cluster, and a planned move of the votes to another one.
import { systemPath, systemReads, systemWrites } from "#core/model/system-path.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { SiteOperations } from "../site-operations.ts";

const MOVE = { site: text("The site that becomes the primary.") };
const RETIRE = { site: text("A site whose nodes have all been removed.") };

export function sitePaths(sites: SiteOperations): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "site",
      summary: "The sites of the cluster, and any move of the primary in progress.",
      operations: { read: systemReads(async ({ transaction }) => ({ data: await sites.read(transaction) })) },
    }),
    systemPath(MOVE, {
      pattern: "site/move",
      access: "sudo",
      summary: "Switch the primary to another site without data loss.",
      operations: {
        update: systemWrites(async ({ transaction, fields }) => {
          await sites.move(transaction, fields.site);
        }),
      },
    }),
    systemPath(RETIRE, {
      pattern: "site/retire",
      writeEffect: "destroys",
      access: "sudo",
      summary: "Reject all later failovers by the removed nodes of a site.",
      operations: {
        update: systemWrites(
          async ({ transaction, fields: { site = "" } }) => ({
            data: { nodes: await sites.retire(transaction, site) },
          }),
          { freesSpace: true },
        ),
      },
    }),
  ];
}
