{{/* The seconds in a duration with one unit, or 0 for any other text. */}}
{{- define "coffer.seconds" -}}
{{- $units := dict "" 1 "s" 1 "m" 60 "h" 3600 "d" 86400 }}
{{- mul (regexFind `^\d+` . | atoi) (get $units (regexReplaceAll `^\d+` . "") | default 0) }}
{{- end }}

{{/*
Takes a list of a tune request, as JSON or HCL, and the administrator's token TTL. Whether the request certainly leaves
the administrator's tokens as they are.
*/}}
{{- define "coffer.isHarmlessTuning" -}}
{{- $text := first . }}
{{- $ttl := include "coffer.seconds" (toString (last .)) | atoi }}
{{- $fields := `description|listing_visibility|audit_non_hmac_\w+|passthrough_request_headers|allowed_response_headers` }}
{{- if $ttl }}{{ $fields = print $fields "|default_lease_ttl|max_lease_ttl" }}{{ end }}
{{- $start := `\bdata"?\s*[=:]?\s*\{` }}
{{- $data := printf `%s((\s|#.*\n)*"?(%s)"?\s*[=:]\s*("(\\.|[^"\\])*"|\[[^\]]*\]|\d+)\s*,?)+(\s|#.*\n)*\}` $start $fields }}
{{- $isHarmless := and (regexMatch $data $text) (not (regexMatch $start (regexReplaceAll $data $text ""))) }}
{{- range regexFindAll `max_lease_ttl"?\s*[=:]\s*"?[\w.]*` $text -1 }}
{{- if lt (include "coffer.seconds" (regexFind `[\w.]*$` .) | atoi) $ttl }}{{ $isHarmless = false }}{{ end }}
{{- end }}
{{- if $isHarmless }}true{{ end }}
{{- end }}

{{/*
Takes configuration text, and returns a YAML list of its writes, each with a `path` and its `text`. Helm cannot parse
HCL, so whatever may be a request's path counts as one. A path that is not a plain string is null.
*/}}
{{- define "coffer.writesInConfig" -}}
{{- range $text := regexSplit `\brequest\s+"?[\w-]+"?\s*\{` . -1 }}
{{- $own := regexReplaceAll `\bdata\s*=?\s*\{[^{}]*\}` $text "" }}
{{- $read := `\boperation"?\s*[=:]\s*"(read|list)"` }}
{{- if or (not (regexMatch $read $own)) (contains "operation" (regexReplaceAll $read $own "")) }}
{{- range regexFindAll `\bpath"?\s*([=:]\s*"[^"\\$%?]*"|[=:{#/])` $own -1 }}
- {{ dict "path" (ternary (regexFind `"[^"]*"$` . | trimAll `"`) nil (hasSuffix `"` .)) "text" $text | toJson }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/*
Whether the values' own initialization may restrict the administrator's login at auth/kubernetes or its policy.
It errs toward yes.
*/}}
{{- define "coffer.changesAdmin" -}}
{{- $server := .Values.server }}
{{- $config := regexReplaceAll `(?m)^\s*(#|//).*` (print $server.extraConfig "\n" $server.ha.raft.config | lower) "" }}
{{- $config = regexFind `(?s)\binitialize"?\s*["{:\w].*(admin|kubernetes).*` $config }}
{{- $writes := include "coffer.writesInConfig" $config | fromYamlArray }}
{{- range $server.initialize.requests }}
{{- if not (has .operation (list "read" "list")) }}
{{- $writes = append $writes (dict "path" .path "text" (pick . "data" | toJson | lower)) }}
{{- end }}
{{- end }}
{{- $namesMount := contains "kubernetes" (print (toJson $server.initialize.requests) $config | replace "auth/kubernetes/role/" "") }}
{{- range $writes }}
{{- $path := regexReplaceAll `^((v1|root)/)+` (toString .path | trim | lower | clean | trimAll "/") "" }}
{{- if not (kindIs "string" .path) }}true
{{- else if regexMatch `^(sys/(policy|policies/acl)/admin|sys/(mounts/)?auth/kubernetes|auth/kubernetes/(role/admin|login))$` $path }}true
{{- else if regexMatch `^sys/(mounts/)?auth/kubernetes/tune$` $path }}
{{- if not (include "coffer.isHarmlessTuning" (list .text $server.initialize.admin.tokenTTL)) }}true{{ end }}
{{- else if eq "auth/kubernetes/config" $path }}
{{- /* With another issuer, the administrator is another cluster's service account. */}}
{{- $rest := regexReplaceAll `\bkubernetes_host"?\s*[=:]\s*"https?://kubernetes\.default(\.svc[\w.-]*)?(:\d+)?/?"` .text "" }}
{{- if or (eq $rest .text) (regexMatch `\b(kubernetes_host|pem_keys|issuer)\b` $rest) }}true{{ end }}
{{- else if regexMatch `(^|/)sys/remount` $path }}
{{- if contains "auth/kubernetes" .text }}true{{ end }}
{{- else if hasPrefix "sys/quotas/" $path }}
{{- /* A quota for the whole mount limits load, not the administrator. */}}
{{- if and (contains "auth/kubernetes" .text) (regexMatch `\brole"?\s*[=:]?\s*("admin"|[{<])` .text) }}true{{ end }}
{{- else if and $namesMount (regexMatch `(^|/)identity/(entity-alias|alias|persona|mfa/login-enforcement)` $path) }}true
{{- end }}
{{- end }}
{{- end }}

{{/*
The mount at which administrators log in. A separate one survives a mistake in that of applications, but would avoid
whatever the values do to the administrator. Values that configure the separate mount depend on it.
*/}}
{{- define "coffer.adminMount" -}}
{{- $server := .Values.server }}
{{- $wanted := toString $server.initialize.admin.separateLogin }}
{{- if not (has $wanted (list "true" "false" "-")) }}{{ fail "server.initialize.admin.separateLogin must be true, false or \"-\"" }}{{ end }}
{{- $code := include "coffer.ownConfig" . }}
{{- $isConfigured := regexMatch `path"?\s*[=:]\s*"[\w/]*auth/coffer-admin[/"]` $code }}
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
