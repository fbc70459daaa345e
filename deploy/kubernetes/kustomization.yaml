apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Also apply quorum-guard.yaml, or a rollout can lose the quorum. It needs Kubernetes 1.30 and more permissions.
resources:
  - namespaces.yaml
  - rbac.yaml
  - config.yaml
  - peer.yaml
  - services.yaml
  - network-policies.yaml
  - disruption-budgets.yaml
  - statefulset.yaml
# Set your image location. A digest (`digest: sha256:…` instead of newTag) is safer than a tag.
images:
  - name: coffer
    newName: coffer
    newTag: 0.3.0
