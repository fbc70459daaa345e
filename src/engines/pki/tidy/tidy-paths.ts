// tidy, tidy-cancel, tidy-status, config/auto-tidy.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { listCertificates } from "../certificates/stored-certificates.ts";
import type { PkiMount } from "../pki-mount.ts";
import { listRevoked } from "../revocation/revoked.ts";
import { ended, newTidy, type TidyStatus, tidyJob, tidySome, tidyStatus, writeTidyStatus } from "./tidy.ts";
import {
  autoTidyFields,
  autoTidyOf,
  changedOptions,
  DEFAULT_OPTIONS,
  removesSomething,
  tidyFields,
  writeAutoTidy,
} from "./tidy-config.ts";

const tidyPath = definePath<PkiMount>()(tidyFields, {
  pattern: "tidy",
  writeEffect: "destroys",
  summary: "Remove expired data.",
  operations: { update: writes(beginTidy, { freesSpace: true }) },
});

const cancelPath = definePath<PkiMount>()({
  pattern: "tidy-cancel",
  summary: "Cancel a tidy.",
  operations: {
    update: writes(async (_mount, call) => {
      const { storage, nowMs, warn } = call;
      const status = tidyStatus(storage);
      if (status?.state !== "Running") {
        warn("There is no tidy to cancel");
        return {};
      }
      const cancelled = ended(status, "Cancelled", nowMs);
      writeTidyStatus(storage, cancelled);
      return { data: await shown(call, cancelled) };
    }),
  },
});

const statusPath = definePath<PkiMount>()({
  pattern: "tidy-status",
  summary: "Result of the last tidy, and the number of certificates.",
  operations: {
    read: reads(async (_mount, call) => ({ data: await shown(call, tidyStatus(call.storage)) })),
  },
});

const autoPath = definePath<PkiMount>()(autoTidyFields, {
  pattern: "config/auto-tidy",
  // If omitted, it follows a new safety_buffer.
  keepsOmitted: { except: ["revoked_safety_buffer"] },
  summary: "Tidy automatically.",
  operations: {
    read: reads((_mount, { cachedStorage }) => ({ data: { ...autoTidyOf(cachedStorage) } })),
    update: writes((_mount, { cachedStorage, fields }) => ({
      data: { ...writeAutoTidy(cachedStorage, fields) },
    })),
  },
});

export const tidyPaths = [tidyPath, cancelPath, statusPath, autoPath];

/** Runs the first step immediately, which completes a small tidy. */
async function beginTidy(mount: PkiMount, call: WriteCall<typeof tidyFields>): Promise<Response> {
  const { storage, fields, nowMs } = call;
  if (tidyStatus(storage)?.state === "Running")
    return { status: 202, warnings: ["A tidy is already running: see tidy-status"] };
  const options = changedOptions(DEFAULT_OPTIONS, fields);
  if (!removesSomething(options)) {
    return {
      status: 202,
      warnings: ["Nothing to tidy: set tidy_cert_store, tidy_revoked_certs or others to true"],
    };
  }
  const status = await tidySome(mount, call, newTidy(storage, options, nowMs, false));
  writeTidyStatus(storage, status);
  if (status.state === "Running") call.beginJob(tidyJob.name);
  return { status: 202, warnings: ["Tidy has started: see tidy-status"] };
}

const ABSENT = null;
type Views = Pick<ReadCall, "storage" | "cachedStorage">;

async function shown({ storage, cachedStorage }: Views, status: TidyStatus | undefined): Promise<JsonObject> {
  // Counting is linear in the number of certificates, so it is opt-in.
  const areCounted = autoTidyOf(cachedStorage).maintain_stored_certificate_counts;
  const counts = {
    current_cert_store_count: areCounted ? (await listCertificates(storage)).length : ABSENT,
    current_revoked_cert_count: areCounted ? (await listRevoked(storage)).length : ABSENT,
  };
  if (status) return { ...factsOf(status), ...counts };
  const names = Object.keys(factsOf(newTidy(storage, DEFAULT_OPTIONS, 0, false)));
  return { ...Object.fromEntries(names.map((name) => [name, ABSENT])), ...counts, state: "Inactive" };
}

function factsOf(status: TidyStatus): JsonObject {
  const { state, options, startedMs, finishedMs, lastAutomaticMs } = status;
  return {
    ...options,
    state,
    error: ABSENT,
    message: state === "Running" ? `Tidying ${status.phase}` : ABSENT,
    time_started: formatRfc3339(startedMs),
    time_finished: finishedMs > 0 ? formatRfc3339(finishedMs) : ABSENT,
    last_auto_tidy_finished: lastAutomaticMs > 0 ? formatRfc3339(lastAutomaticMs) : ABSENT,
    cert_store_deleted_count: status.certificates,
    revoked_cert_deleted_count: status.revocations,
    missing_issuer_cert_count: 0,
    acme_orders_deleted_count: status.acmeOrders,
    acme_account_deleted_count: status.acmeAccounts,
    acme_account_revoked_count: 0,
  };
}
