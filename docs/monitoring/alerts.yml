# Starter alert rules for Prometheus. See docs/operate/monitoring.md for how to load them.
groups:
  - name: coffer
    rules:
      - alert: CofferNodeDown
        # Vault's dashboards need the job name "vault", and each further cluster needs its own, such as "coffer-peer".
        # Those count only if Coffer has reported under them.
        expr: >-
          up{job="coffer"} == 0
          or (up{job=~"vault|coffer-.+"} == 0 and on (job, namespace) max_over_time(coffer_raft_voters[1d]))
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} is unreachable"
      - alert: CofferMemberMissing
        expr: max by (job, namespace, node_id) (coffer_member_connected) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "No node is connected to the member {{ $labels.node_id }}"
      - alert: CofferNoNodes
        expr: absent(up{job="coffer"} == 1) unless on () coffer_raft_voters{job="vault"}
        for: 2m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Prometheus cannot scrape any node of the cluster"
      - alert: CofferSealed
        expr: vault_core_unsealed == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} is sealed: unseal it, or check its KMS or HSM"
      - alert: CofferNoLeader
        expr: max by (job, namespace) (vault_core_active) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The cluster has no leader and cannot accept writes"
      - alert: CofferFailing
        expr: max by (job, namespace, condition) (coffer_conditions{severity="fail"}) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#conditions
          summary: "The cluster has the failing condition {{ $labels.condition }}: run coffer operator health"
      - alert: CofferCertificateExpiring
        expr: coffer_conditions{condition="certificate-expiring"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#conditions
          summary: "A certificate of {{ or $labels.pod $labels.instance }} expires soon: run coffer operator health"
      - alert: CofferClockWrong
        expr: >-
          abs(coffer_clock_skew_seconds) > 5 or coffer_clock_undecided == 1
          or coffer_clock_offset_seconds - coffer_clock_offset_seconds offset 1h > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#wrong-clocks
          summary: "The clock of {{ or $labels.pod $labels.instance }} differs from the cluster's, or has stepped: check NTP"
      - alert: CofferFrequentElections
        expr: max by (job, namespace) (changes(vault_raft_storage_stats_term[30m])) > 5
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The leader changed more than five times in 30 minutes"
      - alert: CofferNoSpareMember
        # A single node never has a spare. Autopilot counts a sealed node as failed, although it still votes.
        expr: >-
          vault_autopilot_failure_tolerance == 0
          and on (job, namespace, instance) (coffer_member_connected == 0 or coffer_raft_voters == 2)
        for: 10m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The cluster will lose quorum if one more voter fails"
      - alert: CofferQuorumAtRisk
        expr: max by (job, namespace, kind, name) (coffer_quorum_risk_voters) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Losing {{ $labels.kind }} {{ $labels.name }} would end the quorum, because it holds {{ $value }} voters"
      - alert: CofferSealUnusable
        expr: coffer_seal_healthy == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} cannot use its seal: a restart would leave it sealed"
      - alert: CofferConfigFallback
        expr: coffer_config_fallback == 1
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} runs with its saved configuration because a changed one failed"
      - alert: CofferSealKeyReplaced
        expr: max by (job, namespace) (coffer_seal_key_replaced) == 1
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The seal's key was replaced, so older snapshots may need the earlier key: run coffer operator verify"
      - alert: CofferAuditFails
        # In OpenMetrics, the names of Vault's counters end in _total.
        expr: >-
          increase(vault_audit_log_request_failure[5m]) > 0 or increase(vault_audit_log_request_failure_total[5m]) > 0
          or increase(vault_audit_log_response_failure[5m]) > 0 or increase(vault_audit_log_response_failure_total[5m]) > 0
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} is rejecting requests because no audit device can write"
      - alert: CofferAuditVolumeFilling
        expr: coffer_audit_volume_free_bytes < 0.15 * coffer_audit_volume_size_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The volume of audit device {{ $labels.device }} on {{ or $labels.pod $labels.instance }} has less than 15% free"
      - alert: CofferNoAudit
        expr: coffer_audit_devices == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "No audit device is enabled"
      - alert: CofferDiskFilling
        expr: predict_linear(coffer_storage_free_bytes[1h], 8 * 3600) < 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#disk-full
          summary: "The data disk of {{ or $labels.pod $labels.instance }} will be full within 8 hours at the current rate"
      - alert: CofferDiskFull
        expr: coffer_storage_full > 0 or coffer_storage_free_bytes < 2e9
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#disk-full
          summary: "The data disk of {{ or $labels.pod $labels.instance }} is full or nearly full"
      - alert: CofferPreviousPassword
        expr: coffer_previous_passwords_in_use > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "An account works only with its previous password: run coffer operator verify"
      - alert: CofferNoSnapshots
        expr: >-
          max by (job, namespace) (vault_core_active) == 1
          unless count by (job, namespace) (coffer_snapshot_interval_seconds)
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "No snapshot schedule exists: the cluster has no automatic backups"
      - alert: CofferSnapshotOld
        expr: time() - vault_autosnapshots_last_success_time > 2 * coffer_snapshot_interval_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Snapshot schedule {{ $labels.snapshot_config_name }} is overdue: run vault read sys/storage/raft/snapshot-auto/status/{{ $labels.snapshot_config_name }}"
      - alert: CofferStateDamaged
        expr: coffer_state_damaged == 1 or increase(coffer_state_repairs_total[1h]) > 0 or (coffer_state_repairs_total > 0 unless coffer_state_repairs_total offset 1h)
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} found damage in its state: check its log and its disk"
      - alert: CofferNotWell
        expr: coffer_verification_findings{severity="fail"} > 0
        for: 15m
        labels: { severity: fail }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "The cluster integrity check failed: run coffer operator verify"
      - alert: CofferSecretExpiring
        expr: min by (job, namespace, mount_point) (coffer_kv_next_secret_expiration_time_seconds) - time() < 7 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "A secret in {{ $labels.mount_point }} has expired or expires within 7 days: rotate it and update its expires_at"
      - alert: CofferErrors
        expr: >-
          sum by (job, namespace, instance, pod) (
            rate(vault_core_response_status_code{type="5xx"}[5m]) or rate(vault_core_response_status_code_total{type="5xx"}[5m]))
          > 0.05 * sum by (job, namespace, instance, pod) (
            rate(vault_core_response_status_code[5m]) or rate(vault_core_response_status_code_total[5m]))
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} returns server errors for more than 5% of requests"
      - alert: CofferOverloaded
        # Closing an idle connection fails no request.
        expr: >-
          sum by (job, namespace, instance, pod, queue) (increase(coffer_overload_rejections_total{reason!="idle"}[5m])) > 20
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} is overloaded and drops work in its {{ $labels.queue }} queue"
      - alert: CofferLeasesStuck
        expr: vault_expire_num_irrevocable_leases > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Dynamic credentials could not be revoked: run vault read sys/leases type=irrevocable"
      - alert: CofferOnHold
        expr: max by (job, namespace) (coffer_leases_on_hold) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Revocations and rotations are on hold: run vault read sys/leases/release"
      - alert: CofferWorkDelayed
        expr: max by (job, namespace, condition) (coffer_conditions{condition=~"work-paused|work-set-aside"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "Background work is delayed ({{ $labels.condition }}): run coffer operator health"
      - alert: CofferManyBarrierKeys
        expr: coffer_barrier_keys > 6000
        labels: { severity: warning }
        annotations:
          runbook: docs/operate/troubleshooting.md#alerts
          summary: "{{ or $labels.pod $labels.instance }} has {{ $value }} barrier keys: at 7168, time-based and manual rotation stop. Rotate less often"
