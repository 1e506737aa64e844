# Helm 4 runs a post-renderer only as a plugin.
apiVersion: v1
type: postrenderer/v1
name: dkron-sidecar
version: 1.0.0
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: ${HELM_PLUGIN_DIR}/add-sidecar
