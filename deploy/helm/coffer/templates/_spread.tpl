{{/* Spreads the server's pods over hosts and zones, as strictly as server.spread says. */}}
{{- define "coffer.spread" -}}
{{- $server := .Values.server }}
{{- $spread := $server.spread | default "preferred" }}
{{- $selector := include "coffer.selector" (list . "server") | fromYaml | toJson }}
{{- if not (has $spread (list "preferred" "hosts" "zones")) }}{{ fail "server.spread must be preferred, hosts or zones" }}{{ end }}
{{- if and (ne $spread "preferred") $server.affinity }}
{{- fail (printf "server.affinity replaces the rule that server.spread=%s needs: set only one of them" $spread) }}
{{- end }}
{{- if and (eq $spread "zones") $server.topologySpreadConstraints }}
{{- fail "server.topologySpreadConstraints replaces the rule that server.spread=zones needs: set only one of them" }}
{{- end }}
{{- if $server.affinity }}
affinity: {{- include "coffer.yaml" (list . $server.affinity) | nindent 2 }}
{{- else if eq $spread "preferred" }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: {{ $selector }} }
{{- else }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: { matchLabels: {{ $selector }} }
{{- end }}
{{- if $server.topologySpreadConstraints }}
topologySpreadConstraints: {{- include "coffer.yaml" (list . $server.topologySpreadConstraints) | nindent 2 }}
{{- else }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    labelSelector: { matchLabels: {{ $selector }} }
    {{- if eq $spread "zones" }}
    whenUnsatisfiable: DoNotSchedule
    # With fewer zones, an even spread would still put a majority into one.
    minDomains: 3
    {{- else }}
    whenUnsatisfiable: ScheduleAnyway
    {{- end }}
{{- end }}
{{- end }}
