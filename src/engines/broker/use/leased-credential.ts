// A credential that was made for one program and one service. It ends with the program's token, and is used
// again until nine tenths of its time are over. Many requests may want the first one at once, on several
// threads: one claims the place and makes it, the others wait.

import { fieldsIn } from "#sdk/framework/secret-fields.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { Obtained, SubRequests } from "#sdk/logical/sub-requests.ts";
import type { BrokerMount } from "../broker-mount.ts";
import type { Service } from "../services/service.ts";
import { type Credential, credentialIn, requireFields } from "./credential.ts";

interface Leased {
  /** Of the service: a credential of another source is made anew. */
  readonly source: string;
  readonly sourceField: string;
  /** Log time. Of a claim: when whoever makes it must have failed. */
  readonly untilMs: number;
  /** Absent: somebody makes it. */
  readonly made?: { readonly credential: Credential; readonly leaseId: string };
}

const leasedRecord = jsonRecord<Leased>("broker-lent", 1);
export const LEASED_FOLDER = "lent/";

export function findLeased(storage: ReadStorageView, key: string, nowMs: number): Leased | undefined {
  const found = storage.read(leasedRecord, LEASED_FOLDER + key);
  return found && found.untilMs > nowMs ? found : undefined;
}

const USED_PART = 0.9;
const CLAIM_MS = 45_000;
const WAIT_MS = 50;

export interface Borrower {
  readonly mount: BrokerMount;
  readonly request: Pick<Request, "remainingMs">;
  /** Of the program, as the author of the service may read. */
  readonly paths: SubRequests;
  /** Names the program and the service. */
  readonly key: string;
}

/** @throws VaultError */
export async function leasedCredential(borrower: Borrower, service: Service): Promise<Credential> {
  const { mount, paths, request } = borrower;
  for (let ended: string | undefined; ; ) {
    const found = await claim(borrower, service, ended);
    if (!found) return make(borrower, service);
    const { made } = found;
    if (made && (await paths.holds(made.leaseId))) return made.credential;
    ended = made?.leaseId;
    if (!made) await mount.pause(WAIT_MS);
    requireAwaited(request);
  }
}

/**
 * @param ended a lease that somebody has revoked @returns what there is; `undefined`: the caller is to make
 * it
 */
async function claim(
  { mount, key }: Borrower,
  { source, sourceField }: Service,
  ended: string | undefined,
): Promise<Leased | undefined> {
  let found: Leased | undefined;
  await mount.commitPart(({ storage, nowMs }) => {
    const there = findLeased(storage, key, nowMs);
    const isSame = there?.source === source && there.sourceField === sourceField;
    found = isSame && there.made?.leaseId !== (ended ?? "") ? there : undefined;
    if (!found)
      storage.write(leasedRecord, LEASED_FOLDER + key, { source, sourceField, untilMs: nowMs + CLAIM_MS });
  });
  return found;
}

async function make({ mount, key, paths }: Borrower, service: Service): Promise<Credential> {
  const { source, sourceField } = service;
  const change = (work: (storage: StorageView, nowMs: number) => void) =>
    mount.commitPart(({ storage, nowMs }) => work(storage, nowMs));
  const withdraw = () => change((storage) => storage.delete(LEASED_FOLDER + key));
  let obtained: Obtained;
  let credential: Credential;
  try {
    obtained = await paths.obtain(source);
    credential = credentialIn(requireFields(fieldsIn(paths, source, obtained.response)), service);
  } catch (error) {
    await withdraw();
    throw error;
  }
  const { lease } = obtained;
  if (!lease) await withdraw();
  else
    await change((storage, nowMs) => {
      const untilMs = nowMs + lease.seconds * 1000 * USED_PART;
      const made = { credential, leaseId: lease.id };
      storage.write(leasedRecord, LEASED_FOLDER + key, { source, sourceField, untilMs, made });
    });
  return credential;
}
