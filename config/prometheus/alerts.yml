# Alerts for clusters of dkron. docs/monitoring.md explains how to use them.
#
# Each cluster needs its own scrape job, whose name begins with `dkron`.
# `critical` means that a node or a cluster does not work now. `warning` can wait until the next morning.

groups:
  - name: dkron
    rules:
      - alert: DkronNotMonitored
        expr: absent(up{job=~"dkron.*"})
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: Prometheus knows no dkron agent
          description: >-
            Run `dkron health` on the machine that http_sd_configs names. If no agent answers, start it.
            The name of the scrape job must begin with "dkron".

      # Dkron does not announce that it leaves, so a retired worker looks like a crashed one: see DkronMemberFailed.
      # prometheus.yml sets the label failed_worker. Without it, this alert fires for all targets.
      - alert: DkronAgentDown
        expr: up{job=~"dkron.*", failed_worker!="true"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The agent on {{ $labels.instance }} does not answer
          description: >-
            Run `dkron health` on {{ $labels.instance }}. If no agent answers, start it.
            Otherwise, set enable-prometheus, and let Prometheus reach the port of http-addr.

      - alert: DkronAgentRestarting
        expr: changes(process_start_time_seconds{job=~"dkron.*"}[1h]) > 3
        labels:
          severity: warning
        annotations:
          summary: The agent on {{ $labels.instance }} has restarted {{ $value }} times within an hour
          description: >-
            The last lines of its log before each restart contain the cause.
            To check the configuration, run `dkron validate` on {{ $labels.instance }}.

      # This alert names the cause, so it comes before DkronNotJoined and DkronNodeUnreachable, and replaces them.
      - alert: DkronMembersLost
        expr: >-
          count by (job) (dkron_problems{kind="members_lost"} == 1)
        for: 8m
        labels:
          severity: critical
        annotations:
          summary: "Nodes in the cluster {{ $labels.job }} that lose all members again and again: {{ $value }}"
          description: >-
            Run `dkron join-status`, first on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='members_lost'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Correct the addresses that the other members advertise, or let this node reach them over UDP and TCP.

      # A node whose other members have all left may stay alone. If its only other member has failed, DkronMemberFailed
      # is enough. A sidecar cannot tell these cases from a Dkron that has restarted and forgotten its members.
      # A Dkron that is still starting cannot be joined: see DkronProgramUnavailable.
      # A node whose entries find nothing may be in the phase `alone`, so that only its problem shows it.
      - alert: DkronNotJoined
        expr: >-
          (
            sum by (job, instance) (dkron_retry_join_phase{phase=~"attempting|waiting|exhausted"}) == 1
            or sum by (job, instance) (dkron_problems{kind="not_joined"}) == 1
          )
          unless on (job, instance) (
            dkron_retry_join_isolations_total > 0
            and on (job, instance) max_over_time(dkron_members{status="failed"}[7d]) < 2
            unless on (job, instance) dkron_membership_info{driver="sidecar"}
          )
          unless on (job, instance) dkron_problems{kind="program_starting"} == 1
          unless on (job, instance) (
            dkron_problems{kind="members_lost"} == 1
            and on (job) ALERTS{alertname="DkronMembersLost", alertstate="firing"}
          )
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not connected to its cluster"
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It shows the result of each entry, and usually a remedy.
            If the node is meant to run alone, remove the entries from retry-join.

      - alert: DkronProgramUnavailable
        expr: dkron_membership_available == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The agent on {{ $labels.instance }} cannot read the Dkron, Consul or Nomad beside it
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It shows the cause, such as a Dkron that does not run,
            or does not finish its start.

      # A node that is cut off sees no servers either. So agents that see less than half of all agents are left to
      # DkronNotJoined and DkronClusterSplit, except those without a node to join, which raise neither.
      - alert: DkronNoServers
        expr: >-
          count by (job) (
            dkron_problems{kind="no_servers"} == 1
            unless on (job, instance) (
              2 * dkron_members{status="alive"} < on (job) group_left count by (job) (dkron_members{status="alive"})
              unless on (job, instance) dkron_retry_join_phase{phase=~"alone|idle"} == 1
            )
          )
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has too few live servers to elect a leader
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='no_servers'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Start the missing servers, or check their network. The votes of Consul and Nomad are not checked,
            so the end of this alert does not prove that they have a leader.

      # This waits longer than DkronNoServers, which names the cause, and leaves out the same agents.
      - alert: DkronNoLeader
        expr: >-
          count by (job) (
            (
              dkron_problems{kind="no_leader"} == 1
              or dkron_problems{kind="bootstrap_expect"} == 1 and on (job, instance) dkron_leaders == 0
            )
            unless on (job, instance) (
              2 * dkron_members{status="alive"} < on (job) group_left count by (job) (dkron_members{status="alive"})
              unless on (job, instance) dkron_retry_join_phase{phase=~"alone|idle"} == 1
            )
          )
          unless on (job) ALERTS{alertname="DkronNoServers", alertstate="firing"}
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Servers of the cluster {{ $labels.job }} have no stable leader, so jobs may not run
          description: >-
            Run `dkron join-status` on
            {{ $problem := printf "dkron_problems{job='%s', kind='no_leader'} == 1" $labels.job -}}
            {{ with printf "%s or on (job) dkron_leaders{job='%s'} == 0" $problem $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It shows what the servers report. If servers with a vote are dead, start them with their data.
            Otherwise, look in Dkron's log for a cause such as a full disk. If there are several servers, check that
            they reach each other at their Raft addresses, and that all have the same bootstrap-expect.

      # Each region has its own leader, so a sum of dkron_is_leader would not do.
      - alert: DkronSeveralLeaders
        expr: >-
          count by (job) (
            dkron_problems{kind="several_leaders"} == 1
            or dkron_problems{kind="bootstrap_expect"} == 1 and on (job, instance) dkron_leaders > 1
          )
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} has several leaders, so jobs can run twice
          description: >-
            Run `dkron join-status` on
            {{ $problem := printf "dkron_problems{job='%s', kind='several_leaders'} == 1" $labels.job -}}
            {{ with printf "%s or on (job) dkron_leaders{job='%s'} > 1" $problem $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It names the leaders. Keep the one whose jobs you need. Save the jobs of the others, stop them and their
            voters, and start those without their data and without bootstrap-expect 1.

      - alert: DkronDifferentVoters
        expr: count by (job) (dkron_problems{kind="different_voters"} == 1)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Servers of the cluster {{ $labels.job }} do not follow its leader, so their jobs may have stopped
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='different_voters'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It names the servers. Two clusters were merged, or the leader cannot reach their RPC port.

      - alert: DkronMixedVersions
        expr: count by (job) (dkron_problems{kind="mixed_versions"} == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Nodes in the cluster {{ $labels.job }} have versions of Dkron that cannot exchange jobs
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='mixed_versions'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It names the nodes and their versions. Upgrade all of them to 4.0.9 or later.

      - alert: DkronServerNotFollowing
        expr: count by (job) (dkron_problems{kind="not_following"} == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A server in the cluster {{ $labels.job }} does not follow the leader
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='not_following'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It names the server, which would not help if another one failed.

      # Only the sidecar of the leader tests the ports.
      - alert: DkronRPCBlocked
        expr: dkron_problems{kind="rpc_blocked"} == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader {{ $labels.instance }} cannot send jobs to some members
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It names the members. Open their RPC port for TCP.

      # If the setting has already led to no leader or to several, the critical alert is enough.
      - alert: DkronBootstrapExpect
        expr: >-
          count by (job) (dkron_problems{kind="bootstrap_expect"} == 1)
          unless on (job) ALERTS{alertname=~"Dkron(NoServers|NoLeader|SeveralLeaders)", alertstate="firing"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Servers in the cluster {{ $labels.job }} have a wrong bootstrap-expect
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='bootstrap_expect'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Set bootstrap-expect to the number of servers on all of them, and restart them one at a time.

      # In one cluster, each agent sees at least as many live members as there are agents. The five-minute windows
      # allow for members that start or leave. Agents without other members are left out: see DkronNotJoined.
      - alert: DkronClusterSplit
        expr: >-
          min by (job) (max_over_time(dkron_members{status="alive"}[5m]) > 1)
          < count by (job) (dkron_members{status="alive"} > 1 and dkron_members{status="alive"} offset 5m > 1)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The cluster {{ $labels.job }} is split; one part has only {{ $value }} live members
          description: >-
            Run `dkron members` on several nodes to see the parts. Open the gossip port between them for UDP and TCP.
            If they do not find each other within a minute, run `dkron join ADDRESS` with a node of the other part,
            unless `dkron join-status` says that it is another cluster.

      # The agent waits a minute, so this fires after nine. That leaves time for a reboot or a replacement, and is
      # earlier than DkronMemberFailed.
      - alert: DkronDeadVoter
        expr: >-
          count by (job) (dkron_problems{kind="dead_voter"} == 1)
          unless on (job) ALERTS{alertname=~"Dkron(NoServers|NoLeader|ClusterSplit)", alertstate="firing"}
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: A dead server in the cluster {{ $labels.job }} still has a vote
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='dead_voter'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Start the server that it names. If that will not return as a server, remove its vote as the remedy says.
            Jobs stop when half of the voters are dead.

      # A node that is cut off sees all others as failed, so the smallest number is the right one.
      # DkronDeadVoter is enough unless a worker has failed, or there are more failed members than dead voters.
      - alert: DkronMemberFailed
        expr: >-
          min by (job) (dkron_members{status="failed"} > 0)
          unless on (job) (
            min by (job) (dkron_members{status="failed"} > 0)
            <= sum by (job) (min by (job, group) (dkron_votes{state="dead"} > 0))
            and on (job) ALERTS{alertname="DkronDeadVoter", alertstate="firing"}
            unless on (job) up{failed_worker="true"}
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Failed members in the cluster {{ $labels.job }}: {{ $value }}"
          description: >-
            `dkron members` shows their names. Start their agents again, or check their network.
            If a member will not return, run `dkron force-leave NAME`. A server loses its vote only under a leader.

      # This alert and the next two wait longer than the critical alerts that the same fault can raise.
      - alert: DkronNodeUnreachable
        expr: >-
          count by (job) (
            dkron_problems{kind="unreachable"} == 1
            unless on (job, instance) ALERTS{alertname="DkronNotJoined", alertstate="firing"}
          )
          unless on (job) ALERTS{alertname="DkronMembersLost", alertstate="firing"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Nodes in the cluster {{ $labels.job }} that members suspect again and again: {{ $value }}"
          description: >-
            Run `dkron join-status`, first on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='unreachable'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Correct the address that the node advertises, or open its gossip port for UDP and TCP.

      - alert: DkronNodeNotListening
        expr: dkron_problems{kind="not_listening"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not listen at the address at which the entries find it"
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It names both addresses.
            Change bind-addr or retry-join, so that other nodes can join through this one.

      - alert: DkronAddressUnusable
        expr: dkron_problems{kind="address"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} advertises an address at which members cannot reach it"
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It names the address and the cause. For example, the
            machine has lost that address, another node has it, or Dkron does not listen at the advertised port.

      - alert: DkronPeersFileUnusable
        expr: dkron_problems{kind="peers_file"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot read or write its saved peers"
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It names the file and the cause.
            Give the agent a data-dir that it can write, or it forgets its cluster at each restart.

      - alert: DkronProgramFileUnusable
        expr: dkron_problems{kind="program_file"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The sidecar on {{ $labels.instance }} can no longer use Dkron's configuration file
          description: >-
            Run `dkron join-status` on {{ $labels.instance }}. It names the file and the cause.
            Correct the file or its permissions, or the next start of the sidecar will fail.

      - alert: DkronOtherClusterFound
        expr: >-
          count by (job) (
            dkron_problems{kind="other_cluster"} == 1
            unless on (job, instance) ALERTS{alertname="DkronNotJoined", alertstate="firing"}
          )
          unless on (job) ALERTS{alertname="DkronClusterSplit", alertstate="firing"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Nodes in the cluster {{ $labels.job }} whose entries find another cluster: {{ $value }}"
          description: >-
            Run `dkron join-status`, first on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='other_cluster'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            It says why the other cluster was not joined. Change retry-join so that it finds only this cluster,
            and test it with `dkron doctor`.

      # After a join, a node looks up its entries only every 15 minutes, and after some errors only every 30 minutes.
      # So one failure counts for an hour, and only failures over a longer time raise the alert.
      # If lookups are rarer still, the most frequent cause of a node counts for as long as it reports the problem.
      - alert: DkronLookupFailing
        expr: >-
          sum by (job, provider, cause) (
            increase(dkron_retry_join_lookup_failures_total[1h]) > 0
            or on (job, instance) (
              topk by (job, instance) (1, dkron_retry_join_lookup_failures_total)
              and on (job, instance) dkron_problems{kind="lookup_failed"} == 1
            )
          )
        for: 90m
        labels:
          severity: warning
        annotations:
          summary: "Lookups with {{ $labels.provider }} fail in the cluster {{ $labels.job }}: {{ $labels.cause }}"
          description: >-
            Nodes that start now may not find the cluster.
            `dkron join-status` shows the error and a remedy. To test an entry, run `dkron discover ENTRY`.

      - alert: DkronNameConflict
        expr: max by (job) (dkron_problems{kind="name_conflict"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Two nodes in the cluster {{ $labels.job }} have the same name
          description: >-
            Run `dkron join-status` on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='name_conflict'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }},
            or look there for the log line "name conflict", which contains the name and both addresses.
            Set another node-name on one of the nodes, and restart its agent.

      - alert: DkronReloadFailed
        expr: dkron_config_last_reload_successful == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} still uses its old configuration, because the new one is invalid"
          description: >-
            Run `dkron validate` on {{ $labels.instance }}. It shows all errors.
            Correct them before the next restart, and send SIGHUP to the agent.

      # Single messages can come from port scanners. A node with a wrong key sends more of them.
      - alert: DkronMessagesRejected
        expr: sum by (job) (increase(dkron_gossip_rejected_total[10m])) > 10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Nodes in the cluster {{ $labels.job }} use different gossip keys
          description: >-
            Run `dkron keys list` to see the keys of the members, and `dkron monitor` to see who sends the messages, on
            {{ with printf "topk(1, increase(dkron_gossip_rejected_total{job='%s'}[10m]))" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            Set the same encrypt and cluster-label on all nodes.

      - alert: DkronUDPBlocked
        expr: max by (job) (dkron_problems{kind="udp_blocked"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Members of the cluster {{ $labels.job }} answer over TCP, but not over UDP
          description: >-
            Open the gossip port for UDP in both directions, first on
            {{ with printf "topk(1, dkron_problems{job='%s', kind='udp_blocked'})" $labels.job | query -}}
            {{ . | first | label "instance" }}{{ end }}.
            `dkron members` shows the address of each member, and `dkron doctor` tests UDP to the seeds.
