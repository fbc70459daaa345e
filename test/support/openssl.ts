import { spawnSync } from "node:child_process";

/** The `openssl` of macOS is LibreSSL, which has other options and output. */
const isInstalled = /^OpenSSL [3-9]/.test(String(spawnSync("openssl", ["version"]).stdout));
if (!isInstalled && process.env.COFFER_CI) throw new Error("OpenSSL 3 is missing: CI needs it");

/** Options for a test that runs `openssl`. */
export const openssl: { readonly skip: string | false } = { skip: !isInstalled && "needs OpenSSL 3" };
