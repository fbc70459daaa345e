# Rolling updates ignore disruption budgets. This policy pauses one that would lose the quorum. Do not delete and recreate
# it: an API server that loses its last such binding stops watching StatefulSets until it restarts
# (kubernetes/kubernetes#130887).
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorum-guard-vault
spec:
  failurePolicy: Ignore
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    # The API server's defaults, without which Argo CD reports a difference.
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods], scope: "*" }
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
  variables:
    # False for a pod that leaves because the StatefulSet is scaled down or deleted.
    - name: isReplaced
      expression: >-
        oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.uid == params.metadata.uid) &&
        !has(params.metadata.deletionTimestamp) &&
        int(oldObject.metadata.name.substring(size(params.metadata.name) + 1)) < params.spec.replicas
    - name: isReady
      expression: oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    - name: isGuarded
      expression: params.metadata.?annotations[?'coffer/quorum-guard'].orValue('true') != 'false'
    - name: ready
      expression: params.status.?readyReplicas.orValue(0)
  validations:
    # With one or two replicas, no pod is ever spare, so it is enough that all are ready.
    - expression: >-
        !(variables.isReplaced && variables.isReady && variables.isGuarded) ||
        variables.ready >= params.spec.replicas || 2 * (variables.ready - 1) > params.spec.replicas
      message: >-
        the cluster needs this pod for its quorum: the rollout continues when the other pods are ready, or when
        the StatefulSet has the annotation coffer/quorum-guard=false
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorum-guard-vault
spec:
  policyName: quorum-guard-vault
  validationActions: [Deny]
  paramRef: { name: vault, parameterNotFoundAction: Allow }
  matchResources:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels: { app.kubernetes.io/name: vault, app.kubernetes.io/instance: vault }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorum-guard-vault-peer
spec:
  policyName: quorum-guard-vault
  validationActions: [Deny]
  paramRef: { name: vault-peer, parameterNotFoundAction: Allow }
  matchResources:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchLabels: { app.kubernetes.io/name: vault, app.kubernetes.io/instance: vault-peer }
