{{/* A value in HCL. */}}
{{- define "coffer.hcl" -}}
{{- if kindIs "map" . -}}
{{- $fields := list -}}
{{- range $key, $value := . }}{{ $fields = append $fields (printf "%s = %s" (toJson $key) (include "coffer.hcl" $value)) }}{{ end -}}
{ {{ join ", " $fields }} }
{{- else if kindIs "slice" . -}}
{{- $items := list -}}
{{- range . }}{{ $items = append $items (include "coffer.hcl" .) }}{{ end -}}
[{{ join ", " $items }}]
{{- else if kindIs "invalid" . -}}
{{- fail "server.initialize.requests contains a null value" -}}
{{- else -}}
{{- /* In HCL, "${" begins an expression that must be closed. */ -}}
{{ toRawJson . | replace "${" `\u0024{` }}
{{- end -}}
{{- end }}

{{/*
Takes a list of a stanza's name and its requests. The server records by name which requests have run, so a default
name comes from the path: it must not change when an operator inserts a missing request.
*/}}
{{- define "coffer.initializeStanza" -}}
{{- $counts := dict -}}
{{- $taken := dict -}}
{{- range last . }}{{ with .name }}{{ $_ := set $counts (toString .) 1 }}{{ end }}{{ end -}}
initialize {{ first . | quote }} {
{{- range $at, $request := last . }}
  {{- range keys $request }}
  {{- if not (has . (list "name" "operation" "path" "data" "token" "allow_failure")) }}
  {{- fail (printf "server.initialize.requests[%d] has the unknown field %q" $at .) }}
  {{- end }}
  {{- end }}
  {{- if not $request.path }}{{ fail (printf "server.initialize.requests[%d].path is required" $at) }}{{ end }}
  {{- $operations := list "create" "update" "patch" "read" "list" "scan" "delete" }}
  {{- if not (has ($request.operation | default "update") $operations) }}
  {{- fail (printf "server.initialize.requests[%d].operation must be one of %s" $at (join ", " $operations)) }}
  {{- end }}
  {{- $name := $request.name }}
  {{- if not $name }}
  {{- $path := toString $request.path }}
  {{- $name = regexReplaceAll "^[^A-Za-z]+" (regexReplaceAll "[^A-Za-z0-9]+" $path "_") "" }}
  {{- if or (not $name) (gt (len $name) 56) }}{{ $name = printf "%s_%s" (trunc 47 $name) (sha256sum $path | trunc 8) }}{{ end }}
  {{- $count := add1 (get $counts $name | default 0) }}
  {{- $_ := set $counts $name $count }}
  {{- if gt $count 1 }}{{ $name = printf "%s-%d" $name $count }}{{ end }}
  {{- end }}
  {{- if or (hasKey $taken (toString $name)) (not (regexMatch `^[A-Za-z_][\w-]{0,63}$` (toString $name))) }}
  {{- fail (printf "server.initialize.requests[%d].name must be unique, and have up to 64 letters, digits, _ and -, starting with a letter or _" $at) }}
  {{- end }}
  {{- $_ := set $taken (toString $name) true }}
  request {{ $name | quote }} {
    operation = {{ $request.operation | default "update" | quote }}
    {{- range $field, $value := omit $request "name" "operation" }}
    {{ $field }} = {{ include "coffer.hcl" $value }}
    {{- end }}
  }
{{- end }}
}
{{- end }}

{{- define "coffer.adminAccount" -}}
{{ .Values.server.initialize.admin.serviceAccount | default (printf "%s-admin" (include "coffer.name" .)) }}
{{- end }}

{{/* The chart's own requests, as YAML. The audit device comes first, so that it records the others. */}}
{{- define "coffer.chartRequests" -}}
{{- $initialize := .Values.server.initialize }}
{{- if and $initialize.audit (not (include "coffer.rotatesAudit" .)) (or .Values.server.auditStorage.enabled (ne (get .Choices "audit-stdout") "true")) }}
- name: audit
  path: sys/audit/file
  data:
    type: file
    {{- if .Values.server.auditStorage.enabled }}
    options: { file_path: /vault/audit/audit.log, rotate_bytes: 100MiB }
    {{- else }}
    options: { file_path: stdout }
    {{- end }}
{{- end }}
{{- $logins := dict "kubernetes" "admin" }}
{{- if eq (include "coffer.adminMount" .) "coffer-admin" }}
{{- $_ := set $logins "coffer-admin" "coffer-admin" }}
{{- else if regexMatch `policies":[^:]*[", ]coffer-admin[",]` (toJson $initialize.requests) }}
{{- /* The values give this policy to a login of their own. */}}
{{ include "coffer.adminPolicyRequest" "coffer-admin" }}
{{- end }}
{{- range $mount, $policy := $logins }}
- name: {{ $mount }}-auth
  path: sys/auth/{{ $mount }}
  data: { type: kubernetes }
