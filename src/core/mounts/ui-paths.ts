// Paths that Vault's web UI and similar clients read at login. Custom messages and feature flags exist only
// in other editions of Vault, so the responses are empty.
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { namespaceKey } from "../state/namespace-record.ts";

function openPath(pattern: string, summary: string, response: Response): AnyPath<unknown> {
  return systemPath({
    pattern,
    access: "none",
    summary,
    operations: { read: systemReads(() => response) },
  });
}

async function usableNamespaces({ transaction, request, requests }: SystemReadCall): Promise<Response> {
  const folder = namespaceKey(request.namespacePath ?? "");
  // The namespace itself, as in Vault.
  const keys = [""];
  const pause = timeSlices();
  for await (const page of transaction.allKeys(folder)) {
    for (const key of page) {
      await pause();
      const path = key.slice(folder.length);
      if (path !== "" && requests.reaches(path)) keys.push(path);
    }
  }
  return { data: { keys } };
}

export function pagePaths(): AnyPath<unknown>[] {
  return [
    ...["authenticated", "unauthenticated"].map((who) =>
      openPath(`internal/ui/${who}-messages`, "Custom web UI messages. Always empty.", { data: {} }),
    ),
    openPath("internal/ui/feature-flags", "Web UI feature flags. Always empty.", {
      data: { feature_flags: null },
      bare: true,
    }),
    systemPath({
      pattern: "internal/ui/namespaces",
      access: "none",
      optionalAuth: true,
      summary: "The current namespace and the descendants that the caller can access.",
      operations: { read: systemReads(usableNamespaces) },
    }),
    systemPath({
      pattern: "activation-flags",
      summary: "Activated features. Always empty.",
      operations: { read: systemReads(() => ({ data: { activated: [] } })) },
    }),
    systemPath({
      pattern: "well-known",
      summary: "Mounts under /.well-known. Always empty.",
      operations: { read: systemReads(() => ({ data: {} })), list: systemReads(() => undefined) },
    }),
  ];
}
