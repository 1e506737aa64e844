# A service account that may list pods. Only nodes with provider=k8s use it.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: dkron
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dkron
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  - apiGroups: [discovery.k8s.io] # for service=
    resources: [endpointslices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dkron
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dkron
subjects:
  - kind: ServiceAccount
    name: dkron
    namespace: default # the namespace of the pods
