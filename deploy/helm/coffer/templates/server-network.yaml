{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $scheme := include "coffer.scheme" . }}
{{- $selector := include "coffer.selector" (list . "server") }}
{{- $service := .Values.server.service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-internal
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
    vault-internal: "true"
spec:
  clusterIP: None
  {{- include "coffer.serviceRouting" (pick $service "ipFamilyPolicy" "ipFamilies") }}
  publishNotReadyAddresses: true
  selector: {{- $selector | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: 8200{{ with $service.appProtocol }}, appProtocol: {{ quote . }}{{ end }} }
    - { name: https-internal, port: 8201 }
    - { name: https-peers, port: 8202 }
    - { name: metrics, port: 8210 }
{{- $route := .Values.server.gateway.tlsRoute }}
{{- if and (not $service.active.enabled) (or (and $route.enabled $route.activeService) (and .Values.server.ingress.enabled .Values.server.ingress.activeService)) }}
{{- fail "activeService in server.ingress or server.gateway.tlsRoute requires server.service.active.enabled" }}
{{- end }}
{{- range $suffix, $active := dict "" "" "-active" "true" "-standby" "false" }}
{{- $own := get $service (trimPrefix "-" $suffix) | default (dict "enabled" true) }}
{{- if not $own.enabled }}{{ continue }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}{{ $suffix }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list $ "server") | nindent 4 }}
  {{- $annotations := dict }}
  {{- range compact (list $service.annotations $own.annotations) }}
  {{- $annotations = mergeOverwrite $annotations (include "coffer.yaml" (list $ .) | fromYaml) }}
  {{- end }}
  {{- with $annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.server.service.type }}
  {{- include "coffer.serviceRouting" $service }}
  {{- if eq $active "true" }}
  # A terminating leader must stay an endpoint until its successor has the label.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- $selector | nindent 4 }}
    {{- if $active }}
    vault-active: {{ $active | quote }}
    {{- end }}
  ports:
    - name: {{ $scheme }}
      port: 8200
      {{- with $service.appProtocol }}
      appProtocol: {{ quote . }}
      {{- end }}
      {{- if and $.Values.server.service.nodePort (not $suffix) }}
      nodePort: {{ int $.Values.server.service.nodePort }}
      {{- end }}
    {{- range $service.extraPorts }}
    - {{ toJson (ternary . (omit . "nodePort") (empty $suffix)) }}
    {{- end }}
{{- end }}
{{- $ui := .Values.ui }}
{{- if eq (toString $ui.enabled) "true" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-ui
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
  {{- with $ui.annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  type: {{ $ui.serviceType }}
  {{- include "coffer.serviceRouting" (dict "type" $ui.serviceType "externalTrafficPolicy" $ui.externalTrafficPolicy "ipFamilyPolicy" $ui.serviceIPFamilyPolicy "ipFamilies" $ui.serviceIPFamilies "loadBalancerSourceRanges" $ui.loadBalancerSourceRanges) }}
  # Operators unseal through this Service.
  publishNotReadyAddresses: {{ $ui.publishNotReadyAddresses }}
  selector: {{- $selector | nindent 4 }}
    {{- if $ui.activeVaultPodOnly }}
    vault-active: "true"
    {{- end }}
  ports:
    - name: {{ $scheme }}
      port: {{ int $ui.externalPort }}
      targetPort: 8200
      {{- with $service.appProtocol }}
      appProtocol: {{ quote . }}
      {{- end }}
      {{- with $ui.serviceNodePort }}
      nodePort: {{ int . }}
      {{- end }}
{{- end }}
{{- $ingress := .Values.server.ingress }}
{{- if $ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server" $ingress.labels) | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.ingressClassName }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with $ingress.tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range $ingress.hosts }}
    - host: {{ .host | quote }}
      http:
        paths:
          {{- range .paths | default (list "/") }}
          - path: {{ . }}
            pathType: {{ $ingress.pathType }}
            backend: { service: { name: {{ $name }}{{ ternary "-active" "" $ingress.activeService }}, port: { number: 8200 } } }
          {{- end }}
    {{- else }}
    {{- fail "server.ingress.hosts is empty" }}
    {{- end }}
{{- end }}
{{- if .Values.server.ha.disruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec:
  maxUnavailable: {{ .Values.server.ha.disruptionBudget.maxUnavailable }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
{{- if .Values.server.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $selector | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    {{- with .Values.server.networkPolicy.ingress }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    - ports:
        - { port: 8200 }
        {{- range $service.extraPorts }}
        - {{ dict "port" (.targetPort | default .port) "protocol" (.protocol | default "TCP") | toJson }}
        {{- end }}
    {{- end }}
    - from:
        - podSelector:
            matchLabels: {{- $selector | nindent 14 }}
      ports: [{ port: 8200 }, { port: 8201 }, { port: 8202 }]
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: {{ .Values.server.networkPolicy.metricsNamespace }} }
      ports: [{ port: 8210 }]
{{- end }}
{{- end }}

{{- /* Takes the values of a Service. Kubernetes rejects an external traffic policy for an internal one. */}}
{{- define "coffer.serviceRouting" -}}
{{- if and .externalTrafficPolicy (has .type (list "NodePort" "LoadBalancer")) }}
  externalTrafficPolicy: {{ .externalTrafficPolicy }}
{{- end }}
{{- if .loadBalancerSourceRanges }}
{{- if ne .type "LoadBalancer" }}{{ fail (printf "loadBalancerSourceRanges cannot restrict a Service of type %s: use the type LoadBalancer, or server.networkPolicy" .type) }}{{ end }}
  loadBalancerSourceRanges: {{ toJson .loadBalancerSourceRanges }}
{{- end }}
{{- with .ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
{{- end }}
{{- with .ipFamilies }}
  ipFamilies: {{ toJson . }}
{{- end }}
{{- end }}
