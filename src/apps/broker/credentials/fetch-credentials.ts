// Gets the credentials of a request's services from the cluster.
import { namesRequest } from "#lib/broker/request-pattern.ts";
import { BrokerRejection } from "../broker-rejection.ts";
import type { BrokerCluster, Credential, OnWait, Use } from "../cluster/broker-cluster.ts";
import type { Filling } from "./fill-in.ts";

/** Far more than an API accepts in a request's head. Redaction keeps each credential in many encodings. */
const MAX_TOTAL_MIB = 1;

/** @param signal reports that the client has disconnected @throws BrokerRejection */
export async function fetchCredentials(
  cluster: Pick<BrokerCluster, "credential">,
  uses: readonly Use[],
  { signal, onWait }: { readonly signal: AbortSignal; readonly onWait: OnWait },
): Promise<readonly Filling[]> {
  const credentials = new Map<Use, Credential>();
  const waited = new Set<Use>();
  let isSettled = false;
  const fetchOne = async (use: Use): Promise<void> => {
    // An abandoned request must not use up an approval.
    if (signal.aborted) return;
    const credential = await cluster.credential(use, signal, (reason) => {
      if (isSettled) throw reason;
      waited.add(use);
      onWait(reason);
    });
    credentials.set(use, credential);
    const length = credentials.values().reduce((total, one) => total + lengthOf(one), 0);
    if (length > MAX_TOTAL_MIB * 2 ** 20)
      throw new BrokerRejection(400, `the credentials of the request exceed ${MAX_TOTAL_MIB} MiB in total`);
  };
  try {
    await Promise.all(uses.map(fetchOne));
    // Access may have changed during the wait. An approved use is not repeated: its approval may be used up.
    const isRepeated = (use: Use) => !waited.has(use) && !namesRequest(use.service.approve, use);
    if (waited.size > 0) await Promise.all(uses.filter(isRepeated).map(fetchOne));
  } finally {
    // If one service has rejected the request, the others stop waiting.
    isSettled = true;
  }
  return uses.map((use) => {
    const credential = credentials.get(use);
    if (credential === undefined) throw new BrokerRejection(400, "the client canceled the request");
    return { service: use.service, credential };
  });
}

function lengthOf(credential: Credential): number {
  if (typeof credential === "string") return credential.length;
  const { accessKeyId, secretAccessKey, sessionToken = "" } = credential;
  return accessKeyId.length + secretAccessKey.length + sessionToken.length;
}
