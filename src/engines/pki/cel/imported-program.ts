// Finds CEL roles of OpenBao that would issue other certificates in Coffer, or use another CA.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { fieldValues, importFault } from "#sdk/framework/cel/cel-program.ts";
import type { MessageTypes } from "#sdk/framework/cel/message-types.ts";
import { CERTIFICATE_TYPES } from "./certificate-message.ts";

const { PolicyIdentifiers: _ignored, ...TEMPLATE_FIELDS } = CERTIFICATE_TYPES.messages.CertTemplate ?? {};

/** OpenBao ignores `PolicyIdentifiers`, and its other `KeyUsage` constants set the wrong usages. */
const IMPORTED_TYPES: MessageTypes = {
  ...CERTIFICATE_TYPES,
  messages: { ...CERTIFICATE_TYPES.messages, CertTemplate: TEMPLATE_FIELDS },
  enums: {
    ...CERTIFICATE_TYPES.enums,
    KeyUsage: { KeyUsageUnspecified: 0, KeyUsageDigitalSignature: 1, KeyUsageContentCommitment: 2 },
  },
};

interface Issuers {
  /** Names of the issuers that only this cluster has, or their IDs if they have no name. */
  readonly localNames: readonly string[];
  /** Replaces an issuer ID of the old server with this cluster's. */
  localId(reference: string): string;
}

/** Why the program cannot be imported; `undefined`: it can. */
export async function programFault(
  program: JsonObject | undefined,
  { localNames, localId }: Issuers,
): Promise<string | undefined> {
  const fault = await importFault(program, IMPORTED_TYPES);
  if (fault) return fault;
  const references = await fieldValues(program, "issuer_ref");
  const local = localNames.find((name) => references?.includes(name) ?? true);
  if (local) return `its program can use the issuer ${local}, which only this cluster has`;
  const replaced = references?.find((reference) => localId(reference) !== reference);
  return replaced && `its issuer has the ID ${localId(replaced)} in this cluster: write the role again`;
}
