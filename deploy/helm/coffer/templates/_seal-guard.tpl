{{/* Takes configuration text. Its auto-unseal seals as JSON: each type, and whether a seal of that type is enabled. */}}
{{- define "coffer.sealsIn" -}}
{{- $code := include "coffer.withoutComments" . }}
{{- $start := `(?m)(^|[{,])\s*"?seal"?[\s:={\[]+"?\w+` }}
{{- $bodies := rest (regexSplit $start $code -1) }}
{{- $seals := dict }}
{{- range $at, $match := regexFindAll $start $code -1 }}
{{- $type := regexFind `\w+$` $match }}
{{- $_ := set $seals $type (or (get $seals $type) (not (regexMatch `\bdisabled"?\s*[=:]\s*"?true` (index $bodies $at)))) }}
{{- end }}
{{- omit $seals "shamir" | toJson }}
{{- end }}

{{/*
Fails if the pods could not unseal with the new configuration, as after an upgrade that forgets the earlier values.
A seal can leave once it is disabled, or while another enabled one stays.
*/}}
{{- define "coffer.requireSameSeal" -}}
{{- with include "coffer.presentConfig" (list . "coffer.hcl") }}
{{- $before := include "coffer.sealsIn" . | fromJson }}
{{- $after := get (include "coffer.configFiles" $ | fromYaml) "coffer.hcl" | include "coffer.sealsIn" | fromJson }}
{{- $stays := false }}
{{- range $type, $isEnabled := $before }}{{ if and $isEnabled (get $after $type) }}{{ $stays = true }}{{ end }}{{ end }}
{{- $guide := `follow "Migrate the seal" in docs/kubernetes/helm.md` }}
{{- range $type, $isEnabled := $before }}
{{- if and $isEnabled (not (or $stays (hasKey $after $type) (eq $type (toString $.Values.server.seal.remove)))) }}
{{- fail (printf "this upgrade would remove the %s seal, so every pod that restarts would stay sealed. Pass your values again, or --reuse-values. To change the seal, %s" $type $guide) }}
{{- end }}
{{- end }}
{{- if and (ne (has true (values $before)) (has true (values $after))) (eq (include "coffer.updateStrategy" $) "RollingUpdate") }}
{{- fail (printf "a migration from or to a Shamir seal needs server.updateStrategyType=OnDelete: %s" $guide) }}
{{- end }}
{{- end }}
{{- end }}
