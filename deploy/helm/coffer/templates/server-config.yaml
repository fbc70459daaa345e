{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $transit := .Values.server.seal.transit }}
{{- $initialize := .Values.server.initialize }}
{{- if and $transit.secretName (not $transit.address) }}{{ fail "server.seal.transit.address is required with secretName" }}{{ end }}
{{- if and $transit.address .Values.server.seal.static }}{{ fail "server.seal.transit and server.seal.static cannot be combined" }}{{ end }}
{{- if and .Values.server.ha.raft.config (or $transit.address .Values.server.snapshotStorage.enabled) }}
{{- fail "server.ha.raft.config replaces the configuration that server.seal.transit and server.snapshotStorage need" }}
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
{{- $files := include "coffer.configFiles" . | fromYaml }}
{{- if include "coffer.hasUnpinnedPods" . }}
{{- /* Those pods read this ConfigMap when they restart. If it has added files, so will the new ones. */}}
{{- $present := omit (dig "data" $files (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-config"))) "initialize.hcl" }}
{{- if not (omit $present "audit.hcl" "coffer.hcl" "checksum") }}{{ $files = $present }}{{ end }}
{{- end }}
{{- /* The image's entrypoint prefers these files to a pinned configuration if they were edited. */}}
{{- $_ := set $files "checksum" (print (trim (get $files "audit.hcl")) (trim (get $files "coffer.hcl")) | sha256sum | print "# ") }}
{{- toYaml $files | nindent 2 }}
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
# The join list is not in the pod template, so that scaling restarts no pod. Every revision finds its key here, also during
# a rollback to a chart without this object.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-join
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    coffer/admission-policy: {{ include "coffer.hasAdmissionPolicy" . | default "false" | quote }}
data:
  custom: "# The storage stanza is in server.ha.raft.config."
  {{- range list "http" "https" }}
  {{ . }}: | {{- include "coffer.storageStanza" (list $ .) | nindent 4 }}
  {{- end }}
{{- end }}
