// Limits the work that a client certificate chain can cause. Node makes OpenSSL verify up to 100 signatures
// per handshake, even of an untrusted chain, on the thread that serves requests or runs Raft. It has no
// option for the depth, so this overrides OpenSSL's verification parameters for TLS clients.
import type * as Ffi from "node:ffi";
import { HANDSHAKE_DEPTH } from "#lib/http/long-client-chains.ts";

/** X509_VP_FLAG_DEFAULT: these parameters take precedence over the defaults. */
const OVERRIDES_DEFAULTS = 1;
const NAME = "ssl_client";

const SYMBOLS = {
  X509_VERIFY_PARAM_new: { arguments: [], return: "pointer" },
  X509_VERIFY_PARAM_lookup: { arguments: ["string"], return: "pointer" },
  X509_VERIFY_PARAM_set1: { arguments: ["pointer", "pointer"], return: "i32" },
  X509_VERIFY_PARAM_set1_name: { arguments: ["pointer", "string"], return: "i32" },
  X509_VERIFY_PARAM_set_depth: { arguments: ["pointer", "i32"], return: "void" },
  X509_VERIFY_PARAM_set_inh_flags: { arguments: ["pointer", "u32"], return: "i32" },
  X509_VERIFY_PARAM_add0_table: { arguments: ["pointer"], return: "i32" },
} as const;

let isLimited: boolean | undefined;

/**
 * Applies to every TLS server of the process. OpenSSL's table has no lock, so call it before threads start.
 * @returns false if this build of Node lacks node:ffi or does not export OpenSSL
 */
export function limitClientChains(): boolean {
  try {
    isLimited ??= overrideDepth();
  } catch {
    isLimited = false;
  }
  return isLimited;
}

function overrideDepth(): boolean {
  const openssl = (process.getBuiltinModule("node:ffi") as typeof Ffi).dlopen(null, SYMBOLS).functions;
  const parameters = openssl.X509_VERIFY_PARAM_new();
  // The copy keeps the checks of purpose and trust.
  if (!openssl.X509_VERIFY_PARAM_set1(parameters, openssl.X509_VERIFY_PARAM_lookup(NAME))) return false;
  if (!openssl.X509_VERIFY_PARAM_set1_name(parameters, NAME)) return false;
  openssl.X509_VERIFY_PARAM_set_depth(parameters, HANDSHAKE_DEPTH);
  openssl.X509_VERIFY_PARAM_set_inh_flags(parameters, OVERRIDES_DEFAULTS);
  openssl.X509_VERIFY_PARAM_add0_table(parameters);
  // The first lookup sorts the table.
  return openssl.X509_VERIFY_PARAM_lookup(NAME) === parameters;
}
