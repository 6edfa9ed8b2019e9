# Windows and waits are seconds, to suit the scenario on-call; in production they are minutes.
# No alert goes by the share of hits: a dead cache counts no misses, and an old row is a hit.
groups:
  - name: cache
    rules:
      # While others answer: a night without users wakes nobody.
      - alert: CacheSilent
        expr: |
          sum by (cache) (rate(cache_hits_total[5s]) + rate(cache_misses_total[5s])) == 0
            and on () sum(rate(cache_hits_total[5s])) > 0
        for: 5s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.cache }} answers nobody, and its reads go to the database."

      - alert: StaleRows
        expr: |
          1 - sum(rate(application_row_staleness_seconds_bucket{le="0.5"}[10s]))
            / sum(rate(application_row_staleness_seconds_count[10s])) > 0.05
        for: 5s
        labels:
          severity: page
        annotations:
          summary: Over 5% of reads are out of date by more than 500 ms. Are invalidations lost?

      - alert: DatabaseSlow
        expr: |
          histogram_quantile(0.5, sum by (le) (rate(database_load_duration_seconds_bucket[10s])))
            > 0.1
        for: 5s
        labels:
          severity: page
        annotations:
          summary: Most loads take more than 100 ms.
