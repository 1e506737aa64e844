# The servers keep the jobs. common.yml adds the image, the key and the sidecar.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: dkron-servers
spec:
  replicas: 3
  serviceName: dkron-servers
  # No server is ready before the election, so they must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: dkron-servers }
  template:
    metadata:
      labels: { app.kubernetes.io/name: dkron-servers }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: dkron-servers }
      containers:
        - name: dkron
          args: [agent, --server, --bootstrap-expect=3, --data-dir=/var/lib/dkron/server]
          ports:
            - { name: http, containerPort: 8080 }
          # A server knows the leader once it has its vote. Only then may the next one stop.
          readinessProbe:
            httpGet: { path: /v1/leader, port: http }
            periodSeconds: 3
            timeoutSeconds: 3
            successThreshold: 2
          # Dkron does not leave on SIGTERM. A leader that has left drops the results of all runs until it ends, so it
          # first waits for those in its own pod. In the first `leave`, it starts no more runs, but stays the leader
          # until all have ended. The second does not wait for them, so that a long run cannot hold up other jobs.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    ask() { timeout 2 wget -qO- "127.0.0.1:8080/v1/$1"; }
                    for _ in $(seq 20); do ask isleader && ask busy | grep -q "\"$HOSTNAME\"" || break; sleep 1; done
                    timeout 5 dkron leave & sleep 2; dkron leave; wait
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: dkron-servers
spec:
  clusterIP: None
  # The servers must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: dkron-servers }
  ports:
    - { name: gossip, port: 8946 }
    - { name: http, port: 8080 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dkron-servers
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: dkron-servers }
