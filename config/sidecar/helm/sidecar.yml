# The sidecar for the pods of Dkron's chart. The kind and the name of this patch are not used.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: any
spec:
  template:
    spec:
      containers:
        - name: dkron # stays the first container
        - name: sidecar
          image: sidecar
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - name: RELEASE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['app.kubernetes.io/instance']" }
            - name: DKRON_RETRY_JOIN
              value: provider=k8s namespace=$(POD_NAMESPACE) label_selector="app.kubernetes.io/instance=$(RELEASE)"
            - { name: DKRON_MEMBERSHIP, value: sidecar }
            - { name: DKRON_REJOIN_INTERVAL, value: 1m }
            - name: DKRON_ENCRYPT
              valueFrom:
                configMapKeyRef: { name: CHART_ENVS, key: DKRON_ENCRYPT, optional: true }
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
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: sidecar-data, mountPath: /var/lib/dkron }
      # Only root may write to the chart's volume. The entry finds all pods, so a new pod needs no saved members.
      volumes:
        - { name: sidecar-data, emptyDir: {} }
