{{/*
Whether the values' own initialization may restrict the administrator's login at auth/kubernetes or its policy.
It errs toward yes.
*/}}
{{- define "coffer.changesAdmin" -}}
{{- $server := .Values.server }}
{{- $namesMount := contains "kubernetes" (toJson $server.initialize.requests | replace "auth/kubernetes/role/" "") }}
{{- range $server.initialize.requests }}
{{- $path := toString .path | trim | lower | clean | trimAll "/" }}
{{- $data := toJson .data }}
{{- if has .operation (list "read" "list") }}
{{- else if not (kindIs "string" .path) }}true
{{- else if regexMatch `(^|/)(sys/(policy|policies/acl)/admin|sys/(mounts/)?auth/kubernetes(/tune)?|auth/kubernetes/(role/admin|login))$` $path }}true
{{- else if hasSuffix "auth/kubernetes/config" $path }}
{{- /* With another issuer, the administrator is another cluster's service account. */}}
{{- if or (not (contains "://kubernetes.default" $data)) (regexMatch `"(pem_keys|issuer)"` $data) }}true{{ end }}
{{- else if regexMatch `(^|/)sys/(remount|quotas/)` $path }}
{{- if contains "auth/kubernetes" $data }}true{{ end }}
{{- else if and $namesMount (regexMatch `(^|/)identity/(entity-alias|alias|persona|mfa/login-enforcement)` $path) }}true
{{- end }}
{{- end }}
{{- if regexMatch `(?s)\binitialize"?\s*["{:\w].*(admin|kubernetes)` (print $server.extraConfig "\n" $server.ha.raft.config) }}true{{ end }}
{{- end }}

{{/*
The mount at which administrators log in. A separate one survives a mistake in that of applications, but would avoid
whatever the values do to the administrator. Values that configure the separate mount depend on it.
*/}}
{{- define "coffer.adminMount" -}}
{{- $server := .Values.server }}
{{- $wanted := toString $server.initialize.admin.separateLogin }}
{{- if not (has $wanted (list "true" "false" "-")) }}{{ fail "server.initialize.admin.separateLogin must be true, false or \"-\"" }}{{ end }}
{{- $isConfigured := regexMatch `path"?\s*[=:]\s*"[\w/]*auth/coffer-admin[/"]` (print $server.extraConfig $server.ha.raft.config) }}
{{- $isTaken := false }}
{{- range $server.initialize.requests }}
{{- $path := toString .path | trimAll "/" }}
{{- if regexMatch `auth/coffer-admin(/|$)` $path }}
{{- if and (not $isConfigured) (eq $path "sys/auth/coffer-admin") .data }}{{ $isTaken = true }}{{ end }}
{{- $isConfigured = true }}
{{- end }}
{{- end }}
{{- $isSafe := and (not $isTaken) (or $isConfigured (not (include "coffer.changesAdmin" .))) }}
{{- ternary "coffer-admin" "kubernetes" (or (eq $wanted "true") (and (eq $wanted "-") $isSafe)) }}
{{- end }}

{{/* Takes the name of the policy. */}}
{{- define "coffer.adminPolicyRequest" -}}
- name: {{ . }}-policy
  path: sys/policies/acl/{{ . }}
  data:
    policy: |
      path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "scan", "recover", "sudo"] }
{{- end }}
