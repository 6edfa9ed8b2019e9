# promtool test rules alerts_test.yml
rule_files:
  - alerts.yml
evaluation_interval: 1s

tests:
  - name: k2 is silent from 20s to 40s, and from 60s on nobody asks
    interval: 1s
    input_series:
      - series: cache_hits_total{cache="k1"}
        values: 0+10x60 600+0x20
      - series: cache_misses_total{cache="k1"}
        values: 0+1x60 60+0x20
      - series: cache_hits_total{cache="k2"}
        values: 0+10x20 200+0x60
      - series: cache_misses_total{cache="k2"}
        values: 0+1x20 20+0x19 21+1x19 40+0x20
    alert_rule_test:
      - {alertname: CacheSilent, eval_time: 27s, exp_alerts: []}
      - alertname: CacheSilent
        eval_time: 35s
        exp_alerts:
          - exp_labels: {cache: k2, severity: ticket}
            exp_annotations:
              summary: k2 answers nobody, and its reads go to the database.
      - {alertname: CacheSilent, eval_time: 50s, exp_alerts: []}
      - {alertname: CacheSilent, eval_time: 80s, exp_alerts: []}

  - name: 2% of reads are old, and from 20s on 10%
    interval: 1s
    input_series:
      - series: application_row_staleness_seconds_bucket{le="0.5"}
        values: 0+98x20 2050+90x19
      - series: application_row_staleness_seconds_count
        values: 0+100x40
    alert_rule_test:
      - {alertname: StaleRows, eval_time: 20s, exp_alerts: []}
      - alertname: StaleRows
        eval_time: 40s
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: Over 5% of reads are out of date by more than 500 ms. Are invalidations lost?

  - name: two loads of ten are slow, and from 20s on eight
    interval: 1s
    input_series:
      - series: database_load_duration_seconds_bucket{le="0.1"}
        values: 0+8x20 162+2x19
      - series: database_load_duration_seconds_bucket{le="0.5"}
        values: 0+10x40
      - series: database_load_duration_seconds_bucket{le="+Inf"}
        values: 0+10x40
    alert_rule_test:
      - {alertname: DatabaseSlow, eval_time: 20s, exp_alerts: []}
      - alertname: DatabaseSlow
        eval_time: 40s
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: Most loads take more than 100 ms.
