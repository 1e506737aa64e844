# Three Dkron servers and two workers, each with a sidecar. See docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# The namespace and the key are not among the resources, so that no `apply` or `delete` can change or remove them.
namespace: jobs
images:
  - { name: sidecar, newName: dkron, newTag: "latest" } # the image that you have built
  - { name: dkron/dkron, newTag: "4.2.1" }

resources: [servers.yml, workers.yml, rbac.yml]
patches:
  - path: common.yml
    target: { kind: StatefulSet|Deployment }
