{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $server := .Values.server }}
{{- include "coffer.requireSameSeal" . }}
{{- include "coffer.requireSameVolumes" . }}
{{- $pod := include "coffer.serverPod" . }}
{{- $strategy := include "coffer.updateStrategy" . }}
{{- /* With the strategy, because a return to RollingUpdate also starts a rollout. */}}
{{- $checksum := sha256sum (print $strategy $pod) }}
{{- $isGuarded := ne (toString $server.quorumGuard.enabled) "false" }}
{{- if $isGuarded }}{{ include "coffer.requireNoOverride" . }}{{ end }}
{{- if and $isGuarded (eq $strategy "RollingUpdate") }}{{ include "coffer.requireQuorum" (list . $checksum) }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  annotations:
    coffer/pod-template: {{ $checksum | quote }}
    coffer/admission-policy: {{ include "coffer.hasAdmissionPolicy" . | default "false" | quote }}
    {{- if not $isGuarded }}
    coffer/quorum-guard: "false"
    {{- end }}
spec:
  serviceName: {{ $name }}-internal
  replicas: {{ $server.ha.replicas }}
  podManagementPolicy: Parallel
  updateStrategy: { type: {{ $strategy }} }
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "coffer.selector" (list . "server") | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  {{- with include "coffer.claims" . | fromJson }}
  volumeClaimTemplates:
    {{- range $volume, $key := . }}
    {{- $storage := get $server $key }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ $volume }}
        {{- with $storage.annotations }}
        annotations: {{- include "coffer.texts" (list $ .) | nindent 10 }}
        {{- end }}
      spec:
        accessModes: [{{ $storage.accessMode }}]
        {{- with $storage.storageClass | default (ternary (include "coffer.snapshotClass" $) "" (eq $volume "snapshots")) }}
        storageClassName: {{ . }}
        {{- end }}
        resources: { requests: { storage: {{ $storage.size }} } }
    {{- end }}
  {{- end }}
{{- end }}
