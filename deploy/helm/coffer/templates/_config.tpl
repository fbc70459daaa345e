{{/* Takes HCL. */}}
{{- define "coffer.withoutComments" -}}
{{- regexReplaceAll `("(?:\\.|[^"\\\n])*")|(?:#|//).*|/\*(?s:.*?)\*/` . "${1}" }}
{{- end }}

{{/* The HCL of the values, without comments. */}}
{{- define "coffer.ownConfig" -}}
{{- include "coffer.withoutComments" (print (.Values.server.extraConfig | default "") "\n" (.Values.server.ha.raft.config | default "")) }}
{{- end }}

{{- define "coffer.storageStanza" -}}
{{- $name := include "coffer.name" . }}
{{- $scheme := include "coffer.scheme" . -}}
storage "raft" {
  path = "/vault/data"
{{- range until (int .Values.server.ha.replicas) }}

  retry_join {
    leader_api_addr = "{{ $scheme }}://{{ $name }}-{{ . }}.{{ $name }}-internal:8200"
{{- if eq $scheme "https" }}
    leader_tls_servername = "{{ $name }}-internal"
    leader_ca_cert_file   = "/vault/tls/ca.crt"
{{- end }}
  }
{{- end }}
}
{{- end }}

{{/* The chart's own seals that are not disabled, as JSON. */}}
{{- define "coffer.enabledSeals" -}}
{{- $seal := .Values.server.seal }}
{{- $types := list }}
{{- if dig "transit" "address" "" $seal }}{{ $types = append $types "transit" }}{{ end }}
{{- if $seal.static }}{{ $types = append $types "static" }}{{ end }}
{{- if and $seal.disabled (not (has $seal.disabled $types)) }}
{{- fail "server.seal.disabled must be static or transit, and that seal must stay configured until the migration is complete" }}
{{- end }}
{{- without $types $seal.disabled | toJson }}
{{- end }}

{{/*
Takes a list of the context, the type of one of the chart's seals, and its priority. The server requires a priority only
beside another seal. The chart's numbers are high, so that a seal of the values can come first.
*/}}
{{- define "coffer.sealRole" -}}
{{- $server := (first .).Values.server }}
{{- $hasOther := or (gt (len (include "coffer.enabledSeals" (first .) | fromJsonArray)) 1) (regexMatch `\bseal\s+["\w]` (print $server.seal.config " " $server.extraConfig)) }}
{{- if eq (toString $server.seal.disabled) (index . 1) }}
      disabled = true
{{- else if $hasOther }}
      priority = {{ last . }}
{{- end }}
{{- end }}

{{/* The metrics name namespaces and mounts, so they are served without a token only on request. */}}
{{- define "coffer.servesMetrics" -}}
{{- with .Values.serverTelemetry }}
{{- if or (.listener).enabled .serviceMonitor.enabled .prometheusRules.enabled .alerts.enabled .dashboard.enabled }}true{{ end }}
{{- end }}
{{- end }}

{{/* The configuration files other than initialize.hcl, as YAML. */}}
{{- define "coffer.configFiles" -}}
{{- $name := include "coffer.name" . }}
{{- $tls := eq (include "coffer.scheme" .) "https" }}
{{- $transit := .Values.server.seal.transit }}
  coffer.hcl: |
{{- if .Values.server.ha.raft.config }}
{{ .Values.server.ha.raft.config | indent 4 }}
{{- else }}
    cluster_name = {{ $name | quote }}
    ui           = true

{{ include "coffer.storageStanza" . | indent 4 }}

    listener "tcp" {
      address = "[::]:8200"
{{- if $tls }}
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
{{- else }}
      tls_disable = true
{{- end }}
    }
{{- if include "coffer.servesMetrics" . }}

    # Serves only metrics, without authentication.
    listener "tcp" {
      address = "[::]:8210"
{{- if $tls }}
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
{{- else }}
      tls_disable = true
{{- end }}

      telemetry {
        unauthenticated_metrics_access = true
        metrics_only                   = true
        metrics_path                   = "/metrics"
      }
    }
{{- end }}

    service_registration "kubernetes" {
      stateful_set = {{ $name | quote }}
    }
{{- if .Values.server.seal.static }}

    seal "static" {
      {{- include "coffer.sealRole" (list . "static" 20) }}
      current_key_id = "chart"
      current_key    = "file:///vault/seal/key"
    }
{{- end }}
{{- if $transit.address }}

    seal "transit" {
      {{- include "coffer.sealRole" (list . "transit" 10) }}
      address    = {{ $transit.address | quote }}
      key_name   = {{ $transit.keyName | quote }}
      mount_path = {{ $transit.mountPath | quote }}

      # With a tls_ key, the seal ignores the variables that point the pod's CLI at the pod itself.
      tls_skip_verify = false
{{- if and $transit.caKey (hasPrefix "https:" $transit.address) }}
      tls_ca_cert     = "/vault/transit/{{ $transit.caKey }}"
{{- end }}
{{ if eq $transit.auth "token" }}
      token_file = "/vault/transit/token"
{{- else if eq $transit.auth "userpass" }}
      auth "userpass" {
        username      = {{ $transit.username | quote }}
        password_file = "/vault/transit/password"
      }
{{- else if eq $transit.auth "approle" }}
      auth "approle" {
        role_id_file   = "/vault/transit/role-id"
        secret_id_file = "/vault/transit/secret-id"
      }
{{- else }}
{{- fail "server.seal.transit.auth must be userpass, token or approle" }}
{{- end }}
    }
{{- end }}
{{- with .Values.server.seal.config }}

