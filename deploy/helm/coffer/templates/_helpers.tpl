{{- define "coffer.name" -}}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{- end }}

{{- define "coffer.hasServer" -}}
{{- $enabled := toString .Values.server.enabled -}}
{{- if or (eq $enabled "true") (and (eq $enabled "-") (not .Values.global.externalVaultAddr)) -}}true{{- end -}}
{{- end }}

{{- define "coffer.scheme" -}}{{ ternary "http" "https" (eq (toString .Values.global.tlsDisable) "true") }}{{- end }}

{{- define "coffer.address" -}}
{{- .Values.global.externalVaultAddr | default (printf "%s://%s.%s.svc:8200" (include "coffer.scheme" .) (include "coffer.name" .) .Release.Namespace) -}}
{{- end }}

{{/* Not Vault's `name`: values that still carry it would move running servers to an account without their cloud role. */}}
{{- define "coffer.serviceAccount" -}}{{ .Values.server.serviceAccount.existingName | default (include "coffer.name" .) }}{{- end }}

{{- define "coffer.tlsSecret" -}}{{ .Values.server.tls.secretName | default (printf "%s-tls" (include "coffer.name" .)) }}{{- end }}

{{/* Takes a list of the context and the image of one part. */}}
{{- define "coffer.image" -}}
{{- $context := first . -}}
{{- $image := merge (dict) (last .) $context.Values.image -}}
{{- $repository := $image.repository -}}
{{- if $image.registry }}{{ $repository = printf "%s/%s" $image.registry $repository }}{{ end -}}
{{- printf "%s:%s" $repository (include "coffer.text" ($image.tag | default $context.Chart.AppVersion)) -}}
{{- end }}

{{/* Takes a list of the context and the component's name. */}}
{{- define "coffer.selector" -}}
app.kubernetes.io/name: coffer
app.kubernetes.io/instance: {{ (first .).Release.Name }}
component: {{ last . }}
{{- end }}

{{/* Takes a list of the context, the component's name and, if there are any, further labels. */}}
{{- define "coffer.labels" -}}
{{- $context := first . -}}
{{- $own := include "coffer.selector" (list $context (index . 1)) | fromYaml -}}
{{- $own = merge $own (dict "app.kubernetes.io/version" $context.Chart.AppVersion "app.kubernetes.io/managed-by" $context.Release.Service) -}}
{{- $given := merge (dict) (ternary (last .) (dict) (eq (len .) 3)) $context.Values.global.labels -}}
{{- range $name := keys $given }}
{{- if hasKey $own $name }}{{ fail (printf "the chart sets the label %q itself: remove it from global.labels and server.extraLabels" $name) }}{{ end }}
{{- end }}
{{- include "coffer.texts" (list $context (merge $own $given)) }}
{{- end }}

{{/* Large numbers without an exponent. */}}
{{- define "coffer.text" -}}
{{- if kindIs "float64" . }}{{ toJson . }}{{ else if not (kindIs "invalid" .) }}{{ toString . }}{{ end -}}
{{- end }}

{{/* Takes a list of the context and a value, which may be text as in Vault's chart: YAML that is a template. */}}
{{- define "coffer.yaml" -}}
{{- if kindIs "string" (last .) }}{{ tpl (last .) (first .) | trimSuffix "\n" }}{{ else }}{{ toYaml (last .) }}{{ end -}}
{{- end }}

{{/* The same for labels and annotations, whose values are always text. */}}
{{- define "coffer.texts" -}}
{{- $lines := list -}}
{{- range $name, $value := include "coffer.yaml" . | fromYaml }}
{{- $lines = append $lines (printf "%s: %s" $name (include "coffer.text" $value | quote)) }}
{{- end }}
{{- join "\n" $lines }}
{{- end }}

{{/* For text that was copied from the values of Vault's chart. */}}
{{- define "vault.name" -}}coffer{{- end }}
{{- define "vault.fullname" -}}{{ include "coffer.name" . }}{{- end }}

{{- define "coffer.podSecurity" -}}
runAsNonRoot: true
{{- if not .Values.global.openshift }}
runAsUser: 100
runAsGroup: 1000
{{- end }}
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "coffer.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{/* Who signed the server's certificate, for the parts that call it. */}}
{{- define "coffer.authority" -}}
{{- if and (include "coffer.hasServer" .) (eq (include "coffer.scheme" .) "https") -}}
valueFrom: { secretKeyRef: { name: {{ include "coffer.tlsSecret" . }}, key: ca.crt } }
{{- else -}}
valueFrom: { secretKeyRef: { name: {{ include "coffer.tlsSecret" . }}, key: ca.crt, optional: true } }
{{- end -}}
{{- end }}

{{/* Takes a list of the context and the values of one part. */}}
{{- define "coffer.placement" -}}
{{- $context := first . -}}
{{- with (last .).tolerations }}
tolerations: {{ include "coffer.yaml" (list $context .) | nindent 2 }}
{{- end }}
{{- with (last .).nodeSelector }}
nodeSelector: {{ include "coffer.yaml" (list $context .) | nindent 2 }}
{{- end }}
{{- end }}

{{/* Selects this release's series. The Prometheus Operator names the job after the Service. */}}
{{- define "coffer.job" -}}
{{- if .Values.serverTelemetry.serviceMonitor.enabled -}}
job="{{ include "coffer.name" . }}-internal",namespace="{{ .Release.Namespace }}"
{{- else -}}
job=~"coffer|{{ include "coffer.name" . }}-internal"
{{- end -}}
{{- end }}

