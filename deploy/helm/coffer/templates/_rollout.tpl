{{/* Without auto-unseal, a rolling update would leave pods sealed and waiting for unseal keys. */}}
{{- define "coffer.updateStrategy" -}}
{{- $type := .Values.server.updateStrategyType | default (ternary "RollingUpdate" "OnDelete" (eq (include "coffer.autoUnseals" .) "true")) }}
{{- if not (has $type (list "RollingUpdate" "OnDelete")) }}{{ fail "server.updateStrategyType must be RollingUpdate or OnDelete" }}{{ end }}
{{- $type }}
{{- end }}

{{/* Takes a pod. */}}
{{- define "coffer.isReady" -}}
{{- range dig "status" "conditions" list . }}{{ if and (eq .type "Ready") (eq .status "True") }}true{{ end }}{{ end }}
{{- end }}

{{/* Takes a pod. Whether its server listens, and so can vote. */}}
{{- define "coffer.isRunning" -}}
{{- if not (dig "metadata" "deletionTimestamp" "" .) }}
{{- range dig "status" "containerStatuses" list . }}{{ if and (eq .name "vault") .started }}true{{ end }}{{ end }}
{{- end }}
{{- end }}

{{/*
Takes a list of the context and the checksum of the new pod template. Fails if the rollout would lose the quorum.
Kubernetes replaces pods from the highest ordinal down, and waits only for those that it has replaced.
A running pod that is not ready may be waiting for this very configuration. It does not block the upgrade if the admission
policy pauses the rollout until it is ready.
*/}}
{{- define "coffer.requireQuorum" -}}
{{- $context := first . }}
{{- $name := include "coffer.name" $context }}
{{- $present := lookup "apps/v1" "StatefulSet" $context.Release.Namespace $name }}
{{- if ne (dig "metadata" "annotations" "coffer/pod-template" "" $present) (last .) }}
{{- $replicas := min (dig "spec" "replicas" 0 $present) $context.Values.server.ha.replicas | int }}
{{- $down := list }}
{{- $files := include "coffer.configFiles" $context | fromYaml }}
{{- $isChanged := false }}
{{- range list "coffer.hcl" "audit.hcl" }}
{{- if and $present (ne (include "coffer.presentConfig" (list $context .)) (get $files . | trim)) }}{{ $isChanged = true }}{{ end }}
{{- end }}
{{- $mayRepair := and $isChanged (include "coffer.hasAdmissionPolicy" $context) (eq (dig "metadata" "annotations" "coffer/admission-policy" "" $present) "true") }}
{{- range until $replicas }}
{{- $podName := printf "%s-%d" $name . }}
{{- $pod := lookup "v1" "Pod" $context.Release.Namespace $podName }}
{{- if or (not (include "coffer.isReady" $pod)) (dig "metadata" "deletionTimestamp" "" $pod) }}
{{- if not (and $mayRepair (include "coffer.isRunning" $pod)) }}{{ $down = append $down $podName }}{{ end }}
{{- else if and $down (ge (mul 2 (add1 (len $down))) $replicas) }}
{{- fail (printf "this upgrade would lose the quorum by replacing %s (not ready: %s). Repair the cluster first, or set server.updateStrategyType=OnDelete and delete the pods yourself. To accept an outage, set server.quorumGuard.enabled=false" $podName (join ", " $down)) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Whether the release has the admission policy. Helm cannot test a permission, and a forbidden lookup is fatal, so an
upgrade repeats the choice that the StatefulSet records. Without a record, only 0.3.0 can have installed the policy.
*/}}
{{- define "coffer.hasAdmissionPolicy" -}}
{{- $choice := toString .Values.server.quorumGuard.admissionPolicy }}
{{- if eq $choice "-" }}
{{- $choice = and .Values.server.authDelegator.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- if .Release.IsUpgrade }}
{{- $name := include "coffer.name" . }}
{{- /* The StatefulSet is deleted to change its volumes, so a ConfigMap has the record too. */}}
{{- $record := or (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-rollout")) }}
{{- $present := dig "metadata" "annotations" dict $record }}
{{- $choice = get $present "coffer/admission-policy" | default (and $choice (hasKey $present "coffer/pod-template")) }}
{{- end }}
{{- end }}
{{- if eq (toString $choice) "true" }}true{{ end }}
{{- end }}