{{ . | indent 4 }}
{{- end }}
{{- with .Values.server.extraConfig }}

{{ . | indent 4 }}
{{- end }}
{{- end }}
{{- $toStdout := eq (get .Choices "audit-stdout") "true" }}
{{- if or $toStdout (include "coffer.rotatesAudit" .) }}
  audit.hcl: |
{{- end }}
{{- if $toStdout }}
    audit "file" "stdout" {
      options { file_path = "stdout" }
    }
{{- end }}
{{- if include "coffer.rotatesAudit" . }}
{{- if not .Values.server.auditStorage.enabled }}{{ fail "server.auditRotation requires server.auditStorage.enabled" }}{{ end }}
    audit "file" "file" {
      options {
        file_path        = "/vault/audit/audit.log"
        rotate_bytes     = {{ include "coffer.text" (.Values.server.auditRotation.bytes | default "100MiB") | quote }}
        rotate_max_files = {{ include "coffer.text" (.Values.server.auditRotation.maxFiles | default 0) | quote }}
      }
    }
{{- end }}
{{- if or (include "coffer.hasSnapshotVolume" .) .Values.server.snapshotBucket }}
  snapshots.hcl: |
{{- end }}
{{- if include "coffer.hasSnapshotVolume" . }}
    snapshot_folder = "/vault/snapshots"
{{- end }}
{{- with .Values.server.snapshotBucket }}
    snapshot_schedule "bucket" {
{{- range $field, $value := . }}
{{- if and (regexMatch `(secret_access_key|session_token|account_key)$` $field) (not (hasPrefix "env://" (toString $value))) }}
{{- fail (printf "server.snapshotBucket.%s would be readable in a ConfigMap: set it to env://NAME, and add NAME to server.extraSecretEnvironmentVars" $field) }}
{{- end }}
      {{ $field }} = {{ include "coffer.hcl" $value }}
{{- end }}
    }
{{- end }}
{{ end }}

{{/* A change to this text starts a rollout. It omits what only a pod without data uses: the join list and self-initialization. */}}
{{- define "coffer.revisionConfig" -}}
{{- $files := include "coffer.configFiles" . | fromYaml }}
{{- with $files.Error }}{{ fail (print "the server's configuration cannot be rendered: " .) }}{{ end }}
{{- $text := print (get $files "coffer.hcl") (get $files "audit.hcl") (get $files "snapshots.hcl") }}
{{- if .Values.server.ha.raft.config }}{{ $text }}
{{- else }}{{ $text | replace (print (include "coffer.storageStanza" .) "\n\n") "" }}
{{- end }}
{{- end }}

{{/* Takes configuration text. Whether it may contain a credential, which must not appear in a pod's spec. */}}
{{- define "coffer.hasCredentials" -}}
{{- $names := `secret|secret_id|role_id|identity_header|token|jwt|\bpin|pass|password|connection_url|(secret|current|previous|account|private|api|leader_client)_?key` }}
{{- $text := regexReplaceAll `"(file|env)://|""` . "-" }}
{{- if regexMatch (printf `(?i)(%s)"?\s*[=:]\s*["<]|\bpin"?\s*[=:]\s*\d|\bdata"?\s*[=:]?\s*\{` $names) $text }}true{{ end }}
{{- end }}

{{/* Why the check cannot get the whole configuration in a variable, if it cannot. Linux allows 128 KiB. */}}
{{- define "coffer.configObstacle" -}}
{{- $server := .Values.server }}
{{- if contains `"VAULT_LOCAL_CONFIG"` (toJson (list $server.extraEnvironmentVars $server.extraSecretEnvironmentVars)) }}the values set VAULT_LOCAL_CONFIG
{{- else if contains `"/vault/config/` (toJson $server.volumeMounts) }}server.volumeMounts adds files to /vault/config
{{- else if include "coffer.hasCredentials" (include "coffer.revisionConfig" .) }}the configuration contains credentials; pass them with server.extraSecretEnvironmentVars
{{- else if gt (len (include "coffer.revisionConfig" .)) 100000 }}the configuration exceeds 100 kB
{{- end }}
{{- end }}

{{/* Takes a list of the context and a file name. That file of the installed release. */}}
{{- define "coffer.presentConfig" -}}
{{- $context := first . }}
{{- dig "data" (last .) "" (lookup "v1" "ConfigMap" $context.Release.Namespace (print (include "coffer.name" $context) "-config")) | trim }}
{{- end }}
