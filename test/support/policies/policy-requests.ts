// Requests to the policy paths as a client writes them, and the rejections they may meet.
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import type { PolicyHarness, Received } from "./policy-harness.ts";

export const POLICY_TEXT = 'path "x" { capabilities = ["read"] }';

type Body = Record<string, unknown>;

export function write(harness: PolicyHarness, name: string, body: Body = {}): Promise<Received> {
  return harness.ask("update", `policies/acl/${name}`, { body: { policy: POLICY_TEXT, ...body } });
}

export function patch(harness: PolicyHarness, name: string, body: Body): Promise<Received> {
  return harness.ask("patch", `policies/acl/${name}`, { body });
}

/** The response's data; undefined: nothing there. */
export async function read(harness: PolicyHarness, path: string): Promise<Body | undefined> {
  return (await harness.ask("read", path)).response?.data;
}

export async function list(harness: PolicyHarness, path: string): Promise<Body | undefined> {
  return (await harness.ask("list", path)).response?.data;
}

/** For `assert.rejects`. */
export function rejection(code: ErrorCode, message: RegExp | string): (error: unknown) => boolean {
  return (error) =>
    error instanceof VaultError &&
    error.code === code &&
    (typeof message === "string" ? error.message === message : message.test(error.message));
}

export function invalid(message: RegExp | string): (error: unknown) => boolean {
  return rejection("invalid_request", message);
}
