// Copies files into the Helm chart, whose templates cannot read the originals. Symbolic links do not work:
// Flux drops them, and Helm warns about each. Also writes the schema of its values.
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chartSchema } from "./chart-schema.ts";

const ROOT = join(import.meta.dirname, "../..");

export const CHART_FILES: readonly { original: string; copy: string }[] = Object.entries({
  "alerts.yml": "docs/monitoring/alerts.yml",
  "dashboard.json": "docs/monitoring/dashboard.json",
  "known-values.yaml": "deploy/helm/coffer/values.yaml",
  "operator-resources.yaml": "deploy/kubernetes/operator/resources.yaml",
}).map(([name, path]) => ({
  original: join(ROOT, path),
  copy: join(ROOT, "deploy/helm/coffer/files", name),
}));

export const SCHEMA_FILE = join(ROOT, "deploy/helm/coffer/values.schema.json");

if (import.meta.main) {
  for (const { original, copy } of CHART_FILES) copyFileSync(original, copy);
  writeFileSync(SCHEMA_FILE, chartSchema());
}
