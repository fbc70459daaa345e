// Removes expired records, one proposal per step. Progress is stored, so a new leader resumes it.
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { EngineJob, TaskViews } from "#sdk/logical/engine.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { accountById, deleteAccount, listAccounts } from "../acme/accounts.ts";
import { forgetNonces } from "../acme/nonces.ts";
import { deleteOrder, findOrder, forgetIssued, listOrders } from "../acme/orders.ts";
import { deleteCertificate, listExpiring, plainSerial } from "../certificates/stored-certificates.ts";
import { catalogueOf } from "../issuers/catalog.ts";
import { certificateOf, deleteIssuer, parsedIssuers, renewChains } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { findRevocation, forgetRevocation, listRevoked } from "../revocation/revoked.ts";
import { autoTidyOf, DEFAULT_AUTO, optionsIn, removesSomething, type TidyOptions } from "./tidy-config.ts";

type TidyState = "Running" | "Finished" | "Cancelled";
type Phase = "certificates" | "revocations" | "issuers" | "acme";

export interface TidyStatus {
  readonly state: TidyState;
  readonly options: TidyOptions;
  readonly phase: Phase;
  /** Cursor within the phase. */
  readonly after: string;
  readonly isAutomatic: boolean;
  readonly startedMs: number;
  readonly finishedMs: number;
  readonly lastAutomaticMs: number;
  readonly certificates: number;
  readonly revocations: number;
  readonly acmeOrders: number;
  readonly acmeAccounts: number;
}

const KEY = "tidy";
const PART = 500;
const statusRecord = jsonRecord<TidyStatus>("pki-tidy", 1);

export function tidyStatus(storage: ReadStorageView): TidyStatus | undefined {
  return storage.read(statusRecord, KEY);
}

export function writeTidyStatus(storage: StorageView, status: TidyStatus): void {
  storage.write(statusRecord, KEY, status);
}

export function newTidy(
  storage: ReadStorageView,
  options: TidyOptions,
  nowMs: number,
  isAutomatic: boolean,
): TidyStatus {
  return {
    state: "Running",
    options,
    phase: "certificates",
    after: "",
    isAutomatic,
    startedMs: nowMs,
    finishedMs: 0,
    lastAutomaticMs: tidyStatus(storage)?.lastAutomaticMs ?? 0,
    certificates: 0,
    revocations: 0,
    acmeOrders: 0,
    acmeAccounts: 0,
  };
}

/** Runs one proposal's worth: part of a phase, or several small ones. @returns the new status */
export async function tidySome(mount: PkiMount, views: MountViews, before: TidyStatus): Promise<TidyStatus> {
  let status = before;
  let phase: Phase | undefined;
  while (status.state === "Running" && status.phase !== phase) {
    phase = status.phase;
    status = await tidyPart(mount, views, status);
  }
  return status;
}

async function tidyPart(mount: PkiMount, views: MountViews, status: TidyStatus): Promise<TidyStatus> {
  switch (status.phase) {
    case "certificates":
      return status.options.tidy_cert_store
        ? tidyCertificates(mount, views, status)
        : next(status, "revocations");
    case "revocations":
      return status.options.tidy_revoked_certs
        ? tidyRevocations(mount, views, status)
        : next(status, "issuers");
    case "issuers":
      if (status.options.tidy_expired_issuers) await tidyIssuers(mount, views, status.options);
      return next(status, "acme");
    case "acme":
      return status.options.tidy_acme ? tidyAcme(views, status) : ended(status, "Finished", views.nowMs);
  }
}

function next(status: TidyStatus, phase: Phase): TidyStatus {
  return { ...status, phase, after: "" };
}

/** After an automatic tidy the next one is due a whole interval later, also when it was cancelled. */
export function ended(status: TidyStatus, state: "Finished" | "Cancelled", nowMs: number): TidyStatus {
  const lastAutomaticMs = status.isAutomatic ? nowMs : status.lastAutomaticMs;
  return { ...status, state, finishedMs: nowMs, lastAutomaticMs };
}

async function tidyCertificates(
  mount: PkiMount,
  { storage }: MountViews,
  status: TidyStatus,
): Promise<TidyStatus> {
  const untilMs = mount.wallMs() - status.options.safety_buffer * 1000;
  const ended = await listExpiring(storage, { fromMs: 0, untilMs, limit: PART });
  for (const { serial, notAfterMs } of ended) {
    deleteCertificate(storage, serial, notAfterMs);
    forgetIssued(storage, serial);
  }
  const counted = { ...status, certificates: status.certificates + ended.length };
  return ended.length < PART ? next(counted, "revocations") : counted;
}

