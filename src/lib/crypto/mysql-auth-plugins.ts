// Authentication plugins that the mysql2 driver lacks.

type AuthPlugin = () => (nonce: Buffer) => Promise<Buffer>;

const NONCE_BYTES = 32;

/** By the server's plugin name. The curve library is loaded only for an account that needs it. */
export function mysqlAuthPlugins(password: string): Record<string, AuthPlugin> {
  return {
    client_ed25519: () => async (nonce) => {
      const { signWithPassword } = await import("./ed25519-password.ts");
      return Buffer.from(signWithPassword(password, nonce.subarray(0, NONCE_BYTES)));
    },
  };
}
