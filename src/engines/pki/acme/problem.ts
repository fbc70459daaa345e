// ACME errors (RFC 8555 §6.7).
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { SIGNATURE_ALGORITHMS } from "#lib/crypto/jws.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import type { Response } from "#sdk/logical/response.ts";

const STATUS = {
  accountDoesNotExist: 400,
  alreadyReplaced: 409,
  alreadyRevoked: 400,
  badCSR: 400,
  badNonce: 400,
  badPublicKey: 400,
  badRevocationReason: 400,
  badSignatureAlgorithm: 400,
  connection: 400,
  dns: 400,
  externalAccountRequired: 403,
  incorrectResponse: 403,
  invalidContact: 400,
  malformed: 400,
  orderNotReady: 403,
  rejectedIdentifier: 400,
  serverInternal: 500,
  tls: 400,
  unauthorized: 403,
  unsupportedContact: 400,
  unsupportedIdentifier: 400,
} as const;
export type ProblemType = keyof typeof STATUS;

export interface ProblemDocument {
  readonly type: string;
  readonly detail: string;
  readonly status: number;
  /** Supported signature algorithms (§6.2). */
  readonly algorithms?: readonly string[];
}

export class AcmeProblem extends Error {
  readonly type: ProblemType;
  readonly status: number;

  constructor(type: ProblemType, detail: string, status: number = STATUS[type]) {
    super(detail);
    this.name = "AcmeProblem";
    this.type = type;
    this.status = status;
  }

  get document(): ProblemDocument {
    return {
      type: `urn:ietf:params:acme:error:${this.type}`,
      detail: this.message,
      status: this.status,
      ...(this.type === "badSignatureAlgorithm" && { algorithms: SIGNATURE_ALGORITHMS }),
    };
  }
}

/** Applies the DER limits to a member of a signed payload. @throws AcmeProblem */
export function limitDer(type: ProblemType, member: string, der: Uint8Array): void {
  try {
    new DerBudget().addDer(member, der);
  } catch (error) {
    throw error instanceof VaultError ? new AcmeProblem(type, error.message) : error;
  }
}

export function problemResponse(problem: AcmeProblem, headers: Readonly<Record<string, string>>): Response {
  const body = utf8(JSON.stringify(problem.document));
  return { status: problem.status, headers, raw: { contentType: "application/problem+json", body } };
}