{{/* Takes a list of the context and alert rules. Two releases may share one Prometheus, as a cluster and its peer do. */}}
{{- define "coffer.scopedQueries" -}}
{{- $context := first . -}}
{{- $text := last . -}}
{{- if $context.Values.serverTelemetry.serviceMonitor.enabled -}}
{{- $text = $text | replace `{job=~"vault|coffer-.+"}` `{job="coffer"}` | replace `{job="vault"}` `{job="coffer"}` -}}
{{- $text = regexReplaceAll `\b((?:vault|coffer|process)_[a-z_]+)\b(\{?)` $text `${1}{job="coffer"}${2}` | replace `"coffer"}{` `"coffer",` -}}
{{- end -}}
{{- $text | replace `job="coffer"` (include "coffer.job" $context) -}}
{{- end }}

{{- define "coffer.autoUnseals" -}}
{{- if or .Values.server.seal.config (include "coffer.enabledSeals" . | fromJsonArray) }}true{{ end -}}
{{- end }}

{{- define "coffer.dnsNames" -}}
{{- $name := include "coffer.name" . }}
{{- $internal := printf "%s-internal" $name }}
{{- $names := list $internal "localhost" }}
{{- range $service := list (printf "*.%s" $internal) $name (printf "%s-active" $name) (printf "%s-standby" $name) }}
{{- $svc := printf "%s.%s.svc" $service $.Release.Namespace }}
{{- $names = concat $names (list $service (trimSuffix ".svc" $svc) $svc (printf "%s.%s" $svc $.Values.global.clusterDomain)) }}
{{- end }}
{{- /* curl and Python reject a wildcard before a single label. Spare names let new pods start before a reissue. */}}
{{- range until (int (max 7 .Values.server.ha.replicas)) }}{{ $names = append $names (printf "%s-%d.%s" $name . $internal) }}{{ end }}
{{- $route := .Values.server.gateway.tlsRoute }}
{{- if $route.enabled }}{{ $names = concat $names $route.hosts }}{{ end }}
{{- concat $names .Values.server.tls.extraNames | uniq | toYaml }}
{{- end }}

{{/* Whether the server's certificate is an existing one that the chart cannot reissue. */}}
{{- define "coffer.hasFixedCertificate" -}}
{{- with (include "coffer.generatedSecrets" . | fromYaml).tls }}
{{- with lookup "v1" "Secret" $.Release.Namespace . }}
{{- if not (dig "metadata" "annotations" "coffer/issuer" "" .) }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The default stays unqualified: existing certificates may lack other names, and it is the default OIDC issuer. */}}
{{- define "coffer.apiAddress" -}}
{{- .Values.server.ha.apiAddr | default (printf "%s://$(VAULT_K8S_POD_NAME).%s-internal:8200" (include "coffer.scheme" .) (include "coffer.name" .)) }}
{{- end }}

{{/*
Takes a list of the chart's variables as YAML and the values of one part. Server-side apply rejects duplicates, so an
override replaces its variable. It keeps the position, because a variable can refer only to earlier ones, unless it has
such a reference itself.
*/}}
{{- define "coffer.environment" -}}
{{- $all := first . | fromYamlArray }}
{{- range $name, $value := (last .).extraEnvironmentVars }}
{{- $all = append $all (dict "name" $name "value" (include "coffer.text" $value)) }}
{{- end }}
{{- range (last .).extraSecretEnvironmentVars }}
{{- $all = append $all (dict "name" .envName "valueFrom" (dict "secretKeyRef" (dict "name" .secretName "key" .secretKey))) }}
{{- end }}
{{- $byName := dict }}
{{- $names := list }}
{{- range $all }}
{{- $_ := set $byName .name . }}
{{- if contains "$(" (toString .value) }}{{ $names = without $names .name }}{{ end }}
{{- $names = append $names .name }}
{{- end }}
{{- $merged := list }}
{{- range uniq $names }}{{ $merged = append $merged (get $byName .) }}{{ end }}
{{- toYaml $merged }}
{{- end }}

{{- define "coffer.rotatesAudit" -}}
{{- if or .Values.server.auditRotation.bytes (include "coffer.text" .Values.server.auditRotation.maxFiles) }}true{{ end -}}
{{- end }}

{{/* The Secrets that `vault kubernetes generate-secrets` creates, by its flags. */}}
{{- define "coffer.generatedSecrets" -}}
{{- $server := .Values.server }}
{{- if include "coffer.hasServer" . }}
{{- if and (eq (include "coffer.scheme" .) "https") (not $server.tls.secretName) (not $server.tls.certManager.enabled) }}
tls: {{ include "coffer.tlsSecret" . }}
{{- end }}
{{- if $server.seal.static }}
seal-key: {{ include "coffer.name" . }}-seal
{{- end }}
{{- if and $server.initialize.enabled $server.initialize.unsealPeer }}
password: {{ include "coffer.name" . }}-unseal
{{- end }}
{{- end }}
{{- end }}

{{/* Whether `helm template` renders the chart. It knows API versions, but only a cluster reports their kinds. */}}
{{- define "coffer.isRendered" -}}
{{- if not (.Capabilities.APIVersions.Has "v1/Pod") }}true{{ end -}}
{{- end }}

{{/*
Takes a list of the context and the weight of the hook. Helm stores a revision whose hook has failed, and a rollback
would apply it.
*/}}
{{- define "coffer.hookMetadata" -}}
name: {{ include "coffer.name" (first .) }}-generate-secrets
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{- include "coffer.labels" (list (first .) "generate-secrets") | nindent 2 }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade,pre-rollback
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
