{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- if and (eq (include "coffer.scheme" .) "https") (not .Values.server.tls.secretName) }}
{{- if .Values.server.tls.certManager.enabled }}
{{- $issuer := .Values.server.tls.certManager.issuerRef }}
{{- if not $issuer }}
{{- $issuer = dict "kind" "Issuer" "name" (printf "%s-ca" $name) }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec: { selfSigned: {} }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }}-ca
  secretName: {{ $name }}-ca
  duration: 87600h
  # With the same key, clients still trust a renewed CA.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { kind: Issuer, name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec: { ca: { secretName: {{ $name }}-ca } }
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "coffer.tlsSecret" . }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "server") | nindent 4 }}
spec:
  secretName: {{ include "coffer.tlsSecret" . }}
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  dnsNames: {{- include "coffer.dnsNames" . | nindent 4 }}
  ipAddresses: [127.0.0.1]
  issuerRef: {{- toYaml $issuer | nindent 4 }}
{{- end }}
{{- end }}
{{- /* An earlier chart rendered the generated Secrets. Helm would delete one that is no longer rendered. */}}
{{- range $kind, $secret := include "coffer.generatedSecrets" . | fromYaml }}
{{- $present := lookup "v1" "Secret" $.Release.Namespace $secret }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $present) $.Release.Name }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- if eq $kind "seal-key" }}
  annotations: { helm.sh/resource-policy: keep }
  {{- end }}
  labels: {{- include "coffer.labels" (list $ "server") | nindent 4 }}
{{ pick $present "type" "immutable" "data" | toYaml }}
{{- end }}
{{- end }}
{{- end }}