async function tidyRevocations(mount: PkiMount, views: MountViews, status: TidyStatus): Promise<TidyStatus> {
  const { storage, nowMs } = views;
  const untilMs = mount.wallMs() - status.options.revoked_safety_buffer * 1000;
  const names = await listRevoked(storage, { after: status.after, limit: PART });
  const ended = names
    .map((name) => plainSerial(name) ?? "")
    .filter((serial) => (findRevocation(storage, serial)?.notAfterMs ?? untilMs) < untilMs);
  for (const serial of ended) forgetRevocation(storage, serial, nowMs);
  const counted = { ...status, revocations: status.revocations + ended.length, after: names.at(-1) ?? "" };
  return names.length < PART ? next(counted, "issuers") : counted;
}

async function tidyIssuers(
  mount: PkiMount,
  { cachedStorage }: MountViews,
  { issuer_safety_buffer: buffer }: TidyOptions,
): Promise<void> {
  const untilMs = mount.wallMs() - buffer * 1000;
  const { defaultIssuer } = catalogueOf(cachedStorage);
  const expired = (await parsedIssuers(cachedStorage)).filter(
    (issuer) => issuer.id !== defaultIssuer && certificateOf(issuer).notAfterMs < untilMs,
  );
  await mapInSlices(expired, ({ id }) => deleteIssuer(cachedStorage, id));
  if (expired.length > 0) await renewChains(cachedStorage);
}

const ACCOUNTS = 20;
const ORDERS = 25;

async function tidyAcme({ storage, nowMs }: MountViews, status: TidyStatus): Promise<TidyStatus> {
  const { safety_buffer: buffer, acme_account_safety_buffer: accountBuffer } = status.options;
  // A cursor with an order means that the last step stopped within an account.
  const [accountBefore = "", orderBefore = ""] = status.after.split("/");
  const others = await listAccounts(storage, { after: accountBefore, limit: ACCOUNTS });
  const ids = orderBefore === "" ? others : [accountBefore, ...others];
  let { acmeOrders, acmeAccounts } = status;
  for (const [at, accountId] of ids.entries()) {
    const after = at === 0 ? orderBefore : "";
    const names = await listOrders(storage, accountId, ORDERS, after);
    const orders = names.flatMap((id) => findOrder(storage, accountId, id) ?? []);
    const ended = orders.filter(({ expiresMs }) => expiresMs < nowMs - buffer * 1000);
    for (const order of ended) deleteOrder(storage, accountId, order);
    acmeOrders += ended.length;
    if (names.length === ORDERS)
      return { ...status, acmeOrders, acmeAccounts, after: `${accountId}/${names.at(-1)}` };
    const account = accountById(storage, accountId);
    // An account whose orders an earlier step saw is left to the next tidy.
    const isBusy = after !== "" || ended.length < orders.length;
    if (!account || isBusy || account.createdMs > nowMs - accountBuffer * 1000) continue;
    deleteAccount(storage, account);
    acmeAccounts++;
  }
  const counted = { ...status, acmeOrders, acmeAccounts, after: ids.at(-1) ?? "" };
  return others.length < ACCOUNTS ? ended(counted, "Finished", nowMs) : counted;
}

/** Continues a tidy until it finishes or is canceled. */
export const tidyJob: EngineJob<PkiMount> = {
  name: "tidy",
  async step(mount, views) {
    const status = tidyStatus(views.storage);
    if (status?.state !== "Running") return undefined;
    const after = await tidySome(mount, views, status);
    writeTidyStatus(views.storage, after);
    return after.state === "Running" ? {} : undefined;
  },
};

/** The periodic task: starts a tidy that is due. */
export async function tidyStep(_mount: PkiMount, views: TaskViews): Promise<string | undefined> {
  const { storage, cachedStorage, nowMs } = views;
  if (await forgetNonces(storage, nowMs)) return "more";
  const status = tidyStatus(storage);
  const auto = autoTidyOf(cachedStorage);
  const isDue =
    nowMs - (status?.lastAutomaticMs ?? 0) >=
    (auto.interval_duration || DEFAULT_AUTO.interval_duration) * 1000;
  if (status?.state !== "Running") {
    if (!(auto.enabled && isDue && removesSomething(auto))) return undefined;
    writeTidyStatus(storage, newTidy(storage, optionsIn(auto), nowMs, true));
  }
  // Also resumes a tidy started by an earlier release, which had no engine jobs.
  views.beginJob(tidyJob.name);
  return undefined;
}
