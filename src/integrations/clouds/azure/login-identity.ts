// Builds the parameters of an "azure" login: an access token, and the machine that roles may be bound to.
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { fetchLocal, IDENTITY_SERVICE, jsonObjectOf } from "../metadata-service.ts";
import type { CloudContext } from "../service-call.ts";
import type { AzureCredentialSettings } from "./azure-settings.ts";
import { azureTokenSource } from "./azure-token.ts";

/** @throws CredentialError, ServiceRejection, EgressError */
export async function proveAzureLogin(
  settings: AzureCredentialSettings,
  context: CloudContext,
): Promise<Record<string, string>> {
  const { value: jwt } = await azureTokenSource(settings, context).obtain();
  if (settings.metadataAddress === undefined) return { jwt };
  const url = `${withoutLastSlashes(settings.metadataAddress)}/metadata/instance?api-version=2018-02-01`;
  const headers = { Metadata: "true" };
  const text = await fetchLocal(context.egress, { method: "GET", url, headers, ...IDENTITY_SERVICE });
  const machine: Readonly<Record<string, unknown>> = Object(jsonObjectOf(text).compute);
  return {
    jwt,
    subscription_id: String(machine.subscriptionId ?? ""),
    resource_group_name: String(machine.resourceGroupName ?? ""),
    vm_name: String(machine.name ?? ""),
    vmss_name: String(machine.vmScaleSetName ?? ""),
  };
}
