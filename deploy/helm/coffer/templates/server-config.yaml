{{- include "coffer.addDefaults" . }}
{{- if include "coffer.hasServer" . }}
{{- $name := include "coffer.name" . }}
{{- $tls := eq (include "coffer.scheme" .) "https" }}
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
  coffer.hcl: |
{{- if .Values.server.ha.raft.config }}
{{ .Values.server.ha.raft.config | indent 4 }}
{{- else }}
    cluster_name = {{ $name | quote }}
    ui           = true
{{- if .Values.server.snapshotStorage.enabled }}

    snapshot_folder = "/vault/snapshots"
{{- end }}

    storage "raft" {
      path = "/vault/data"
{{- range until (int .Values.server.ha.replicas) }}

      retry_join {
        leader_api_addr = "{{ include "coffer.scheme" $ }}://{{ $name }}-{{ . }}.{{ $name }}-internal:8200"
{{- if $tls }}
        leader_tls_servername = "{{ $name }}-internal"
        leader_ca_cert_file   = "/vault/tls/ca.crt"
{{- end }}
      }
{{- end }}
    }

    listener "tcp" {
      address = "[::]:8200"
{{- if $tls }}
      tls_cert_file = "/vault/tls/tls.crt"
      tls_key_file  = "/vault/tls/tls.key"
{{- else }}
      tls_disable = true
{{- end }}
    }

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

    service_registration "kubernetes" {
      stateful_set = {{ $name | quote }}
    }
{{- if .Values.server.seal.static }}

    seal "static" {
      current_key_id = "chart"
      current_key    = "file:///vault/seal/key"
    }
{{- end }}
{{- if $transit.address }}

    seal "transit" {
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
{{- if include "coffer.declaresAudit" . }}
{{- if not .Values.server.auditStorage.enabled }}{{ fail "server.auditRotation requires server.auditStorage.enabled" }}{{ end }}
  audit.hcl: |
    audit "file" "file" {
      options {
        file_path        = "/vault/audit/audit.log"
        rotate_bytes     = {{ include "coffer.text" (.Values.server.auditRotation.bytes | default "100MiB") | quote }}
        rotate_max_files = {{ include "coffer.text" (.Values.server.auditRotation.maxFiles | default 0) | quote }}
      }
    }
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
{{- end }}
