# A complete configuration of Prometheus for a cluster of dkron. docs/monitoring.md explains it.
# Run Prometheus on a machine with an agent, and set enable-prometheus on all agents.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

# The Alertmanager sends the alerts to you. Without one, see the page Alerts at http://127.0.0.1:9090.
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  # For another cluster, add a job. Its name must begin with `dkron`, because the alerts look for it.
  - job_name: dkron
    http_sd_configs:
      # The agent on this machine lists all members, also failed ones. Otherwise, their alerts would end at once.
      # The default port is 8080 for an agent, and 8947 for a sidecar.
      - url: http://127.0.0.1:8080/v1/sd?failed=true
      # If the network can split the cluster, also ask a member on the other side. Its http-allow must permit this.
      # - url: http://10.2.0.5:8080/v1/sd?failed=true
    relabel_configs:
      # Show the names of the nodes instead of their addresses.
      - source_labels: [__meta_dkron_name]
        target_label: instance
      # Mark the Dkron workers that have failed, so that they raise DkronMemberFailed and not DkronAgentDown.
      # They are still scraped, because the sidecar of a worker that is only cut off has alerts of its own.
      - source_labels: [__meta_dkron_status, __meta_dkron_tag_role]
        regex: failed;dkron
        target_label: failed_worker
        replacement: "true"
      - source_labels: [__meta_dkron_tag_server]
        regex: "true"
        target_label: failed_worker
        replacement: ""
    metric_relabel_configs:
      # Remove the mark from the agent's metrics, so that their alerts do not start again. `up` keeps it.
      - action: labeldrop
        regex: failed_worker

  # A node that has never joined is not a member, so the job above does not find it. To monitor such nodes too, replace
  # that job with the one below. Do not use both sources, or Prometheus scrapes each node twice.
  # Run this in the folder of this file every minute, with an entry that finds all machines, not only the servers:
  #   dkron discover --format file_sd 'provider=aws tag_key=cluster tag_value=dkron' >targets.tmp &&
  #     mv targets.tmp targets.json
  #
  # - job_name: dkron
  #   file_sd_configs:
  #     - files: [targets.json]
  #   relabel_configs:
  #     # Use the port of http-addr. The address also names the node, because several machines can have the same name.
  #     - source_labels: [__address__]
  #       regex: '(.+?)(:\d+)?'
  #       target_label: __address__
  #       replacement: "${1}:8080"
