# What the pods of servers and workers have in common. The kind and the name of this patch are not used.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: any
spec:
  template:
    spec:
      serviceAccountName: dkron-sidecar
      # Dkron would read the variables for a service named dkron-… as its settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: dkron
          image: dkron/dkron
          env:
            - name: DKRON_ENCRYPT
              valueFrom:
                secretKeyRef: { name: dkron, key: encrypt }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/dkron }
        - name: sidecar
          image: sidecar
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - { name: DKRON_MEMBERSHIP, value: sidecar }
            # The API knows a new pod at once. The cluster's name server may keep the old addresses for 30 s.
            - { name: DKRON_RETRY_JOIN, value: provider=k8s namespace=$(POD_NAMESPACE) service=dkron-servers }
            - { name: DKRON_REJOIN_INTERVAL, value: 1m }
            - { name: DKRON_DATA_DIR, value: /var/lib/dkron/sidecar }
            - name: DKRON_ENCRYPT
              valueFrom:
                secretKeyRef: { name: dkron, key: encrypt }
          ports:
            - { name: sidecar-http, containerPort: 8947 }
          livenessProbe:
            httpGet: { path: /health, port: sidecar-http }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 10m, memory: 32Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
          volumeMounts:
            - { name: data, mountPath: /var/lib/dkron }
