# Tests for alerts.yml: promtool test rules alerts.test.yml
#
# Each job is a cluster, either with one problem or with a case that must not raise an alert.
# The values are one minute apart. `1x9` repeats a value nine times, `1+2x9` adds 2 each time.

rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: each problem raises its own alert, and normal operation raises none
    interval: 1m
    input_series:
      # Prometheus finds the agents after three minutes. Then one stops, and the other one restarts.
      - { series: 'up{job="dkron-down"}', values: "_x3 1x10 0x170" }
      - { series: 'up{job="dkron-restart"}', values: "_x3 1x10 0x2 1x170" }

      # An agent restarts every 10 minutes, and another one three times because of updates.
      - { series: 'process_start_time_seconds{job="dkron-crashes"}', values: "1x9 2x9 3x9 4x9 5x9 6x9" }
      - { series: 'process_start_time_seconds{job="dkron-updates"}', values: "1x9 2x9 3x9 4x140" }

      # A node never joins, and its phase changes with each attempt. Another node joins after three minutes.
      - { series: 'dkron_retry_join_phase{job="dkron-unjoined", phase="attempting"}', values: "0 1 0 1x20" }
      - { series: 'dkron_retry_join_phase{job="dkron-unjoined", phase="waiting"}', values: "1 0 1 0x20" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-unjoined"}', values: "0x22" }
      - { series: 'dkron_members{job="dkron-unjoined", status="failed"}', values: "0x22" }
      - { series: 'dkron_retry_join_phase{job="dkron-start", phase="waiting"}', values: "1x2 0x20" }

      # A node is cut off from two others.
      - { series: 'dkron_retry_join_phase{job="dkron-cut-off", instance="a", phase="waiting"}', values: "0x5 1x20" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-cut-off", instance="a"}', values: "0x5 1x20" }
      - { series: 'dkron_members{job="dkron-cut-off", instance="a", status="failed"}', values: "0x5 2x20" }
      - { series: 'dkron_members{job="dkron-cut-off", instance="a", status="alive"}', values: "3x5 1x20" }
      - { series: 'dkron_members{job="dkron-cut-off", instance="b", status="alive"}', values: "3x5 2x20" }
      - { series: 'dkron_members{job="dkron-cut-off", instance="c", status="alive"}', values: "3x5 2x20" }

      # A node is still cut off after it has removed the failed members from its list.
      - { series: 'dkron_retry_join_phase{job="dkron-forgotten", phase="waiting"}', values: "0x5 1x60" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-forgotten"}', values: "0x5 1x60" }
      - { series: 'dkron_members{job="dkron-forgotten", status="failed"}', values: "0x5 2x5 0x55" }

      # All other nodes leave. The last one keeps trying to join them.
      - { series: 'dkron_retry_join_phase{job="dkron-last", phase="waiting"}', values: "0x5 1x170" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-last"}', values: "0x5 1x170" }
      - { series: 'dkron_members{job="dkron-last", status="failed"}', values: "0x175" }
      - { series: 'dkron_members{job="dkron-last", status="alive"}', values: "3x5 1x170" }

      # The Dkron of a sidecar restarts, and is not joined again. Another one stops, and a third one restarts quickly.
      - { series: 'dkron_retry_join_phase{job="dkron-sidecar", phase="waiting"}', values: "0x5 1x20" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-sidecar"}', values: "0x5 1x20" }
      - { series: 'dkron_members{job="dkron-sidecar", status="failed"}', values: "0x25" }
      - { series: 'dkron_membership_info{job="dkron-sidecar", driver="sidecar"}', values: "1x25" }
      - { series: 'dkron_membership_available{job="dkron-stopped"}', values: "1x5 0x20" }
      - { series: 'dkron_membership_available{job="dkron-back"}', values: "1x5 0x2 1x20" }

      # A single node finds no other.
      - { series: 'dkron_retry_join_phase{job="dkron-single", phase="alone"}', values: "1x175" }
      - { series: 'dkron_retry_join_phase{job="dkron-single", phase="waiting"}', values: "0x175" }
      - { series: 'dkron_members{job="dkron-single", status="alive"}', values: "1x175" }

      # A cluster of four is split into halves.
      - { series: 'dkron_members{job="dkron-split", instance="a", status="alive"}', values: "4x10 2x20" }
      - { series: 'dkron_members{job="dkron-split", instance="b", status="alive"}', values: "4x10 2x20" }
      - { series: 'dkron_members{job="dkron-split", instance="c", status="alive"}', values: "4x10 2x20" }
      - { series: 'dkron_members{job="dkron-split", instance="d", status="alive"}', values: "4x10 2x20" }

      # A cluster grows by a node each minute, of which the others know a minute later. Then all but two nodes leave.
      - { series: 'dkron_members{job="dkron-scaling", instance="a", status="alive"}', values: "2 2+1x8 10 2x20" }
      - { series: 'dkron_members{job="dkron-scaling", instance="b", status="alive"}', values: "2 2+1x8 10 2x20" }
      - { series: 'dkron_members{job="dkron-scaling", instance="c", status="alive"}', values: "_ 2+1x8 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="d", status="alive"}', values: "_x2 3+1x7 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="e", status="alive"}', values: "_x3 4+1x6 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="f", status="alive"}', values: "_x4 5+1x5 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="g", status="alive"}', values: "_x5 6+1x4 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="h", status="alive"}', values: "_x6 7+1x3 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="i", status="alive"}', values: "_x7 8+1x2 stale" }
      - { series: 'dkron_members{job="dkron-scaling", instance="j", status="alive"}', values: "_x8 9+1x1 stale" }

      # All nodes restart one after the other. At each scrape, some of them miss one.
      - { series: 'dkron_members{job="dkron-rolling", instance="a", status="alive"}', values: "3 2 3 2 3 2 3 2 3 2 3" }
      - { series: 'dkron_members{job="dkron-rolling", instance="b", status="alive"}', values: "2 3 2 3 2 3 2 3 2 3 2" }
      - { series: 'dkron_members{job="dkron-rolling", instance="c", status="alive"}', values: "3x10" }

      # A member fails. Another one is back after five minutes.
      - { series: 'dkron_members{job="dkron-failed", status="failed"}', values: "0x5 1x20" }
      - { series: 'dkron_members{job="dkron-reboot", status="failed"}', values: "0x5 1x4 0x20" }

      # The key of a cloud has expired: its errors come every half hour. Another cloud has one short outage.
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-key", provider="aws", cause="denied"}'
        values: "1x29 2x29 3x29 4x29 5x29 6x29"
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-outage", provider="gce", cause="proxy"}'
        values: "1x9 2 3 4x170"

      # One reload fails. Another one fails too, but is corrected at once.
      - { series: 'dkron_config_last_reload_successful{job="dkron-reload"}', values: "1x5 0x20" }
      - { series: 'dkron_config_last_reload_successful{job="dkron-typo"}', values: "1x5 0x2 1x20" }

      # A node with another key tries to join every 30 seconds. Port scanners send few messages, or many at once.
      - { series: 'dkron_gossip_rejected_total{job="dkron-keys"}', values: "0+2x40" }
      - { series: 'dkron_gossip_rejected_total{job="dkron-scan"}', values: "0x4 3x4 6x4 9x4 12x4 15x4 18x4" }
      - { series: 'dkron_gossip_rejected_total{job="dkron-burst"}', values: "0x9 50x30" }
    promql_expr_test:
      - expr: count by (alertname, job) (count_over_time(ALERTS{alertstate="firing"}[3h]))
        eval_time: 175m
        exp_samples:
          - { labels: '{alertname="DkronAgentDown", job="dkron-down"}', value: 1 }
          - { labels: '{alertname="DkronAgentRestarting", job="dkron-crashes"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-unjoined"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-cut-off"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-forgotten"}', value: 1 }
          - { labels: '{alertname="DkronMemberFailed", job="dkron-cut-off"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-sidecar"}', value: 1 }
          - { labels: '{alertname="DkronProgramUnavailable", job="dkron-stopped"}', value: 1 }
          - { labels: '{alertname="DkronClusterSplit", job="dkron-split"}', value: 1 }
          - { labels: '{alertname="DkronMemberFailed", job="dkron-failed"}', value: 1 }
          - { labels: '{alertname="DkronLookupFailing", job="dkron-key"}', value: 1 }
          - { labels: '{alertname="DkronReloadFailed", job="dkron-reload"}', value: 1 }
          - { labels: '{alertname="DkronMessagesRejected", job="dkron-keys"}', value: 1 }

  - name: each kind of problem raises one alert for its cluster
    interval: 1m
    input_series:
      # A node has no problem. Another one has each problem, but for a minute less than its alert waits.
      - { series: 'dkron_problems{job="dkron-healthy", kind="no_servers"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-healthy", kind="unreachable"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-healthy", kind="udp_blocked"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-healthy", kind="other_cluster"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-healthy", kind="name_conflict"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-healthy", kind="program_starting"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-short", kind="no_servers"}', values: "0x5 1x1 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="unreachable"}', values: "0x5 1x14 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="not_listening"}', values: "0x5 1x14 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="program_file"}', values: "0x5 1x14 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="udp_blocked"}', values: "0x5 1x14 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="other_cluster"}', values: "0x5 1x14 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="name_conflict"}', values: "0x5 1x9 0x20" }
      - { series: 'dkron_problems{job="dkron-short", kind="program_starting"}', values: "0x5 1x4 0x20" }
      - { series: 'dkron_membership_available{job="dkron-short"}', values: "1x5 0x4 1x20" }

      # The servers stop. Two nodes notice it, and the third one has only just started.
      - { series: 'dkron_problems{job="dkron-servers", instance="a", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-servers", instance="b", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-servers", instance="c", kind="no_servers"}', values: "0x35" }
      - { series: 'dkron_members{job="dkron-servers", instance="a", status="alive"}', values: "6x5 3x30" }
      - { series: 'dkron_members{job="dkron-servers", instance="b", status="alive"}', values: "6x5 3x30" }
      - { series: 'dkron_members{job="dkron-servers", instance="c", status="alive"}', values: "6x5 3x30" }

      # Two of three servers leave, and the last one is the only agent.
      - { series: 'dkron_problems{job="dkron-survivor", instance="a", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-survivor", instance="a", status="alive"}', values: "3x5 1x30" }
      - { series: 'dkron_retry_join_phase{job="dkron-survivor", instance="a", phase="waiting"}', values: "0x5 1x30" }
      - { series: 'dkron_retry_join_isolations_total{job="dkron-survivor", instance="a"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-survivor", instance="a", status="failed"}', values: "0x35" }

      # A server finds only itself, while the others form a cluster.
      - { series: 'dkron_problems{job="dkron-alone", instance="a", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_retry_join_phase{job="dkron-alone", instance="a", phase="alone"}', values: "1x35" }
      - { series: 'dkron_members{job="dkron-alone", instance="a", status="alive"}', values: "1x35" }
      - { series: 'dkron_members{job="dkron-alone", instance="b", status="alive"}', values: "2x35" }
      - { series: 'dkron_members{job="dkron-alone", instance="c", status="alive"}', values: "2x35" }

      # A node has not joined, and has all problems that can go with that.
      - { series: 'dkron_problems{job="dkron-outside", instance="a", kind="no_servers"}', values: "1x35" }
      - { series: 'dkron_problems{job="dkron-outside", instance="a", kind="unreachable"}', values: "1x35" }
      - { series: 'dkron_problems{job="dkron-outside", instance="a", kind="other_cluster"}', values: "1x35" }
      - { series: 'dkron_retry_join_phase{job="dkron-outside", instance="a", phase="waiting"}', values: "1x35" }
      - { series: 'dkron_members{job="dkron-outside", instance="a", status="alive"}', values: "1x35" }
      - { series: 'dkron_members{job="dkron-outside", instance="b", status="alive"}', values: "2x35" }
      - { series: 'dkron_members{job="dkron-outside", instance="c", status="alive"}', values: "2x35" }

      # A cluster of five is split. The smaller part has too few servers, and the parts do not join again.
      - { series: 'dkron_problems{job="dkron-parts", instance="a", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-parts", instance="b", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-parts", instance="c", kind="other_cluster"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-parts", instance="a", status="alive"}', values: "5x5 2x30" }
      - { series: 'dkron_members{job="dkron-parts", instance="b", status="alive"}', values: "5x5 2x30" }
      - { series: 'dkron_members{job="dkron-parts", instance="c", status="alive"}', values: "5x5 3x30" }
      - { series: 'dkron_members{job="dkron-parts", instance="d", status="alive"}', values: "5x5 3x30" }
      - { series: 'dkron_members{job="dkron-parts", instance="e", status="alive"}', values: "5x5 3x30" }

      # Two nodes have the same problem. One of them has it first.
      - { series: 'dkron_problems{job="dkron-closed", instance="a", kind="unreachable"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-closed", instance="b", kind="unreachable"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-other", instance="a", kind="other_cluster"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-other", instance="b", kind="other_cluster"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-udp", instance="a", kind="udp_blocked"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-udp", instance="b", kind="udp_blocked"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-name", instance="a", kind="name_conflict"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-name", instance="b", kind="name_conflict"}', values: "0x5 1x30" }

      # The first node listens in another network.
      - { series: 'dkron_problems{job="dkron-first", instance="a", kind="not_listening"}', values: "0x5 1x30" }

      # A worker was forgotten in an upgrade.
      - { series: 'dkron_problems{job="dkron-mixed", instance="a", kind="mixed_versions"}', values: "0x5 1x30" }

      # A data-dir is read-only.
      - { series: 'dkron_problems{job="dkron-disk", instance="a", kind="peers_file"}', values: "0x5 1x30" }

      # A sidecar cannot read Dkron's file any more.
      - { series: 'dkron_problems{job="dkron-file", instance="a", kind="program_file"}', values: "0x5 1x30" }

      # A node advertises the address of another one, a worker's RPC port is closed, and a server knows no leader.
      - { series: 'dkron_problems{job="dkron-copied", instance="a", kind="address"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-rpc", instance="a", kind="rpc_blocked"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-stray", instance="a", kind="not_following"}', values: "0x5 1x30" }

      # The Dkron of a sidecar does not finish its start, so it is not joined.
      - { series: 'dkron_problems{job="dkron-starting", kind="program_starting"}', values: "0 1x34" }
      - { series: 'dkron_membership_available{job="dkron-starting"}', values: "0x35" }
      - { series: 'dkron_retry_join_phase{job="dkron-starting", phase="waiting"}', values: "1x35" }
    promql_expr_test:
      - expr: count by (alertname, job) (count_over_time(ALERTS{alertstate="firing", job!=""}[1h]))
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="DkronNoServers", job="dkron-servers"}', value: 1 }
          - { labels: '{alertname="DkronNoServers", job="dkron-survivor"}', value: 1 }
          - { labels: '{alertname="DkronNoServers", job="dkron-alone"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-outside"}', value: 1 }
          - { labels: '{alertname="DkronClusterSplit", job="dkron-parts"}', value: 1 }
          - { labels: '{alertname="DkronNodeUnreachable", job="dkron-closed"}', value: 1 }
          - { labels: '{alertname="DkronMixedVersions", job="dkron-mixed"}', value: 1 }
          - { labels: '{alertname="DkronPeersFileUnusable", job="dkron-disk"}', value: 1 }
          - { labels: '{alertname="DkronProgramFileUnusable", job="dkron-file"}', value: 1 }
          - { labels: '{alertname="DkronNodeNotListening", job="dkron-first"}', value: 1 }
          - { labels: '{alertname="DkronAddressUnusable", job="dkron-copied"}', value: 1 }
          - { labels: '{alertname="DkronRPCBlocked", job="dkron-rpc"}', value: 1 }
          - { labels: '{alertname="DkronServerNotFollowing", job="dkron-stray"}', value: 1 }
          - { labels: '{alertname="DkronOtherClusterFound", job="dkron-other"}', value: 1 }
          - { labels: '{alertname="DkronUDPBlocked", job="dkron-udp"}', value: 1 }
          - { labels: '{alertname="DkronNameConflict", job="dkron-name"}', value: 1 }
          - { labels: '{alertname="DkronProgramUnavailable", job="dkron-starting"}', value: 1 }

  - name: problems of leaders, votes, lost members and lookups raise one alert for each cause
    interval: 1m
    input_series:
      # Each problem ends a minute before its alert would fire.
      - { series: 'dkron_problems{job="dkron-short", instance="b", kind="no_leader"}', values: "0x5 1x2 0x20" }
      - { series: 'dkron_problems{job="dkron-short", instance="b", kind="several_leaders"}', values: "0x5 1x1 0x20" }
      - { series: 'dkron_problems{job="dkron-short", instance="b", kind="bootstrap_expect"}', values: "0x5 1x9 0x20" }
      - { series: 'dkron_problems{job="dkron-short", instance="b", kind="dead_voter"}', values: "0x5 1x7 0x20" }
      - { series: 'dkron_problems{job="dkron-short", instance="b", kind="members_lost"}', values: "0x5 1x7 0x20" }

      # A vote is removed seven minutes after a crash. In another cluster, three servers reboot in turn.
      - { series: 'dkron_problems{job="dkron-removed", instance="b", kind="dead_voter"}', values: "0x6 1x6 0x20" }
      - { series: 'dkron_members{job="dkron-removed", instance="b", status="failed"}', values: "0x5 1x5 0x20" }
      - series: 'dkron_problems{job="dkron-rolling", instance="b", kind="dead_voter"}'
        values: "0 1x3 0 1x3 0 1x3 0x20"
      - series: 'dkron_problems{job="dkron-rolling", instance="b", kind="no_leader"}'
        values: "0 1 0x3 1 0x3 1 0x20"

      # A server stays dead. In another cluster, a worker has failed too.
      - { series: 'dkron_problems{job="dkron-dead", instance="b", kind="dead_voter"}', values: "0x6 1x29" }
      - { series: 'dkron_votes{job="dkron-dead", instance="b", group="eu", state="dead"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-dead", instance="b", status="failed"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-worker", instance="b", kind="dead_voter"}', values: "0x6 1x29" }
      - { series: 'dkron_votes{job="dkron-worker", instance="b", group="eu", state="dead"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-worker", instance="b", status="failed"}', values: "0x5 2x30" }
      - { series: 'dkron_problems{job="dkron-dead", instance="a", kind="dead_voter"}', values: "0x35" }

      # Dead voters prevent an election. In another cluster, a node knows that too few servers are alive.
      - { series: 'dkron_problems{job="dkron-votes", instance="a", kind="no_leader"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-votes", instance="b", kind="no_leader"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-votes", instance="b", kind="dead_voter"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-few", instance="a", kind="no_servers"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-few", instance="b", kind="no_leader"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-few", instance="b", kind="dead_voter"}', values: "0x5 1x30" }

      # Only a node that is cut off sees no leader.
      - { series: 'dkron_problems{job="dkron-cut", instance="b", kind="no_leader"}', values: "0x5 1x30" }
      - { series: 'dkron_retry_join_phase{job="dkron-cut", instance="b", phase="waiting"}', values: "0x5 1x30" }
      - { series: 'dkron_members{job="dkron-cut", instance="a", status="alive"}', values: "3x5 2x30" }
      - { series: 'dkron_members{job="dkron-cut", instance="b", status="alive"}', values: "3x5 1x30" }
      - { series: 'dkron_members{job="dkron-cut", instance="c", status="alive"}', values: "3x5 2x30" }

      # Two servers lead.
      - { series: 'dkron_problems{job="dkron-two", instance="a", kind="several_leaders"}', values: "0x25 1x10" }
      - { series: 'dkron_problems{job="dkron-two", instance="b", kind="several_leaders"}', values: "0x5 1x30" }

      # Two merged clusters have settled on one leader.
      - { series: 'dkron_problems{job="dkron-merged", instance="b", kind="different_voters"}', values: "0x5 1x30" }

      # A wrong bootstrap-expect leads to no leader, to one, and to two.
      - { series: 'dkron_problems{job="dkron-expect-0", instance="b", kind="bootstrap_expect"}', values: "0x5 1x30" }
      - { series: 'dkron_leaders{job="dkron-expect-0", instance="b", group="eu"}', values: "0x35" }
      - { series: 'dkron_problems{job="dkron-expect-1", instance="b", kind="bootstrap_expect"}', values: "0x5 1x30" }
      - { series: 'dkron_leaders{job="dkron-expect-1", instance="b", group="eu"}', values: "1x35" }
      - { series: 'dkron_problems{job="dkron-expect-2", instance="b", kind="bootstrap_expect"}', values: "0x5 1x30" }
      - { series: 'dkron_leaders{job="dkron-expect-2", instance="b", group="eu"}', values: "2x35" }

      # A node cannot reach the address that another one advertises.
      - { series: 'dkron_problems{job="dkron-lost", instance="b", kind="members_lost"}', values: "0x5 1x30" }
      - { series: 'dkron_problems{job="dkron-lost", instance="a", kind="unreachable"}', values: "0x5 1x30" }
      - { series: 'dkron_retry_join_phase{job="dkron-lost", instance="b", phase="waiting"}', values: "0x5 1x30" }

      # Lookups fail often, after an earlier outage. Others fail every two hours, and others only for a while.
      - { series: 'dkron_problems{job="dkron-often", kind="lookup_failed"}', values: "1x170" }
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-often", provider="aws", cause="denied"}'
        values: "1+1x170"
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-often", provider="aws", cause="proxy"}'
        values: "500x170"
      - { series: 'dkron_problems{job="dkron-rare", instance="b", kind="lookup_failed"}', values: "1x170" }
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-rare", instance="b", provider="aws", cause="denied"}'
        values: "2 3x119 4x50"
      - { series: 'dkron_problems{job="dkron-outage", kind="lookup_failed"}', values: "0 1x15 0x155" }
      - series: 'dkron_retry_join_lookup_failures_total{job="dkron-outage", provider="aws", cause="denied"}'
        values: "1 2 3x170"
    promql_expr_test:
      - expr: count by (alertname, job) (count_over_time(ALERTS{alertstate="firing", job!=""}[3h]))
        eval_time: 170m
        exp_samples:
          - { labels: '{alertname="DkronDeadVoter", job="dkron-dead"}', value: 1 }
          - { labels: '{alertname="DkronDeadVoter", job="dkron-worker"}', value: 1 }
          - { labels: '{alertname="DkronMemberFailed", job="dkron-worker"}', value: 1 }
          - { labels: '{alertname="DkronNoLeader", job="dkron-votes"}', value: 1 }
          - { labels: '{alertname="DkronNoLeader", job="dkron-expect-0"}', value: 1 }
          - { labels: '{alertname="DkronNoServers", job="dkron-few"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-cut"}', value: 1 }
          - { labels: '{alertname="DkronSeveralLeaders", job="dkron-two"}', value: 1 }
          - { labels: '{alertname="DkronSeveralLeaders", job="dkron-expect-2"}', value: 1 }
          - { labels: '{alertname="DkronDifferentVoters", job="dkron-merged"}', value: 1 }
          - { labels: '{alertname="DkronBootstrapExpect", job="dkron-expect-1"}', value: 1 }
          - { labels: '{alertname="DkronMembersLost", job="dkron-lost"}', value: 1 }
          - { labels: '{alertname="DkronLookupFailing", job="dkron-often"}', value: 1 }
          - { labels: '{alertname="DkronLookupFailing", job="dkron-rare"}', value: 1 }
    alert_rule_test:
      - alertname: DkronNoLeader
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: dkron-votes }
            exp_annotations:
              summary: Servers of the cluster dkron-votes have no stable leader, so jobs may not run
              description: &no_leader >-
                Run `dkron join-status` on b. It shows what the servers report. If servers with a vote are dead, start
                them with their data. Otherwise, look in Dkron's log for a cause such as a full disk. If there are
                several servers, check that they reach each other at their Raft addresses, and that all have the same
                bootstrap-expect.
          - exp_labels: { severity: critical, job: dkron-expect-0 }
            exp_annotations:
              summary: Servers of the cluster dkron-expect-0 have no stable leader, so jobs may not run
              description: *no_leader
      - alertname: DkronSeveralLeaders
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: dkron-two }
            exp_annotations:
              summary: The cluster dkron-two has several leaders, so jobs can run twice
              description: &several_leaders >-
                Run `dkron join-status` on b. It names the leaders. Keep the one whose jobs you need. Save the jobs of
                the others, stop them and their voters, and start those without their data and without bootstrap-expect
                1.
          - exp_labels: { severity: critical, job: dkron-expect-2 }
            exp_annotations:
              summary: The cluster dkron-expect-2 has several leaders, so jobs can run twice
              description: *several_leaders
      - alertname: DkronDifferentVoters
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: dkron-merged }
            exp_annotations:
              summary: Servers of the cluster dkron-merged do not follow its leader, so their jobs may have stopped
              description: >-
                Run `dkron join-status` on b. It names the servers. Two clusters were merged, or the leader cannot
                reach their RPC port.
      - alertname: DkronBootstrapExpect
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-expect-1 }
            exp_annotations:
              summary: Servers in the cluster dkron-expect-1 have a wrong bootstrap-expect
              description: >-
                Run `dkron join-status` on b. Set bootstrap-expect to the number of servers on all of them, and restart
                them one at a time.
      - alertname: DkronDeadVoter
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-dead }
            exp_annotations:
              summary: A dead server in the cluster dkron-dead still has a vote
              description: &dead_voter >-
                Run `dkron join-status` on b. Start the server that it names. If that will not return as a server,
                remove its vote as the remedy says. Jobs stop when half of the voters are dead.
          - exp_labels: { severity: warning, job: dkron-worker }
            exp_annotations:
              summary: A dead server in the cluster dkron-worker still has a vote
              description: *dead_voter
      - alertname: DkronMembersLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: dkron-lost }
            exp_annotations:
              summary: "Nodes in the cluster dkron-lost that lose all members again and again: 1"
              description: >-
                Run `dkron join-status`, first on b. Correct the addresses that the other members advertise, or let this
                node reach them over UDP and TCP.

  - name: a failed worker raises only a warning, and any other target that does not answer is critical
    interval: 1m
    input_series:
      # A worker stops. Prometheus marks it two minutes later.
      - { series: 'up{job="dkron-retired", instance="w"}', values: "1x4 0x1 stale" }
      - { series: 'up{job="dkron-retired", instance="w", failed_worker="true"}', values: "_x7 0x23" }
      - { series: 'dkron_members{job="dkron-retired", instance="s", status="failed"}', values: "0x5 1x24" }

      # A failed member has no mark: it is no worker, or prometheus.yml does not set it.
      - { series: 'up{job="dkron-unmarked", instance="w"}', values: "1x4 0x25" }
      - { series: 'dkron_members{job="dkron-unmarked", instance="s", status="failed"}', values: "0x5 1x24" }

      # Only the sidecar of a worker stops.
      - { series: 'up{job="dkron-live", instance="w"}', values: "1x4 0x25" }
      - { series: 'dkron_members{job="dkron-live", instance="s", status="failed"}', values: "0x30" }

      # One url lists a worker as failed, and another one as alive.
      - { series: 'up{job="dkron-disputed", instance="w"}', values: "1x4 0x25" }
      - { series: 'up{job="dkron-disputed", instance="w", failed_worker="true"}', values: "_x7 0x23" }

      # A worker is cut off, but its sidecar still answers.
      - { series: 'up{job="dkron-cut-off", instance="w", failed_worker="true"}', values: "_x7 1x23" }
      - { series: 'dkron_retry_join_phase{job="dkron-cut-off", instance="w", phase="waiting"}', values: "0x5 1x24" }

      # A worker fails while a dead server, which is no longer a member, still has a vote.
      - { series: 'up{job="dkron-voter", instance="w", failed_worker="true"}', values: "_x7 0x23" }
      - { series: 'dkron_members{job="dkron-voter", instance="s", status="failed"}', values: "0x5 1x24" }
      - { series: 'dkron_problems{job="dkron-voter", instance="s", kind="dead_voter"}', values: "1x30" }
      - { series: 'dkron_votes{job="dkron-voter", instance="s", group="eu", state="dead"}', values: "1x30" }
    promql_expr_test:
      - expr: count by (alertname, job) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="DkronMemberFailed", job="dkron-retired"}', value: 1 }
          - { labels: '{alertname="DkronAgentDown", job="dkron-unmarked"}', value: 1 }
          - { labels: '{alertname="DkronMemberFailed", job="dkron-unmarked"}', value: 1 }
          - { labels: '{alertname="DkronAgentDown", job="dkron-live"}', value: 1 }
          - { labels: '{alertname="DkronAgentDown", job="dkron-disputed"}', value: 1 }
          - { labels: '{alertname="DkronNotJoined", job="dkron-cut-off"}', value: 1 }
          - { labels: '{alertname="DkronDeadVoter", job="dkron-voter"}', value: 1 }
          - { labels: '{alertname="DkronMemberFailed", job="dkron-voter"}', value: 1 }

  - name: an alert names a node that has the problem
    interval: 1m
    input_series:
      - { series: 'dkron_problems{job="dkron-eu", instance="a", kind="no_servers"}', values: "0x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="b", kind="no_servers"}', values: "1x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="a", kind="unreachable"}', values: "0x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="b", kind="unreachable"}', values: "1x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="a", kind="udp_blocked"}', values: "0x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="b", kind="udp_blocked"}', values: "1x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="a", kind="other_cluster"}', values: "0x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="b", kind="other_cluster"}', values: "1x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="a", kind="name_conflict"}', values: "0x20" }
      - { series: 'dkron_problems{job="dkron-eu", instance="b", kind="name_conflict"}', values: "1x20" }
    alert_rule_test:
      - alertname: DkronNoServers
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: dkron-eu }
            exp_annotations:
              summary: The cluster dkron-eu has too few live servers to elect a leader
              description: >-
                Run `dkron join-status` on b. Start the missing servers, or check their network.
                The votes of Consul and Nomad are not checked,
                so the end of this alert does not prove that they have a leader.
      - alertname: DkronNodeUnreachable
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-eu }
            exp_annotations:
              summary: "Nodes in the cluster dkron-eu that members suspect again and again: 1"
              description: >-
                Run `dkron join-status`, first on b.
                Correct the address that the node advertises, or open its gossip port for UDP and TCP.
      - alertname: DkronOtherClusterFound
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-eu }
            exp_annotations:
              summary: "Nodes in the cluster dkron-eu whose entries find another cluster: 1"
              description: >-
                Run `dkron join-status`, first on b. It says why the other cluster was not joined.
                Change retry-join so that it finds only this cluster, and test it with `dkron doctor`.
      - alertname: DkronUDPBlocked
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-eu }
            exp_annotations:
              summary: Members of the cluster dkron-eu answer over TCP, but not over UDP
              description: >-
                Open the gossip port for UDP in both directions, first on b.
                `dkron members` shows the address of each member, and `dkron doctor` tests UDP to the seeds.
      - alertname: DkronNameConflict
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, job: dkron-eu }
            exp_annotations:
              summary: Two nodes in the cluster dkron-eu have the same name
              description: >-
                Run `dkron join-status` on b,
                or look there for the log line "name conflict", which contains the name and both addresses.
                Set another node-name on one of the nodes, and restart its agent.

  - name: a node whose entries find nothing raises an alert, and the first node of a cluster does not
    interval: 1m
    input_series:
      - { series: 'up{job="dkron", instance="empty"}', values: "1x30" }
      - { series: 'dkron_retry_join_phase{job="dkron", instance="empty", phase="alone"}', values: "1x30" }
      - { series: 'dkron_problems{job="dkron", instance="empty", kind="not_joined"}', values: "0 1x29" }
      - { series: 'dkron_retry_join_phase{job="dkron", instance="first", phase="alone"}', values: "1x30" }
      - { series: 'dkron_problems{job="dkron", instance="first", kind="not_joined"}', values: "0x30" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="DkronNotJoined", instance="empty"}', value: 1 }

  - name: an alert says that Prometheus has found no agent
    interval: 1m
    input_series:
      - { series: 'up{job="node"}', values: "1x30" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="DkronNotMonitored"}', value: 1 }
