// Creates a new account's credential, in one form for the database and one for the client.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { pemOf } from "#lib/base/pem.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";
import type { KeyShape } from "#lib/crypto/x509/signer.ts";
import { renderName } from "#lib/templates/render-name.ts";
import { ownKeyWork } from "#sdk/framework/key-work-queue.ts";
import type { DatabaseContext } from "../database-mount.ts";
import type { CredentialValues } from "../plugins/plugin.ts";
import type { CredentialSettings } from "../roles/credential-config.ts";
import { issueClientCert } from "./client-certificate.ts";

export interface CredentialSpec {
  readonly settings: CredentialSettings;
  readonly username: string;
  readonly displayName: string;
  readonly role: string;
  readonly password: string;
  readonly untilWallMs: number;
}

export interface NewCredential {
  readonly values: CredentialValues;
  readonly response: JsonObject;
}

export async function newCredential(context: DatabaseContext, spec: CredentialSpec): Promise<NewCredential> {
  const { settings, password } = spec;
  switch (settings.type) {
    case "password":
      return { values: { password }, response: { password } };
    case "rsa_private_key": {
      const { publicPem, privatePem } = await newRsaKey(context, settings);
      return { values: { public_key: publicPem }, response: { rsa_private_key: privatePem } };
    }
    case "client_certificate":
      return certificateFor(context, spec);
  }
}

export async function newRsaKey(
  { keyWork = ownKeyWork }: DatabaseContext,
  { config }: CredentialSettings,
): Promise<{ publicPem: string; privatePem: string }> {
  const key = await keyWork.make((rsa) => makeKey({ type: "rsa", bits: Number(config.key_bits) }, rsa));
  return { publicPem: key.publicPem(), privatePem: `${pemOf("PRIVATE KEY", key.toBytes().secret)}\n` };
}

async function certificateFor(context: DatabaseContext, spec: CredentialSpec): Promise<NewCredential> {
  const { settings, username, displayName, role, untilWallMs } = spec;
  const { keyWork = ownKeyWork } = context;
  const nowWallMs = context.wallMs();
  const facts = { DisplayName: displayName, RoleName: role, Username: username };
  const commonName = await renderName(settings.config.common_name_template ?? "", facts, nowWallMs);
  const shape = { type: settings.config.key_type, bits: Number(settings.config.key_bits || 256) } as KeyShape;
  const key = await keyWork.make((rsa) => makeKey(shape, rsa));
  const made = await issueClientCert(settings.config, { key, commonName, untilWallMs, nowWallMs });
  return {
    values: { subject: made.subject },
    response: {
      client_certificate: made.certificatePem,
      private_key: made.keyPem,
      private_key_type: settings.config.key_type ?? "",
    },
  };
}
