# CRDs for `coffer secrets-operator`. Skip them if Vault Secrets Operator or External Secrets installed theirs, which
# also work. The operator validates fields and reports errors in each resource's status.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultconnections.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultConnection, listKind: VaultConnectionList, plural: vaultconnections, singular: vaultconnection }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultauths.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultAuth, listKind: VaultAuthList, plural: vaultauths, singular: vaultauth }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: secrettransformations.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: SecretTransformation, listKind: SecretTransformationList, plural: secrettransformations, singular: secrettransformation }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultstaticsecrets.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultStaticSecret, listKind: VaultStaticSecretList, plural: vaultstaticsecrets, singular: vaultstaticsecret }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Synced, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].status' }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].reason' }
        - { name: Age, type: date, jsonPath: '.metadata.creationTimestamp' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultdynamicsecrets.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultDynamicSecret, listKind: VaultDynamicSecretList, plural: vaultdynamicsecrets, singular: vaultdynamicsecret }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Synced, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].status' }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].reason' }
        - { name: Age, type: date, jsonPath: '.metadata.creationTimestamp' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultpkisecrets.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultPKISecret, listKind: VaultPKISecretList, plural: vaultpkisecrets, singular: vaultpkisecret }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Synced, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].status' }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="SecretSynced")].reason' }
        - { name: Age, type: date, jsonPath: '.metadata.creationTimestamp' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: secretstores.external-secrets.io }
spec:
  group: external-secrets.io
  scope: Namespaced
  names: { kind: SecretStore, listKind: SecretStoreList, plural: secretstores, singular: secretstore, shortNames: [ss] }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
    - name: v1beta1
      served: true
      storage: false
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: clustersecretstores.external-secrets.io }
spec:
  group: external-secrets.io
  scope: Cluster
  names: { kind: ClusterSecretStore, listKind: ClusterSecretStoreList, plural: clustersecretstores, singular: clustersecretstore, shortNames: [css] }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
    - name: v1beta1
      served: true
      storage: false
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: externalsecrets.external-secrets.io }
spec:
  group: external-secrets.io
  scope: Namespaced
  names: { kind: ExternalSecret, listKind: ExternalSecretList, plural: externalsecrets, singular: externalsecret, shortNames: [es] }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Store, type: string, jsonPath: '.spec.secretStoreRef.name' }
        - { name: Refresh, type: string, jsonPath: '.spec.refreshInterval' }
        - { name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
    - name: v1beta1
      served: true
      storage: false
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Store, type: string, jsonPath: '.spec.secretStoreRef.name' }
        - { name: Refresh, type: string, jsonPath: '.spec.refreshInterval' }
        - { name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: vaultauthglobals.secrets.hashicorp.com }
spec:
  group: secrets.hashicorp.com
  scope: Namespaced
  names: { kind: VaultAuthGlobal, listKind: VaultAuthGlobalList, plural: vaultauthglobals, singular: vaultauthglobal }
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: pushsecrets.external-secrets.io }
spec:
  group: external-secrets.io
  scope: Namespaced
  names: { kind: PushSecret, listKind: PushSecretList, plural: pushsecrets, singular: pushsecret, shortNames: [ps] }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Age, type: date, jsonPath: '.metadata.creationTimestamp' }
        - { name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: { type: object, x-kubernetes-preserve-unknown-fields: true }
            status: { type: object, x-kubernetes-preserve-unknown-fields: true }
