// How policies are stored, and the generation key that every policy change bumps.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, storageKey } from "#storage/key-areas.ts";

export interface PolicyRecord {
  name: string;
  /** HCL or JSON as its author wrote it, decoded from base64. */
  text: string;
  /** Number of changes, from 1. A policy that is deleted and written again starts at 1. */
  version: number;
  /** Changes must specify the version that they replace (`cas`). */
  casRequired: boolean;
  modifiedAtMs: number;
  /** Template values may contain slashes, and so match several path segments. */
  allowsSlashes?: boolean;
  /** A value must match `allowed_parameters` as sent, as in Vault before 1.21. */
  matchesExactly?: boolean;
  /** After this time the policy counts as deleted. */
  expiresAtMs?: number;
}

export const policyRecord = jsonRecord<PolicyRecord>("policy", 2, {
  oldest: 1,
});

/** Names may contain slashes. */
export function policyPrefix(namespace: string): string {
  return storageKey("policy", namespace, "acl/");
}

export function policyKey(namespace: string, name: string): string {
  return policyPrefix(namespace) + name;
}

export const POLICIES_GENERATION_KEY = clusterKey("guard", "policies");
/** Only its version matters. */
export const policiesGenerationRecord = jsonRecord<Record<string, never>>("policies-guard", 1);
