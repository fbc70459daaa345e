// Prints the token that a vendor's library gets. The libraries cache their choice, so each environment needs
// a process. token-choices.ts starts it, in its network namespace.
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { resolveToLoopback } from "./loopback-names.ts";

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "this must run in the mocks' network namespace");
resolveToLoopback();

async function azure(): Promise<string> {
  const { DefaultAzureCredential } = await import("@azure/identity");
  return (await new DefaultAzureCredential().getToken("https://vault.azure.net/.default")).token;
}

async function google(): Promise<unknown> {
  const { GoogleAuth } = await import("google-auth-library");
  return await new GoogleAuth({ scopes: "https://www.googleapis.com/auth/cloud-platform" }).getAccessToken();
}

const token = await (process.argv[2] === "azure" ? azure() : google()).catch(() => "none");
process.stdout.write(String(token), () => process.exit(0));
