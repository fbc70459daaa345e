{{- define "coffer.ownAffinity" -}}
{{- include "coffer.yaml" (list . (.Values.server.affinity | default dict)) }}
{{- end }}

{{/* Spreads the server's pods over hosts and zones, as strictly as server.spread says. */}}
{{- define "coffer.spread" -}}
{{- $server := .Values.server }}
{{- $spread := .Choices.spread }}
{{- $selector := include "coffer.selector" (list . "server") | fromYaml | toJson }}
{{- $affinity := include "coffer.ownAffinity" . | fromYaml }}
{{- with $affinity.Error }}{{ fail (print "server.affinity is not a YAML map: " .) }}{{ end }}
{{- if and (ne $spread "preferred") (hasKey $affinity "podAntiAffinity") }}
{{- fail (printf "server.affinity.podAntiAffinity replaces the rule that server.spread=%s needs: set only one of them" $spread) }}
{{- end }}
{{- if and (eq $spread "zones") $server.topologySpreadConstraints }}
{{- fail "server.topologySpreadConstraints replaces the rule that server.spread=zones needs: set only one of them" }}
{{- end }}
{{- if not (hasKey $affinity "podAntiAffinity") }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromJson $selector)) }}
{{- $rule := dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term) }}
{{- if eq $spread "preferred" }}
{{- $rule = dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term)) }}
{{- end }}
{{- $_ := set $affinity "podAntiAffinity" $rule }}
{{- end }}
affinity: {{- toYaml $affinity | nindent 2 }}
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
