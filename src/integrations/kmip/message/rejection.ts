// KMIP errors.

/** Values of Result Reason (KMIP 1.4 §9.1.3.2.29). */
export const REASON = {
  itemNotFound: 1,
  responseTooLarge: 2,
  authenticationNotSuccessful: 3,
  invalidMessage: 4,
  operationNotSupported: 5,
  missingData: 6,
  invalidField: 7,
  featureNotSupported: 8,
  cryptographicFailure: 0x0a,
  illegalOperation: 0x0b,
  permissionDenied: 0x0c,
  keyFormatTypeNotSupported: 0x10,
  objectAlreadyExists: 0x18,
  generalFailure: 0x100,
} as const;
export type Reason = keyof typeof REASON;

/** The message goes to the client, so it never contains a value that another client may have sent. */
export class KmipRejection extends Error {
  readonly reason: number;

  constructor(reason: Reason | number, message: string) {
    super(message);
    this.name = "KmipRejection";
    this.reason = typeof reason === "number" ? reason : REASON[reason];
  }
}

export function rejectKmip(reason: Reason, message: string): never {
  throw new KmipRejection(reason, message);
}
