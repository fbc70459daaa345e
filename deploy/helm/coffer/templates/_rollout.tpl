{{/*
Without auto-unseal, a rolling update would leave pods sealed and waiting for unseal keys. Without the admission policy,
it could lose the quorum, unless a single pod has none to keep.
*/}}
{{- define "coffer.updateStrategy" -}}
{{- $isSafe := and (include "coffer.autoUnseals" .) (or (include "coffer.hasAdmissionPolicy" .) (eq (int .Values.server.ha.replicas) 1)) }}
{{- .Values.server.updateStrategyType | default (ternary "OnDelete" "RollingUpdate" (empty $isSafe)) }}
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
{{- range list "coffer.hcl" "audit.hcl" "snapshots.hcl" }}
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

{{/* Helm removes only its own annotations, so one that was added during an incident would keep the policy off. */}}
{{- define "coffer.requireNoOverride" -}}
{{- $name := include "coffer.name" . }}
{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if eq (dig "metadata" "annotations" "coffer/quorum-guard" "" $present) "false" }}
{{- range $present.metadata.managedFields }}
{{- if and (hasPrefix "kubectl" .manager) (hasKey (dig "fieldsV1" "f:metadata" "f:annotations" dict .) "f:coffer/quorum-guard") }}
{{- fail (printf "an annotation turns off the quorum guard. Run `kubectl -n %s annotate statefulset/%s coffer/quorum-guard-`, or set server.quorumGuard.enabled=false" $.Release.Namespace $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
