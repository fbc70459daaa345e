{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $transit := .Values.server.seal.transit }}
{{- $initialize := .Values.server.initialize }}
{{- if and $transit.secretName (not $transit.address) }}{{ fail "server.seal.transit.address is required with secretName" }}{{ end }}
{{- if and .Values.server.ha.raft.config .Values.server.seal.disabled }}
{{- fail "server.ha.raft.config replaces the configuration that server.seal.disabled changes: set disabled = true in its seal stanza" }}
{{- end }}
{{- if and .Values.server.ha.raft.config $transit.address }}
{{- fail "server.ha.raft.config replaces the configuration that server.seal.transit needs" }}
{{- end }}
{{- if and (not $initialize.enabled) (or $initialize.unsealPeer $initialize.requests $initialize.recovery.pgpKeys) }}
{{- fail "server.initialize.unsealPeer, requests and recovery require server.initialize.enabled" }}
{{- end }}
{{- if and (not $initialize.recovery.pgpKeys) (or $initialize.recovery.threshold $initialize.recovery.unseals) }}
{{- fail "server.initialize.recovery.threshold and unseals require pgpKeys: without them, the cluster has no recovery keys" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-config
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
data:
{{- include "coffer.configFiles" . | trimSuffix "\n" }}
{{- if .Values.server.pauseBackgroundWork }}
  # Starts no rollout, which could not proceed in a failing cluster. Each pod reads it at its next start.
  pause.hcl: |
    pause_background_work = true
{{- end }}
{{- if $initialize.enabled }}
  initialize.hcl: | {{- include "coffer.initialize" . | nindent 4 }}
{{- with $initialize.recovery.pgpKeys }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-recovery
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list $ "server") | nindent 4 }}
data:
  {{- range $at, $key := . }}
  {{ $at }}.asc: {{ toJson $key }}
  {{- end }}
{{- end }}
{{- end }}
---
# Settings that must restart no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-rollout
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  annotations:
    {{- range $key, $choice := .Choices }}
    coffer/{{ $key }}: {{ quote $choice }}
    {{- end }}
{{- if (include "coffer.generatedSecrets" . | fromYaml).tls }}
data:
  # Argo CD does not compare hooks, so a new name must also change another object.
  certificateNames: {{ include "coffer.dnsNames" . | fromYamlArray | join "," | quote }}
{{- end }}
{{- end }}
