// A dynamic credential for one application and service. It is revoked with the application's token and reused
// for 90% of its TTL. Of concurrent first requests, one claims the record and creates the credential while
// the others wait.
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
  /** A changed source requires a new credential. */
  readonly source: string;
  readonly sourceField: string;
  /** Log time. For a claim: when the claimant is presumed to have failed. */
  readonly untilMs: number;
  /** Absent: creation is in progress. */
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
  /** The application's sub-requests, with the read permissions of the service's author. */
  readonly paths: SubRequests;
  /** Identifies the application and the service. */
  readonly key: string;
}

/** @throws VaultError */
export async function leasedCredential(borrower: Borrower, service: Service): Promise<Credential> {
  const { mount, paths, request } = borrower;
  for (let ended: string | undefined; ;) {
    const found = await claim(borrower, service, ended);
    if (!found) return make(borrower, service);
    const { made } = found;
    if (made && (await paths.holds(made.leaseId))) {
      // Another request may have created it after this one lost access.
      paths.requireStillReadable(service.source);
      return made.credential;
    }
    ended = made?.leaseId;
    if (!made) await mount.pause(WAIT_MS);
    requireAwaited(request);
  }
}

/** @param ended a revoked lease @returns `undefined` if the caller must create the credential */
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
