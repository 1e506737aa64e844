# The workers run the jobs with the tag `worker`. common.yml adds the image, the key and the sidecar.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dkron-workers
spec:
  replicas: 2
  # A worker cannot leave, so the leader sends it runs until its failure is noticed. So they stop one by one.
  minReadySeconds: 15
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: dkron-workers }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dkron-workers }
    spec:
      # A worker that is stopped has this long to finish its runs.
      terminationGracePeriodSeconds: 60
      containers:
        - name: dkron
          args: [agent, --tag=worker=true]
        - name: sidecar
          # A worker has no HTTP server. The sidecar is ready once a member lists the worker.
          readinessProbe:
            httpGet: { path: /ready, port: sidecar-http }
            periodSeconds: 3
            timeoutSeconds: 3
      volumes:
        - { name: data, emptyDir: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dkron-workers
spec:
  maxUnavailable: 1
  # A worker that has not joined runs no jobs, so it must not hold up the drain of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: dkron-workers }
