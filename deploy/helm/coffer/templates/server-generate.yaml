{{- include "coffer.addDefaults" . }}
{{- $name := include "coffer.name" . }}
{{- $wanted := include "coffer.generatedSecrets" . | fromYaml }}
{{- $generates := include "coffer.generates" . }}
{{- $check := include "coffer.configCheck" . }}
{{- if or $generates $check }}
{{- $ca := printf "%s-tls-ca" $name }}
{{- $job := printf "%s-generate-secrets" $name }}
# Random values are generated in the cluster, so that every rendering of the chart is the same.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "coffer.hookMetadata" (list . -2) | nindent 2 }}
{{- if $generates }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "coffer.hookMetadata" (list . -2) | nindent 2 }}
rules:
  # RBAC cannot restrict the name of a new object.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ append (values $wanted) $ca | sortAlpha | toJson }}
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "coffer.hookMetadata" (list . -1) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $job }} }
subjects: [{ kind: ServiceAccount, name: {{ $job }}, namespace: {{ .Release.Namespace }} }]
{{- end }}
{{- $specs := dict $job (include "coffer.hookJob" (list . $generates $check)) }}
{{- /* `kubectl apply` cannot change a Job, so each rendered specification has its own name. */}}
{{- if include "coffer.isRendered" . }}
{{- $specs = dict }}
{{- range $purpose, $work := dict "generate" (list $generates "") "check" (list "" $check) }}
{{- if compact $work }}
{{- $spec := include "coffer.hookJob" (prepend $work $) }}
{{- $_ := set $specs (printf "%s-%s-%s" $name $purpose (sha256sum $spec | trunc 8)) $spec }}
{{- end }}
{{- end }}
{{- end }}
{{- range $jobName, $spec := $specs }}
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "coffer.hookMetadata" (list $ 0) | replace $job $jobName | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec: {{- $spec }}
{{- end }}
{{- end }}

{{- /* Takes a list of the context, whether the Job generates Secrets, and the result of coffer.configCheck. */}}
{{- define "coffer.hookJob" }}
{{- $generates := index . 1 }}
{{- $check := last . }}
{{- with first . }}
{{- $name := include "coffer.name" . }}
{{- $wanted := include "coffer.generatedSecrets" . | fromYaml }}
  backoffLimit: 3
  {{- if $check }}
  podFailurePolicy:
    rules: [{ action: FailJob, onExitCodes: { containerName: check-config, operator: In, values: [2] } }]
  {{- end }}
  {{- if include "coffer.isRendered" . }}
  # Nothing else deletes a Job whose image is missing.
  activeDeadlineSeconds: 1800
  {{- end }}
  # A failed check keeps its log. `kubectl apply` repeats a Job only after it is gone, as a certificate's renewal requires.
  ttlSecondsAfterFinished: {{ if and $generates (include "coffer.isRendered" .) }}15{{ else }}86400{{ end }}
  template:
    metadata:
      # A mesh's sidecar would keep the Job from completing.
      labels: {{- include "coffer.labels" (list . "generate-secrets" (dict "sidecar.istio.io/inject" "false")) | nindent 8 }}
      {{- $given := include "coffer.yaml" (list . (dig "generateSecrets" "annotations" dict .Values.server)) | fromYaml }}
      annotations: {{- include "coffer.texts" (list . (merge $given (dict "linkerd.io/inject" "disabled"))) | nindent 8 }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}-generate-secrets
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "coffer.podSecurity" . | nindent 8 }}
      {{- include "coffer.placement" (list . .Values.server) | nindent 6 }}
      containers:
        {{- if $generates }}
        - name: generate-secrets
          image: {{ include "coffer.image" (list . .Values.server.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - vault
            - kubernetes
            - generate-secrets
            {{- range $flag, $secret := $wanted }}
            - -{{ $flag }}={{ $secret }}
            {{- end }}
            {{- if $wanted.tls }}
            {{- range include "coffer.dnsNames" . | fromYamlArray }}
            - {{ printf "-dns-name=%s" . | quote }}
            {{- end }}
            - -ca={{ $name }}-tls-ca
            {{- end }}
            - {{ .Release.Namespace | quote }}
          securityContext: {{- include "coffer.containerSecurity" . | nindent 12 }}
          resources: {{- toYaml .Values.server.generateSecrets.resources | nindent 12 }}
        {{- end }}
        {{- if $check }}{{ include "coffer.configCheckContainer" (list . $check) | nindent 8 }}{{ end }}
{{- end }}
{{- end }}
