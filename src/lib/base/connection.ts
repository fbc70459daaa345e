/** The client side of a request. */
export interface Connection {
  /** The client's address after X-Forwarded-For rules; no port. */
  remoteAddress: string;
  remotePort: number;
  /** DER of the client's TLS certificate, when it sent one. */
  clientCertificate?: Uint8Array;
  /** DER of the CA certificates that the client sent with its own. Unverified. */
  clientIntermediates?: readonly Uint8Array[];
}
