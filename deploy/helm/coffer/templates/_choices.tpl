{{/*
Completes the values, and sets .Choices to what their "-" means in this release. Each template calls it first.
`helm upgrade --reuse-values` from an earlier chart lacks the defaults of newer values.
*/}}
{{- define "coffer.addDefaults" -}}
{{- if not (hasKey . "Choices") }}
{{- $defaults := .Files.Get "files/known-values.yaml" | fromYaml }}
{{- $server := .Values.server }}
{{- range $key := list "audit" "auditRotation" "gateway" "generateSecrets" "initialize" "quorumGuard" "seal" "service" "snapshotStorage" "test" }}
{{- $_ := set $server $key (mergeOverwrite (get $defaults.server $key) (get $server $key | default dict)) }}
{{- end }}
{{- /* The schema cannot check these, because a parent chart shares its own. */}}
{{- range $name := keys .Values.global }}
{{- if not (or (hasKey $defaults.global $name) (contains "/charts/" $.Template.BasePath)) }}{{ fail (printf "this chart has no value global.%s" $name) }}{{ end }}
{{- end }}
{{- $_ := set . "Choices" (include "coffer.choices" . | fromJson) }}
{{- end }}
{{- end }}

{{/*
A new release gets the safe choice. An upgrade repeats the recorded one, because another could need a volume, a host or
a permission that the release lacks. A release that records none has the choices of `$kept`.
*/}}
{{- define "coffer.choices" -}}
{{- $server := .Values.server }}
{{- $own := include "coffer.ownConfig" . }}
{{- $choices := dict
  "admission-policy" (and $server.authDelegator.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version))
  "audit-stdout" (not (or $server.initialize.enabled (include "coffer.rotatesAudit" .) (regexMatch `(?m)(^|[{,])\s*"?audit"?[\s:={\[]` $own)))
  "snapshot-volume" (not (or (include "coffer.hasExternalStorage" .) (contains "snapshot_folder" $own)))
  "spread" (ternary "preferred" "hosts" (hasKey (include "coffer.ownAffinity" . | fromYaml) "podAntiAffinity"))
}}
{{- if and .Release.IsUpgrade (include "coffer.hasServer" .) }}
{{- $name := include "coffer.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- /* The StatefulSet is deleted to change its volumes, so a ConfigMap has the record. */}}
{{- $record := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-rollout") }}
{{- if or $set $record (include "coffer.isRendered" .) }}
{{- $kept := dict "admission-policy" false "audit-stdout" false "snapshot-volume" false "spread" "preferred" }}
{{- range $key, $otherwise := $kept }}
{{- $_ := set $choices $key (dig "metadata" "annotations" (print "coffer/" $key) $otherwise $record) }}
{{- end }}
{{- with $set }}
{{- $_ := set $choices "snapshot-volume" false }}
{{- range .spec.volumeClaimTemplates }}{{ if eq .metadata.name "snapshots" }}{{ $_ := set $choices "snapshot-volume" true }}{{ end }}{{ end }}
{{- end }}
{{- if hasKey (include "coffer.ownAffinity" . | fromYaml) "podAntiAffinity" }}{{ $_ := set $choices "spread" "preferred" }}{{ end }}
{{- end }}
{{- end }}
{{- $given := dict "admission-policy" $server.quorumGuard.admissionPolicy "audit-stdout" $server.audit.stdout "snapshot-volume" $server.snapshotStorage.enabled "spread" $server.spread }}
{{- range $key, $value := $given }}
{{- $text := include "coffer.text" $value }}
{{- $_ := set $choices $key (ternary (toString (get $choices $key)) $text (has $text (list "-" ""))) }}
{{- end }}
{{- toJson $choices }}
{{- end }}

{{- define "coffer.hasAdmissionPolicy" -}}{{ if eq (get .Choices "admission-policy") "true" }}true{{ end }}{{- end }}

{{- define "coffer.hasSnapshotVolume" -}}{{ if eq (get .Choices "snapshot-volume") "true" }}true{{ end }}{{- end }}
