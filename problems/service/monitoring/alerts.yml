# Windows and waits are seconds, to suit the scenario on-call; in production they are minutes.
# Only what users notice wakes somebody. What retries and breakers hide is a ticket.
groups:
  - name: service
    rules:
      # Half open counts, too: a probe must not start the wait anew.
      - alert: BreakerOpen
        expr: max by (service, target) (service_circuit_state) > 0
        for: 5s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.target }} is listed, and fails its calls."

      # Below the retry budget of 20%, which caps this ratio.
      - alert: ManyRetries
        expr: |
          sum by (service) (rate(service_retries_total[10s]))
            / sum by (service) (rate(service_requests_total[10s])) > 0.05
        for: 5s
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.service }} needs over 5 retries for 100 requests."

      # An invalid request is its sender's mistake.
      - alert: ManyErrors
        expr: |
          sum by (service) (rate(service_requests_total{code!~"ok|invalid"}[10s]))
            / sum by (service) (rate(service_requests_total[10s])) > 0.05
        for: 5s
        labels:
          severity: page
        annotations:
          summary: Over 5% of requests to {{ $labels.service }} fail.