- name: {{ $mount }}-config
  path: auth/{{ $mount }}/config
  data: { kubernetes_host: "https://kubernetes.default.svc" }
{{ include "coffer.adminPolicyRequest" $policy }}
- name: {{ $policy }}-role
  path: auth/{{ $mount }}/role/admin
  data:
    bound_service_account_names: [{{ include "coffer.adminAccount" $ | quote }}]
    bound_service_account_namespaces: [{{ $initialize.admin.namespace | default $.Release.Namespace | quote }}]
    audience: {{ printf "%s.%s" (include "coffer.name" $) $.Release.Namespace | quote }}
    token_policies: [{{ $policy }}]
    token_ttl: {{ $initialize.admin.tokenTTL | quote }}
    token_max_ttl: {{ $initialize.admin.tokenTTL | quote }}
{{- end }}
{{- with $initialize.kvPath }}
- name: kv
  path: {{ printf "sys/mounts/%s" . | quote }}
  data: { type: kv, options: { version: "2" } }
{{- end }}
{{- if $initialize.unsealPeer }}
- name: transit
  path: sys/mounts/transit
  data: { type: transit }
- name: transit-key
  path: transit/keys/autounseal
- name: unseal-policy
  path: sys/policies/acl/autounseal
  data:
    policy: |
      path "transit/encrypt/autounseal" { capabilities = ["update"] }
      path "transit/decrypt/autounseal" { capabilities = ["update"] }
- name: unseal-auth
  path: sys/auth/userpass
  data: { type: userpass }
{{- /* The password is random. With a lockout, anyone could keep the other cluster sealed. */}}
- name: unseal-lockout
  path: sys/auth/userpass/tune
  data: { user_lockout_config: { lockout_disable: true } }
- name: unseal-user
  path: auth/userpass/users/autounseal
  data:
    password: { eval_source: file, eval_type: string, path: /vault/unseal-peer/password }
    token_policies: [autounseal]
    token_ttl: 1h
{{- end }}
{{- end }}

{{- define "coffer.initialize" -}}
{{- $initialize := .Values.server.initialize }}
{{- if not (or (include "coffer.autoUnseals" .) .Values.server.ha.raft.config .Values.server.extraConfig) }}
{{- fail "server.initialize.enabled requires auto-unseal: set server.seal.transit, server.seal.config or server.seal.static" }}
{{- end }}
{{- $config := .Values.server.ha.raft.config }}
{{- if and (regexMatch `storage\s+"?raft` $config) (not (contains "retry_join" $config)) (gt (int .Values.server.ha.replicas) 1) }}
{{- fail "server.initialize.enabled requires a retry_join block for each pod in server.ha.raft.config: otherwise each pod creates its own cluster" }}
{{- end }}
{{- if not .Values.server.authDelegator.enabled }}
{{- fail "server.initialize.enabled requires server.authDelegator.enabled: otherwise the administrator cannot log in" }}
{{- end }}
{{- if and $initialize.admin.namespace (not $initialize.admin.serviceAccount) }}
{{- fail "server.initialize.admin.namespace requires server.initialize.admin.serviceAccount" }}
{{- end }}
{{- include "coffer.initializeStanza" (list "chart" (include "coffer.chartRequests" . | fromYamlArray)) }}
{{- with $initialize.requests }}

{{ include "coffer.initializeStanza" (list "values" .) }}
{{- end }}
{{- with $initialize.recovery.pgpKeys }}

initialize_recovery {
  pgp_keys  = [{{ range $at, $_ := . }}{{ if $at }}, {{ end }}"/vault/recovery/{{ $at }}.asc"{{ end }}]
  threshold = {{ required "server.initialize.recovery.threshold is required with pgpKeys" $initialize.recovery.threshold | int }}
  unseals   = {{ $initialize.recovery.unseals }}
}
{{- end }}
{{- end }}
