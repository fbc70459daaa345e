{{/* The bytes of a quantity. Kubernetes stores 1.5Gi as 1536Mi. */}}
{{- define "coffer.bytes" -}}
{{- $text := include "coffer.text" . }}
{{- $unit := regexFind `[A-Za-z]*$` $text }}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 }}
{{- mulf (trimSuffix $unit $text) (get $units $unit | default 1) | int64 }}
{{- end }}

{{- define "coffer.hasExternalStorage" -}}
{{- $code := include "coffer.withoutComments" (.Values.server.ha.raft.config | default "" | lower) }}
{{- $start := `\b(storage|backend)"?[\s:={\[]+"?` }}
{{- if and (regexMatch $start $code) (not (regexMatch (print $start `(raft|file)\b`) $code)) }}true{{ end }}
{{- end }}

{{/* Whether the pods have no data volume. */}}
{{- define "coffer.isEphemeral" -}}
{{- if eq (toString .Values.server.dataStorage.ephemeral) "true" }}
{{- if not (include "coffer.hasExternalStorage" .) }}
{{- fail "server.dataStorage.ephemeral requires external storage in server.ha.raft.config: Raft and file storage would lose their data with the pods" }}
{{- end -}}
true
{{- end }}
{{- end }}

{{/* The volumes that each pod claims, with the names of their values, as JSON. */}}
{{- define "coffer.claims" -}}
{{- $server := .Values.server }}
{{- $claims := dict }}
{{- if not (include "coffer.isEphemeral" .) }}{{ $_ := set $claims "data" "dataStorage" }}{{ end }}
{{- if $server.auditStorage.enabled }}{{ $_ := set $claims "audit" "auditStorage" }}{{ end }}
{{- if include "coffer.hasSnapshotVolume" . }}{{ $_ := set $claims "snapshots" "snapshotStorage" }}{{ end }}
{{- toJson $claims }}
{{- end }}

{{/*
A snapshot volume that the values do not ask for gets the data volume's class, because the cluster may have no default
class. An existing claim template cannot change.
*/}}
{{- define "coffer.snapshotClass" -}}
{{- $server := .Values.server }}
{{- $class := ternary $server.dataStorage.storageClass "" (eq (toString $server.snapshotStorage.enabled) "-") }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "coffer.name" .) }}
{{- range .spec.volumeClaimTemplates }}{{ if eq .metadata.name "snapshots" }}{{ $class = .spec.storageClassName }}{{ end }}{{ end }}
{{- end }}
{{- $class | default "" }}
{{- end }}

{{/*
The ConfigMap with the cluster's ID, if the storage may be external. The servers create it, so that no upgrade or sync
resets it.
*/}}
{{- define "coffer.clusterRecord" -}}
{{- if .Values.server.ha.raft.config }}{{ include "coffer.name" . }}-cluster{{ end }}
{{- end }}

{{/* Kubernetes rejects a changed claim template, but only after Helm has applied the other objects. */}}
{{- define "coffer.requireSameVolumes" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "coffer.name" .) }}
{{- $claims := include "coffer.claims" $ | fromJson }}
{{- $sizes := dict }}
{{- range .spec.volumeClaimTemplates }}{{ $_ := set $sizes .metadata.name .spec.resources.requests.storage }}{{ end }}
{{- range $volume, $key := dict "data" "dataStorage" "audit" "auditStorage" "snapshots" "snapshotStorage" }}
{{- $storage := get $.Values.server $key }}
{{- $size := get $sizes $volume }}
{{- if eq (empty $size) (hasKey $claims $volume) }}
{{- fail (printf "server.%s.%s cannot change while the StatefulSet exists: follow \"Add a volume\" in docs/kubernetes/storage.md" $key (ternary "ephemeral" "enabled" (eq $volume "data"))) }}
{{- else if and $size (ne (include "coffer.bytes" $size) (include "coffer.bytes" $storage.size)) }}
{{- fail (printf "server.%s.size cannot change from %s while the StatefulSet exists: follow \"Grow a volume\" in docs/kubernetes/storage.md" $key $size) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
