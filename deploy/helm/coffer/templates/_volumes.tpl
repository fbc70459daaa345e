{{/* The bytes of a quantity. Kubernetes stores 1.5Gi as 1536Mi. */}}
{{- define "coffer.bytes" -}}
{{- $text := include "coffer.text" . }}
{{- $unit := regexFind `[A-Za-z]*$` $text }}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
{{- mulf (trimSuffix $unit $text) (get $units $unit | default 1) | int64 }}
{{- end }}

{{/* Kubernetes rejects a changed claim template, but only after Helm has applied the other objects. */}}
{{- define "coffer.requireSameVolumes" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "coffer.name" .) }}
{{- $sizes := dict }}
{{- range .spec.volumeClaimTemplates }}{{ $_ := set $sizes .metadata.name .spec.resources.requests.storage }}{{ end }}
{{- range $volume, $key := dict "data" "dataStorage" "audit" "auditStorage" "snapshots" "snapshotStorage" }}
{{- $storage := get $.Values.server $key }}
{{- $size := get $sizes $volume }}
{{- if ne (empty $size) (empty (or (eq $volume "data") $storage.enabled)) }}
{{- fail (printf "server.%s.enabled cannot change while the StatefulSet exists: follow \"Add a volume\" in docs/kubernetes/storage.md" $key) }}
{{- else if and $size (ne (include "coffer.bytes" $size) (include "coffer.bytes" $storage.size)) }}
{{- fail (printf "server.%s.size cannot change from %s while the StatefulSet exists: follow \"Grow a volume\" in docs/kubernetes/storage.md" $key $size) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
