{{- include "coffer.addDefaults" . }}
{{- $route := .Values.server.gateway.tlsRoute }}
{{- if and (include "coffer.hasServer" .) $route.enabled }}
{{- $name := include "coffer.name" . }}
{{- if ne (include "coffer.scheme" .) "https" }}{{ fail "server.gateway.tlsRoute passes TLS through, so it cannot be combined with global.tlsDisable" }}{{ end }}
{{- if not (and $route.hosts $route.parentRefs) }}{{ fail "server.gateway.tlsRoute requires hosts and parentRefs" }}{{ end }}
apiVersion: {{ $route.apiVersion }}
kind: TLSRoute
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server" $route.labels) | nindent 4 }}
  {{- with $route.annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  # With the API server's defaults, without which Argo CD reports a difference.
  parentRefs:
    {{- range $route.parentRefs }}
    {{- $parent := dict "group" "gateway.networking.k8s.io" "kind" "Gateway" }}
    {{- range $key, $value := . }}{{ $_ := set $parent $key $value }}{{ end }}
    - {{ toJson $parent }}
    {{- end }}
  hostnames: {{ toJson $route.hosts }}
  rules: [{ backendRefs: [{ group: "", kind: Service, name: {{ $name }}{{ if $route.activeService }}-active{{ end }}, port: 8200, weight: 1 }] }]
{{- end }}
