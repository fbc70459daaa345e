{{- $name := include "coffer.name" . }}
{{- $telemetry := .Values.serverTelemetry }}
{{- $alerts := include "coffer.scopedQueries" (list . (.Files.Get "files/alerts.yml")) }}
{{- /* An AlertmanagerConfig matches only its own namespace, and an alert about absent series has none. */}}
{{- $alerts = $alerts | replace "labels: { " (printf `labels: { namespace: '{{ or $labels.namespace %q }}', ` .Release.Namespace) }}
{{- if $telemetry.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "coffer.labels" (list . "server") | nindent 4 }}
    {{- with $telemetry.serviceMonitor.selectors }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # Each pod reports only its own metrics.
  selector:
    matchLabels:
      {{- include "coffer.selector" (list . "server") | nindent 6 }}
      vault-internal: "true"
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ $telemetry.serviceMonitor.interval }}
      scrapeTimeout: {{ $telemetry.serviceMonitor.scrapeTimeout }}
      # A pod's address changes with each restart, so alerts and panels show its name.
      relabelings: [{ action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance }]
      scheme: {{ include "coffer.scheme" . }}
      {{- if eq (include "coffer.scheme" .) "https" }}
      tlsConfig:
        serverName: {{ $name }}-internal
        ca: { secret: { name: {{ include "coffer.tlsSecret" . }}, key: ca.crt } }
      {{- end }}
{{- end }}
{{- if $telemetry.prometheusRules.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "coffer.labels" (list . "server") | nindent 4 }}
    {{- with $telemetry.prometheusRules.selectors }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- $alerts | nindent 2 }}
{{- end }}
{{- if $telemetry.alerts.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-alerts
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "coffer.labels" (list . "server") | nindent 4 }}
    {{- with $telemetry.alerts.labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  alerts.yml: | {{- $alerts | nindent 4 }}
{{- end }}
{{- if $telemetry.dashboard.enabled }}
{{- $dashboard := .Files.Get "files/dashboard.json" | fromJson }}
{{- if $telemetry.serviceMonitor.enabled }}
{{- range $dashboard.templating.list }}
{{- if has .name (list "cluster" "namespace") }}{{ $_ := set . "query" (printf "label_values(up{%s}, %s)" (include "coffer.job" $) (.name | replace "cluster" "job")) }}{{ end }}
{{- end }}
{{- /* Grafana keeps one dashboard per UID and title. */}}
{{- $release := printf "%s/%s" .Release.Namespace $name }}
{{- $_ := set $dashboard "uid" (printf "coffer-%s" (sha256sum $release | trunc 12)) }}
{{- $_ := set $dashboard "title" (printf "Coffer (%s)" $release) }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "coffer.labels" (list . "server") | nindent 4 }}
    {{- with $telemetry.dashboard.labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
  coffer.json: | {{- toPrettyJson $dashboard | nindent 4 }}
{{- end }}
