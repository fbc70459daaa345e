// Whether the service account of a login may still renew its token. The login's JWT has usually expired by
// then, so the reviewer reads the account instead. Only a definite response ends renewals: an outage must
// not expire the tokens of all pods, and `system:auth-delegator` does not allow reading accounts.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { UncheckedReason } from "#sdk/logical/mount-context.ts";
import type { Request } from "#sdk/logical/request.ts";
import { bindingFault } from "./binding.ts";
import { accountPath, ClusterApi, namespacePath, type ObjectMetadata } from "./cluster-api.ts";
import type { ClusterConfig, Kubernetes } from "./config.ts";
import type { Role } from "./role.ts";
import type { ServiceAccount } from "./service-account.ts";

/** For all calls of one renewal, because the token may be about to expire. */
const WAIT_MS = 2000;

export interface Renewal {
  readonly config: ClusterConfig | undefined;
  readonly role: Role;
  readonly roleName: string;
  readonly account: ServiceAccount;
}

/** @throws VaultError invalid_request if the account could no longer log in */
export async function requireRenewable(
  kubernetes: Kubernetes,
  renewal: Renewal,
  request: Request,
): Promise<void> {
  const ask = () => faultOf(kubernetes, renewal);
  const fault = await kubernetes.asked.run(request, ask, JSON.stringify(renewal));
  if (fault !== undefined) throwInvalid(`${fault}, not renewing`);
}

async function faultOf(
  { egress, rejections, countUncheckedRenewal }: Kubernetes,
  { config, role, roleName, account }: Renewal,
): Promise<string | undefined> {
  const { audiences, uid } = account;
  // Imported logins have no record of their audiences.
  if (role.audience !== "" && audiences.length > 0 && !audiences.includes(role.audience))
    return "the audience of the login no longer matches the role's";
  const api = config && new ClusterApi({ egress, rejections, config, role: roleName, jwt: "" });
  const signal = AbortSignal.timeout(WAIT_MS);
  let unchecked: UncheckedReason | undefined;
  const find = async (path: string): Promise<ObjectMetadata | "deleted" | "unknown"> => {
    const found = (await api?.find(path, signal)) ?? "no_reviewer";
    if (typeof found === "object" || found === "deleted") return found;
    unchecked ??= found;
    return "unknown";
  };
  const unbound = await bindingFault(role, account, async () => {
    const found = await find(namespacePath(account));
    if (found === "unknown") return found;
    return found === "deleted" ? {} : (found.labels ?? {});
  });
  if (unbound) return unbound.reason;
  const found = await find(accountPath(account));
  // A new account of the same name has another UID.
  if (found === "deleted" || (found !== "unknown" && uid !== "" && found.uid !== uid))
    return "the service account of the login was deleted";
  if (unchecked) countUncheckedRenewal?.(unchecked);
  return undefined;
}
