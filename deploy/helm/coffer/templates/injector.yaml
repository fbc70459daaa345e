{{- if .Values.injector.enabled }}
{{- $injector := .Values.injector }}
{{- $name := printf "%s-agent-injector" (include "coffer.name" .) }}
{{- $webhook := printf "%s-%s" .Release.Namespace $name }}
{{- $selector := include "coffer.selector" (list . "webhook") | fromYaml | toJson }}
{{- $hasConditions := semverCompare ">=1.28.0-0" .Capabilities.KubeVersion.Version }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
---
# The injector generates its certificate and adds it to the webhook configuration.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $webhook }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ $webhook }}]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $webhook }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $webhook }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }} }]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-svc
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
spec:
  selector: {{- include "coffer.selector" (list . "webhook") | nindent 4 }}
  ports: [{ name: https, port: 443, targetPort: 8080 }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ $webhook }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
  {{- $annotations := include "coffer.yaml" (list . ($injector.webhook.annotations | default dict)) | fromYaml }}
  {{- if and $hasConditions $injector.webhook.namespaceSelector (not (hasKey $annotations "admissions.enforcer/disabled")) }}
  {{- /* AKS would rewrite the selector, which then conflicts with server-side apply. */}}
  {{- $_ := set $annotations "admissions.enforcer/disabled" "true" }}
  {{- end }}
  {{- with $annotations }}
  annotations: {{- include "coffer.texts" (list $ .) | nindent 4 }}
  {{- end }}
webhooks:
  - name: vault.hashicorp.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ $injector.webhook.failurePolicy | default (ternary "Fail" "Ignore" $hasConditions) }}
    timeoutSeconds: {{ $injector.webhook.timeoutSeconds }}
    clientConfig:
      service: { name: {{ $name }}-svc, namespace: {{ .Release.Namespace }}, path: /mutate }
    rules: [{ operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods], scope: Namespaced }]
    {{- with $injector.webhook.namespaceSelector }}
    namespaceSelector: {{- toYaml . | nindent 6 }}
    {{- end }}
    # This chart's pods need no agents and must start while the injector is down.
    objectSelector:
      matchExpressions: [{ key: app.kubernetes.io/name, operator: NotIn, values: [coffer] }]
    {{- if $hasConditions }}
    matchConditions:
      - name: annotated
        expression: has(object.metadata.annotations) && 'vault.hashicorp.com/agent-inject' in object.metadata.annotations
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list $ "webhook") | nindent 4 }}
spec:
  selector: { matchLabels: {{ $selector }} }
  {{- $injector.podDisruptionBudget | default (dict "maxUnavailable" 1) | toYaml | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "coffer.labels" (list . "webhook") | nindent 4 }}
spec:
  replicas: {{ $injector.replicas }}
  selector:
    matchLabels: {{- include "coffer.selector" (list . "webhook") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "coffer.labels" (list . "webhook") | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- with .Values.global.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext: {{- include "coffer.podSecurity" . | nindent 8 }}
      {{- include "coffer.placement" (list . $injector) | nindent 6 }}
      {{- with $injector.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with $injector.affinity }}
      affinity: {{- include "coffer.yaml" (list $ .) | nindent 8 }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: {{ $selector }} }
      {{- end }}
      {{- with $injector.topologySpreadConstraints }}
      topologySpreadConstraints: {{- include "coffer.yaml" (list $ .) | nindent 8 }}
      {{- end }}
      containers:
        - name: injector
          image: {{ include "coffer.image" (list . $injector.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [agent-inject]
          securityContext: {{- include "coffer.containerSecurity" . | nindent 12 }}
          env: {{- include "coffer.environment" (list (include "coffer.injectorVariables" (list . $name $webhook)) (pick $injector "extraEnvironmentVars")) | nindent 12 }}
          ports: [{ name: https, containerPort: 8080 }]
          # Do not restart the pod just because its node is busy.
          livenessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/ready }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/ready }
            periodSeconds: 3
            timeoutSeconds: 5
          startupProbe:
            httpGet: { scheme: HTTPS, port: https, path: /health/ready }
            periodSeconds: 2
            failureThreshold: 60
          # Keep serving until the Service has dropped this pod.
          lifecycle:
            preStop: { exec: { command: [sleep, "10"] } }
          resources: {{- toYaml $injector.resources | nindent 12 }}
          volumeMounts: [{ name: temporary, mountPath: /tmp }]
      volumes: [{ name: temporary, emptyDir: {} }]
{{- end }}

{{- /* Takes a list of the context, the injector's name and its webhook's name. */}}
{{- define "coffer.injectorVariables" -}}
{{- $name := index . 1 }}
{{- $webhook := last . }}
{{- with first . }}
{{- $injector := .Values.injector }}
- { name: AGENT_INJECT_LISTEN, value: ":8080" }
- { name: AGENT_INJECT_LOG_LEVEL, value: {{ $injector.logLevel }} }
- { name: AGENT_INJECT_VAULT_ADDR, value: {{ include "coffer.address" . | quote }} }
- { name: AGENT_INJECT_VAULT_AUTH_PATH, value: {{ $injector.authPath }} }
- { name: AGENT_INJECT_VAULT_IMAGE, value: {{ include "coffer.image" (list . $injector.image) | quote }} }
- { name: AGENT_INJECT_IMAGE_WITHOUT_SHELL, value: {{ include "coffer.image" (list . $injector.image) | quote }} }
- { name: AGENT_INJECT_TLS_AUTO, value: {{ $webhook }} }
- { name: AGENT_INJECT_TLS_AUTO_HOSTS, value: "{{ $name }}-svc,{{ $name }}-svc.{{ .Release.Namespace }},{{ $name }}-svc.{{ .Release.Namespace }}.svc" }
- { name: AGENT_INJECT_CPU_REQUEST, value: {{ $injector.agentDefaults.cpuRequest | quote }} }
- { name: AGENT_INJECT_CPU_LIMIT, value: {{ $injector.agentDefaults.cpuLimit | quote }} }
- { name: AGENT_INJECT_MEM_REQUEST, value: {{ $injector.agentDefaults.memRequest | quote }} }
- { name: AGENT_INJECT_MEM_LIMIT, value: {{ $injector.agentDefaults.memLimit | quote }} }
- name: AGENT_INJECT_VAULT_CACERT_BYTES
  {{- include "coffer.authority" . | nindent 2 }}
{{- if .Values.global.openshift }}
- { name: AGENT_INJECT_SET_SECURITY_CONTEXT, value: "false" }
{{- end }}
{{- end }}
{{- end }}
