# promtool test rules alerts_test.yml
rule_files:
  - alerts.yml
evaluation_interval: 1s

tests:
  - name: the breaker of p3 is open from 10s to 20s, with a probe at 13s
    interval: 1s
    input_series:
      - series: service_circuit_state{service="stock",target="p1"}
        values: 0+0x30
      - series: service_circuit_state{service="stock",target="p3"}
        values: 0+0x9 1 1 1 2 1+0x5 0+0x10
    alert_rule_test:
      - {alertname: BreakerOpen, eval_time: 12s, exp_alerts: []}
      - alertname: BreakerOpen
        eval_time: 16s
        exp_alerts:
          - exp_labels: {service: stock, target: p3, severity: ticket}
            exp_annotations:
              summary: p3 is listed, and fails its calls.
      - {alertname: BreakerOpen, eval_time: 21s, exp_alerts: []}

  - name: 2 retries for 100 requests, and from 20s on 10
    interval: 1s
    input_series:
      - series: service_requests_total{service="stock",code="ok"}
        values: 0+100x40
      - series: service_retries_total{service="stock",reason="timed_out"}
        values: 0+2x20 50+10x19
    alert_rule_test:
      - {alertname: ManyRetries, eval_time: 20s, exp_alerts: []}
      - alertname: ManyRetries
        eval_time: 40s
        exp_alerts:
          - exp_labels: {service: stock, severity: ticket}
            exp_annotations:
              summary: stock needs over 5 retries for 100 requests.

  - name: many requests are invalid, and from 20s on a tenth fails
    interval: 1s
    input_series:
      - series: service_requests_total{service="stock",code="ok"}
        values: 0+70x40
      - series: service_requests_total{service="stock",code="invalid"}
        values: 0+20x40
      - series: service_requests_total{service="stock",code="unavailable"}
        values: 0+1x20 30+10x19
    alert_rule_test:
      - {alertname: ManyErrors, eval_time: 20s, exp_alerts: []}
      - alertname: ManyErrors
        eval_time: 40s
        exp_alerts:
          - exp_labels: {service: stock, severity: page}
            exp_annotations:
              summary: Over 5% of requests to stock fail.
