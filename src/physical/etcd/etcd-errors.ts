// Errors of etcd's JSON gateway that both the storage backend and the import handle.

/** The response to a login. Clients continue without a token, as etcd's own do. */
export const AUTH_DISABLED = "authentication is not enabled";

/** @throws Error if the gateway rejected the client certificate, which etcd's gRPC API would accept */
export function checkCommonName(responseText: string): void {
  if (responseText.includes("CommonName of client"))
    throw new Error(
      "etcd has authentication enabled, so its JSON gateway rejects tls_cert_file: use a certificate without a common name, and set username and password",
    );
}
