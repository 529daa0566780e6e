# Alert rules for the metrics of `quorate status --format prometheus`.
groups:
  - name: quorate
    rules:
      - alert: EtcdTakesNoWrites
        expr: quorate_service{state=~"read-only|down"} == 1
        labels: { severity: critical }
        annotations: { summary: "etcd {{ $labels.etcd_cluster }} is {{ $labels.state }}: quorate status" }
      - alert: EtcdHasError
        expr: quorate_findings{severity="error"} > 0
        for: 10m
        labels: { severity: critical }
        annotations: { summary: "etcd {{ $labels.etcd_cluster }}: {{ $labels.kind }}" }
      - alert: EtcdHasWarning
        expr: quorate_findings{severity="warning"} > 0
        for: 1h
        annotations: { summary: "etcd {{ $labels.etcd_cluster }}: {{ $labels.kind }}" }
      - alert: EtcdBackupIsOld
        expr: time() - quorate_backup_timestamp_seconds > 26 * 3600
        labels: { severity: warning }
      - alert: EtcdIsNotChecked
        expr: time() - quorate_last_check_timestamp_seconds > 1800 or absent(quorate_last_check_timestamp_seconds)
        labels: { severity: warning }
