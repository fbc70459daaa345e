{{/* Whether a Job must generate Secrets. Only the Job can tell whether a certificate must be reissued. */}}
{{- define "coffer.generates" -}}
{{- range $kind, $secret := include "coffer.generatedSecrets" . | fromYaml }}
{{- if or (eq $kind "tls") (not (lookup "v1" "Secret" $.Release.Namespace $secret)) }}true{{ end }}
{{- end }}
{{- end }}

{{/* The input of `vault kubernetes check-config`, or nothing if the release has no check. */}}
{{- define "coffer.configCheck" -}}
{{- $server := .Values.server }}
{{- if and (ne (toString $server.checkConfig) "false") (include "coffer.hasServer" .) (not (include "coffer.configObstacle" .)) }}
{{- $files := include "coffer.configFiles" . | fromYaml }}
{{- /* The data of the values' own requests may be secret. */}}
{{- if and $server.initialize.enabled (not (include "coffer.hasCredentials" (toJson $server.initialize.requests))) }}
{{- $_ := set $files "initialize.hcl" (include "coffer.initialize" .) }}
{{- end }}
{{- $variables := list }}
{{- range $server.extraSecretEnvironmentVars }}{{ $variables = append $variables .envName }}{{ end }}
{{- $check := dict "files" $files "variables" $variables }}
{{- if lt (len (toJson $check)) 120000 }}{{ toJson $check }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes a list of the context and the result of coffer.configCheck. */}}
{{- define "coffer.configCheckContainer" -}}
{{- $check := last . }}
{{- with first . -}}
- name: check-config
  image: {{ include "coffer.image" (list . .Values.server.image) }}
  imagePullPolicy: {{ .Values.image.pullPolicy }}
  args: [vault, kubernetes, check-config]
  {{- $variables := include "coffer.environment" (list (include "coffer.serverVariables" .) .Values.server) | fromYamlArray }}
  {{- /* A hook runs before the Secrets of its own release exist. */}}
  {{- range $variables }}{{ with dig "valueFrom" "secretKeyRef" nil . }}{{ $_ := set . "optional" true }}{{ end }}{{ end }}
  env: {{- toYaml $variables | nindent 4 }}
    - { name: COFFER_CONFIG_CHECK, value: {{ $check | replace "$" "$$" | toJson }} }
  terminationMessagePolicy: FallbackToLogsOnError
  securityContext: {{- include "coffer.containerSecurity" . | nindent 4 }}
  resources: {{- toYaml .Values.server.generateSecrets.resources | nindent 4 }}
{{- end }}
{{- end }}
